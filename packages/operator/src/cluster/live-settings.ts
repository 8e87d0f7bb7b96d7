import { podKind } from '../kube/kinds.ts'
import type { ClusterPlan, Warn } from '../model/plan.ts'
import { label } from '../resources/labels.ts'
import { type QueryCluster, brokersOf } from './query-cluster.ts'
import type { ClusterPass, PassWait } from './cluster-pass.ts'
import { applyDefaultQuotas } from './default-quotas.ts'
import { applyLiveConfigs } from './live-configs.ts'
import type { RecordedLive } from './live-record.ts'

/** Applies dynamic configs and default quotas. Changes that the cluster rejects become warnings. */
export async function applyLiveSettings(
  { inventory, findings }: ClusterPass,
  plan: ClusterPlan,
  { record, replace }: RecordedLive,
  queryCluster: QueryCluster,
): Promise<PassWait | undefined> {
  const spec = plan.spec.kafka
  const warn: Warn = (warning) => void findings.warnings.push(warning)
  const pods = inventory.observed(podKind).filter((pod) => pod.metadata.labels?.[label.poolName])
  const response = await queryCluster(brokersOf(plan), async (admin) => ({
    configs: await applyLiveConfigs(admin, { spec, recorded: record.configs, pods }, warn),
    hasQuotas: record.hasQuotas && (await applyDefaultQuotas(admin, spec, warn)),
  }))
  if (!response.ok) return { message: response.failure.message, isPolled: true }
  await replace(response.value)
  return undefined
}
