/** Plans reassignments for brokers that leave or join. The planner is deterministic and does no I/O. */
import type { TopicPartition } from '@samsa/base'
import { byPartition } from './response-parts.ts'
import { BrokerLoads, type PlacedBroker } from './broker-loads.ts'

export interface PartitionAssignment extends TopicPartition {
  /** Broker IDs, with the preferred leader first. */
  readonly replicas: readonly number[]
}

export interface Placement {
  /**
   * The replica assignments of all partitions, which determine the brokers' load. A partition that is being
   * reassigned is listed with its target replicas.
   */
  readonly assignments: readonly PartitionAssignment[]
  /**
   * The brokers to plan with, including those being emptied, because their racks matter. An unlisted broker keeps
   * its replicas and gets no new ones.
   */
  readonly brokers: readonly PlacedBroker[]
  /** IDs of the brokers to empty. */
  readonly leaving?: readonly number[]
  /** IDs of the brokers to move replicas to, until each has a fair share. They must also be listed in `brokers`. */
  readonly joining?: readonly number[]
}

export interface PlannedReassignment extends PartitionAssignment {
  /** The replicas before the reassignment. */
  readonly from: readonly number[]
}

export interface ReassignmentPlan {
  /** The reassignments, sorted by topic and partition, in the form that `alterPartitionReassignments` takes. */
  readonly moves: readonly PlannedReassignment[]
  /** Partitions that are not reassigned because they have more replicas than there would be brokers. */
  readonly stranded: readonly PartitionAssignment[]
}

/**
 * Plans the reassignments. Each partition keeps its replication factor and, if the remaining brokers allow, its
 * number of racks. Within those limits, replicas go to the least loaded brokers. A replica moves only to empty a
 * leaving broker or to fill a joining one.
 */
export function planReassignments(placement: Placement): ReassignmentPlan {
  const { brokers, leaving = [], joining = [] } = placement
  const staying = brokers.map(({ nodeId }) => nodeId).filter((id) => !leaving.includes(id))
  const drafts = placement.assignments
    .toSorted(byPartition)
    .map(({ topic, partition, replicas }) => ({ topic, partition, replicas, from: replicas }))
  const loads = new BrokerLoads(brokers, drafts)
  const stranded = new Set<Draft>()
  for (const draft of drafts) {
    const gone = draft.replicas.filter((id) => leaving.includes(id))
    if (gone.length === 0) continue
    if (gone.length > outside(draft, staying).length) stranded.add(draft)
    else for (const id of gone) replace(draft, id, pickBroker(draft, id, staying, loads), loads)
  }
  const movable = drafts.filter((draft) => !stranded.has(draft))
  const takers = staying.filter((id) => joining.includes(id))
  fill(movable, takers, staying, loads)
  const moves = drafts.filter(({ replicas, from }) => replicas.some((id) => !from.includes(id)))
  for (const move of moves) balanceLeader(move, staying, loads)
  return {
    moves,
    stranded: [...stranded].map(({ topic, partition, replicas }) => ({
      topic,
      partition,
      replicas,
    })),
  }
}

interface Draft extends PlannedReassignment {
  replicas: readonly number[]
}

function outside({ replicas }: PartitionAssignment, ids: readonly number[]): number[] {
  return ids.filter((id) => !replicas.includes(id))
}

function pickBroker(
  draft: Draft,
  gone: number,
  staying: readonly number[],
  loads: BrokerLoads,
): number {
  const kept = draft.replicas.filter((id) => id !== gone && staying.includes(id))
  return outside(draft, staying).toSorted(
    (one, other) =>
      loads.rackMates(one, kept) - loads.rackMates(other, kept) ||
      loads.replicas(one) - loads.replicas(other) ||
      loads.replicasOf(draft.topic, one) - loads.replicasOf(draft.topic, other) ||
      one - other,
  )[0]!
}

function replace(draft: Draft, gone: number, added: number, loads: BrokerLoads): void {
  assign(draft, draft.replicas.with(draft.replicas.indexOf(gone), added), loads)
}

function assign(draft: Draft, replicas: readonly number[], loads: BrokerLoads): void {
  loads.count(draft, -1)
  draft.replicas = replicas
  loads.count(draft, 1)
}

/**
 * Moves replicas to the new brokers. Balances each topic separately first; otherwise the new brokers would get all
 * the partitions of the first few topics.
 */
function fill(
  drafts: readonly Draft[],
  takers: readonly number[],
  staying: readonly number[],
  loads: BrokerLoads,
): void {
  if (takers.length === 0) return
  const givers = staying.filter((id) => !takers.includes(id))
  for (const isTopicShare of [true, false]) {
    let hasMoved = true
    while (hasMoved) {
      hasMoved = false
      for (const draft of drafts) {
        const step = pickStep(draft, givers, takers, loads, isTopicShare)
        if (step === undefined) continue
        replace(draft, step.giver, step.taker, loads)
        hasMoved = true
      }
    }
  }
}

/**
 * Picks the replica move for this partition that best evens out the brokers' loads. Every move narrows the load gap
 * between two brokers, so planning terminates.
 */
function pickStep(
  draft: Draft,
  givers: readonly number[],
  takers: readonly number[],
  loads: BrokerLoads,
  isTopicShare: boolean,
): { giver: number; taker: number } | undefined {
  const { topic, replicas } = draft
  const steps = replicas
    .filter((id) => givers.includes(id))
    .flatMap((giver) => outside(draft, takers).map((taker) => ({ giver, taker })))
    .map((step) => ({ ...step, gap: loads.replicas(step.giver) - loads.replicas(step.taker) }))
    .filter(({ giver, taker, gap }) => {
      const kept = replicas.filter((id) => id !== giver)
      const topicGap = loads.replicasOf(topic, giver) - loads.replicasOf(topic, taker)
      return (
        gap > 1 &&
        (!isTopicShare || topicGap > 1) &&
        loads.rackMates(taker, kept) <= loads.rackMates(giver, kept) &&
        loads.isFullest(giver, givers)
      )
    })
  return steps.toSorted((one, other) => other.gap - one.gap)[0]
}

/**
 * Balances preferred leaders: moves to the front the replica whose broker leads the fewest partitions. Reordering
 * replicas copies no data.
 */
function balanceLeader(move: Draft, staying: readonly number[], loads: BrokerLoads): void {
  const [first, ...others] = move.replicas as [number, ...number[]]
  const [least] = others
    .filter((id) => staying.includes(id))
    .toSorted((one, other) => loads.leaders(one) - loads.leaders(other))
  if (least === undefined || loads.leaders(first) - loads.leaders(least) <= 1) return
  assign(move, [least, ...move.replicas.filter((id) => id !== least)], loads)
}
