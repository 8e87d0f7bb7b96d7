import { FeatureLevelError, MetadataVersionError } from './errors.ts'
import type { FeaturesImage, MetadataImage } from './image.ts'
import {
  ELIGIBLE_LEADER_REPLICAS,
  METADATA_VERSION_MAX,
  METADATA_VERSION_MIN,
} from './metadata-version.ts'

export const METADATA_VERSION = 'metadata.version'
export const KRAFT_VERSION = 'kraft.version'
export const ELIGIBLE_LEADER_REPLICAS_VERSION = 'eligible.leader.replicas.version'
/**
 * Transactions work at every level. Level 1 selects the flexible format of `__transaction_state` records, and
 * level 2 the protocol of KIP-890, which bumps the producer epoch in every transaction.
 */
export const TRANSACTION_VERSION = 'transaction.version'

export interface FeatureRange {
  readonly name: string
  readonly min: number
  readonly max: number
}

interface OptionalFeature {
  readonly name: string
  /** The highest level that this release supports, which is also the default level. */
  readonly max: number
  /** The `metadata.version` from which Apache Kafka enables the feature in new clusters. */
  readonly defaultFrom: number
}

/** The implemented features that can be raised from level 0 and lowered again. */
const optionalFeatures: readonly OptionalFeature[] = [
  { name: ELIGIBLE_LEADER_REPLICAS_VERSION, max: 1, defaultFrom: 26 }, // 4.1-IV0
  { name: TRANSACTION_VERSION, max: 2, defaultFrom: 24 }, // 4.0-IV2
]

/**
 * The features that this release supports, as listed in ApiVersions, sorted by name. A feature whose levels above 0
 * are not implemented is omitted.
 */
export const supportedFeatures: readonly FeatureRange[] = [
  { name: KRAFT_VERSION, min: 0, max: 1 },
  { name: METADATA_VERSION, min: METADATA_VERSION_MIN, max: METADATA_VERSION_MAX },
  ...optionalFeatures.map(({ name, max }) => ({ name, min: 0, max })),
].toSorted((one, other) => (one.name < other.name ? -1 : 1))

/**
 * Pseudo-feature that marks a node as supporting unclean recovery. It is never finalized and not listed in
 * ApiVersions. Apache Kafka accepts and stores unknown features in a registration.
 */
export const UNCLEAN_RECOVERY = 'samsa.unclean.recovery'

/** The supported feature ranges that brokers and controllers send in their registration requests. */
export const registeredFeatures: readonly FeatureRange[] = [
  ...supportedFeatures,
  { name: UNCLEAN_RECOVERY, min: 0, max: 1 },
]

/** The features of Kafka 4.3, other than `metadata.version`. */
export const knownFeatures: readonly string[] = [
  KRAFT_VERSION,
  TRANSACTION_VERSION,
  'group.version',
  ELIGIBLE_LEADER_REPLICAS_VERSION,
  'share.version',
  'streams.version',
]

/** Returns the default feature levels of a new cluster at this `metadata.version`, as in Apache Kafka. */
export function defaultLevels(metadataVersion: number): ReadonlyMap<string, number> {
  const enabled = optionalFeatures.filter(({ defaultFrom }) => metadataVersion >= defaultFrom)
  return new Map(enabled.map(({ name, max }) => [name, max]))
}

/**
 * Checks that this release supports every finalized feature level. Throws `MetadataVersionError` for
 * `metadata.version`. Throws `FeatureLevelError` for any other feature, unless unsupported levels are tolerated.
 */
export function checkFeatures(features: FeaturesImage, tolerates: boolean): void {
  for (const [name, level] of features.levels) {
    const { min, max } = supportedFeatures.find((range) => range.name === name) ?? NOT_SUPPORTED
    if (level >= min && level <= max) continue
    if (name === METADATA_VERSION) throw new MetadataVersionError(level, min, max)
    if (!tolerates) throw new FeatureLevelError(name, level, min, max)
  }
}

const NOT_SUPPORTED: { readonly min: number; readonly max: number } = { min: 0, max: 0 }

/** Returns Kafka's error message if the feature level needs a higher `metadata.version`, else null. */
export function checkFeatureDependency(
  feature: string,
  level: number,
  metadataVersion: number,
): string | null {
  const isTurnedOn = feature === ELIGIBLE_LEADER_REPLICAS_VERSION && level > 0
  if (!isTurnedOn || metadataVersion >= ELIGIBLE_LEADER_REPLICAS) return null
  const needed = `${METADATA_VERSION} level ${ELIGIBLE_LEADER_REPLICAS}`
  return `${feature} could not be set to ${level} because it depends on ${needed}`
}

/** Whether ELR is enabled (KIP-966): partitions track replicas that have left the ISR but can still lead safely. */
export function usesEligibleLeaderReplicas(features: FeaturesImage): boolean {
  return (features.levels.get(ELIGIBLE_LEADER_REPLICAS_VERSION) ?? 0) > 0
}

/** Returns the finalized feature levels, with the metadata log offset as their epoch. */
export function finalizedFeaturesOf({ offset, features }: MetadataImage): {
  readonly epoch: number
  readonly levels: ReadonlyMap<string, number>
} {
  return { epoch: offset, levels: features.levels }
}
