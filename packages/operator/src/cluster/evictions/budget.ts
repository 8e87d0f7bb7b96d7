/** Closes and opens the PodDisruptionBudget of a cluster's nodes (ADR 0031). */
import { isoTime } from '@samsa/base'
import type { Inventory } from '../../component/inventory.ts'
import { isOwn, ownLabels } from '../../component/owner.ts'
import type { KubeApi } from '../../kube/api.ts'
import { disruptionBudgetKind } from '../../kube/kinds.ts'
import { KubeError } from '../../kube/kube-error.ts'
import type { KubeObject, Pod } from '../../kube/objects.ts'
import { selectorOf, selects } from '../../kube/selector.ts'
import { minAvailableOf, unavailableMaxOf } from '../../model/access.ts'
import { kafkaName } from '../../model/names.ts'
import type { ClusterPlan, DesiredObject } from '../../model/plan.ts'
import type { Kafka } from '../../resources/kafka.ts'
import { kafkaKind, podSetKind } from '../../resources/kinds.ts'
import { annotation, label } from '../../resources/labels.ts'
import type { OperatorContext } from '../../runtime/context.ts'
import { type ClusterName, clusterOwner } from '../observe.ts'
import { observedNodesOf } from '../rolling/roll-nodes.ts'
import { isCopy } from '../../runtime/ownership.ts'

export interface Budget {
  readonly object: KubeObject
  readonly kafka: Kafka
  /** The desired pods, as listed in the StrimziPodSets. */
  readonly listed: readonly Pod[]
  /** `template.podDisruptionBudget.maxUnavailable`. */
  readonly unavailableMax: number
  /** False if `maxUnavailable` forbids all evictions, or allows all pods to be down. */
  readonly isGuarded: boolean
}

/** The state of a closed PodDisruptionBudget. */
export interface EvictionBlock {
  readonly message: string
  /** The name of the one pod that the PodDisruptionBudget does not select, and that can therefore be evicted. */
  readonly exempt?: string | undefined
}

interface BudgetSpec {
  readonly minAvailable?: number
  readonly selector?: { readonly matchExpressions?: readonly { readonly values?: string[] }[] }
}

/** Returns undefined if the cluster has no PodDisruptionBudget or no StrimziPodSet of this operator. */
export async function readBudget(api: KubeApi, cluster: ClusterName): Promise<Budget | undefined> {
  const { name, namespace } = cluster
  const owner = clusterOwner(cluster)
  const object = await api.get(disruptionBudgetKind, { name: kafkaName(name), namespace })
  if (object === undefined || !isOwn(owner, object)) return undefined
  const [kafka, sets] = await Promise.all([
    api.get(kafkaKind, cluster),
    api.list(podSetKind, { namespace, labels: selectorOf(ownLabels(owner)) }),
  ])
  const listed = sets.items.filter((set) => !isCopy(set)).flatMap(({ spec }) => spec.pods)
  if (kafka === undefined || listed.length === 0) return undefined
  const unavailableMax = unavailableMaxOf(kafka.spec)
  const isGuarded = unavailableMax > 0 && unavailableMax < listed.length
  return { object, kafka, listed, unavailableMax, isGuarded }
}

export function blockOf({ metadata, spec }: KubeObject): EvictionBlock | undefined {
  const message = metadata.annotations?.[annotation.evictionsBlocked]
  const exempt = (spec as BudgetSpec).selector?.matchExpressions?.[0]?.values?.[0]
  return message === undefined ? undefined : { message, exempt }
}

function minAvailableIn({ spec }: KubeObject): number {
  return (spec as BudgetSpec).minAvailable ?? 0
}

/**
 * Closes the PodDisruptionBudget, or opens it if `block` is undefined. Unless the write blocks every eviction, it
 * rejects with status 409 if the budget has changed since it was read, as it does with an eviction or a new pod.
 */
export async function writeBudget(
  api: KubeApi,
  { object, listed, unavailableMax }: Budget,
  block: EvictionBlock | undefined,
): Promise<void> {
  const current = blockOf(object)
  // Closing never lowers `minAvailable`, because pods that are no longer listed may still be ready.
  const minAvailable = block
    ? Math.max(listed.length, minAvailableIn(object) + (current ? 0 : 1))
    : minAvailableOf(listed.length, unavailableMax)
  const isSame = current?.message === block?.message && current?.exempt === block?.exempt
  // An open budget is only made stricter here. The cluster's reconciliation shrinks it once pods are gone.
  if (isSame && minAvailableIn(object) >= minAvailable) return
  const exempt = block?.exempt
  const blocksAll = block !== undefined && exempt === undefined
  const matchExpressions =
    exempt === undefined ? null : [{ key: label.podName, operator: 'NotIn', values: [exempt] }]
  await api.patch(disruptionBudgetKind, object.metadata, {
    metadata: {
      ...(!blocksAll && { resourceVersion: object.metadata.resourceVersion }),
      annotations: { [annotation.evictionsBlocked]: block?.message ?? null },
    },
    spec: { minAvailable, selector: { matchExpressions } },
  })
}

/**
 * Closes the PodDisruptionBudget before the operator creates or deletes a node's pod. Otherwise Kubernetes would
 * allow the next eviction as soon as the new pod is ready, which is before it has caught up. A failure is only
 * logged, because it must not keep a pod down. A `Kafka` outside `resourceSelector` is skipped, because this
 * operator would never open its budget again.
 */
export async function blockEvictions(
  { api, clock, logger }: OperatorContext,
  resourceSelector: string | undefined,
  { metadata: { name: pod, namespace = '', labels = {} } }: Pod,
): Promise<void> {
  const name = labels[label.cluster]
  if (name === undefined || labels[label.kind] !== kafkaKind.name) return
  try {
    const budget = await readBudget(api, { name, namespace })
    if (!budget?.isGuarded || !selects(resourceSelector ?? '', budget.kafka.metadata.labels)) return
    // The time makes each write a change, so that a check that began earlier cannot open the budget.
    const message = `Pod ${pod} has been starting or restarting since ${isoTime(clock.wallMs())}.`
    await writeBudget(api, budget, { message })
  } catch (error) {
    if (!(error instanceof KubeError)) throw error
    logger.log('warn', 'cannot close the PodDisruptionBudget', { pod, cause: error.message })
  }
}

/**
 * Adjusts the objects that a cluster's reconciliation applies, so that it neither opens a closed PodDisruptionBudget
 * nor resizes an open one before pods are added or removed. Scaling can stall in between.
 */
export function sparingBudget(
  inventory: Inventory,
  plan: ClusterPlan,
  desired: readonly DesiredObject[],
): DesiredObject[] {
  return desired.flatMap(({ kind, object }) => {
    const live =
      kind === disruptionBudgetKind &&
      inventory.observed(kind).find(({ metadata }) => metadata.name === object.metadata.name)
    if (!live) return { kind, object }
    if (blockOf(live) !== undefined) {
      inventory.keep({ kind, name: live.metadata })
      return []
    }
    const podCount =
      observedNodesOf(inventory, inventory.observed(podSetKind)).length || plan.nodes.length
    const minAvailable = minAvailableOf(podCount, unavailableMaxOf(plan.spec))
    const metadata = { ...object.metadata, resourceVersion: live.metadata.resourceVersion }
    const spec = { ...(object['spec'] as BudgetSpec), minAvailable }
    return { kind, object: { ...object, metadata, spec } }
  })
}
