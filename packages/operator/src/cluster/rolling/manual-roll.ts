import { podKind } from '../../kube/kinds.ts'
import type { ClusterPlan } from '../../model/plan.ts'
import { podSetKind } from '../../resources/kinds.ts'
import { annotation, label } from '../../resources/labels.ts'
import type { StrimziPodSet } from '../../resources/pod-set.ts'
import type { ClusterPass, Wait } from '../cluster-pass.ts'
import { isAnnotated } from './roll-nodes.ts'

const MANUAL = annotation.manualRollingUpdate

/**
 * Moves the annotation of a set to its pods, with which it ends. No pod is restarted while the set still has it, so
 * each goes once wherever the operator is killed.
 */
export async function handDownManualRoll(
  { context: { api }, inventory }: ClusterPass,
  plan: ClusterPlan,
  sets: readonly StrimziPodSet[],
): Promise<Wait | undefined> {
  // One that comes from a template would be back in the next pass.
  const isTemplated = ({ metadata }: StrimziPodSet): boolean => {
    const pool = plan.pools.find(({ name }) => name === metadata.labels?.[label.poolName])
    return isAnnotated(pool?.spec.template?.['podSet']?.metadata, MANUAL)
  }
  const set = sets.find((one) => isAnnotated(one.metadata, MANUAL) && !isTemplated(one))
  if (set === undefined) return undefined
  for (const { metadata } of inventory.observed(podKind)) {
    if (metadata.labels?.[label.controllerName] !== set.metadata.name) continue
    await api.patch(podKind, metadata, { metadata: { annotations: { [MANUAL]: 'true' } } })
  }
  await api.patch(podSetKind, set.metadata, { metadata: { annotations: { [MANUAL]: null } } })
  return { message: `The pods of ${set.metadata.name} are about to be restarted.`, isPolled: true }
}
