/** What speaks against a restart of a node, in the cluster's own words. Each is a clause for the status. */
import { partitionName } from '@samsa/base'
import type { Health, PartitionHealth } from '../health.ts'
import type { RollNode } from './roll-nodes.ts'

const nameOf = ({ topic, partition }: PartitionHealth): string => partitionName(topic, partition)

/** `lagMsMax`: a voter that has not had the leader's whole log for so long is behind. */
export function quorumObstacle(
  node: RollNode,
  { quorum: { voters } }: Health,
  lagMsMax: number,
): string | undefined {
  if (!node.isController) return undefined
  const newestMs = Math.max(...voters.map((voter) => voter.lastCaughtUpTimestamp))
  const others = voters.filter(({ replicaId }) => replicaId !== node.id)
  const behind = others.filter(
    ({ lastCaughtUpTimestamp: ms }) => ms < 0 || newestMs - ms >= lagMsMax,
  )
  // One voter, or two, have no majority to keep: all others will do.
  const needed = Math.min(Math.floor(voters.length / 2) + 1, others.length)
  if (others.length - behind.length >= needed) return undefined
  const ids = behind.map(({ replicaId }) => replicaId).join(', ')
  return `the quorum would lose its majority, since these voters have not caught up: ${ids}`
}

export function partitionObstacle(node: RollNode, { partitions }: Health): string | undefined {
  const held = partitions.filter(({ inSyncReplicas }) => inSyncReplicas.includes(node.id))
  const tight = held.find(
    ({ replicas, inSyncReplicas, inSyncMin }) =>
      replicas.length > inSyncMin && inSyncReplicas.length <= inSyncMin,
  )
  if (tight !== undefined) {
    return (
      `partition ${nameOf(tight)} would fall below min.insync.replicas=${tight.inSyncMin} ` +
      `(replicas ${tight.replicas.join(', ')}; in sync ${tight.inSyncReplicas.join(', ')})`
    )
  }
  if (!node.reasons.includes('DeletePodAndPvc')) return undefined
  const last = held.find((one) => one.replicas.length > 1 && one.inSyncReplicas.length === 1)
  return last && `its volumes hold the only replica of partition ${nameOf(last)} that is in sync`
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
  return behind && `broker ${id} is not in sync for partition ${nameOf(behind)} yet`
}
