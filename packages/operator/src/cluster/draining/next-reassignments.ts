/**
 * Chooses the next partitions to move off the brokers that are being removed. Recomputed from the cluster's state
 * in every reconciliation.
 */
import { partitionNameOf } from '@samsa/base'
import {
  type PartitionAssignment,
  type PlacedBroker,
  planReassignments,
  type Reassignment,
} from '@samsa/client'

/**
 * Maximum concurrent reassignments in the cluster, including those that others started. Kept low so that partitions
 * finish early and cancelling wastes little.
 */
export const REASSIGNMENTS_MAX = 20

export interface ReassignmentView {
  readonly assignments: readonly PartitionAssignment[]
  readonly moving: readonly Reassignment[]
  /** Names of the partitions that have no leader. */
  readonly leaderless: ReadonlySet<string>
  readonly unfenced: readonly PlacedBroker[]
  /** IDs of the brokers that remain in the cluster. */
  readonly staying: readonly number[]
  readonly leaving: readonly number[]
}

export type NextReassignments =
  | {
      readonly kind: 'move'
      readonly moves: readonly PartitionAssignment[]
      /** The number of partitions still on the removed brokers, including those being reassigned. */
      readonly left: number
      /** The name of a leaderless partition on the brokers that are being removed, if there is one. */
      readonly offline: string | undefined
    }
  | { readonly kind: 'refuse' | 'wait'; readonly message: string }

export function nextReassignments(view: ReassignmentView): NextReassignments {
  const { moving, leaderless, unfenced, staying, leaving } = view
  const targets = new Map(
    moving.map((move) => [
      partitionNameOf(move),
      move.replicas.filter((id) => !move.removingReplicas.includes(id)),
    ]),
  )
  const assignments = view.assignments.map((one) => ({
    ...one,
    replicas: targets.get(partitionNameOf(one)) ?? one.replicas,
  }))
  const brokers = staying.map(
    (id) => unfenced.find(({ nodeId }) => nodeId === id) ?? { nodeId: id },
  )
  const { moves, stranded } = planReassignments({ assignments, brokers, leaving })
  const [first] = stranded
  if (first !== undefined) {
    const message =
      `Partition ${partitionNameOf(first)} has ${first.replicas.length} replicas, but only ` +
      `${staying.length} broker(s) would remain. Keep more brokers, or lower its replication factor.`
    return { kind: 'refuse', message }
  }
  // Wait until no target broker is fenced. Otherwise the unfenced brokers would get too many replicas, and the
  // racks of the fenced ones are unknown.
  const fenced = staying.filter((id) => unfenced.every(({ nodeId }) => nodeId !== id))
  if (fenced.length > 0) {
    return {
      kind: 'wait',
      message: `Partition reassignment is waiting for these brokers to come online: ${fenced.join(', ')}.`,
    }
  }
  const redirected = moves.filter((move) => targets.has(partitionNameOf(move)))
  // Skip partitions without a leader. Reassigning one would either never finish, or finish by uncleanly electing a
  // new replica that is empty.
  const hasLeader = (one: PartitionAssignment): boolean => !leaderless.has(partitionNameOf(one))
  const fresh = moves.filter((move) => !targets.has(partitionNameOf(move)) && hasLeader(move))
  const room = Math.max(REASSIGNMENTS_MAX - moving.filter(hasLeader).length, 0)
  const held = view.assignments.filter(({ replicas }) =>
    replicas.some((id) => leaving.includes(id)),
  )
  return {
    kind: 'move',
    moves: [...redirected, ...fresh.slice(0, room)],
    left: held.length,
    offline: held.map(partitionNameOf).find((name) => leaderless.has(name)),
  }
}
