import type { ClusterPlan } from '../model/plan.ts'
import { podSetKind } from '../resources/kinds.ts'
import type { KafkaNodePool } from '../resources/node-pool.ts'
import type { ClusterPass, Wait } from './cluster-pass.ts'
import { listPools } from './observe.ts'

/**
 * The first StrimziPodSet fixes the first voters, and the first pass begins while the rest of a manifest is still
 * being applied. So the pools are read once more, after the slow making of keys.
 */
export async function awaitLatePools(
  { context, inventory, pools }: ClusterPass,
  plan: ClusterPlan,
): Promise<Wait | undefined> {
  if (inventory.observed(podSetKind).length > 0) return undefined
  const textOf = (all: readonly KafkaNodePool[]): string =>
    all.map(({ metadata }) => `${metadata.uid} ${metadata.generation}`).join()
  if (textOf(await listPools(context.api, plan)) === textOf(pools)) return undefined
  return { message: 'The pools of the cluster are still being applied.', isPolled: true }
}
