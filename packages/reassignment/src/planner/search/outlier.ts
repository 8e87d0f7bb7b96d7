import type { RangeGoal } from '../goals/range-goal.ts'
import { scatter } from './sample.ts'
import type { Search } from './search.ts'

/** A broker whose load is outside a goal's allowed range, with the state of the search for moves that fix it. */
export interface Outlier {
  readonly search: Search
  readonly goal: RangeGoal
  readonly group: number
  readonly broker: number
  readonly isAbove: boolean
  /** Each broker's replicas that the optimizer may try to move, best last. Some may have been moved away already. */
  readonly slots: readonly number[][]
  /** The brokers with which no acceptable replica move or swap was found, so that they are not tried again. */
  readonly exhausted: Set<number>
  /** The count of tried candidate moves at which the search for this broker gives up. */
  trialsEnd: number
}

/** Suggests moves or elections for an unbalanced broker. The caller applies the best, and repeats until none helps. */
export type Tactic = (outlier: Outlier, excess: number) => void

/**
 * Tries moves for a broker's candidate replicas, most promising first, until enough are acceptable. If any is, it also
 * samples the untried replicas, and removes the rejected ones from the candidates so that the next call skips them.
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
