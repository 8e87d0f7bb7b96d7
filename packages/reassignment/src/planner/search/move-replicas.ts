/** Ways to balance a broker by moving replicas: to the emptiest brokers if it is overloaded, else from the fullest. */
import { offerFromList, type Outlier } from './outlier.ts'
import { sample, scatter } from './sample.ts'

/** The optimizer tries a limited number of replica swaps for a broker, spread over about this many other brokers. */
const SWAP_PARTNERS = 4

export function offerMoves(outlier: Outlier, excess: number): void {
  const { search, goal, slots } = outlier
  const { brokerOf } = search.placement
  tryPartners(outlier, false, (from, to) => {
    offerFromList(
      search,
      slots[from]!,
      (slot) =>
        brokerOf[slot] === from &&
        search.mayMove(slot) &&
        goal.amountOf(slot) > 0 &&
        search.offerMove(slot, to, excess),
    )
  })
}

/** Tries swapping two replicas between brokers, for cases in which no move of a single replica is acceptable. */
export function offerSwaps(outlier: Outlier, excess: number): void {
  const { search } = outlier
  const side = Math.ceil(Math.sqrt((outlier.trialsEnd - search.trials) / SWAP_PARTNERS))
  tryPartners(outlier, false, (from, to) => {
    // Try a small sample of replica swaps first. That usually finds one, and saves the cost of building a large sample.
    if (search.choices < side / 2) offerSampleOfSwaps(outlier, excess, from, to, search.choices)
    if (search.found === 0) offerSampleOfSwaps(outlier, excess, from, to, side)
  })
}

function offerSampleOfSwaps(
  outlier: Outlier,
  excess: number,
  from: number,
  to: number,
  side: number,
): void {
  const { search, goal, slots } = outlier
  const { placement, change } = search
  const going = pickMovable(outlier, slots[from]!, from, to, side).filter(
    (slot) => goal.amountOf(slot) > 0,
  )
  if (going.length === 0) return
  const count = Math.ceil(side ** 2 / going.length)
  const coming = pickMovable(outlier, placement.slotsOf[to]!, to, from, count)
  // Vary both replicas in every attempt, so that the first acceptable swaps do not all involve the same replica.
  for (let shift = 0; shift < coming.length && search.found < 4 * search.choices; shift++) {
    for (let index = 0; index < going.length; index++) {
      change.clear().move(going[index]!, to)
      change.move(coming[(index + shift) % coming.length]!, from)
      search.offer(excess)
    }
  }
}

/**
 * Tries two linked moves, as the last resort for a hard goal: one replica moves from broker A to B, and a replica of
 * another partition moves from B to C to make room for it.
 */
export function offerChains(outlier: Outlier, excess: number): void {
  const { search, slots } = outlier
  const { placement, change } = search
  const budget = (outlier.trialsEnd - search.trials) / SWAP_PARTNERS
  const side = Math.ceil(Math.sqrt(budget / placement.nowhere))
  tryPartners(outlier, true, (from, to) => {
    for (const first of pickMovable(outlier, slots[from]!, from, to, side)) {
      for (let third = 0; third < placement.nowhere && !search.hasEnough; third++) {
        const [source, destination] = outlier.isAbove ? [to, third] : [third, from]
        const all = placement.slotsOf[source]!
        for (const second of pickMovable(outlier, all, source, destination, side)) {
          if (placement.partitionOf[second] === placement.partitionOf[first]) continue
          change.clear().move(first, to).move(second, destination)
          search.offer(excess)
        }
      }
    }
  })
}

/**
 * Picks up to `count` replicas that may move from one broker to the other. If possible, half of them are replicas that
 * the proposal already moves, because changing their destination copies no extra data.
 */
function pickMovable(
  { search }: Outlier,
  slots: readonly number[],
  from: number,
  to: number,
  count: number,
): number[] {
  const { brokerOf, isCopy } = search.placement
  const copies: number[] = []
  const others: number[] = []
  const candidates = sample(slots, 8 * count, scatter(search.commits))
  for (const slot of candidates) {
    if (brokerOf[slot] !== from || !search.mayMoveTo(slot, to)) continue
    if (isCopy[slot] === 1) copies.push(slot)
    else others.push(slot)
  }
  search.trials += candidates.length >> 2
  const free = sample(copies.reverse(), Math.max(count >> 1, count - others.length))
  return [...free, ...sample(others.reverse(), count - free.length)]
}

/** Tries one broker after another to exchange replicas with, until a move is found or the search budget is spent. */
function tryPartners(
  outlier: Outlier,
  isAnyPartner: boolean,
  offer: (from: number, to: number) => void,
): void {
  const { search, broker, isAbove, exhausted } = outlier
  while (search.trials < outlier.trialsEnd) {
    // Every second attempt prefers a broker in the same rack. If the replication factor equals the number of racks,
    // rack awareness rejects every move to another rack.
    const isInRack = exhausted.size % 2 === 1
    const partner =
      findPartner(outlier, isAnyPartner, isInRack) ?? findPartner(outlier, isAnyPartner, false)
    if (partner === undefined) return
    if (isAbove) offer(broker, partner)
    else offer(partner, broker)
    if (search.found > 0) return
    exhausted.add(partner)
  }
}

/** Picks the broker to exchange replicas with: the emptiest for an overloaded broker, else the fullest. */
function findPartner(outlier: Outlier, isAny: boolean, isInRack: boolean): number | undefined {
  const { search, goal, group, broker, isAbove, exhausted } = outlier
  const { brokers } = search.placement
  const own = brokers[broker]!
  let best: number | undefined
  let bestRank = Infinity
  for (let partner = 0; partner < brokers.length; partner++) {
    const rank = (isAbove ? 1 : -1) * goal.surplus(group, partner)
    if (rank >= bestRank || partner === broker) continue
    const { isStaying, isDestination, rack } = brokers[partner]!
    // At least one of the two brokers must be allowed to receive new replicas. One is enough, because the other may
    // still take back a replica that it hosts now and that the optimizer had planned to move away.
    if (!isStaying || !(isDestination || own.isDestination)) continue
    if ((isInRack && rack !== own.rack) || exhausted.has(partner)) continue
    const from = isAbove ? broker : partner
    if (!isAny && !goal.gainsFromShift(group, from, isAbove ? partner : broker)) continue
    best = partner
    bestRank = rank
  }
  search.trials += brokers.length >> 3
  return best
}
