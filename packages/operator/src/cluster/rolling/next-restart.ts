/**
 * Chooses the next pod in a rolling restart. Recomputed from the current state in every reconciliation.
 *
 * 1. A node needs a restart if its pod differs from its StrimziPodSet, an annotation requests one, or a PVC awaits a
 *    resize.
 * 2. No pod restarts while another is being created or deleted.
 * 3. A node with no running process restarts immediately: it serves no clients, and the change may fix it.
 * 4. A running but unready node is next, though never during log recovery. Rules 7 and 8 apply if the cluster
 *    responds.
 * 5. Ready nodes restart only while all nodes are ready, so a bad change breaks only one pod. The order is
 *    controllers, the quorum leader, then brokers. Within a group, a blocked node is skipped.
 * 6. The most recently restarted broker must be unfenced and in the ISR of all its partitions.
 * 7. A majority of the voters, not counting the node, must be caught up. With two voters the other one is enough,
 *    unless a third controller is waiting to become a voter.
 * 8. No partition may fall below `min.insync.replicas`, unless it has no more replicas than that.
 * 9. If the cluster does not respond, no ready node restarts, unless a response depends on that restart: a controller
 *    while no broker is ready, or a node with old certificates while TLS between brokers and operator fails.
 * 10. Volumes are deleted only if the cluster responds. Never those of the last in-sync replica, of the only voter
 *    (it would lead with empty metadata), or of one of two voters in a dynamic quorum (it could not be added back). A
 *    single-node cluster is exempt.
 * 11. A pod whose PVC was deleted restarts only if its annotation requests empty volumes (`claim-loss.ts`).
 * 12. A partition without a leader blocks no restart, with two exceptions. If all its replicas are back, the
 *    controller gets a minute to elect a leader. And a replica that may still be elected is never deleted.
 * 13. A replica that a reassignment is still copying does not count in rules 6 and 8.
 */
import type { Result } from '@samsa/base'
import type { QueryFailure } from '../query-cluster.ts'
import type { ClusterHealth } from '../health.ts'
import {
  electionObstacle,
  partitionObstacle,
  quorumObstacle,
  returnObstacle,
  smallQuorumObstacle,
  youngestBrokers,
} from './obstacles.ts'
import type { RollNode } from './roll-nodes.ts'

export interface RollView {
  readonly nodes: readonly RollNode[]
  /** The cluster's health; undefined until it has been queried. */
  readonly health: Result<ClusterHealth, QueryFailure> | undefined
  /** How long a KRaft voter may be behind before it counts as lagging (`controller.quorum.fetch.timeout.ms`). */
  readonly voterLagMsMax: number
  /** Whether any broker became ready within the last minute. */
  readonly hasRecentStart?: boolean
}

export type RollStep =
  /** No restart is needed, or the pods' status already explains why the rolling restart has to wait. */
  | { readonly kind: 'none' }
  /** No decision yet: the caller must fetch the cluster's health and call `nextRestart` again. */
  | { readonly kind: 'ask' }
  | { readonly kind: 'restart'; readonly node: RollNode }
  | { readonly kind: 'wait'; readonly message: string }

const isReady = ({ state }: RollNode): boolean => state === 'ready'
const isEmptied = ({ reasons }: RollNode): boolean => reasons.includes('DeletePodAndPvc')

export function nextRestart(view: RollView): RollStep {
  const { nodes, health } = view
  const due = nodes.filter(({ reasons }) => reasons.length > 0)
  if (due.length === 0 || nodes.some(({ state }) => state === 'changing')) return { kind: 'none' }
  const down = due.find((node) => node.state === 'down' && (!isEmptied(node) || nodes.length === 1))
  if (down !== undefined) return { kind: 'restart', node: down }
  const unready = due.filter(({ state }) => state === 'down' || state === 'unready')
  const recovering = due.find(({ state }) => state === 'recovering')
  if (unready.length === 0 && recovering) return waitOf(recovering, 'it is recovering its logs')
  const isUrgent = unready.length > 0
  if (!isUrgent && !mayNeedHealth(nodes, due)) return { kind: 'none' }
  if (health === undefined) return { kind: 'ask' }
  if (!health.ok) return decideWithoutHealth(nodes, isUrgent ? unready : due, health.failure)
  if (!isUrgent && !nodes.every(isReady)) return { kind: 'none' }
  const candidates = isUrgent ? unready : firstInOrder(due, health.value.quorum.leaderId)
  const obstacles = candidates.map((node) => obstacleOf(node, view, health.value))
  const free = candidates[obstacles.indexOf(undefined)]
  return free ? { kind: 'restart', node: free } : waitOf(candidates[0]!, obstacles[0]!)
}

/**
 * Whether the cluster's health must be queried to choose the next pod to restart. It need not be if an unready node
 * blocks the restart anyway.
 */
function mayNeedHealth(nodes: readonly RollNode[], due: readonly RollNode[]): boolean {
  return nodes.every(isReady) || hasOnlyControllers(nodes) || due.some(hasOldCertificates)
}

function hasOnlyControllers(nodes: readonly RollNode[]): boolean {
  return nodes.every((node) =>
    node.isController ? !node.isBroker && isReady(node) : !isReady(node),
  )
}

function hasOldCertificates({ reasons }: RollNode): boolean {
  return reasons.includes('KafkaCertificatesChanged')
}

function decideWithoutHealth(
  nodes: readonly RollNode[],
  candidates: readonly RollNode[],
  { message, isLockedOut = false }: QueryFailure,
): RollStep {
  const mayGo = (node: RollNode): boolean =>
    !isReady(node) ||
    (node.isController && hasOnlyControllers(nodes)) ||
    (isLockedOut && hasOldCertificates(node))
  const free = candidates.filter((node) => mayGo(node) && (!isEmptied(node) || nodes.length === 1))
  const node = free.find(({ isController }) => isController) ?? free[0]
  if (node !== undefined) return { kind: 'restart', node }
  if (!nodes.every(isReady) && candidates.every(isReady)) return { kind: 'none' }
  return {
    kind: 'wait',
    message: `Pod ${candidates[0]!.podName} cannot be restarted yet. ${message}`,
  }
}

function firstInOrder(due: readonly RollNode[], leaderId: number): RollNode[] {
  const rankOf = ({ id, isController }: RollNode): number =>
    isController ? Number(id === leaderId) : 2
  const first = Math.min(...due.map(rankOf))
  return due.filter((node) => rankOf(node) === first)
}

function obstacleOf(node: RollNode, view: RollView, health: ClusterHealth): string | undefined {
  const { nodes, voterLagMsMax, hasRecentStart = false } = view
  const returning = isReady(node) ? youngestBrokers(nodes).filter((other) => other !== node) : []
  return (
    smallQuorumObstacle(node, nodes, health) ??
    quorumObstacle(node, health, voterLagMsMax) ??
    partitionObstacle(node, health) ??
    (isReady(node) && hasRecentStart ? electionObstacle(node, health) : undefined) ??
    returning.map((broker) => returnObstacle(broker, health)).find(Boolean)
  )
}

function waitOf({ podName }: RollNode, obstacle: string): RollStep {
  return { kind: 'wait', message: `Pod ${podName} cannot be restarted yet: ${obstacle}.` }
}
