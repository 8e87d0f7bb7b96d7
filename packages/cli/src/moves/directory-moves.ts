import { partitionNameOf } from '@samsa/base'
import type { Admin, LogDirectory, ReplicaMove, PartitionAssignment } from '@samsa/client'
import type { Move } from '@samsa/reassignment'
import type { Failures } from '../admin/failures.ts'
import { readPlacement } from './read-placement.ts'

/**
 * Returns the moves between log directories whose replica is not in its target directory yet, or is being copied
 * out of it. A directory that its broker does not have is recorded as a failure.
 */
export async function planDirectoryMoves(
  admin: Admin,
  wanted: readonly ReplicaMove[],
  failures: Failures,
): Promise<readonly ReplicaMove[]> {
  const byBroker = await describeDirectories(admin, wanted, failures)
  return wanted.filter((move) => {
    const directories = byBroker.get(move.brokerId)
    if (directories === undefined) return false
    const paths = directories.map(({ path }) => path)
    if (paths.includes(move.path)) return !isDone(move, directories)
    failures.add(
      `cannot move ${replicaText(move)}: the broker has no log directory ${move.path}. Its log directories: ${paths.join(', ')}.`,
    )
    return false
  })
}

/** Converts moves between log directories for the executor, once the partitions have their target replicas. */
export async function toDirectoryMoves(
  admin: Admin,
  wanted: readonly ReplicaMove[],
  assignments: readonly PartitionAssignment[],
  failures: Failures,
): Promise<readonly Move[]> {
  const byBroker = await describeDirectories(admin, wanted, failures)
  const byPartition = Map.groupBy(wanted, partitionNameOf)
  const { leaders } = await readPlacement(admin)
  return assignments.flatMap(({ topic, partition, replicas }) => {
    const name = partitionNameOf({ topic, partition })
    const located = (byPartition.get(name) ?? []).map((move) => {
      const current = findCopies(move, byBroker.get(move.brokerId) ?? []).find((it) => !it.isFuture)
      const directory = { brokerId: move.brokerId, from: current?.path ?? '', to: move.path }
      return { directory, sizeBytes: current?.sizeBytes ?? 0 }
    })
    if (located.length === 0) return []
    return {
      topic,
      partition,
      from: replicas,
      fromLeader: leaders.get(name) ?? -1,
      replicas,
      directories: located.map(({ directory }) => directory),
      sizeBytes: Math.max(...located.map(({ sizeBytes }) => sizeBytes)),
      reasons: [],
    }
  })
}

async function describeDirectories(
  admin: Admin,
  moves: readonly ReplicaMove[],
  failures: Failures,
): Promise<ReadonlyMap<number, readonly LogDirectory[] | undefined>> {
  const brokerIds = [...new Set(moves.map(({ brokerId }) => brokerId))]
  const outcomes = await admin.describeLogDirs({ brokerIds, partitions: moves })
  return new Map(
    [...outcomes].map(([id, outcome]) => [
      id,
      failures.take(`cannot describe the log directories of broker ${id}`, outcome)?.value,
    ]),
  )
}

function findCopies(
  move: ReplicaMove,
  directories: readonly LogDirectory[],
): readonly { path: string; isFuture: boolean; sizeBytes: number }[] {
  return directories.flatMap(({ path, replicas }) =>
    replicas
      .filter(({ topic, partition }) => topic === move.topic && partition === move.partition)
      .map(({ isFuture, sizeBytes }) => ({ path, isFuture, sizeBytes })),
  )
}

function isDone(move: ReplicaMove, directories: readonly LogDirectory[]): boolean {
  const [copy, ...others] = findCopies(move, directories)
  return copy?.path === move.path && !copy.isFuture && others.length === 0
}

function replicaText(move: ReplicaMove): string {
  return `the replica of ${partitionNameOf(move)} on broker ${move.brokerId}`
}
