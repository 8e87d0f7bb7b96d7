import { podKind } from '../../kube/kinds.ts'
import type { ClusterPlan } from '../../model/plan.ts'
import { podSetKind } from '../../resources/kinds.ts'
import { annotation, label } from '../../resources/labels.ts'
import type { StrimziPodSet } from '../../resources/pod-set.ts'
import type { ClusterPass, PassWait } from '../cluster-pass.ts'
import { isAnnotated } from './roll-nodes.ts'

const MANUAL = annotation.manualRollingUpdate

/**
 * Moves the manual-rolling-update annotation from a StrimziPodSet to its pods, where it disappears as each pod is
 * replaced. No pod restarts while the set still has the annotation, so each restarts exactly once even if the
 * operator crashes.
 */
export async function propagateManualRoll(
  { context: { api }, inventory }: ClusterPass,
  plan: ClusterPlan,
  sets: readonly StrimziPodSet[],
): Promise<PassWait | undefined> {
  // Ignore a manual-rolling-update annotation that comes from the node pool's template. Every reconciliation would
  // add it again and restart the pods.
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
