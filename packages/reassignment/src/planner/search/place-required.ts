import { RackGoal } from '../goals/racks.ts'
import type { Search } from './search.ts'

/**
 * Finds a broker for every replica that has none. The operation requires that, so hard goals give way if they must,
 * the last one first. Their own turns then repair what can be repaired.
 */
export function* placeRequired(search: Search): Generator<void> {
  const { placement } = search
  const { sizeBytes, partitionOf, brokers } = placement
  const hardGoals = search.goals.filter(({ isHard }) => isHard)
  const racks = new RackGoal(placement, 'RackAwareGoal')
  const mindsRacks = hardGoals.some((goal) => goal instanceof RackGoal)
  const guards = hardGoals.filter((goal) => !(goal instanceof RackGoal))
  // Large replicas are the hardest to fit, and small ones can then even out the rest.
  const slots = placement.slotsOf[placement.nowhere]!.toSorted(
    (one, other) => sizeBytes[partitionOf[other]!]! - sizeBytes[partitionOf[one]!]!,
  )
  for (const slot of slots) {
    const partition = partitionOf[slot]!
    let candidates = search
      .rankBrokers()
      .filter((broker) => brokers[broker]!.canReceive && placement.needsCopy(partition, broker))
      .filter((broker) => placement.slotOn(partition, broker) < 0)
    if (mindsRacks) {
      const fewest = Math.min(...candidates.map((broker) => racks.countRackMates(slot, broker)))
      candidates = candidates.filter((broker) => racks.countRackMates(slot, broker) === fewest)
    }
    for (let count = guards.length; count >= 0 && search.found === 0; count--) {
      search.focus(undefined, guards.slice(0, count))
      for (const broker of candidates) {
        offerPlacement(search, slot, broker)
        if (search.hasEnough) break
      }
    }
    if (search.found === 0) {
      // Some replica has to lead, even if all their brokers are excluded from leadership.
      search.change.clear().move(slot, candidates[0]!)
      search.offer()
    }
    search.commit()
    if (search.isPauseDue()) yield
  }
}

function offerPlacement(search: Search, slot: number, broker: number): void {
  const { placement, change } = search
  const partition = placement.partitionOf[slot]!
  if (!placement.isLeader(slot) || placement.canLead(partition, broker)) {
    change.clear().move(slot, broker)
    search.offer()
  }
  if (!placement.isLeader(slot)) return
  const end = placement.firstSlot[partition + 1]!
  for (let follower = placement.firstSlot[partition]!; follower < end; follower++) {
    if (!search.mayElect(follower)) continue
    change.clear().moveAndElect(slot, broker, follower)
    search.offer()
  }
}
