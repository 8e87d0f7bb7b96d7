import type { ClusterPlan } from '../model/plan.ts'
import { type Ask, brokersOf } from './ask-cluster.ts'
import type { Wait } from './cluster-pass.ts'

/** Waits for all planned brokers to appear in DescribeCluster. Returns undefined once they do. */
export async function awaitBrokers(plan: ClusterPlan, ask: Ask): Promise<Wait | undefined> {
  const brokers = brokersOf(plan)
  const answer = await ask(brokers, (admin) => admin.describeCluster())
  if (!answer.ok) return { message: answer.failure.message, isPolled: true }
  const listed = new Set(answer.value.brokers.map(({ nodeId }) => nodeId))
  const missing = brokers.filter(({ id }) => !listed.has(id))
  if (missing.length === 0) return undefined
  const pods = missing.map(({ podName }) => podName).join(', ')
  return { message: `Waiting for these brokers to join the cluster: ${pods}.`, isPolled: true }
}
