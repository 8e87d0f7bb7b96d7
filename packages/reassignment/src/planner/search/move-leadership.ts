/** Ways to balance brokers by leader elections alone, which copy no data. */
import { offerFromList, type Outlier } from './outlier.ts'
import { sample } from './sample.ts'
import type { Search } from './search.ts'

export function offerElections(outlier: Outlier, excess: number): void {
  const { search, broker, isAbove } = outlier
  const offer = (candidate: number): void => {
    search.change.clear().elect(candidate)
    search.offer(excess)
  }
  offerFromList(search, outlier.slots[broker]!, (slot) => {
    const before = search.found
    forEachElection(search, slot, isAbove, offer)
    return search.found > before
  })
}

/**
 * Tries pairs of leader elections, for cases in which moving one leadership from broker A to B would leave B with too
 * much load or A with too little. The second election takes another leadership from B, or gives one to A.
 */
export function offerElectionPairs(outlier: Outlier, excess: number): void {
  const { search, goal, broker, isAbove, slots } = outlier
  const { placement, change } = search
  const { brokerOf, leaderSlot, partitionOf, slotsOf } = placement
  const budget = outlier.trialsEnd - search.trials
  const firsts = listElections(search, slots[broker]!, isAbove)
  const chosen = sample(firsts.reverse(), Math.ceil(Math.sqrt(budget) / 4))
  const secondsMax = Math.ceil(budget / chosen.length / 2)
  for (const first of chosen) {
    const from = brokerOf[leaderSlot[partitionOf[first]!]!]!
    const to = brokerOf[first]!
    const offer = (second: number): void => {
      if (partitionOf[second] === partitionOf[first] || search.hasEnough) return
      change.clear().elect(first).elect(second)
      search.offer(excess)
    }
    // If the first election does not improve the goal, the second has to. For a goal that balances each topic
    // separately, the second is then chosen only among the partitions of the same topic.
    const seconds = goal.delta(change.clear().elect(first)) < 0 ? slotsOf : slots
    for (const slot of sample(seconds[to]!, secondsMax)) forEachElection(search, slot, true, offer)
    for (const slot of sample(seconds[from]!, secondsMax))
      forEachElection(search, slot, false, offer)
    if (search.hasEnough) return
  }
}

/**
 * Tries three leader elections at once: a broker gives up two leaderships and gains one, or the reverse. Trading two
 * quiet partitions for a busy one can correct the broker's leader count while its traffic stays within its limits.
 */
export function offerElectionTrades(outlier: Outlier, excess: number): void {
  const { search, broker, isAbove, slots } = outlier
  const { placement, change } = search
  const { partitionOf, slotsOf } = placement
  const side = Math.ceil(Math.cbrt(2 * (outlier.trialsEnd - search.trials)))
  const pick = (candidates: readonly number[], isAway: boolean): readonly number[] =>
    sample(listElections(search, sample(candidates, 4 * side), isAway), side)
  const helpful = pick(slots[broker]!, isAbove)
  const opposite = pick(slotsOf[broker]!, !isAbove)
  for (const [index, first] of helpful.entries()) {
    for (const second of helpful.slice(index + 1)) {
      if (partitionOf[second] === partitionOf[first]) continue
      for (const third of opposite) {
        change.clear().elect(first).elect(second).elect(third)
        search.offer(excess)
      }
      if (search.hasEnough) return
    }
  }
}

function listElections(search: Search, slots: readonly number[], isAway: boolean): number[] {
  const candidates: number[] = []
  for (const slot of slots) forEachElection(search, slot, isAway, (one) => candidates.push(one))
  return candidates
}

/**
 * Visits the possible new leaders of the partition of the replica `slot`. With `isAway`, they are the electable
 * followers, provided that this replica leads. Without it, the only one is this replica, if it is electable.
 */
function forEachElection(
  search: Search,
  slot: number,
  isAway: boolean,
  visit: (candidate: number) => void,
): void {
  const { placement } = search
  if (!isAway) {
    if (search.mayElect(slot)) visit(slot)
  } else if (placement.isLeader(slot)) {
    const partition = placement.partitionOf[slot]!
    const end = placement.firstSlot[partition + 1]!
    for (let follower = placement.firstSlot[partition]!; follower < end; follower++) {
      if (search.mayElect(follower)) visit(follower)
    }
  }
}
