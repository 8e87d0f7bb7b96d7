/** Which partitions move next off the brokers that leave. It is decided anew in every pass, from what the cluster says. */
import { partitionNameOf } from '@samsa/base'
import { type Assignment, type PlacedBroker, planMoves, type Reassignment } from '@samsa/client'

/** In the whole cluster, with those of others. Few, so that partitions arrive early and a cancel wastes little. */
export const MOVES_MAX = 20

export interface MovesView {
  readonly assignments: readonly Assignment[]
  readonly moving: readonly Reassignment[]
  /** Names of the partitions that have no leader. */
  readonly leaderless: ReadonlySet<string>
  readonly unfenced: readonly PlacedBroker[]
  /** The ids of the brokers that the cluster is to have, and of those that are to go. */
  readonly staying: readonly number[]
  readonly leaving: readonly number[]
}

export type NextMoves =
  | {
      readonly kind: 'move'
      readonly moves: readonly Assignment[]
      /** The partitions that leaving brokers still have, among them those that are moving. */
      readonly left: number
      /** The name of one of them that has no leader. */
      readonly offline: string | undefined
    }
  | { readonly kind: 'refuse' | 'wait'; readonly message: string }

export function nextMoves(view: MovesView): NextMoves {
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
  const { moves, stranded } = planMoves({ assignments, brokers, leaving })
  const [first] = stranded
  if (first !== undefined) {
    const message =
      `Partition ${partitionNameOf(first)} has ${first.replicas.length} replicas, more than the brokers that would be left ` +
      `(${staying.length}): keep more brokers, or lower its replication factor.`
    return { kind: 'refuse', message }
  }
  // The others would get their share, and their racks are not known.
  const away = staying.filter((id) => unfenced.every(({ nodeId }) => nodeId !== id))
  if (away.length > 0) {
    return {
      kind: 'wait',
      message: `Partitions move once these brokers serve: ${away.join(', ')}.`,
    }
  }
  const redirected = moves.filter((move) => targets.has(partitionNameOf(move)))
  // Without a leader a move never ends, or by an unclean election of a new replica, which is empty.
  const hasLeader = (one: Assignment): boolean => !leaderless.has(partitionNameOf(one))
  const fresh = moves.filter((move) => !targets.has(partitionNameOf(move)) && hasLeader(move))
  const room = Math.max(MOVES_MAX - moving.filter(hasLeader).length, 0)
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
