import type { RangeGoal } from '../goals/range-goal.ts'
import { scatter } from './sample.ts'
import type { Search } from './search.ts'

/** A broker that is outside a goal's range, and what a tactic needs to bring it in. */
export interface Outlier {
  readonly search: Search
  readonly goal: RangeGoal
  readonly group: number
  readonly broker: number
  readonly isAbove: boolean
  /** The group's slots by broker, with the most promising last. A slot that has moved since may still be listed. */
  readonly slots: readonly number[][]
  /** The brokers with which the tactic has found nothing to exchange. */
  readonly exhausted: Set<number>
  /** The value of `search.trials` at which the tactic gives up. */
  trialsEnd: number
}

/** Offers changes that help the outlier. The caller commits the best, and calls again until none is found. */
export type Tactic = (outlier: Outlier, excess: number) => void

/**
 * Offers slots from the end of the list until there is enough to choose from. After a success it drops the rejected
 * slots, so that no call starts with the failures of the previous one, and also offers some from the rest of the list.
 */
export function offerFromList(
  search: Search,
  slots: number[],
  offer: (slot: number) => boolean,
): void {
  const accepted: number[] = []
  let index = slots.length
  while (index > 0 && !search.hasEnough) {
    const slot = slots[--index]!
    if (offer(slot)) accepted.push(slot)
  }
  if (accepted.length === 0) return
  for (let probe = 0; probe < Math.min(search.choices, index); probe++) {
    offer(slots[Math.floor(scatter(search.commits * search.choices + probe) * index)]!)
  }
  slots.length = index
  slots.push(...accepted.reverse())
}
