import { isoTime } from '@samsa/base'
import { claimKind, podKind } from '../../kube/kinds.ts'
import { isPodReady, type Pod } from '../../kube/objects.ts'
import { selectorOf } from '../../kube/selector.ts'
import { podHost, ports } from '../../model/names.ts'
import type { ClusterPlan } from '../../model/plan.ts'
import { userConfigOf } from '../../model/user-config.ts'
import { findReplacementRefusal } from '../../pod-sets/check-replacement.ts'
import { label } from '../../resources/labels.ts'
import type { StrimziPodSet } from '../../resources/pod-set.ts'
import { digestOf } from '../../runtime/digest.ts'
import type { QueryCluster } from '../query-cluster.ts'
import type { ClusterPass, PassWait } from '../cluster-pass.ts'
import { type ClusterHealth, fetchHealth } from '../health.ts'
import { RECONCILING } from '../../runtime/conditions.ts'
import { ownLabels } from '../../component/owner.ts'
import { voterLagMsMaxOf } from '../quorum/caught-up.ts'
import { claimLossOf } from './claim-loss.ts'
import { propagateManualRoll } from './manual-roll.ts'
import { nextRestart, type RollView } from './next-restart.ts'
import { returnObstacle, youngestBrokers } from './obstacles.ts'
import { restartPod } from './restart-pod.ts'
import { observedNodesOf, type RollNode } from './roll-nodes.ts'
import { isCopy } from '../../runtime/ownership.ts'

/** How long a rolling restart waits for a pending partition leader election (rule 12 in `next-restart.ts`). */
const RECOVERY_WAIT_MS = 60_000

export interface RollWait extends PassWait {
  /** True if the cluster responded and a safety check blocks the rolling restart. */
  readonly isBlocked?: boolean
}

/**
 * Advances the rolling restart by at most one pod. Returns undefined if no restart is needed, or if the pods'
 * status already explains why it has to wait.
 */
export async function advanceRoll(
  pass: ClusterPass,
  plan: ClusterPlan,
  sets: readonly StrimziPodSet[],
  queryCluster: QueryCluster,
): Promise<RollWait | undefined> {
  const handedDown = await propagateManualRoll(pass, plan, sets)
  if (handedDown !== undefined) return handedDown
  const nodes = await withRecovery(pass, plan, observedNodesOf(pass.inventory, sets))
  const initialView: RollView = {
    nodes,
    health: undefined,
    voterLagMsMax: voterLagMsMaxOf(plan),
    hasRecentStart: hasRecentStart(pass),
  }
  const needsHealth = nextRestart(initialView).kind === 'ask'
  const health = needsHealth ? await fetchHealth(queryCluster, brokersToQuery(nodes)) : undefined
  const step = nextRestart({ ...initialView, health })
  if (step.kind === 'wait') {
    return { message: step.message, isPolled: true, isBlocked: health?.ok === true }
  }
  if (step.kind !== 'restart') return undefined
  const { podName, reasons } = step.node
  const pods = pass.inventory.observed(podKind)
  const pod = pods.find(({ metadata }) => metadata.name === podName)!
  const loss = claimLossOf(pod, reasons, pass.inventory.observed(claimKind))
  if (loss !== undefined) return { message: loss }
  const refusal = await findReplacementRefusal(pass.context.api, sets, pod)
  if (refusal !== undefined) return { message: refusal, isBlocked: health?.ok === true }
  if (health?.ok) {
    const returned = youngestBrokers(nodes).filter((broker) => broker !== step.node)
    await restorePreferredLeaders(plan, queryCluster, returned, health.value)
  }
  // Block evictions before the last look at the pods, so that none coincides with this restart.
  await pass.options.beforePodChange?.(pod)
  if (await havePodsChanged(pass, plan, pods)) {
    return { message: `Pod ${podName} is about to be restarted.`, isPolled: true }
  }
  return { message: await restartPod(pass, pod, reasons[0]!) }
}

/**
 * Waits for the last restarted broker to rejoin its ISRs (rule 6 in `next-restart.ts`). Does nothing unless the
 * cluster's status shows a reconciliation in progress.
 */
export async function finishRoll(
  pass: ClusterPass,
  plan: ClusterPlan,
  sets: readonly StrimziPodSet[],
  queryCluster: QueryCluster,
): Promise<RollWait | undefined> {
  if (!pass.findings.status?.conditions?.some(({ reason }) => reason === RECONCILING))
    return undefined
  const nodes = observedNodesOf(pass.inventory, sets).filter(({ state }) => state === 'ready')
  const health = await fetchHealth(queryCluster, brokersToQuery(nodes))
  if (!health.ok) return { message: health.failure.message, isPolled: true }
  const returned = youngestBrokers(nodes)
  const obstacle = returned.map((broker) => returnObstacle(broker, health.value)).find(Boolean)
  if (obstacle !== undefined) {
    return { message: `All pods are ready, but ${obstacle}.`, isPolled: true, isBlocked: true }
  }
  await restorePreferredLeaders(plan, queryCluster, returned, health.value)
  return undefined
}

/** Whether any broker became ready recently, meaning within the last `RECOVERY_WAIT_MS`. */
function hasRecentStart({ context, inventory }: ClusterPass): boolean {
  const since = isoTime(context.clock.wallMs() - RECOVERY_WAIT_MS)
  return inventory.observed(podKind).some(({ metadata, status }) => {
    const ready = status?.conditions?.find(({ type }) => type === 'Ready')
    const isBroker = metadata.labels?.[label.brokerRole] === 'true'
    return isBroker && (ready?.lastTransitionTime ?? metadata.creationTimestamp ?? '') > since
  })
}

/**
 * Marks the unready Kafka nodes that are still recovering their logs. Each is queried by pod IP if possible,
 * because its DNS name may still resolve to the previous pod.
 */
function withRecovery(
  { options, inventory }: ClusterPass,
  { name, namespace }: ClusterPlan,
  nodes: readonly RollNode[],
): Promise<RollNode[]> {
  return Promise.all(
    nodes.map(async (node): Promise<RollNode> => {
      if (node.state !== 'unready' || node.reasons.length === 0) return node
      const pod = inventory.observed(podKind).find(({ metadata }) => metadata.name === node.podName)
      const host = pod?.status?.podIP ?? podHost(name, namespace, node.podName)
      const address = { host, port: ports.http }
      return (await options.isRecovering(address)) ? { ...node, state: 'recovering' } : node
    }),
  )
}

/**
 * Sorts the brokers in the order in which to query them: ready ones first, starting with the most recently
 * restarted, because only that broker's metadata is certain to reflect its restart.
 */
export function brokersToQuery(nodes: readonly RollNode[]): RollNode[] {
  const brokers = nodes.filter(({ isBroker }) => isBroker)
  const ready = brokers.filter(({ state }) => state === 'ready')
  return [
    ...ready.sort(
      (one, other) => Number(one.since < other.since) - Number(one.since > other.since),
    ),
    ...brokers.filter(({ state }) => state === 'unready'),
  ]
}

/**
 * Whether any pod changed while the cluster's health was queried. The query can take seconds, during which a pod
 * may have been evicted or crashed.
 */
async function havePodsChanged(
  { context }: ClusterPass,
  plan: ClusterPlan,
  before: readonly Pod[],
): Promise<boolean> {
  const { items } = await context.api.list(podKind, {
    namespace: plan.namespace,
    labels: selectorOf(ownLabels(plan)),
  })
  const digest = (pods: readonly Pod[]): string =>
    digestOf(pods.map((pod) => [pod.metadata.uid, pod.metadata.deletionTimestamp, isPodReady(pod)]))
  return digest(items.filter((pod) => !isCopy(pod))) !== digest(before)
}

/**
 * Runs a preferred leader election for the given brokers' partitions. A failure does not stop the rolling restart,
 * because the controller does the same within `leader.imbalance.check.interval.seconds`.
 */
async function restorePreferredLeaders(
  plan: ClusterPlan,
  queryCluster: QueryCluster,
  brokers: readonly RollNode[],
  { partitions }: ClusterHealth,
): Promise<void> {
  const isAutomatic = userConfigOf(plan.spec.kafka).get('auto.leader.rebalance.enable')
  if (isAutomatic?.toLowerCase() === 'false') return
  const displaced = partitions.filter(({ replicas: [preferred], leaderId, inSyncReplicas }) =>
    brokers.some(({ id }) => id === preferred && id !== leaderId && inSyncReplicas.includes(id)),
  )
  if (displaced.length > 0)
    await queryCluster(brokers, (admin) => admin.electPreferredLeaders(displaced))
}
