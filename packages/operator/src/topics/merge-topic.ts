/** The three-way merge of a KafkaTopic's spec and its topic, with the topic as last seen as the base. No I/O. */
import { configText } from '../resources/config-text.ts'
import type { KafkaTopic } from '../resources/topic.ts'
import { isSameValue } from './config-values.ts'
import { type AlterableConfigs, isAlterable, type LiveTopic, THROTTLES } from './plan-topic.ts'
import type { SyncRecord, TopicState } from './sync-record.ts'

/** Keeps two config values within the size limit of an Event's note. */
const QUOTED_CHARACTERS_MAX = 100

type Spec = NonNullable<KafkaTopic['spec']>
type Base = TopicState & Pick<SyncRecord, 'sent'>
type Value = string | undefined

export interface Merge {
  /** A JSON merge patch that brings the changes made in Kafka into the spec. Empty if there are none. */
  readonly pulled: Spec
  /** The base of the next merge. */
  readonly base: Base
  /** One sentence for each field that was changed differently on both sides. */
  readonly conflicts: readonly string[]
}

function isMerged(alterable: AlterableConfigs, key: string): boolean {
  return isAlterable(alterable, key) && !THROTTLES.includes(key)
}

/** Returns the part of a topic that is merged. The replication factor is unknown while replicas may be moving. */
export function stateOf(live: LiveTopic, alterable: AlterableConfigs): TopicState {
  const { replicaCounts, mayAllBeMoving = false } = live
  const isSettled = !mayAllBeMoving && new Set(replicaCounts).size === 1
  return {
    partitions: replicaCounts.length,
    replicas: isSettled ? replicaCounts[0] : undefined,
    configs: Object.fromEntries([...live.configs].filter(([key]) => isMerged(alterable, key))),
  }
}

/**
 * Merges field by field. A field that changed on one side takes that side's value. If it changed on both, the spec
 * wins, except that partitions cannot be removed. Without a base, every field that a side has counts as changed.
 */
export function mergeTopic(
  base: Base | undefined,
  spec: Spec,
  live: TopicState,
  alterable: AlterableConfigs,
): Merge {
  const conflicts: string[] = []
  const pulled: { -readonly [Key in keyof Spec]: Spec[Key] } = {}
  for (const field of ['partitions', 'replicas'] as const) {
    const [before, ours, theirs] = [base?.[field], spec[field], live[field]]
    if (theirs === undefined || ours === theirs) continue
    if (ours === undefined || ours === before) pulled[field] = theirs
    else if (theirs !== before) {
      const kept = field === 'partitions' ? Math.max(ours, theirs) : ours
      if (kept !== ours) pulled[field] = kept
      conflicts.push(conflictOf(`spec.${field}`, String(ours), String(theirs), String(kept)))
    }
  }
  const configs = mergeConfigs(base, spec, live, alterable)
  if (configs.pulled.size > 0) pulled.config = Object.fromEntries(configs.pulled)
  return {
    pulled,
    base: {
      ...live,
      replicas: live.replicas ?? base?.replicas,
      sent: configs.sent.size > 0 ? Object.fromEntries(configs.sent) : undefined,
    },
    conflicts: [...conflicts, ...configs.conflicts],
  }
}

/** Returns a base in which the spec has no changes, so that a merge takes all of Kafka's values. */
export function baseOfSpec({ partitions = 0, replicas, config = {} }: Spec): TopicState {
  const texts = Object.entries(config).flatMap(([key, value]) => {
    const text = configText(value)
    return text === undefined ? [] : [[key, text] as const]
  })
  return { partitions, replicas, configs: Object.fromEntries(texts) }
}

function mergeConfigs(
  base: Base | undefined,
  spec: Spec,
  live: TopicState,
  alterable: AlterableConfigs,
): Record<'pulled' | 'sent', Map<string, string | null>> & { conflicts: string[] } {
  const [pulled, sent] = [new Map<string, string | null>(), new Map<string, string | null>()]
  const conflicts: string[] = []
  const inBase = new Map(Object.entries(base?.configs ?? {}))
  const wasSent = new Map(Object.entries(base?.sent ?? {}))
  const inSpec = new Map(Object.entries(spec.config ?? {}))
  const inKafka = new Map(Object.entries(live.configs))
  for (const key of new Set([...inSpec.keys(), ...inKafka.keys(), ...wasSent.keys()])) {
    const isSame = (one: Value, other: Value): boolean =>
      one === undefined || other === undefined ? one === other : isSameValue(key, one, other)
    const [ours, theirs] = [configText(inSpec.get(key)), inKafka.get(key)]
    if (!isMerged(alterable, key)) continue
    // The operator's own change is not a change in Kafka, even if the operator was killed right after sending it.
    const isOwn = wasSent.has(key) && isSame(wasSent.get(key) ?? undefined, theirs)
    if (isSame(ours, theirs)) {
      // If an edit was undone before the broker showed it, it must not come back later as a change in Kafka.
      if (wasSent.has(key) && !isOwn) sent.set(key, wasSent.get(key) ?? null)
      continue
    }
    const before = isOwn ? theirs : inBase.get(key)
    if (isSame(ours, before)) {
      pulled.set(key, theirs ?? null)
      continue
    }
    sent.set(key, ours ?? null)
    if (!isSame(theirs, before)) conflicts.push(conflictOf(key, ours, theirs, ours))
  }
  return { pulled, sent, conflicts }
}

function conflictOf(field: string, ours: Value, theirs: Value, kept: Value): string {
  const quote = (value: Value): string => value?.slice(0, QUOTED_CHARACTERS_MAX) ?? 'unset'
  const winner = kept === ours ? 'the KafkaTopic' : 'Kafka'
  return `${field} is ${quote(ours)} in the KafkaTopic and ${quote(theirs)} in Kafka. The value in ${winner} is kept.`
}
