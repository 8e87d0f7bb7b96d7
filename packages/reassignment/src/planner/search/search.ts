import type { GoalName } from '../../model/index.ts'
import type { Goal } from '../goals/goal.ts'
import { RangeGoal } from '../goals/range-goal.ts'
import { Change } from '../state/change.ts'
import type { Placement } from '../state/placement.ts'

/** How many candidate moves the optimizer tries before it yields to its caller: a few milliseconds of work. */
const TRIALS_PER_YIELD = 10_000

/**
 * Penalties in a candidate move's score, which make the optimizer prefer moves that copy little. `BYTES_PRICE` is
 * charged for each mean partition size of copied data, and `REPLICA_PRICE` for each new replica, whatever its size.
 */
const BYTES_PRICE = 0.5
const REPLICA_PRICE = 0.05

/**
 * Evaluates candidate replica moves and leader elections for one balancing goal at a time, and adds the best to the
 * planned assignment. A candidate is acceptable if it improves that goal and worsens no goal of higher priority. The
 * best one evens out all kinds of load the most for the least copying, so that the remaining goals need fewer moves.
 */
export class Search {
  readonly placement: Placement
  readonly goals: readonly Goal[]
  /** The reusable candidate move, which callers fill in and then submit for evaluation with `offer`. */
  readonly change: Change
  /** The goals that changed each partition. */
  readonly reasons: Map<number, GoalName[]> = new Map()
  /**
   * How many acceptable moves the optimizer compares before it picks one. The number is higher in a small cluster,
   * where the search is cheap and each move has a larger effect on the balance.
   */
  readonly choices: number
  /** The number of acceptable candidate moves found since the optimizer last applied one. */
  found = 0
  trials = 0
  commits = 0
  readonly #guides: readonly RangeGoal[]
  readonly #meanSizeBytes: number
  readonly #best: Change
  #bestScore = Infinity
  #goal: Goal | undefined
  #guards: Goal[] = []
  #isFree = false
  #trialsAtYield = 0

  /** `guides` are the distribution goals by which candidate moves are scored, whichever goal is being optimized. */
  constructor(placement: Placement, goals: readonly Goal[], guides: readonly RangeGoal[]) {
    const { sizeBytes, brokerOf } = placement
    this.placement = placement
    this.goals = goals
    this.change = new Change(placement)
    this.choices = Math.max(6, Math.min(64, Math.round(1_500_000 / brokerOf.length)))
    this.#guides = guides
    this.#meanSizeBytes = sizeBytes.reduce((sum, size) => sum + size, 0) / sizeBytes.length || 1
    this.#best = new Change(placement)
  }

  /**
   * Sets the goal that candidate moves must improve, and the goals (`guards`) that they must not worsen. If `goal` is
   * undefined, a move only has to satisfy the guards.
   */
  focus(goal: Goal | undefined, guards: readonly Goal[]): void {
    const { freeGoals } = this.placement.scope
    this.#goal = goal
    this.#guards = goal?.isHard === true ? [...guards, goal] : [...guards]
    this.#isFree = freeGoals === 'all' || (freeGoals === 'hard' && goal?.isHard === true)
  }

  get hasEnough(): boolean {
    return this.found >= this.choices
  }

  /** Returns true once the search has tried enough moves that the caller should yield to other work. */
  isPauseDue(): boolean {
    if (this.trials - this.#trialsAtYield < TRIALS_PER_YIELD) return false
    this.#trialsAtYield = this.trials
    return true
  }

  mayMove(slot: number): boolean {
    const { isCopy, isFrozen, partitionOf } = this.placement
    return isCopy[slot] === 1 || (this.#isFree && isFrozen[partitionOf[slot]!] === 0)
  }

  /** Whether the replica may move to the given broker and keep its role as leader or follower. */
  mayMoveTo(slot: number, to: number): boolean {
    const { placement } = this
    const partition = placement.partitionOf[slot]!
    return (
      this.mayMove(slot) &&
      placement.canHost(partition, to) &&
      (!placement.isLeader(slot) || placement.canLead(partition, to))
    )
  }

  mayElect(slot: number): boolean {
    const { placement } = this
    const partition = placement.partitionOf[slot]!
    return (
      !placement.isLeader(slot) &&
      (placement.isTouched[partition] === 1 ||
        (this.#isFree && placement.isFrozen[partition] === 0)) &&
      placement.canLead(partition, placement.brokerOf[slot]!)
    )
  }

  /**
   * Evaluates the candidate move in `this.change`, and remembers it if it is the best so far. Returns whether it is
   * acceptable: it must improve the goal being optimized, and worsen no goal of higher priority.
   *
   * @param excess How far the load of the broker being balanced is outside the goal's allowed range.
   */
  offer(excess = 0): boolean {
    this.trials++
    const goal = this.#goal
    const gain = goal === undefined ? 0 : -goal.delta(this.change)
    if (goal !== undefined && gain <= 0) return false
    const isRange = goal instanceof RangeGoal
    if (isRange && !goal.isHard) {
      if (gain < this.#worthwhileGain(goal, excess) || goal.isFutile(this.change)) return false
    }
    if (!this.#isAllowed()) return false
    this.found++
    this.trials += 4
    const score = this.#score() - (isRange ? gain / goal.quantity.typical : gain)
    if (this.found === 1 || score < this.#bestScore) {
      this.#bestScore = score
      this.#best.copyFrom(this.change)
    }
    return true
  }

  /**
   * Evaluates moving a replica to another broker. If the replica is the leader and the goals or exclusions prevent it
   * from leading there, evaluates the same move combined with the election of each follower.
   */
  offerMove(slot: number, to: number, excess = 0): boolean {
    const { placement, change } = this
    const partition = placement.partitionOf[slot]!
    this.trials++
    if (!placement.canHost(partition, to)) return false
    const isLeader = placement.isLeader(slot)
    if (!isLeader || placement.canLead(partition, to)) {
      change.clear().move(slot, to)
      if (this.offer(excess)) return true
    }
    if (!isLeader) return false
    const before = this.found
    const end = placement.firstSlot[partition + 1]!
    for (let follower = placement.firstSlot[partition]!; follower < end; follower++) {
      if (!this.mayElect(follower)) continue
      change.clear().moveAndElect(slot, to, follower)
      this.offer(excess)
    }
    return this.found > before
  }

  /** Applies the best candidate move to the planned assignment. Returns false if no acceptable one was found. */
  commit(): boolean {
    if (this.found === 0) return false
    const change = this.#best
    for (const goal of this.goals) goal.apply(change)
    for (const guide of this.#guides) if (!this.goals.includes(guide)) guide.apply(change)
    for (let index = 0; index < change.length; index++) {
      const { slot, partition, to, replicas } = change.transfers[index]!
      if (replicas === 1) this.placement.move(slot, to)
      else this.placement.leaderSlot[partition] = slot
      if (this.#goal !== undefined) this.#addReason(partition, this.#goal.name)
    }
    this.found = 0
    this.commits++
    this.trials += 8
    return true
  }

  /** Sorts the brokers from the least to the most loaded, combining all kinds of load that are being balanced. */
  rankBrokers(): number[] {
    const guides = this.#guides.filter(({ isPerTopic }) => !isPerTopic)
    const loads = this.placement.brokers.map((_, broker) =>
      guides.reduce((sum, guide) => sum + guide.relativeSurplus(broker), 0),
    )
    this.trials += loads.length
    return [...loads.keys()].sort((one, other) => loads[one]! - loads[other]!)
  }

  #addReason(partition: number, name: GoalName): void {
    const names = this.reasons.get(partition)
    if (names === undefined) this.reasons.set(partition, [name])
    else if (!names.includes(name)) names.push(name)
  }

  /**
   * The minimum by which a candidate move must reduce a goal's violation to be worth executing. This rules out moves
   * that barely change the balance, such as moving a tiny replica or swapping two large ones of similar load.
   */
  #worthwhileGain(goal: RangeGoal, excess: number): number {
    let largest = goal.quantity.typical / 10
    for (let index = 0; index < this.change.length; index++) {
      const { slot, replicas } = this.change.transfers[index]!
      if (replicas === 1) largest = Math.max(largest, goal.amountOf(slot))
    }
    return Math.min(largest, excess) / 10
  }

  #isAllowed(): boolean {
    const guards = this.#guards
    for (let index = 0; index < guards.length; index++) {
      const guard = guards[index]!
      if (guard.allows(this.change)) continue
      // A goal that rejected this candidate move is likely to reject the next one too, so check that goal first.
      guards[index] = guards[0]!
      guards[0] = guard
      return false
    }
    return true
  }

  #score(): number {
    const { placement, change } = this
    let score = 0
    for (const guide of this.#guides) score += guide.unevenness(change)
    for (let index = 0; index < change.length; index++) {
      const { slot, partition, to, replicas } = change.transfers[index]!
      if (replicas === 0) continue
      const copies = (placement.needsCopy(partition, to) ? 1 : 0) - placement.isCopy[slot]!
      const size = placement.sizeBytes[partition]! / this.#meanSizeBytes
      score += copies * (REPLICA_PRICE + BYTES_PRICE * size)
    }
    return score
  }
}
