import type { Quantity } from '../goals/quantities.ts'
import type { RangeGoal } from '../goals/range-goal.ts'
import { offerElectionPairs, offerElections, offerElectionTrades } from './move-leadership.ts'
import { offerChains, offerMoves, offerSwaps } from './move-replicas.ts'
import type { Outlier, Tactic } from './outlier.ts'
import { scatter } from './sample.ts'
import type { Search } from './search.ts'

/**
 * How many candidate moves the optimizer may try to find an improvement, divided among the unbalanced brokers. In a
 * small cluster this covers every possibility. In a large one it limits the time spent on a goal that cannot be met.
 */
const TRIALS = 400_000
const HARD_GOAL_FACTOR = 8
const OUTLIER_TRIALS_MIN = 400
const OUTLIER_TRIALS_MAX = 40_000
const STAGES = 16

/** Brings the brokers' loads within a goal's limits by elections, then replica moves, then swaps, until none helps. */
export function* evenOut(search: Search, goal: RangeGoal): Generator<void> {
  const tactics: Tactic[] = [
    ...(goal.quantity.dependsOnLeaders ? [offerElections, offerElectionPairs] : []),
    ...(goal.quantity.perLeader === search.placement.loads.ones ? [offerElectionTrades] : []),
    offerMoves,
    offerSwaps,
    ...(goal.isHard ? [offerChains] : []),
  ]
  const rankings = new Map<number, Int32Array>()
  let failures = 0
  for (let index = 0; failures < tactics.length;) {
    const before = search.commits
    const outliers = goal.findOutliers()
    if (outliers.size === 0) return
    const count = [...outliers.values()].reduce((sum, brokers) => sum + brokers.length, 0)
    const share = (TRIALS * (goal.isHard ? HARD_GOAL_FACTOR : 1)) / count
    const trials = Math.max(OUTLIER_TRIALS_MIN, Math.min(share, OUTLIER_TRIALS_MAX))
    for (const [group, brokers] of outliers) {
      if (!rankings.has(group)) rankings.set(group, rankPartitions(search, goal, group))
      const slots = listSlots(search, rankings.get(group)!)
      const members = brokers.map((broker) => {
        const isAbove = goal.excess(group, broker) > 0
        return {
          search,
          goal,
          group,
          broker,
          isAbove,
          slots,
          exhausted: new Set<number>(),
          trialsEnd: 0,
        }
      })
      yield* applyTactic(tactics[index]!, members, trials)
    }
    if (search.commits > before) failures = 0
    else {
      failures++
      index = (index + 1) % tactics.length
    }
  }
}

/**
 * Brings all unbalanced brokers towards their allowed load range together, in stages, starting with those farthest from
 * it. Fixing one broker completely before the next would place its largest replicas while the other brokers' loads are
 * still far from final, and some of those replicas would have to be moved again.
 */
function* applyTactic(
  tactic: Tactic,
  outliers: readonly Outlier[],
  trials: number,
): Generator<void> {
  const distanceOf = ({ goal, group, broker, isAbove }: Outlier): number =>
    (isAbove ? 1 : -1) * goal.excess(group, broker)
  const farthest = Math.max(...outliers.map(distanceOf))
  const active = new Set(outliers)
  for (let stage = STAGES - 1; stage >= 0; stage--) {
    for (const outlier of active) {
      const { search } = outlier
      while (distanceOf(outlier) > (farthest * stage) / STAGES && active.has(outlier)) {
        outlier.trialsEnd = search.trials + trials
        tactic(outlier, distanceOf(outlier))
        if (!search.commit()) active.delete(outlier)
        if (search.isPauseDue()) yield
      }
    }
  }
}

/**
 * Sorts partitions by their load relative to their size, so that the last ones shift the most load for the least
 * copying. Ties are broken pseudo-randomly, so that the chosen partitions are not all from one topic.
 */
function rankPartitions(search: Search, goal: RangeGoal, group: number): Int32Array {
  const { firstPartition, sizeBytes } = search.placement
  const start = goal.isPerTopic ? firstPartition[group]! : 0
  const end = goal.isPerTopic ? firstPartition[group + 1]! : sizeBytes.length
  search.trials += end - start
  const keys = sortKeys(goal.quantity, sizeBytes.subarray(start, end), start)
  return Int32Array.from(keys.sort(), (key) => Number(key & 0xffff_ffffn))
}

/**
 * Builds 64-bit sort keys, because a typed array sorts many times faster without a comparator. A key is a partition's
 * load per byte as a 32-bit float, whose bits sort like the number if it is positive, followed by the partition index.
 */
function sortKeys(quantity: Quantity, sizes: Float64Array, start: number): BigUint64Array {
  const { perReplica, perLeader } = quantity
  const overhead = sizes.reduce((sum, size) => sum + size, 0) / sizes.length / 10 + 1
  const effect = new Float32Array(1)
  const effectBits = new Uint32Array(effect.buffer)
  const keys = new BigUint64Array(sizes.length)
  for (let index = 0; index < sizes.length; index++) {
    const partition = start + index
    const amount = Math.max(perReplica[partition]! + perLeader[partition]!, 0)
    effect[0] = (amount / (sizes[index]! + overhead)) * (1 + scatter(partition) / 100)
    keys[index] = (BigInt(effectBits[0]!) << 32n) | BigInt(partition)
  }
  return keys
}

/**
 * Lists each broker's replicas as candidates for a move, in the order of `partitions`, which has the best last.
 * Replicas that the proposal already moves go to the very end, because changing their destination copies no extra data.
 */
function listSlots(search: Search, partitions: Int32Array): number[][] {
  const { firstSlot, brokerOf, isCopy, brokers } = search.placement
  const lists = brokers.map((): number[] => [])
  const copies: number[] = []
  search.trials += partitions.length >> 1
  for (let index = 0; index < partitions.length; index++) {
    const partition = partitions[index]!
    for (let slot = firstSlot[partition]!; slot < firstSlot[partition + 1]!; slot++) {
      if (isCopy[slot] === 1) copies.push(slot)
      else lists[brokerOf[slot]!]!.push(slot)
    }
  }
  for (const slot of copies) lists[brokerOf[slot]!]!.push(slot)
  return lists
}
