/**
 * Kafka does not say who has set a dynamic config or a quota. So what the operator sets is recorded before, in an
 * annotation of the first controller's StrimziPodSet, which lasts as long as the cluster. All else is left alone.
 */
import { isoTime } from '@samsa/base'
import { liveConfigOf } from '../model/live-config.ts'
import type { ClusterPlan } from '../model/plan.ts'
import { parsedAnnotation } from '../model/remembered-pools.ts'
import { podSetKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import { canonicalJson } from '../runtime/digest.ts'
import type { ClusterPass } from './cluster-pass.ts'

export interface LiveRecord {
  /** For each key when it left the spec, or null while it is there. */
  readonly configs: Readonly<Record<string, string | null>>
  /** The default user's quotas are the operator's. */
  readonly hasQuotas: boolean
}

export interface RecordedLive {
  readonly record: LiveRecord
  /** Writes only where `next` differs. */
  readonly replace: (next: LiveRecord) => Promise<void>
}

/** Adds what the spec has now. */
export async function recordLive(
  { context }: ClusterPass,
  plan: ClusterPlan,
  sets: readonly StrimziPodSet[],
): Promise<RecordedLive> {
  const pool = plan.nodes.find(({ isController }) => isController)!.pool.name
  const { metadata } = sets.find((set) => set.metadata.labels?.[label.poolName] === pool)!
  const found = parsedAnnotation(metadata.annotations?.[annotation.liveSettings])
  const { configs = {}, hasQuotas = false } = (found ?? {}) as Partial<LiveRecord>
  const write = async (before: LiveRecord, next: LiveRecord): Promise<void> => {
    if (canonicalJson(next) === canonicalJson(before)) return
    const annotations = { [annotation.liveSettings]: canonicalJson(next) }
    await context.api.patch(podSetKind, metadata, { metadata: { annotations } })
  }
  // In whole seconds, as Kubernetes tells when a pod was made.
  const now = `${isoTime(context.clock.wallMs()).slice(0, 19)}Z`
  const record: LiveRecord = {
    configs: Object.fromEntries([
      ...Object.entries(configs ?? {}).map(([key, leftAt]) => [key, leftAt ?? now] as const),
      ...[...liveConfigOf(plan.spec.kafka).keys()].map((key) => [key, null] as const),
    ]),
    hasQuotas: hasQuotas || plan.spec.kafka.quotas?.type === 'kafka',
  }
  await write({ configs, hasQuotas }, record)
  return { record, replace: (next) => write(record, next) }
}
