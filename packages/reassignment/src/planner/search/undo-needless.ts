import type { Search } from './search.ts'

/** Takes back the moves and elections that no goal needs any more, the largest replicas first. */
export function* undoNeedless(search: Search): Generator<void> {
  const { placement, change } = search
  const { isCopy, partitionOf, sizeBytes, startingLeader } = placement
  search.focus(undefined, search.goals)
  const copies: number[] = []
  for (let slot = 0; slot < isCopy.length; slot++) if (isCopy[slot] === 1) copies.push(slot)
  copies.sort((one, other) => sizeBytes[partitionOf[other]!]! - sizeBytes[partitionOf[one]!]!)
  for (const slot of copies) {
    for (const origin of placement.originsOf(partitionOf[slot]!)) search.offerMove(slot, origin)
    search.commit()
    if (search.isPauseDue()) yield
  }
  for (const partition of search.reasons.keys()) {
    const slot = placement.slotOn(partition, startingLeader[partition]!)
    if (slot < 0 || placement.isLeader(slot)) continue
    change.clear().elect(slot)
    if (search.offer()) search.commit()
    if (search.isPauseDue()) yield
  }
}
