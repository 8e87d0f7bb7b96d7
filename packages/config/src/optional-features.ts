/** The features whose levels (KIP-584) nodes, the CLI and the operator must agree on. */

export const ELIGIBLE_LEADER_REPLICAS_VERSION = 'eligible.leader.replicas.version'
/** Level 1 enables the consumer group protocol (KIP-848). */
export const GROUP_VERSION = 'group.version'
/**
 * Transactions work at every level. Level 1 selects the flexible format of `__transaction_state` records, and
 * level 2 the protocol of KIP-890, which bumps the producer epoch in every transaction.
 */
export const TRANSACTION_VERSION = 'transaction.version'
/** Level 1 enables share groups (KIP-932), and level 2 their dead-letter queues (KIP-1191). */
export const SHARE_VERSION = 'share.version'
/** Level 1 enables streams groups (KIP-1071). */
export const STREAMS_VERSION = 'streams.version'

export interface OptionalFeature {
  readonly name: string
  /** The highest level that this release supports. */
  readonly max: number
  /** For each level from 1 on, the `metadata.version` from which Apache Kafka gives new clusters that level. */
  readonly defaultFrom: readonly number[]
  /** Whether a feature upgrade also raises this feature when the user does not list it. */
  readonly isRaisedOnUpgrade: boolean
}

/** The implemented features that can be raised from level 0 and lowered again. */
export const optionalFeatures: readonly OptionalFeature[] = [
  // An upgrade enables eligible leader replicas only on request, because that deletes per-broker
  // `min.insync.replicas` configs.
  { name: ELIGIBLE_LEADER_REPLICAS_VERSION, max: 1, defaultFrom: [26], isRaisedOnUpgrade: false },
  { name: GROUP_VERSION, max: 1, defaultFrom: [22], isRaisedOnUpgrade: true },
  { name: SHARE_VERSION, max: 2, defaultFrom: [28, 31], isRaisedOnUpgrade: true },
  { name: STREAMS_VERSION, max: 1, defaultFrom: [29], isRaisedOnUpgrade: true },
  { name: TRANSACTION_VERSION, max: 2, defaultFrom: [24, 24], isRaisedOnUpgrade: true },
]

/** Returns the default feature levels of a new cluster at this `metadata.version`, as in Apache Kafka. */
export function defaultLevels(metadataVersion: number): ReadonlyMap<string, number> {
  return levelsAt(metadataVersion, optionalFeatures)
}

/** Returns the feature levels that an existing cluster gets when it is upgraded to this `metadata.version`. */
export function upgradeLevels(metadataVersion: number): ReadonlyMap<string, number> {
  const raised = optionalFeatures.filter(({ isRaisedOnUpgrade }) => isRaisedOnUpgrade)
  return levelsAt(metadataVersion, raised)
}

function levelsAt(
  metadataVersion: number,
  features: readonly OptionalFeature[],
): ReadonlyMap<string, number> {
  const levels = features.map(({ name, defaultFrom }): [string, number] => [
    name,
    defaultFrom.filter((from) => metadataVersion >= from).length,
  ])
  return new Map(levels.filter(([, level]) => level > 0))
}

/** A finalized feature level above the highest that this release supports. */
export interface UnsupportedLevel {
  readonly name: string
  readonly level: number
  readonly max: number
}

/**
 * Finds the feature levels that must be lowered before Samsa can run, sorted by name. Skips `metadata.version` and
 * `kraft.version`, which cannot generally be lowered.
 */
export function findUnsupportedLevels(
  levels: Iterable<readonly [name: string, level: number]>,
): UnsupportedLevel[] {
  return [...levels]
    .filter(([name]) => name !== 'metadata.version' && name !== 'kraft.version')
    .map(([name, level]) => {
      const max = optionalFeatures.find((feature) => feature.name === name)?.max ?? 0
      return { name, level, max }
    })
    .filter(({ level, max }) => level > max)
    .sort((one, other) => (one.name < other.name ? -1 : 1))
}

/** Formats feature levels for an error message, such as "group.version finalized at level 2". */
export function describeUnsupportedLevels(levels: readonly UnsupportedLevel[]): string {
  return levels.map(({ name, level }) => `${name} finalized at level ${level}`).join(', ')
}

/** Returns the one command that lowers exactly these features, each to the highest level that Samsa supports. */
export function formatLoweringCommand(
  levels: readonly UnsupportedLevel[],
  bootstrap = 'HOST:PORT',
): string {
  const features = levels.map(({ name, max }) => `--feature ${name}=${max}`).join(' ')
  return `samsa cluster downgrade --bootstrap-server ${bootstrap} ${features}`
}
