import { ZERO_UUID, type Uuid } from '@samsa/base'
import {
  groupMetadataValue,
  groupMetadataValueMemberMetadata,
  groupRecords,
  offsetCommitValue,
  type GroupMetadataValue,
  type Writer,
} from '@samsa/protocol'
import type { CoordinatorRecord } from '../runtime/operation.ts'
import type { StatePartitions } from './share/state-partitions.ts'
import type { Topology } from './streams/topology.ts'

/** Record value versions that Apache Kafka 4.3 writes. */
const GROUP_VALUE_VERSION = 3
const OFFSET_VALUE_VERSION = 4
/** The only value version with an expiry timestamp. Used for OffsetCommit v2-4 requests that set a retention time. */
const EXPIRING_OFFSET_VALUE_VERSION = 1

/** A new record that is costly to decode also holds its contents for the replay. A loaded record has only its bytes. */
export interface GroupRecord extends CoordinatorRecord {
  readonly statePartitions?: StatePartitions
  readonly topology?: Topology
  readonly commit?:
    | {
        readonly group: string
        readonly topic: string
        readonly partition: number
        readonly stored: CommittedOffset
      }
    | undefined
}

export const LEGACY_OFFSET_KEY = 0
export const OFFSET_KEY = 1
export const GROUP_KEY = 2

/** A classic group's state according to its latest record. */
export interface StoredGroup {
  readonly type: 'classic'
  /** The group's protocol type; null for a group that has never had members and only stores offsets. */
  readonly protocolType: string | null
  readonly generation: number
  readonly protocol: string | null
  readonly leader: string | null
  /** Wall-clock time of the last state change; −1 in records written by old Kafka releases. */
  readonly stateTimestampMs: number
  readonly members: readonly StoredMember[]
}

export interface StoredMember {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  /** The member's metadata for the selected protocol. */
  readonly subscription: Uint8Array
  readonly assignment: Uint8Array
}

/** An offset that a client has committed for a partition. */
export interface CommittedOffset {
  /** The committed offset. A bigint, because clients may commit any int64 value. */
  readonly committedOffset: bigint
  /** The leader epoch that the client committed with the offset; −1 if it sent none. */
  readonly leaderEpoch: number
  readonly metadata: string
  readonly commitTimestampMs: number
  /** When the committed offset expires; −1 means that `offsets.retention.minutes` applies. */
  readonly expireTimestampMs: number
  /** The topic id; all zeros in records written by old Kafka releases. */
  readonly topicId: Uuid
}

export interface StoredOffset extends CommittedOffset {
  /** Log offset of the record that stores this commit. */
  readonly recordOffset: number
}

/** State of a group that was created implicitly by an offset commit. */
export const OFFSETS_ONLY: StoredGroup = {
  type: 'classic',
  protocolType: null,
  generation: 0,
  protocol: null,
  leader: null,
  stateTimestampMs: -1,
  members: [],
}

export function groupRecord(
  groupId: string,
  group: StoredGroup,
  writer: Writer,
): CoordinatorRecord {
  const message = groupMetadataValue({
    protocolType: group.protocolType ?? '',
    generation: group.generation,
    protocol: group.protocol,
    leader: group.leader,
    currentStateTimestamp: group.stateTimestampMs,
    members: group.members.map((member) =>
      groupMetadataValueMemberMetadata({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeout: member.rebalanceTimeoutMs,
        sessionTimeout: member.sessionTimeoutMs,
        subscription: member.subscription,
        assignment: member.assignment,
      }),
    ),
  })
  return {
    key: groupRecords.encodeKey(GROUP_KEY, { group: groupId }, writer),
    value: groupRecords.encodeValue(GROUP_KEY, GROUP_VALUE_VERSION, message, writer),
  }
}

export function groupTombstone(groupId: string, writer: Writer): CoordinatorRecord {
  return { key: groupRecords.encodeKey(GROUP_KEY, { group: groupId }, writer), value: null }
}

export function offsetRecord(
  groupId: string,
  topic: string,
  partition: number,
  stored: CommittedOffset,
  writer: Writer,
): GroupRecord {
  const message = offsetCommitValue({
    offset: stored.committedOffset,
    leaderEpoch: stored.leaderEpoch,
    metadata: stored.metadata,
    commitTimestamp: BigInt(stored.commitTimestampMs),
    expireTimestamp: BigInt(stored.expireTimestampMs),
    topicId: stored.topicId,
  })
  const version =
    stored.expireTimestampMs < 0 ? OFFSET_VALUE_VERSION : EXPIRING_OFFSET_VALUE_VERSION
  const commit = { group: groupId, topic, partition, stored }
  return {
    key: groupRecords.encodeKey(OFFSET_KEY, commit, writer),
    value: groupRecords.encodeValue(OFFSET_KEY, version, message, writer),
    // The older version drops fields, and the state must be what a later load finds.
    commit: version === OFFSET_VALUE_VERSION ? commit : undefined,
  }
}

export function offsetTombstone(
  groupId: string,
  topic: string,
  partition: number,
  writer: Writer,
): CoordinatorRecord {
  const key = groupRecords.encodeKey(OFFSET_KEY, { group: groupId, topic, partition }, writer)
  return { key, value: null }
}

export function storedGroup(value: GroupMetadataValue): StoredGroup {
  return {
    type: 'classic',
    protocolType: value.protocolType === '' ? null : value.protocolType,
    generation: value.generation,
    protocol: value.protocol,
    leader: value.leader,
    stateTimestampMs: value.currentStateTimestamp,
    members: value.members.map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      // Value version 0 has no rebalance timeout, so the session timeout is used.
      rebalanceTimeoutMs:
        member.rebalanceTimeout === -1 ? member.sessionTimeout : member.rebalanceTimeout,
      sessionTimeoutMs: member.sessionTimeout,
      subscription: member.subscription,
      assignment: member.assignment,
    })),
  }
}

/** Whether both topic ids are known (non-zero) and differ. */
export function isOtherTopic(one: Uuid, other: Uuid): boolean {
  return one !== ZERO_UUID && other !== ZERO_UUID && one !== other
}
