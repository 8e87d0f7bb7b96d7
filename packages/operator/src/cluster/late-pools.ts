import type { ClusterPlan } from '../model/plan.ts'
import { podSetKind } from '../resources/kinds.ts'
import type { KafkaNodePool } from '../resources/node-pool.ts'
import type { ClusterPass, PassWait } from './cluster-pass.ts'
import { listPools } from './observe.ts'

/**
 * Before a new cluster's first StrimziPodSet is created, rereads its KafkaNodePools and waits if they have changed.
 * That StrimziPodSet permanently sets the initial KRaft voters, and the user's manifest may have been only partly
 * applied when the reconciliation started.
 */
export async function awaitLatePools(
  { context, inventory, pools }: ClusterPass,
  plan: ClusterPlan,
): Promise<PassWait | undefined> {
  if (inventory.observed(podSetKind).length > 0) return undefined
  const textOf = (all: readonly KafkaNodePool[]): string =>
    all.map(({ metadata }) => `${metadata.uid} ${metadata.generation}`).join()
  if (textOf(await listPools(context.api, plan)) === textOf(pools)) return undefined
  return { message: "The cluster's node pools are still being applied.", isPolled: true }
}
