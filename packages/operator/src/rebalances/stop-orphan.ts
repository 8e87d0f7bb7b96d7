import { keyOf } from '../kube/objects.ts'
import type { OperatorContext } from '../runtime/context.ts'
import type { BalancedCluster } from './balanced-cluster.ts'
import { BalancerApiError } from './balancer-api.ts'
import { requesterOf } from './follow-execution.ts'

/**
 * Stops an execution whose KafkaRebalance is gone or has given it up. The balancer stores its execution in Kafka, and
 * resumes it even after the `Kafka` resource was deleted and applied again. Must run only while no KafkaRebalance of
 * the cluster is executing. Returns whether the balancer is known to have no such execution.
 */
export async function stopOrphanedExecution(
  { logger }: OperatorContext,
  { kafka, balancer }: BalancedCluster,
): Promise<boolean> {
  try {
    const { triggeredTaskReason = '', state, error } = await balancer.describeExecutor()
    const rebalance = requesterOf(triggeredTaskReason)
    if (rebalance === undefined) return error === undefined
    if (state === 'STOPPING_EXECUTION') return false
    logger.log('warn', 'stopping an execution that no KafkaRebalance follows', {
      resource: keyOf(kafka.metadata),
      rebalance,
    })
    await balancer.stopExecution()
  } catch (error) {
    if (!(error instanceof BalancerApiError)) throw error
  }
  return false
}
