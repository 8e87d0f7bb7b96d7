import type { RackGoal } from '../goals/racks.ts'
import { sample } from './sample.ts'
import type { Search } from './search.ts'

const SWAP_TRIALS_MAX = 256

/** Moves replicas out of racks that hold too many replicas of one partition, to the least loaded brokers. */
export function* spreadOverRacks(search: Search, goal: RackGoal): Generator<void> {
  const { placement } = search
  const { firstSlot, brokerOf } = placement
  let ranking = search.rankBrokers()
  for (let partition = 0; partition < placement.topicOf.length; partition++) {
    search.trials++
    while (goal.isViolatedBy(partition)) {
      for (const offer of [offerMove, offerSwaps]) {
        for (let slot = firstSlot[partition]!; slot < firstSlot[partition + 1]!; slot++) {
          const mates = goal.countRackMates(slot, brokerOf[slot]!)
          if (mates === 0 || !search.mayMove(slot)) continue
          const enough = search.found + search.choices / 3
          for (let index = 0; index < ranking.length && search.found < enough; index++) {
            const to = ranking[index]!
            if (goal.countRackMates(slot, to) < mates) offer(search, slot, to)
          }
        }
        if (search.found > 0) break
      }
      if (!search.commit()) break
      // Sort the brokers by load only now and then: it costs more than planning a move, and their order changes slowly.
      if (search.commits % Math.ceil(ranking.length / 4) === 0) ranking = search.rankBrokers()
    }
    if (search.isPauseDue()) yield
  }
}

function offerMove(search: Search, slot: number, to: number): void {
  search.offerMove(slot, to)
}

/** Tries replica swaps to fix rack awareness, because a goal of higher priority may forbid every one-way move. */
function offerSwaps(search: Search, slot: number, to: number): void {
  const { placement, change } = search
  if (!search.mayMoveTo(slot, to)) return
  const from = placement.brokerOf[slot]!
  for (const other of sample(placement.slotsOf[to]!, SWAP_TRIALS_MAX)) {
    if (!search.mayMoveTo(other, from)) continue
    change.clear().move(slot, to).move(other, from)
    search.offer()
  }
}
