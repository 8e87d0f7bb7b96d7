import type { GoalName } from '../../model/index.ts'
import { isHardGoal } from '../goal-names.ts'
import { type Change, TRANSFERS_MAX } from '../state/change.ts'
import type { Placement } from '../state/placement.ts'
import { capitalized } from '../words.ts'
import type { Goal } from './goal.ts'
import type { Quantity } from './quantities.ts'

export interface Range {
  readonly lower: number
  readonly upper: number
  /** A broker's ideal load: the mean for a distribution goal, or the limit for a goal that only sets a limit. */
  readonly target: number
}

export const unlimited: Range = { lower: 0, upper: Infinity, target: 0 }

/**
 * How much the variance of the brokers' loads counts in a candidate move's score. The weight is low, so that evening
 * out brokers that are already within their allowed range does not outweigh the cost of copying data.
 */
const VARIANCE_WEIGHT = 0.25

export interface RangeGoalOptions {
  readonly name: GoalName
  readonly quantity: Quantity
  /** The allowed load range for each broker or, for a goal that balances topics separately, for each topic. */
  readonly ranges: readonly Range[]
  readonly isPerTopic?: boolean
  /** How much an even spread of this goal's load counts when the optimizer compares moves for another goal. */
  readonly evennessWeight?: number
  /** Selects the brokers that must carry a minimum load. Defaults to all that are expected to host replicas. */
  readonly hasLowerLimit?: (broker: number) => boolean
  readonly obstacle?: string | undefined
}

/**
 * A balancing goal that keeps one kind of load, such as disk use, within a range on every broker. Loads are summed per
 * `group`, which is a topic's index if the goal balances each topic separately, and otherwise always 0.
 *
 * Load outside the range is penalized in bands, each a tenth of the ideal load wide: it counts once in the first band,
 * twice in the second, and so on. Brokers that cannot reach the range are therefore still evened out roughly. Shifting
 * load between two brokers in the same band leaves the penalty unchanged, so goals of lower priority may still do that.
 */
export class RangeGoal implements Goal {
  readonly name: GoalName
  readonly isHard: boolean
  readonly quantity: Quantity
  readonly isPerTopic: boolean
  readonly groupCount: number
  readonly evennessWeight: number
  readonly #placement: Placement
  readonly #obstacle: string | undefined
  /** One replica alone exceeds every broker's limit, so the goal cannot be met. */
  readonly #isOutOfReach: boolean
  readonly #stride: number
  readonly #loads: Float64Array
  // The goal's load limits and targets are indexed by broker or, for a per-topic goal, by topic.
  readonly #lower: Float64Array
  readonly #upper: Float64Array
  readonly #target: Float64Array
  readonly #step: Float64Array
  // For each broker, whether the goal's lower and upper load limits apply to it.
  readonly #hasLower: Uint8Array
  readonly #hasUpper: Uint8Array
  // Reused buffers for the net change of each broker's load under the candidate move that was evaluated last.
  readonly #groups = new Int32Array(2 * TRANSFERS_MAX)
  readonly #brokers = new Int32Array(2 * TRANSFERS_MAX)
  readonly #amounts = new Float64Array(2 * TRANSFERS_MAX)
  #count = 0

  constructor(placement: Placement, options: RangeGoalOptions) {
    const { name, quantity, isPerTopic = false } = options
    const { brokers } = placement
    const { hasLowerLimit = (broker) => brokers[broker]!.isSharing } = options
    const { grain } = quantity
    this.name = name
    this.isHard = isHardGoal(name)
    this.quantity = quantity
    this.isPerTopic = isPerTopic
    this.groupCount = isPerTopic ? placement.topics.length : 1
    this.evennessWeight = options.evennessWeight ?? 0
    this.#placement = placement
    this.#obstacle = options.obstacle
    this.#isOutOfReach = options.ranges.every(({ upper }) => quantity.largest > upper)
    this.#stride = placement.nowhere + 1
    const ranges = [...options.ranges, unlimited]
    const floor = (amount: number): number => Math.floor(amount / grain) * grain
    this.#lower = Float64Array.from(ranges, ({ lower }) => Math.ceil(lower / grain) * grain)
    this.#upper = Float64Array.from(ranges, ({ upper }) => floor(upper))
    this.#target = Float64Array.from(ranges, ({ target }) => target)
    this.#step = Float64Array.from(ranges, ({ target }) => Math.max(floor(target / 10), grain))
    this.#hasLower = new Uint8Array(this.#stride)
    this.#hasUpper = new Uint8Array(this.#stride)
    for (const [broker, { isStaying }] of brokers.entries()) {
      this.#hasLower[broker] = hasLowerLimit(broker) ? 1 : 0
      this.#hasUpper[broker] = isStaying ? 1 : 0
    }
    this.#loads = isPerTopic ? this.#addUpByTopic() : quantity.byBroker.slice()
  }

  #addUpByTopic(): Float64Array {
    const { brokerOf, partitionOf, isLoad, topicOf } = this.#placement
    const loads = new Float64Array(this.groupCount * this.#stride)
    for (let slot = 0; slot < brokerOf.length; slot++) {
      const cell = topicOf[partitionOf[slot]!]! * this.#stride + brokerOf[slot]!
      loads[cell]! += isLoad[slot]! * this.amountOf(slot)
    }
    return loads
  }

  amountOf(slot: number): number {
    const partition = this.#placement.partitionOf[slot]!
    const isLeader = this.#placement.leaderSlot[partition] === slot
    const { perReplica, perLeader } = this.quantity
    return perReplica[partition]! + (isLeader ? perLeader[partition]! : 0)
  }

  /** How far a broker's load is outside the goal's allowed range: positive above it, negative below it. */
  excess(group: number, broker: number): number {
    return this.#excessAt(group, broker, this.#load(group, broker))
  }

  /** How far a broker's load is above its ideal load. The result is negative if it is below. */
  surplus(group: number, broker: number): number {
    return this.#load(group, broker) - this.#target[this.isPerTopic ? group : broker]!
  }

  /** How far a broker's load is above its ideal load, as a fraction of the ideal load. */
  relativeSurplus(broker: number): number {
    const target = this.#target[broker]!
    return target > 0 ? this.surplus(0, broker) / target : 0
  }

  /** Whether shifting the smallest unit of load from one broker to the other would reduce the goal's violation. */
  gainsFromShift(group: number, from: number, to: number): boolean {
    const { grain } = this.quantity
    return this.#penaltyRise(group, from, -grain) + this.#penaltyRise(group, to, grain) < 0
  }

  /**
   * Whether a candidate move shifts only a tiny load although the goal cannot be met, because one replica alone exceeds
   * every broker's limit. Accepting such moves would take many small replicas or leaders off that replica's broker, and
   * leave it almost as overloaded as before.
   */
  isFutile(change: Change): boolean {
    if (!this.#isOutOfReach) return false
    this.#gather(change)
    for (let index = 0; index < this.#count; index++) {
      if (Math.abs(this.#amounts[index]!) >= this.quantity.typical / 10) return false
    }
    return true
  }

  delta(change: Change): number {
    this.#gather(change)
    let sum = 0
    for (let index = 0; index < this.#count; index++) sum += this.#gatheredRise(index)
    return sum
  }

  allows(change: Change): boolean {
    if (!this.isHard) return this.delta(change) <= 0
    this.#gather(change)
    for (let index = 0; index < this.#count; index++) {
      if (this.#gatheredRise(index) > 0) return false
    }
    return true
  }

  /**
   * Scores how much more uneven a candidate move would make the brokers' loads; a negative score is an improvement. The
   * score is relative to an average replica's load, so that the scores of different goals can be added.
   */
  unevenness(change: Change): number {
    this.#gather(change)
    const { typical } = this.quantity
    let sum = 0
    for (let index = 0; index < this.#count; index++) {
      const group = this.#groups[index]!
      const broker = this.#brokers[index]!
      if (broker === this.#placement.nowhere) continue
      const amount = this.#amounts[index]!
      const load = this.#load(group, broker)
      const target = this.#target[this.isPerTopic ? group : broker]!
      const variance = (amount * (2 * (load - target) + amount)) / Math.max(target, typical)
      sum +=
        VARIANCE_WEIGHT * variance +
        Math.abs(this.#excessAt(group, broker, load + amount)) -
        Math.abs(this.#excessAt(group, broker, load))
    }
    return (this.evennessWeight * sum) / typical
  }

  apply(change: Change): void {
    this.#gather(change)
    for (let index = 0; index < this.#count; index++) {
      const cell = this.#groups[index]! * this.#stride + this.#brokers[index]!
      this.#loads[cell]! += this.#amounts[index]!
    }
  }

  /** The brokers whose load is outside the allowed range, fullest first. A per-topic goal lists them by topic. */
  findOutliers(): Map<number, number[]> {
    const outliers = new Map<number, number[]>()
    for (let group = 0; group < this.groupCount; group++) {
      const brokers: number[] = []
      for (let broker = 0; broker < this.#placement.nowhere; broker++) {
        if (this.excess(group, broker) !== 0) brokers.push(broker)
      }
      brokers.sort((one, other) => this.excess(group, other) - this.excess(group, one))
      if (brokers.length > 0) outliers.set(group, brokers)
    }
    return outliers
  }

  violation(): string | undefined {
    const all = [...this.findOutliers()].flatMap(([group, brokers]) =>
      brokers.map((broker) => ({ group, broker, excess: this.excess(group, broker) })),
    )
    if (all.length === 0) return undefined
    const { group, broker, excess } = all.reduce((worst, one) =>
      Math.abs(one.excess) > Math.abs(worst.excess) ? one : worst,
    )
    const { scope, brokers, topics } = this.#placement
    const { text } = this.quantity
    const load = this.#load(group, broker)
    const subject = capitalized(scope.nameOf(brokers[broker]!.model.id))
    const topic = this.isPerTopic ? ` of topic ${topics[group]}` : ''
    const limit = `${excess > 0 ? 'at most' : 'at least'} ${text(load - excess).split(' of ')[0]}`
    const others = all.length > 1 ? ` (the worst of ${all.length} violations)` : ''
    return `${subject} has ${text(load)}${topic} and should have ${limit}${others}.`
  }

  obstacle(): string | undefined {
    return this.#obstacle
  }

  #load(group: number, broker: number): number {
    return this.#loads[group * this.#stride + broker]!
  }

  #excessAt(group: number, broker: number, load: number): number {
    const range = this.isPerTopic ? group : broker
    if (load > this.#upper[range]!) return this.#hasUpper[broker] ? load - this.#upper[range]! : 0
    if (load < this.#lower[range]!) return this.#hasLower[broker] ? load - this.#lower[range]! : 0
    return 0
  }

  #penalty(group: number, broker: number, load: number): number {
    const excess = Math.abs(this.#excessAt(group, broker, load))
    if (excess === 0) return 0
    const step = this.#step[this.isPerTopic ? group : broker]!
    const steps = Math.floor(excess / step)
    return (steps + 1) * (excess - (step * steps) / 2)
  }

  #penaltyRise(group: number, broker: number, amount: number): number {
    const load = this.#load(group, broker)
    return this.#penalty(group, broker, load + amount) - this.#penalty(group, broker, load)
  }

  #gatheredRise(index: number): number {
    return this.#penaltyRise(this.#groups[index]!, this.#brokers[index]!, this.#amounts[index]!)
  }

  #gather(change: Change): void {
    const { perReplica, perLeader } = this.quantity
    this.#count = 0
    for (let index = 0; index < change.length; index++) {
      const { partition, from, to, replicas, leaders } = change.transfers[index]!
      const amount = replicas * perReplica[partition]! + leaders * perLeader[partition]!
      if (amount === 0) continue
      const group = this.isPerTopic ? this.#placement.topicOf[partition]! : 0
      this.#gatherOne(group, from, -amount)
      this.#gatherOne(group, to, amount)
    }
  }

  #gatherOne(group: number, broker: number, amount: number): void {
    for (let index = 0; index < this.#count; index++) {
      if (this.#brokers[index] !== broker || this.#groups[index] !== group) continue
      this.#amounts[index]! += amount
      return
    }
    this.#groups[this.#count] = group
    this.#brokers[this.#count] = broker
    this.#amounts[this.#count++] = amount
  }
}
