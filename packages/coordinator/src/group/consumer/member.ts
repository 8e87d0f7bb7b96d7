import type { Uuid } from '@samsa/base'
import type { MemberProtocol } from '../classic/member.ts'
import { NO_PARTITIONS, type Partitions } from '../modern/assignment.ts'
import { hasSameTopics, JOIN_EPOCH } from '../modern/member.ts'

/** Like `Assignment`, with the member epoch in which the member got each partition (KIP-1251). */
export type EpochAssignment = ReadonlyMap<Uuid, ReadonlyMap<number, number>>

/** The details that a consumer group member has sent to the coordinator. */
export interface MemberMetadata {
  /** Set for a static member (KIP-345). */
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** The subscribed topic names, sorted and without duplicates. */
  readonly topics: readonly string[]
  /** The subscribed regular expression; empty for none. */
  readonly regex: string
  readonly rebalanceTimeoutMs: number
  /** The server-side assignor that the member prefers. */
  readonly assignor: string | null
  /** Set if this member still uses the classic protocol in a KIP-848 consumer group. */
  readonly classic: ClassicMetadata | null
}

export interface ClassicMetadata {
  readonly sessionTimeoutMs: number
  /** The assignment protocols that the classic member supports; never empty. */
  readonly protocols: readonly MemberProtocol[]
}

/** The reconciliation states of a member, in the order of their stored codes. */
export const memberStates = ['Stable', 'UnrevokedPartitions', 'UnreleasedPartitions'] as const

/** A consumer group member's current assignment, as it moves toward its target assignment. */
export interface CurrentAssignment {
  readonly epoch: number
  /** The member's previous epoch, which is still accepted in case it missed the response with its new epoch. */
  readonly previousEpoch: number
  readonly state: (typeof memberStates)[number]
  readonly assigned: EpochAssignment
  /** Partitions that the member must give up, and that no other member gets until it has. */
  readonly revoking: EpochAssignment
}

export interface ConsumerMember {
  readonly id: string
  readonly metadata: MemberMetadata
  readonly current: CurrentAssignment
}

export function newMember(id: string): ConsumerMember {
  return { id, metadata: NO_METADATA, current: NOT_ASSIGNED }
}

const NO_METADATA: MemberMetadata = {
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  topics: [],
  regex: '',
  rebalanceTimeoutMs: -1,
  assignor: null,
  classic: null,
}

export const NOT_ASSIGNED: CurrentAssignment = {
  epoch: JOIN_EPOCH,
  previousEpoch: -1,
  state: 'Stable',
  assigned: NO_PARTITIONS,
  revoking: NO_PARTITIONS,
}

/**
 * Whether a member's metadata is unchanged. A classic member's new JoinGroup always counts as a change, because its
 * subscription also lists the partitions that it owns.
 */
export function isSameMetadata(one: MemberMetadata, other: MemberMetadata): boolean {
  return (
    one.instanceId === other.instanceId &&
    one.rackId === other.rackId &&
    one.clientId === other.clientId &&
    one.clientHost === other.clientHost &&
    one.regex === other.regex &&
    one.rebalanceTimeoutMs === other.rebalanceTimeoutMs &&
    one.assignor === other.assignor &&
    one.classic === other.classic &&
    hasSameTopics(one, other)
  )
}

export function withEpoch(partitions: Partitions, epoch: number): EpochAssignment {
  const result = new Map<Uuid, ReadonlyMap<number, number>>()
  for (const [topicId, indexes] of partitions) {
    result.set(topicId, new Map(indexes.keys().map((index) => [index, epoch])))
  }
  return result
}
