import type { GoalName } from '../../model/index.ts'
import type { Change } from '../state/change.ts'

/** A balancing goal. Its penalty measures how badly it is violated; the optimizer needs only the penalty's changes. */
export interface Goal {
  readonly name: GoalName
  readonly isHard: boolean
  /** How much a candidate move would raise the goal's penalty. A negative result is an improvement. */
  delta(change: Change): number
  /** Whether a candidate move leaves the goal no worse. For a hard goal, no single broker or partition may worsen. */
  allows(change: Change): boolean
  /** Updates the goal's load totals for an accepted move. It is called before the replica assignment changes. */
  apply(change: Change): void
  /** Returns a sentence that says how the goal is violated, or undefined if the goal is met. */
  violation(): string | undefined
  /** Why no placement at all can meet the goal, if simple arithmetic shows that. */
  obstacle(): string | undefined
}
