import { RackGoal } from '../goals/racks.ts'
import type { Search } from './search.ts'

/**
 * Assigns a broker to every replica that needs one, as when its broker is removed. If necessary, hard goals are
 * violated for this, lowest priority first. Optimizing those goals afterwards repairs what can be repaired.
 */
export function* placeRequired(search: Search): Generator<void> {
  const { placement } = search
  const { sizeBytes, partitionOf, brokers } = placement
  const hardGoals = search.goals.filter(({ isHard }) => isHard)
  const racks = new RackGoal(placement, 'RackAwareGoal')
  const mindsRacks = hardGoals.some((goal) => goal instanceof RackGoal)
  const guards = hardGoals.filter((goal) => !(goal instanceof RackGoal))
  // Place large replicas first, because they are the hardest to fit, and small ones can then even out the load.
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
      // A partition needs a leader, so place the replica even if all candidate brokers are excluded from leadership.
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
