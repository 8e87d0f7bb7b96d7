import type { ClusterPlan } from '../../model/plan.ts'
import { userConfigOf } from '../../model/user-config.ts'
import type { QueryCluster } from '../query-cluster.ts'
import type { ClusterHealth } from '../health.ts'
import type { RollNode } from './roll-nodes.ts'

/**
 * Runs a preferred leader election for the given brokers' partitions. A failure does not stop the rolling restart,
 * because the controller does the same within `leader.imbalance.check.interval.seconds`.
 */
export async function restorePreferredLeaders(
  plan: ClusterPlan,
  queryCluster: QueryCluster,
  brokers: readonly RollNode[],
  { partitions }: ClusterHealth,
): Promise<void> {
  const isAutomatic = userConfigOf(plan.spec.kafka).get('auto.leader.rebalance.enable')
  if (isAutomatic?.toLowerCase() === 'false') return
  const displaced = partitions.filter(({ replicas: [preferred], leaderId, inSyncReplicas }) =>
    brokers.some(({ id }) => id === preferred && id !== leaderId && inSyncReplicas.includes(id)),
  )
  if (displaced.length > 0)
    await queryCluster(brokers, (admin) => admin.electPreferredLeaders(displaced))
}
