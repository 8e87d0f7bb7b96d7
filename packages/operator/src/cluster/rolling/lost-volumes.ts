/**
 * After a log directory goes missing, a broker keeps its partitions offline until it is restarted with that
 * directory declared lost.
 */
import { configMapKind } from '../../kube/kinds.ts'
import type { ClusterPlan } from '../../model/plan.ts'
import { dataVolumesOf, isPersistent } from '../../model/volumes.ts'
import { annotation } from '../../resources/labels.ts'
import type { StrimziPodSet } from '../../resources/pod-set.ts'
import type { ClusterPass } from '../cluster-pass.ts'
import { isAnnotated, observedNodesOf } from './roll-nodes.ts'

/**
 * Returns the IDs of the brokers that may give up their lost log directories at their next start. The user allows
 * this with a pod annotation. The permission ends once the new pod is ready, so that it cannot apply to a later
 * loss. Brokers with ephemeral storage need no annotation, because they lose it with every pod.
 */
export function brokersDiscardingLostVolumes(
  { inventory, kafka }: ClusterPass,
  plan: ClusterPlan,
  sets: readonly StrimziPodSet[],
): ReadonlySet<number> {
  const marked = inventory
    .observed(configMapKind)
    .filter(({ metadata }) => isAnnotated(metadata, annotation.givingUp))
    .map(({ metadata }) => metadata.name)
  const hasRun = kafka.status?.operatorLastSuccessfulVersion !== undefined
  const nodes = observedNodesOf(inventory, sets).filter(({ id, podName, reasons, state }) => {
    const broker = plan.nodes.find((node) => node.id === id && node.isBroker)
    if (broker === undefined) return false
    if (reasons.includes('DeletePodAndPvc') || reasons.includes('GiveUpLostVolumes')) return true
    const isEphemeral = hasRun && !dataVolumesOf(broker.pool.spec.storage).some(isPersistent)
    if (isEphemeral) return state !== 'ready' || reasons.length > 0
    return state !== 'ready' && marked.includes(podName)
  })
  return new Set(nodes.map(({ id }) => id))
}
