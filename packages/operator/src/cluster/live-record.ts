/** Kafka does not say who has set a dynamic config or a quota. So what the operator sets is recorded before. All else is left alone. */
import { isoTime } from '@samsa/base'
import { liveConfigOf } from '../model/live-config.ts'
import type { ClusterPlan } from '../model/plan.ts'
import { annotation } from '../resources/labels.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import { openNote } from './cluster-note.ts'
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
  pass: ClusterPass,
  plan: ClusterPlan,
  sets: readonly StrimziPodSet[],
): Promise<RecordedLive> {
  const blank: LiveRecord = { configs: {}, hasQuotas: false }
  const note = await openNote(pass, plan, sets, annotation.liveSettings, blank)
  const { configs, hasQuotas } = note.found
  // In whole seconds, as Kubernetes tells when a pod was made.
  const now = `${isoTime(pass.context.clock.wallMs()).slice(0, 19)}Z`
  const record: LiveRecord = {
    configs: Object.fromEntries([
      ...Object.entries(configs ?? {}).map(([key, leftAt]) => [key, leftAt ?? now] as const),
      ...[...liveConfigOf(plan.spec.kafka).keys()].map((key) => [key, null] as const),
    ]),
    hasQuotas: hasQuotas || plan.spec.kafka.quotas?.type === 'kafka',
  }
  await note.write(record)
  return { record, replace: note.write }
}
