import type { OperatorContext } from '../runtime/context.ts'
import type { PassResult } from '../runtime/work-queue.ts'
import type { ClusterLookup } from './balanced-cluster.ts'
import { noProposal, type TrackedRebalance } from './tracked-rebalance.ts'

export interface RebalanceWork {
  readonly context: OperatorContext
  readonly cluster: ClusterLookup
  /** Unlike `cluster`, also finds a balancer that was removed from the spec and still has to stop its execution. */
  readonly deployed: ClusterLookup
  readonly tracked: TrackedRebalance
  /** The other rebalances of the cluster. */
  readonly others: readonly TrackedRebalance[]
}

/** `next` if the step changed the resource, and another step must follow at once. */
export type StepResult = PassResult | 'next'

/** No Kubernetes watch event signals the balancer's progress. */
export const poll: PassResult = { againMs: 2000 }

/** Discards the proposal and starts over with the current spec. */
export async function startOver(tracked: TrackedRebalance, message?: string): Promise<'next'> {
  const observedGeneration = tracked.resource.metadata.generation
  await tracked.setState('New', { ...noProposal, observedGeneration, ...(message && { message }) })
  await tracked.clearRequest('refresh')
  return 'next'
}
