/**
 * The rolling restart: which pod goes next. It is decided anew in every pass, from what is there.
 *
 * 1. A node is due where its pod differs from its set, has an annotation that asks for it, or has a claim that waits.
 * 2. While a pod is being made or deleted, no other goes.
 * 3. A due node in which no process runs goes at once: it serves nobody, and the change may be its cure.
 * 4. A due node that runs and is not ready goes next, but never while it recovers its logs. Where the cluster answers,
 *    7 and 8 hold for it too; where it does not, there is nothing to keep.
 * 5. Ready nodes go only while all nodes are ready, so that a bad change costs one pod. Controllers go first, the
 *    quorum's leader last of them, then brokers. Among equals one that is held up lets the next one pass.
 * 6. The broker that was restarted last is unfenced, and in sync wherever it has a replica.
 * 7. Without the node, a majority of the voters has caught up. Of two voters the other one is enough,
 *    unless a third controller is yet to get its vote.
 * 8. Without the node, no partition falls below `min.insync.replicas`, unless it has no more replicas than that.
 * 9. Without an answer no ready node goes, except where no answer can come before it has: a controller while no broker
 *    is ready, and a node with old certificates where the brokers and the operator refuse each other's.
 * 10. Volumes are deleted only with an answer, never those of the last replica in sync, and never those of the only
 *    voter: it would lead at once with empty metadata. A cluster of one node has nobody to mislead, and may.
 *    Nor those of one of two voters in a dynamic quorum: the other alone could not give it its vote back.
 * 11. A pod that alone keeps a deleted claim goes only where its annotation asks for empty volumes (`claim-loss.ts`).
 * 12. A partition without a leader holds up no restart, with two exceptions. If all its replicas are back, the
 *    controller is about to elect one, and gets a minute for that. And no replica that may still be elected is deleted.
 */
import type { Result } from '@samsa/base'
import type { Silence } from '../ask-cluster.ts'
import type { Health } from '../health.ts'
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
  /** Undefined until the cluster has been asked. */
  readonly health: Result<Health, Silence> | undefined
  /** `controller.quorum.fetch.timeout.ms`. */
  readonly voterLagMsMax: number
  /** A broker has become ready within the last minute. */
  readonly hasRecentStart?: boolean
}

export type RollStep =
  /** Nothing is due, or the pods themselves show what is waited for. */
  | { readonly kind: 'none' }
  /** Decide again with `health`. */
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
  if (!isUrgent && !mayNeedAnswer(nodes, due)) return { kind: 'none' }
  if (health === undefined) return { kind: 'ask' }
  if (!health.ok) return withoutAnswer(nodes, isUrgent ? unready : due, health.failure)
  if (!isUrgent && !nodes.every(isReady)) return { kind: 'none' }
  const candidates = isUrgent ? unready : firstInOrder(due, health.value.quorum.leaderId)
  const obstacles = candidates.map((node) => obstacleOf(node, view, health.value))
  const free = candidates[obstacles.indexOf(undefined)]
  return free ? { kind: 'restart', node: free } : waitOf(candidates[0]!, obstacles[0]!)
}

/** Where rule 5 decides alone, the cluster is spared the questions. */
function mayNeedAnswer(nodes: readonly RollNode[], due: readonly RollNode[]): boolean {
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

function withoutAnswer(
  nodes: readonly RollNode[],
  candidates: readonly RollNode[],
  { message, isLockedOut = false }: Silence,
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
    message: `Pod ${candidates[0]!.podName} waits for its restart. ${message}`,
  }
}

function firstInOrder(due: readonly RollNode[], leaderId: number): RollNode[] {
  const rankOf = ({ id, isController }: RollNode): number =>
    isController ? Number(id === leaderId) : 2
  const first = Math.min(...due.map(rankOf))
  return due.filter((node) => rankOf(node) === first)
}

function obstacleOf(node: RollNode, view: RollView, health: Health): string | undefined {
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
  return { kind: 'wait', message: `Pod ${podName} waits for its restart: ${obstacle}.` }
}
