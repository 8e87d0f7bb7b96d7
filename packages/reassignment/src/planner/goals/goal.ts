import type { GoalName } from '../../model/index.ts'
import type { Change } from '../state/change.ts'

/** A goal has a penalty, which is 0 if the goal is met. The optimizer only ever needs its differences. */
export interface Goal {
  readonly name: GoalName
  readonly isHard: boolean
  /** By how much the change would raise the penalty. */
  delta(change: Change): number
  /** Whether the change leaves the goal no worse. For a hard goal this holds for each broker and partition. */
  allows(change: Change): boolean
  /** Called before the placement changes. */
  apply(change: Change): void
  /** What is wrong, as a sentence. */
  violation(): string | undefined
  /** Why no placement at all can meet the goal, if simple arithmetic shows that. */
  obstacle(): string | undefined
}
