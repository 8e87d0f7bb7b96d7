import { partitionName, type Uuid } from '@samsa/base'
import type { ConsumedRecord } from '@samsa/client'
import {
  consumerProtocolAssignmentSchema,
  decodeVersionedLeniently,
  type GroupCoordinatorKey,
  type GroupCoordinatorValueMessages,
  groupRecords,
} from '@samsa/protocol'

const OFFSET_KEY = 1
const CLASSIC_GROUP_KEY = 2
const MEMBER_KEY = 5
const CURRENT_ASSIGNMENT_KEY = 8

export const logEvents = {
  upgraded: 'a classic group with members becomes a consumer group',
  downgraded: 'a consumer group with members becomes a classic group',
  replaced: 'a static member takes over the partitions of its predecessor',
  olderEpoch: 'a commit with an older member epoch is accepted',
} as const

interface Owner {
  readonly epoch: number
  /**
   * Maps each partition that the member owns, or has yet to revoke, to the member epoch in which it got that
   * partition.
   */
  readonly partitions: ReadonlyMap<string, number>
}

/**
 * Replays one group's records from `__consumer_offsets`, independently of the coordinator's code. Throws if a
 * record gives a partition or an instance ID to two members, or stores an offset from a member that no longer owned
 * the partition.
 */
export class GroupLog {
  /** Every offset that was committed. */
  readonly offsets: Set<number> = new Set()
  /** The last committed offset, by partition name. */
  readonly lastOffsets: Map<string, number> = new Map()
  readonly #groupId: string
  readonly #topicNames: ReadonlyMap<Uuid, string>
  readonly #countEvent: (what: string) => void
  /** The generation of a classic group; undefined for a consumer group. */
  #generation: number | undefined = 0
  #commitGenerationMin = 0
  readonly #owners = new Map<string, Owner>()
  /** Instance IDs by member ID, in a consumer group. */
  readonly #instanceIds = new Map<string, string>()
  #position = ''

  constructor(
    groupId: string,
    topicNames: ReadonlyMap<Uuid, string>,
    countEvent: (what: string) => void,
  ) {
    this.#groupId = groupId
    this.#topicNames = topicNames
    this.#countEvent = countEvent
  }

  replay({ key: keyBytes, offset, partition, topic, value }: ConsumedRecord): void {
    const key = groupRecords.decodeKey(keyBytes!)!
    if (groupIdOf(key) !== this.#groupId) return
    this.#position = `offset ${offset} of ${partitionName(topic, partition)}`
    if (key.type === MEMBER_KEY) {
      this.#setInstanceId(key.message.memberId, value && decode(key.type, value).instanceId)
    } else if (key.type === CURRENT_ASSIGNMENT_KEY) {
      if (value === null) this.#owners.delete(key.message.memberId)
      else this.#replayAssignment(key.message.memberId, decode(key.type, value))
    } else if (key.type === CLASSIC_GROUP_KEY && value !== null) {
      this.#replayClassicGroup(decode(key.type, value))
    } else if (key.type === OFFSET_KEY) {
      const name = partitionName(key.message.topic, key.message.partition)
      if (value === null) this.#fail(`the offset of ${name} is deleted`)
      this.#replayOffset(name, decode(key.type, value))
    }
  }

  #setInstanceId(memberId: string, instanceId: string | null): void {
    this.#instanceIds.delete(memberId)
    if (instanceId === null) return
    if (this.#instanceIds.values().some((other) => other === instanceId))
      this.#fail(`two members have the instance ID ${instanceId}`)
    this.#instanceIds.set(memberId, instanceId)
  }

  #replayAssignment(memberId: string, value: GroupCoordinatorValueMessages[8]): void {
    if (this.#generation !== undefined) {
      if (this.#owners.size > 0) this.#countEvent(logEvents.upgraded)
      this.#owners.clear()
      this.#generation = undefined
    }
    const epoch = value.memberEpoch
    const names = [...value.assignedPartitions, ...value.partitionsPendingRevocation].flatMap(
      ({ partitions, topicId }) =>
        partitions.map((index) => partitionName(this.#topicNames.get(topicId)!, index)),
    )
    if (epoch === 0 && names.length > 0) this.#countEvent(logEvents.replaced)
    const before = this.#owners.get(memberId)?.partitions
    const partitions = new Map(names.map((name) => [name, before?.get(name) ?? epoch]))
    this.#setOwner(memberId, { epoch, partitions })
  }

  #replayClassicGroup({ generation, members }: GroupCoordinatorValueMessages[2]): void {
    const isDowngrade = this.#generation === undefined && members.length > 0
    if (isDowngrade) this.#countEvent(logEvents.downgraded)
    // When a group is downgraded to the classic protocol, the coordinator may store the members' generation plus
    // one, to make them rejoin after a failover. Commits with the previous generation are therefore valid.
    this.#commitGenerationMin = isDowngrade ? generation - 1 : generation
    this.#generation = generation
    this.#owners.clear()
    for (const { assignment, memberId } of members) {
      const topics =
        assignment.length === 0
          ? []
          : decodeVersionedLeniently(consumerProtocolAssignmentSchema, assignment).message
              .assignedPartitions
      const names = topics.flatMap(({ partitions, topic }) =>
        partitions.map((index) => partitionName(topic, index)),
      )
      const partitions = new Map(names.map((name) => [name, generation]))
      this.#setOwner(memberId, { epoch: generation, partitions })
    }
  }

  #setOwner(memberId: string, owner: Owner): void {
    this.#owners.delete(memberId)
    for (const [otherId, { partitions }] of this.#owners) {
      const shared = owner.partitions.keys().find((name) => partitions.has(name))
      if (shared !== undefined) this.#fail(`${shared} has two owners, ${otherId} and ${memberId}`)
    }
    this.#owners.set(memberId, owner)
  }

  #replayOffset(name: string, { metadata, offset }: GroupCoordinatorValueMessages[1]): void {
    this.offsets.add(Number(offset))
    this.lastOffsets.set(name, Number(offset))
    const [epochText, memberId = ''] = metadata.split(' ')
    const epoch = Number(epochText)
    // Accept a commit from a newer generation: a classic group's generation reaches the log only after the group
    // leader has sent the assignment.
    if (this.#generation !== undefined && epoch > this.#generation) return
    const owner = this.#owners.get(memberId)
    // As in Apache Kafka, a member with the current epoch may commit for any partition.
    if (owner?.epoch === epoch) return
    const isClassic = this.#generation !== undefined
    if (isClassic && owner !== undefined && epoch >= this.#commitGenerationMin) return
    const since = owner?.partitions.get(name) ?? Number.POSITIVE_INFINITY
    if (owner === undefined || epoch < since || epoch > owner.epoch)
      this.#fail(
        `a commit for the lost partition ${name} is stored, of ${memberId}, epoch ${epoch}`,
      )
    this.#countEvent(logEvents.olderEpoch)
  }

  #fail(what: string): never {
    throw new Error(`group ${this.#groupId}: ${what}, at ${this.#position}`)
  }
}

function groupIdOf({ message }: GroupCoordinatorKey): string {
  return 'group' in message ? message.group : message.groupId
}

function decode<Type extends 1 | 2 | 5 | 8>(
  type: Type,
  value: Uint8Array,
): GroupCoordinatorValueMessages[Type] {
  return groupRecords.decodeValue(type, value).message as GroupCoordinatorValueMessages[Type]
}
