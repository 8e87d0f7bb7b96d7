import type { ClusterPlan } from '../model/plan.ts'
import { type QueryCluster, brokersOf } from './query-cluster.ts'
import type { ClusterPass, PassWait } from './cluster-pass.ts'

/**
 * Unregisters removed brokers once their pods are deleted. It checks all broker registrations, so it also finds
 * brokers that were removed long ago.
 */
export async function unregisterBrokers(
  { context }: ClusterPass,
  plan: ClusterPlan,
  queryCluster: QueryCluster,
): Promise<PassWait | undefined> {
  const brokers = brokersOf(plan)
  const response = await queryCluster(brokers, async (admin) => {
    const { brokers: registered } = await admin.describeCluster({ includesFenced: true })
    const gone = registered.filter(({ nodeId }) => brokers.every(({ id }) => id !== nodeId))
    for (const { nodeId } of gone.filter(({ isFenced }) => isFenced)) {
      await admin.unregisterBroker(nodeId)
      const resource = `${plan.namespace}/${plan.name}`
      context.logger.log('info', 'unregistered a broker', { resource, nodeId })
    }
    return gone
  })
  if (!response.ok) return { message: response.failure.message, isPolled: true }
  if (response.value.length === 0) return undefined
  const unfenced = response.value.filter(({ isFenced }) => !isFenced).map(({ nodeId }) => nodeId)
  const message =
    unfenced.length === 0
      ? 'The unregistered brokers are checked for replicas once more.'
      : `These brokers are not in any pool but are still registered and unfenced: ${unfenced.join(', ')}.`
  return { message, isPolled: true }
}
