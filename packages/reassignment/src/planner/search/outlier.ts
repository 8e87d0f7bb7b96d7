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
  /**
   * For each broker, the replicas that the optimizer may try to move, with the most promising last. A list can be out
   * of date and include replicas that the optimizer has since assigned to another broker.
   */
  readonly slots: readonly number[][]
  /** The brokers with which no acceptable replica move or swap was found, so that they are not tried again. */
  readonly exhausted: Set<number>
  /** The optimizer stops looking for a move for this broker once its total count of tried moves reaches this value. */
  trialsEnd: number
}

/** Suggests moves or elections for an unbalanced broker. The caller applies the best, and repeats until none helps. */
export type Tactic = (outlier: Outlier, excess: number) => void

/**
 * Calls `offer` for the replicas in `slots`, starting with the most promising at the end, until enough acceptable moves
 * are found. If at least one is found, a few pseudo-randomly chosen other replicas are tried for comparison, and the
 * rejected replicas at the end of `slots` are removed so that the next call skips them.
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
