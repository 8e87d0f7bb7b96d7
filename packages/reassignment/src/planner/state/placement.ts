import type { ClusterModel, ModelPartition } from '../../model/index.ts'
import { assignRoles, type BrokerRole } from './brokers.ts'
import { PartitionLoads } from './partition-loads.ts'
import { findRequiredChanges, isOffline, type RequiredChanges } from './required-changes.ts'
import type { Scope } from './scope.ts'

/** The state of a broker's replica before any planned move. `ABSENT` means that it does not host the partition. */
const ABSENT = 0
const IN_SYNC = 1
const OUT_OF_SYNC = 2
/** A replica is unusable if it is offline, or if its broker is being removed. */
const UNUSABLE = 3

const PARTITIONS_PER_YIELD = 8192

/**
 * The optimizer's working state: the broker of every replica and the leader of every partition.
 *
 * Partitions, topics and brokers are indexes. Each replica has a slot, which it keeps when it moves, and the slots of
 * a partition are adjacent. A replica that has no broker yet is on the extra broker index `nowhere`.
 */
export class Placement {
  readonly model: ClusterModel
  readonly scope: Scope
  readonly brokers: readonly BrokerRole[]
  readonly nowhere: number
  readonly required: RequiredChanges
  /** The indexes of the replicas on each broker, in no particular order. */
  readonly slotsOf: readonly number[][]
  readonly topics: string[] = []
  /** The index of each topic's first partition. One more entry marks the end of the last topic. */
  readonly firstPartition: number[] = []

  // The optimizer's state for each partition, in arrays that share the cluster model's partition indexes.
  readonly firstSlot: Int32Array
  readonly topicOf: Int32Array
  readonly loads: PartitionLoads
  readonly sizeBytes: Float64Array
  /** The index of each partition's leader replica, or -1 if the partition has no leader. */
  readonly leaderSlot: Int32Array
  /** The broker that leads each partition when the optimization starts. */
  readonly startingLeader: Int32Array
  /**
   * 1 if balancing goals must not change a partition: its topic is excluded, it has no leader, or it keeps a replica
   * that is offline or on a broker being removed.
   */
  readonly isFrozen: Uint8Array
  /** 1 if the plan already changes a partition's replicas, in which case every goal may also choose its leader. */
  readonly isTouched: Uint8Array

  // The optimizer's state for each replica, in arrays that are indexed by the replica's number (its slot).
  readonly partitionOf: Int32Array
  readonly brokerOf: Int32Array
  /**
   * Whether a replica counts towards its broker's load. It is 0 for a replica that the proposal leaves in place
   * although it is offline or its broker is being removed. Such a replica still counts for rack awareness.
   */
  readonly isLoad: Uint8Array
  /** 1 if a replica is planned on a broker that does not host the partition yet, so that data must be copied. */
  readonly isCopy: Uint8Array

  readonly #indexOf: ReadonlyMap<number, number>
  readonly #positionInBroker: Int32Array
  // The replica assignment before any planned move. It has its own array indexes, because a partition has a different
  // number of planned replicas if its replication factor changes.
  readonly #firstOrigin: Int32Array
  readonly #originBroker: Int32Array
  readonly #originState: Uint8Array;

  static *build(model: ClusterModel, scope: Scope): Generator<void, Placement> {
    const placement = new Placement(model, scope)
    for (let index = 0; index < model.partitions.length; index++) {
      placement.#addPartition(index)
      if ((index + 1) % PARTITIONS_PER_YIELD === 0) yield
    }
    placement.firstPartition.push(model.partitions.length)
    return placement
  }

  private constructor(model: ClusterModel, scope: Scope) {
    this.model = model
    this.scope = scope
    this.brokers = assignRoles(model, scope)
    this.nowhere = this.brokers.length
    this.required = findRequiredChanges(model, scope, this.brokers)
    this.slotsOf = Array.from({ length: this.nowhere + 1 }, () => [])
    this.#indexOf = new Map(model.brokers.map(({ id }, index) => [id, index]))
    const count = model.partitions.length
    this.firstSlot = new Int32Array(count + 1)
    this.#firstOrigin = new Int32Array(count + 1)
    for (let index = 0; index < count; index++) {
      const { length } = model.partitions[index]!.replicas
      const slots = this.required.replicas.get(index)?.length ?? length
      this.firstSlot[index + 1] = this.firstSlot[index]! + slots
      this.#firstOrigin[index + 1] = this.#firstOrigin[index]! + length
    }
    this.topicOf = new Int32Array(count)
    this.loads = new PartitionLoads(count)
    this.sizeBytes = this.loads.sizeBytes
    this.leaderSlot = new Int32Array(count).fill(-1)
    this.startingLeader = new Int32Array(count).fill(-1)
    this.isFrozen = new Uint8Array(count)
    this.isTouched = new Uint8Array(count)
    const slots = this.firstSlot[count]!
    this.partitionOf = new Int32Array(slots)
    this.brokerOf = new Int32Array(slots)
    this.isLoad = new Uint8Array(slots)
    this.isCopy = new Uint8Array(slots)
    this.#positionInBroker = new Int32Array(slots)
    this.#originBroker = new Int32Array(this.#firstOrigin[count]!)
    this.#originState = new Uint8Array(this.#firstOrigin[count]!)
  }

  #addPartition(index: number): void {
    const partition = this.model.partitions[index]!
    if (this.topics.at(-1) !== partition.topic) {
      this.topics.push(partition.topic)
      this.firstPartition.push(index)
    }
    this.topicOf[index] = this.topics.length - 1
    this.loads.set(index, partition, this.firstSlot[index + 1]! - this.firstSlot[index]!)
    let origin = this.#firstOrigin[index]!
    for (const id of partition.replicas) {
      const broker = this.#indexOf.get(id)!
      this.#originBroker[origin] = broker
      this.#originState[origin++] = stateOf(partition, this.brokers[broker]!)
    }
    const required = this.required.replicas.get(index)
    let isFrozen = partition.leader < 0 || this.scope.excludedTopics.has(partition.topic)
    let slot = this.firstSlot[index]!
    for (const id of required ?? partition.replicas) {
      const broker = this.#indexOf.get(id) ?? this.nowhere
      const isUnusable = this.#originOn(index, broker) === UNUSABLE
      isFrozen ||= isUnusable
      this.partitionOf[slot] = index
      this.isLoad[slot] = isUnusable ? 0 : 1
      this.#attach(slot++, broker)
    }
    this.isFrozen[index] = isFrozen ? 1 : 0
    this.isTouched[index] = required === undefined ? 0 : 1
    if (partition.leader < 0) return
    const isPreferred =
      (required !== undefined || (this.scope.assumesPreferredLeaders && !isFrozen)) &&
      this.canElectPreferred(index)
    const leader = this.#indexOf.get(isPreferred ? partition.replicas[0]! : partition.leader)!
    const leaderSlot = this.slotOn(index, leader)
    this.startingLeader[index] = leader
    // If the leader's replica must leave its broker, plan its replacement, which has no broker yet, as the leader.
    this.leaderSlot[index] = leaderSlot >= 0 ? leaderSlot : this.slotOn(index, this.nowhere)
  }

  /** Whether planning starts from the cluster's actual brokers, replicas and leaders. Call it before any move. */
  equalsModel(): boolean {
    return (
      this.scope.leaving.size === 0 &&
      this.required.replicas.size === 0 &&
      this.model.partitions.every(
        ({ leader }, index) =>
          leader < 0 || leader === this.model.brokers[this.startingLeader[index]!]!.id,
      )
    )
  }

  /** Whether the partition's original preferred leader keeps its replica and could be elected now. */
  canElectPreferred(partition: number): boolean {
    const broker = this.#originBroker[this.#firstOrigin[partition]!]!
    return this.slotOn(partition, broker) >= 0 && this.canLead(partition, broker)
  }

  /** Returns the index of the partition's replica on the broker, or -1 if the broker has none. */
  slotOn(partition: number, broker: number): number {
    const end = this.firstSlot[partition + 1]!
    for (let slot = this.firstSlot[partition]!; slot < end; slot++) {
      if (this.brokerOf[slot] === broker) return slot
    }
    return -1
  }

  isLeader(slot: number): boolean {
    return this.leaderSlot[this.partitionOf[slot]!] === slot
  }

  /** The brokers that host the partition before any planned move. */
  originsOf(partition: number): Int32Array {
    const first = this.#firstOrigin
    return this.#originBroker.subarray(first[partition], first[partition + 1])
  }

  /**
   * Whether the broker has no replica of the partition before the planned moves, and so would have to copy the data.
   */
  needsCopy(partition: number, broker: number): boolean {
    return this.#originOn(partition, broker) === ABSENT
  }

  /** Whether a goal may put one of the partition's replicas on the broker. */
  canHost(partition: number, broker: number): boolean {
    if (this.slotOn(partition, broker) >= 0) return false
    const origin = this.#originOn(partition, broker)
    return origin === ABSENT ? this.brokers[broker]!.isDestination : origin !== UNUSABLE
  }

  /** Whether the broker may lead the partition. A new replica may, since it is in sync once its reassignment ends. */
  canLead(partition: number, broker: number): boolean {
    if (broker === this.nowhere) return false
    const origin = this.#originOn(partition, broker)
    if (origin !== ABSENT && origin !== IN_SYNC) return false
    const role = this.brokers[broker]!
    return role.canLead || role.model.id === this.model.partitions[partition]!.leader
  }

  move(slot: number, to: number): void {
    const slots = this.slotsOf[this.brokerOf[slot]!]!
    const last = slots.pop()!
    if (last !== slot) {
      slots[this.#positionInBroker[slot]!] = last
      this.#positionInBroker[last] = this.#positionInBroker[slot]!
    }
    this.#attach(slot, to)
    this.isTouched[this.partitionOf[slot]!] = 1
  }

  #attach(slot: number, broker: number): void {
    this.brokerOf[slot] = broker
    this.isCopy[slot] = this.needsCopy(this.partitionOf[slot]!, broker) ? 1 : 0
    this.#positionInBroker[slot] = this.slotsOf[broker]!.push(slot) - 1
  }

  #originOn(partition: number, broker: number): number {
    const end = this.#firstOrigin[partition + 1]!
    for (let origin = this.#firstOrigin[partition]!; origin < end; origin++) {
      if (this.#originBroker[origin] === broker) return this.#originState[origin]!
    }
    return ABSENT
  }
}

function stateOf(partition: ModelPartition, broker: BrokerRole): number {
  if (!broker.isStaying || isOffline(partition, broker)) return UNUSABLE
  return partition.isr.includes(broker.model.id) ? IN_SYNC : OUT_OF_SYNC
}
