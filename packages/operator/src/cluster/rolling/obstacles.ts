/** What speaks against a restart of a node, in the cluster's own words. Each is a clause for the status. */
import { partitionNameOf, ZERO_UUID } from '@samsa/base'
import { annotation } from '../../resources/labels.ts'
import type { Health } from '../health.ts'
import { caughtUpOf } from '../quorum/caught-up.ts'
import type { RollNode } from './roll-nodes.ts'

/** `lagMsMax`: a voter that has not had the leader's whole log for so long is behind. */
export function quorumObstacle(
  node: RollNode,
  { quorum }: Health,
  lagMsMax: number,
): string | undefined {
  if (!node.isController) return undefined
  const { voters } = quorum
  const hasCaughtUp = caughtUpOf(quorum, lagMsMax)
  const others = voters.filter(({ replicaId }) => replicaId !== node.id)
  const behind = others.filter((voter) => !hasCaughtUp(voter))
  // One voter, or two, have no majority to keep: all others will do.
  const needed = Math.min(Math.floor(voters.length / 2) + 1, others.length)
  if (others.length - behind.length >= needed) return undefined
  const ids = behind.map(({ replicaId }) => replicaId).join(', ')
  return `the quorum would lose its majority, since these voters have not caught up: ${ids}`
}

/** One voter, or two, are all needed: for a leader, and for any change of the voters. */
export function smallQuorumObstacle(
  node: RollNode,
  nodes: readonly RollNode[],
  { quorum: { voters } }: Health,
): string | undefined {
  const votes = ({ id }: RollNode): boolean => voters.some(({ replicaId }) => replicaId === id)
  if (voters.length > 2 || !votes(node)) return undefined
  if (node.reasons.includes('DeletePodAndPvc') && nodes.length > 1) {
    const remedy = `Remove the annotation ${annotation.deletePodAndClaims}`
    if (voters.length === 1)
      return `its volumes hold the only copy of the cluster's metadata. ${remedy}`
    if (voters.every(({ directoryId }) => directoryId !== ZERO_UUID)) {
      return `one of two voters cannot get its vote back with empty volumes. ${remedy}, or add a controller`
    }
  }
  const voteless = nodes.find((other) => other.isController && !votes(other))
  return voteless && `the quorum needs it while controller ${voteless.id} has no vote`
}

export function partitionObstacle(node: RollNode, health: Health): string | undefined {
  const { partitions } = health
  const held = partitions.filter(({ inSyncReplicas }) => inSyncReplicas.includes(node.id))
  const tight = held.find(
    ({ leaderId, replicas, inSyncReplicas, inSyncMin }) =>
      leaderId >= 0 && replicas.length > inSyncMin && inSyncReplicas.length <= inSyncMin,
  )
  if (tight !== undefined) {
    return (
      `partition ${partitionNameOf(tight)} would fall below min.insync.replicas=${tight.inSyncMin} ` +
      `(replicas ${tight.replicas.join(', ')}; in sync ${tight.inSyncReplicas.join(', ')})`
    )
  }
  if (!node.reasons.includes('DeletePodAndPvc')) return undefined
  const last = held.find((one) => one.replicas.length > 1 && one.inSyncReplicas.length === 1)
  if (last === undefined) return candidateObstacle(node, health)
  return `its volumes hold the only replica of partition ${partitionNameOf(last)} that is in sync`
}

/** The ISR of a partition without a leader may be empty, so any of its replicas may have the most complete log. */
function candidateObstacle({ id }: RollNode, { partitions, unfenced }: Health): string | undefined {
  const offline = partitions.find(({ leaderId, replicas, offlineReplicas }) => {
    if (leaderId >= 0 || replicas.length === 1 || !replicas.includes(id)) return false
    const isLost = unfenced.has(id) && offlineReplicas.includes(id)
    // Without any replica online no election could end this wait.
    return !isLost && replicas.some((one) => unfenced.has(one) && !offlineReplicas.includes(one))
  })
  return (
    offline &&
    `partition ${partitionNameOf(offline)} has no leader, and its volumes may hold the most complete log. ` +
      'The Warning OfflinePartitions says how to get a leader'
  )
}

/** The controller waits for all replicas, so a restart just before the election would keep the partition offline. */
export function electionObstacle(
  { id }: RollNode,
  { partitions, unfenced }: Health,
): string | undefined {
  const electing = partitions.find(
    ({ leaderId, replicas, offlineReplicas }) =>
      leaderId < 0 &&
      replicas.includes(id) &&
      offlineReplicas.length === 0 &&
      replicas.every((one) => unfenced.has(one)),
  )
  return (
    electing && `the controller is electing a leader for partition ${partitionNameOf(electing)}`
  )
}

/** The brokers whose pods were made last: several where that was within one second. */
export function youngestBrokers(nodes: readonly RollNode[]): RollNode[] {
  const brokers = nodes.filter(({ isBroker }) => isBroker)
  return brokers.filter(({ since }) => brokers.every((other) => other.since <= since))
}

/** What a broker still lacks after its restart. A replica without a leader or a disk cannot catch up. */
export function returnObstacle({ id }: RollNode, health: Health): string | undefined {
  if (!health.unfenced.has(id)) return `broker ${id} is still fenced`
  const behind = health.partitions.find(
    ({ leaderId, replicas, inSyncReplicas, offlineReplicas }) =>
      leaderId >= 0 &&
      replicas.includes(id) &&
      !inSyncReplicas.includes(id) &&
      !offlineReplicas.includes(id),
  )
  return behind && `broker ${id} is not in sync for partition ${partitionNameOf(behind)} yet`
}
