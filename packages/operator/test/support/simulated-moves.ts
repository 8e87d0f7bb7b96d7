/** Simulated partition reassignments and moves between log directories. */
import { failure, partitionName, success, type TopicPartition } from '@samsa/base'
import { ClientError, type LogDirectory } from '@samsa/client'
import type { ClusterAdmin } from '../../src/cluster/cluster-pass.ts'
import type { ClusterMemory, SimulatedMove, View } from './cluster-memory.ts'

const MOVE_MS = 1000

const STORAGE_ERROR = 56

type MovesAdmin = Pick<
  ClusterAdmin,
  | 'alterPartitionReassignments'
  | 'listPartitionReassignments'
  | 'alterReplicaLogDirs'
  | 'describeLogDirs'
>

export function movesAdminOf(reach: () => Promise<View>): MovesAdmin {
  return {
    async alterPartitionReassignments(orders) {
      const { memory, nowMs } = await reach()
      for (const { topic, partition, replicas: to } of orders) {
        const name = partitionName(topic, partition)
        const from = memory.moves.get(name)?.from ?? memory.topics.get(topic)!.replicas[partition]!
        memory.changes.push(to === null ? `cancel ${name}` : `move ${name}`)
        if (to === null) memory.moves.delete(name)
        else memory.moves.set(name, { topic, partition, from, to, endMs: nowMs + MOVE_MS })
      }
      return orders.map(() => success(undefined))
    },
    listPartitionReassignments: async () =>
      [...(await reach()).memory.moves.values()].map((move) => ({
        topic: move.topic,
        partition: move.partition,
        replicas: replicasDuring(move),
        addingReplicas: move.to.filter((id) => !move.from.includes(id)),
        removingReplicas: move.from.filter((id) => !move.to.includes(id)),
      })),
    async alterReplicaLogDirs(orders) {
      const { memory, nowMs } = await reach()
      for (const { brokerId, topic, partition, path } of orders) {
        const stored = memory.stored.find(
          (it) => it.brokerId === brokerId && it.topic === topic && it.partition === partition,
        )
        stored!.copy = { path, endMs: nowMs + MOVE_MS }
      }
      return orders.map(() => success(undefined))
    },
    async describeLogDirs({ brokerIds = [] } = {}) {
      const { memory, nodes } = await reach()
      const pathsOf = (brokerId: number) => nodes.find(({ id }) => id === brokerId)?.logDirs ?? []
      return new Map(
        brokerIds.map((id) => [
          id,
          memory.silent.has(id)
            ? failure(new ClientError('CLIENT_TIMED_OUT', 'DescribeLogDirs timed out.'))
            : success(
                pathsOf(id).map((path) => ({
                  ...directoryOf(memory, path),
                  ...(memory.cordons.get(id) === '*' && { isCordoned: true as const }),
                })),
              ),
        ]),
      )
    },
  }
}

export function replicasDuring({ from, to }: SimulatedMove): number[] {
  return [...new Set([...to, ...from])]
}

function directoryOf(memory: ClusterMemory, path: string): LogDirectory {
  const { failedDirectories, stored, usableBytes } = memory
  const room = { totalBytes: -1, usableBytes }
  if (failedDirectories.has(path)) return { path, errorCode: STORAGE_ERROR, ...room, replicas: [] }
  const describeReplica = (isFuture: boolean) => {
    return ({ topic, partition }: TopicPartition) =>
      ({ topic, partition, sizeBytes: 1, offsetLag: 0, isFuture }) as const
  }
  const replicas = [
    ...stored.filter((replica) => replica.path === path).map(describeReplica(false)),
    ...stored.filter(({ copy }) => copy?.path === path).map(describeReplica(true)),
  ]
  return { path, errorCode: 0, ...room, replicas }
}

export function endMoves(memory: ClusterMemory, nowMs: number): void {
  if (memory.isCopyingStalled) return
  for (const [name, { topic, partition, to, endMs }] of memory.moves) {
    if (endMs > nowMs) continue
    const before = memory.topics.get(topic)!
    memory.topics.set(topic, { ...before, replicas: before.replicas.with(partition, to) })
    memory.moves.delete(name)
  }
  for (const replica of memory.stored) {
    if (replica.copy === undefined || replica.copy.endMs > nowMs) continue
    replica.path = replica.copy.path
    replica.copy = undefined
  }
}
