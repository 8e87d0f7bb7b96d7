import { failure, type Result } from '@samsa/base'
import { readOperatorTls } from '../../certificates/operator-tls.ts'
import { ownLabels } from '../../component/owner.ts'
import type { KubeApi } from '../../kube/api.ts'
import { kubeNodeKind, podKind } from '../../kube/kinds.ts'
import { hasStatus, httpStatus, KubeError } from '../../kube/kube-error.ts'
import { nameOfKey, type Pod } from '../../kube/objects.ts'
import { selectorOf } from '../../kube/selector.ts'
import { controllerOf, isWatched, startEventSources } from '../../pod-sets/event-sources.ts'
import { kafkaKind } from '../../resources/kinds.ts'
import { label, managedSelector } from '../../resources/labels.ts'
import type { OperatorContext, ResourceController } from '../../runtime/context.ts'
import { digestOf } from '../../runtime/digest.ts'
import { type PassResult, WorkQueue } from '../../runtime/work-queue.ts'
import type { ClusterOperatorOptions } from '../cluster-operator.ts'
import { recordEvent } from '../events.ts'
import { type ClusterHealth, fetchHealth } from '../health.ts'
import { type ClusterName, clusterOwner } from '../observe.ts'
import { PARTITIONS_PER_SECOND } from '../offline-partitions.ts'
import { createClusterQuery, type QueryFailure } from '../query-cluster.ts'
import { voterLagMsMaxOf } from '../quorum/caught-up.ts'
import { brokersToQuery } from '../rolling/roll.ts'
import { type RollNode, rollNodesOf } from '../rolling/roll-nodes.ts'
import { blockOf, type Budget, readBudget, writeBudget } from './budget.ts'
import { decideForDrained, findEvictionObstacle } from './decide-evictions.ts'

type GuardOptions = Pick<ClusterOperatorOptions, 'namespaces' | 'resourceSelector' | 'connect'>

const CHECKS_AT_ONCE_MAX = 10
/** No watch event reports a change of an ISR, so every cluster is polled. */
const POLL_MS = 10_000
/** A drain may be waiting for a closed budget, so the first checks after a pod has changed come faster. */
const FAST_POLL_MS = 500
const FAST_CHECKS_MAX = 30

/** The taints that the cluster autoscaler and Karpenter set before they evict a Kubernetes node's pods. */
const DRAIN_TAINTS: ReadonlySet<string> = new Set([
  'ToBeDeletedByClusterAutoscaler',
  'karpenter.sh/disrupted',
  'karpenter.sh/disruption',
])

interface CheckResult {
  /** A digest of the nodes' states if the budget is closed; absent if it is open. */
  readonly closedState?: string
  readonly partitionCount?: number
}

/**
 * Starts the controller that keeps each cluster's PodDisruptionBudget closed while an eviction is unsafe. It is
 * separate from the cluster's reconciliation so that drains also work while a `Kafka` is paused or invalid.
 */
export function startEvictionGuard(
  context: OperatorContext,
  options: GuardOptions,
): ResourceController {
  const closedChecks = new Map<string, { state: string; count: number }>()
  const reconcile = async (key: string): Promise<PassResult> => {
    const cluster = nameOfKey(key)
    const last = closedChecks.get(key)
    closedChecks.delete(key)
    if (!isWatched(kafkas, cluster)) return {}
    try {
      const { closedState, partitionCount = 0 } = await checkCluster(context, options, cluster)
      const isClosed = closedState !== undefined
      const count = isClosed && last?.state === closedState ? last.count + 1 : 0
      if (isClosed) closedChecks.set(key, { state: closedState, count })
      const pollMs = isClosed && count < FAST_CHECKS_MAX ? FAST_POLL_MS : POLL_MS
      return { againMs: pollMs + Math.floor(partitionCount / PARTITIONS_PER_SECOND) * 1000 }
    } catch (error) {
      if (!hasStatus(error, httpStatus.conflict)) throw error
      return { againMs: FAST_POLL_MS }
    }
  }
  const queue = new WorkQueue({ ...context, concurrency: CHECKS_AT_ONCE_MAX, reconcile })
  const kafkas = startEventSources(context, queue, options.namespaces, {
    kind: kafkaKind,
    labels: options.resourceSelector,
    resourceOf: ({ metadata }) => metadata.name,
    ignoresStatus: true,
  })
  const pods = startEventSources(context, queue, options.namespaces, {
    kind: podKind,
    labels: `${managedSelector},${label.kind}=Kafka,${label.controllerName}`,
    resourceOf: ({ metadata }) => metadata.labels?.[label.cluster],
  })
  return controllerOf(queue, [...kafkas, ...pods])
}

async function checkCluster(
  context: OperatorContext,
  options: GuardOptions,
  cluster: ClusterName,
): Promise<CheckResult> {
  const { api } = context
  // Read the budget before everything else, so that its resource version covers the whole check.
  const budget = await readBudget(api, cluster)
  if (budget === undefined) return {}
  if (!budget.isGuarded) {
    await writeBudget(api, budget, undefined)
    return {}
  }
  const { kafka, listed, unavailableMax } = budget
  const labels = selectorOf(ownLabels(clusterOwner(cluster)))
  const { items: pods } = await api.list(podKind, { namespace: cluster.namespace, labels })
  const nodes = rollNodesOf({ listed, pods, claims: [] })
  const health = await queryHealth(context, options, cluster, nodes)
  const partitionCount = health.ok ? health.value.partitions.length : 0
  const view = { nodes, health, unavailableMax, voterLagMsMax: voterLagMsMaxOf(kafka) }
  const message = findEvictionObstacle(view)
  if (message === undefined) {
    await writeBudget(api, budget, undefined)
    return { partitionCount }
  }
  const drained = await findDrainedPods(api, pods)
  // Without the right to read Kubernetes nodes, any pod may be on a drained one.
  const candidates = nodes.filter(
    ({ podName, state }) => state !== 'changing' && (drained?.has(podName) ?? true),
  )
  const block = decideForDrained(view, candidates) ?? { message }
  // The pod that was exempt may have been evicted during this check. Close the budget and check again first.
  const previous = blockOf(budget.object)?.exempt
  const isSwitch = previous !== undefined && block.exempt !== undefined && block.exempt !== previous
  await writeBudget(api, budget, isSwitch ? { message } : block)
  if (drained !== undefined && candidates.length > 0 && block.exempt === undefined) {
    await reportBlockedDrain(context, budget, block.message)
  }
  return { closedState: digestOf(nodes), partitionCount }
}

async function queryHealth(
  context: OperatorContext,
  options: GuardOptions,
  cluster: ClusterName,
  nodes: readonly RollNode[],
): Promise<Result<ClusterHealth, QueryFailure>> {
  const tls = await readOperatorTls(context.api, cluster)
  if (tls === undefined) return failure({ message: "The operator's certificate is missing." })
  const queryCluster = createClusterQuery({ context, options, findings: {} }, cluster, tls)
  return fetchHealth(queryCluster, brokersToQuery(nodes.filter(({ state }) => state === 'ready')))
}

/** Returns the names of the pods on cordoned or tainted Kubernetes nodes, or undefined if it cannot read nodes. */
async function findDrainedPods(
  api: KubeApi,
  pods: readonly Pod[],
): Promise<ReadonlySet<string> | undefined> {
  const drained = new Set<string>()
  for (const [name, hosted] of Map.groupBy(pods, ({ spec }) => spec.nodeName)) {
    if (name === undefined) continue
    try {
      const { unschedulable, taints = [] } = (await api.get(kubeNodeKind, { name }))?.spec ?? {}
      if (unschedulable !== true && !taints.some(({ key }) => DRAIN_TAINTS.has(key))) continue
      for (const { metadata } of hosted) drained.add(metadata.name)
    } catch (error) {
      if (error instanceof KubeError) return undefined
      throw error
    }
  }
  return drained
}

async function reportBlockedDrain(
  context: OperatorContext,
  { kafka, object }: Budget,
  note: string,
): Promise<void> {
  if (blockOf(object)?.message === note) return
  const name = `${kafka.metadata.name}.${digestOf([object.metadata.resourceVersion, note])}`
  const event = { name, action: 'BlockEviction', reason: 'EvictionBlocked', note }
  await recordEvent({ context, kafka }, { ...event, type: 'Normal' })
}
