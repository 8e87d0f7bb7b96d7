import { partitionNameOf } from '@samsa/base'
import type { Change } from '../state/change.ts'
import type { Placement } from '../state/placement.ts'
import { counted } from '../words.ts'
import type { Goal } from './goal.ts'

/**
 * `RackAwareGoal` wants each replica of a partition in another rack. `RackAwareDistributionGoal` also accepts
 * replicas in all racks, in numbers that differ by at most one. The penalty of a partition that violates the goal is
 * the number of its pairs of replicas that share a rack.
 */
export class RackGoal implements Goal {
  readonly name: 'RackAwareGoal' | 'RackAwareDistributionGoal'
  readonly isHard = true
  readonly #placement: Placement
  readonly #rackOf: Int32Array
  readonly #sharingRacks: number

  constructor(placement: Placement, name: RackGoal['name']) {
    const { brokers } = placement
    this.name = name
    this.#placement = placement
    this.#rackOf = Int32Array.from([...brokers.map(({ rack }) => rack), -1])
    this.#sharingRacks = new Set(
      brokers.filter((one) => one.isSharing).map(({ rack }) => rack),
    ).size
  }

  /** The number of the partition's other replicas in the broker's rack. */
  countRackMates(slot: number, broker: number): number {
    const { firstSlot, partitionOf, brokerOf } = this.#placement
    const partition = partitionOf[slot]!
    const rack = this.#rackOf[broker]!
    let count = 0
    for (let other = firstSlot[partition]!; other < firstSlot[partition + 1]!; other++) {
      if (other !== slot && this.#rackOf[brokerOf[other]!] === rack) count++
    }
    return rack < 0 ? 0 : count
  }

  isViolatedBy(partition: number): boolean {
    return this.#placement.isFrozen[partition] === 0 && this.#penalty(partition, -1, 0) > 0
  }

  delta(change: Change): number {
    let sum = 0
    for (let index = 0; index < change.length; index++) sum += this.#rise(change, index)
    return sum
  }

  allows(change: Change): boolean {
    for (let index = 0; index < change.length; index++) {
      if (this.#rise(change, index) > 0 || this.#crowds(change, index)) return false
    }
    return true
  }

  apply(): void {}

  violation(): string | undefined {
    const { model, brokers, brokerOf, firstSlot } = this.#placement
    const violating: number[] = []
    for (let index = 0; index < model.partitions.length; index++) {
      if (this.isViolatedBy(index)) violating.push(index)
    }
    const [first] = violating
    if (first === undefined) return undefined
    const racks = [...brokerOf.subarray(firstSlot[first], firstSlot[first + 1])].map(
      (broker) => brokers[broker]!.model.rack ?? 'none',
    )
    const others = violating.length > 1 ? ` (the first of ${violating.length} such partitions)` : ''
    const name = partitionNameOf(model.partitions[first]!)
    return `Partition ${name} has its replicas in the racks ${racks.join(', ')}${others}.`
  }

  obstacle(): string | undefined {
    if (this.name !== 'RackAwareGoal') return undefined
    const { model, brokers, firstSlot, isFrozen } = this.#placement
    const racks = new Set(brokers.filter((one) => one.isStaying).map(({ rack }) => rack)).size
    for (let index = 0; index < model.partitions.length; index++) {
      const factor = firstSlot[index + 1]! - firstSlot[index]!
      if (factor <= racks || isFrozen[index] === 1) continue
      const { topic } = model.partitions[index]!
      return `Topic ${topic} needs ${factor} racks for its replicas, but the brokers are in ${counted(racks, 'rack')}.`
    }
    return undefined
  }

  /**
   * Whether a move would make a replica share its rack with more replicas of its partition than before, so that a rack
   * failure would do more harm. This needs a check of its own, because such a move can satisfy
   * `RackAwareDistributionGoal` if the brokers of the old rack may not receive replicas.
   */
  #crowds(change: Change, index: number): boolean {
    if (this.name === 'RackAwareGoal') return false
    const { slot, from, to, replicas } = change.transfers[index]!
    return replicas === 1 && this.countRackMates(slot, to) > this.countRackMates(slot, from)
  }

  #rise(change: Change, index: number): number {
    const { slot, partition, from, to, replicas } = change.transfers[index]!
    if (replicas === 0 || this.#rackOf[from] === this.#rackOf[to]) return 0
    if (this.name === 'RackAwareGoal') {
      return this.countRackMates(slot, to) - this.countRackMates(slot, from)
    }
    return this.#penalty(partition, slot, to) - this.#penalty(partition, -1, 0)
  }

  /** How badly a partition would violate rack awareness if the replica `moved` were on the broker `to`. */
  #penalty(partition: number, moved: number, to: number): number {
    const { firstSlot, brokerOf } = this.#placement
    const start = firstSlot[partition]!
    const end = firstSlot[partition + 1]!
    let pairs = 0
    let racks = 0
    let most = 0
    let fewest = Infinity
    for (let slot = start; slot < end; slot++) {
      const rack = this.#rackOf[slot === moved ? to : brokerOf[slot]!]!
      let before = 0
      let count = 1
      for (let other = start; other < end && rack >= 0; other++) {
        if (other === slot || this.#rackOf[other === moved ? to : brokerOf[other]!] !== rack)
          continue
        count++
        if (other < slot) before++
      }
      pairs += before
      if (before === 0) racks++
      most = Math.max(most, count)
      fewest = Math.min(fewest, count)
    }
    const isSpread = racks >= this.#sharingRacks && most - fewest <= 1
    return this.name === 'RackAwareDistributionGoal' && isSpread ? 0 : pairs
  }
}
