import type { ClusterPlan } from '../model/plan.ts'
import { type QueryCluster, brokersOf } from './query-cluster.ts'
import type { PassWait } from './cluster-pass.ts'

/**
 * Checks that DescribeCluster lists every broker the cluster should have. Returns undefined if so, or else the
 * reason to keep waiting.
 */
export async function awaitBrokers(
  plan: ClusterPlan,
  queryCluster: QueryCluster,
): Promise<PassWait | undefined> {
  const brokers = brokersOf(plan)
  const response = await queryCluster(brokers, (admin) => admin.describeCluster())
  if (!response.ok) return { message: response.failure.message, isPolled: true }
  const listed = new Set(response.value.brokers.map(({ nodeId }) => nodeId))
  const missing = brokers.filter(({ id }) => !listed.has(id))
  if (missing.length === 0) return undefined
  const pods = missing.map(({ podName }) => podName).join(', ')
  return { message: `Waiting for these brokers to join the cluster: ${pods}.`, isPolled: true }
}
