import { partitionNameOf } from '@samsa/base'
import type { Admin, PartitionAssignment } from '@samsa/client'
import type { Move } from '@samsa/reassignment'
import type { Failures } from '../admin/failures.ts'
import type { SizedReassignment } from './presentation.ts'
import {
  type ClusterPlacement,
  fetchReplicaSizes,
  newReplicas,
  onlineBrokerIds,
  type PlannedReassignment,
} from './read-placement.ts'

/**
 * Returns the reassignments that give partitions their target replicas, including those already in progress.
 * Targets that cannot be reached are recorded as failures.
 */
export function planTargets(
  placement: ClusterPlacement,
  targets: readonly PartitionAssignment[],
  failures: Failures,
): readonly PlannedReassignment[] {
  const online = onlineBrokerIds(placement)
  const current = new Map(placement.assignments.map((it) => [partitionNameOf(it), it.replicas]))
  const moving = new Map(placement.inProgress.map((it) => [partitionNameOf(it), it.from]))
  const moves = targets.flatMap(({ topic, partition, replicas }) => {
    const name = partitionNameOf({ topic, partition })
    const from = moving.get(name) ?? current.get(name)
    if (from === undefined) {
      failures.add(`partition ${name} does not exist. Run "samsa topic list" to see all topics.`)
      return []
    }
    if (!moving.has(name) && from.join() === replicas.join()) return []
    const move = { topic, partition, from, replicas }
    if (placement.leaders.get(name) === -1 && newReplicas(move).length > 0) {
      failures.add(
        `cannot reassign partition ${name}: it has no leader to copy from; see "samsa status".`,
      )
    }
    return [move]
  })
  requireOnline(online, moves.flatMap(newReplicas), failures)
  return moves
}

/** Records a failure for each broker that is not online, because a reassignment to it would never finish. */
export function requireOnline(
  online: readonly number[],
  ids: readonly number[],
  failures: Failures,
): void {
  for (const id of new Set(ids)) {
    if (online.includes(id)) continue
    failures.add(`broker ${id} is offline or does not exist. Online brokers: ${online.join(', ')}.`)
  }
}

export interface MeasuredReassignment extends SizedReassignment {
  /** The total size of the new replicas so far. */
  readonly copiedBytes: number
}

export async function measureReassignments(
  admin: Admin,
  placement: ClusterPlacement,
  moves: readonly PlannedReassignment[],
): Promise<readonly MeasuredReassignment[]> {
  if (moves.length === 0) return []
  const sizeOf = await fetchReplicaSizes(admin, onlineBrokerIds(placement), moves)
  return moves.map((move) => {
    const sizeBytes = Math.max(...move.from.map((id) => sizeOf(move, id)))
    const copied = newReplicas(move).map((id) => Math.min(sizeOf(move, id), sizeBytes))
    return { ...move, sizeBytes, copiedBytes: copied.reduce((sum, bytes) => sum + bytes, 0) }
  })
}

/** Converts reassignments for the executor, which redirects one in progress only if `from` is its target. */
export function toMoves(
  placement: ClusterPlacement,
  planned: readonly SizedReassignment[],
): readonly Move[] {
  const targets = new Map(placement.inProgress.map((it) => [partitionNameOf(it), it.replicas]))
  return planned.map(({ topic, partition, from, replicas, sizeBytes }) => {
    const name = partitionNameOf({ topic, partition })
    const target = targets.get(name)
    return {
      topic,
      partition,
      from: target === undefined || target.join() === replicas.join() ? from : target,
      fromLeader: placement.leaders.get(name) ?? -1,
      replicas,
      directories: [],
      sizeBytes,
      reasons: [],
    }
  })
}
