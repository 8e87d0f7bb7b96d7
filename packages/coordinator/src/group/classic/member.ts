import type { Completion } from '@samsa/base'
import type { JoinGroupResponse, SyncGroupResponse } from '@samsa/protocol'

/** An assignment protocol that a member supports. Members list them in order of preference. */
export interface MemberProtocol {
  readonly name: string
  readonly metadata: Uint8Array
}

export interface MemberIdentity {
  readonly memberId: string
  /** Set for a static member (KIP-345); null for a dynamic member. */
  readonly groupInstanceId: string | null
  readonly clientId: string
  /** The client address prefixed with `/`, as Apache Kafka writes it. */
  readonly clientHost: string
}

export interface MemberSettings {
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  readonly protocols: readonly MemberProtocol[]
}

/** A member of a classic group. A pending member id (MEMBER_ID_REQUIRED) has no `Member` until its client rejoins. */
export class Member implements MemberIdentity {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  rebalanceTimeoutMs: number
  sessionTimeoutMs: number
  protocols: readonly MemberProtocol[]
  assignment: Uint8Array
  /**
   * True until the member's first JoinGroup response. Until then the client has no member ID for heartbeats, so its
   * session can expire while it waits for the rebalance.
   */
  isNew = false
  /** The parked JoinGroup request, waiting for the other members to join. */
  awaitingJoin: Completion<JoinGroupResponse> | undefined = undefined
  /** The parked SyncGroup request, waiting for the group leader's assignments. */
  awaitingSync: Completion<SyncGroupResponse> | undefined = undefined

  constructor(identity: MemberIdentity, settings: MemberSettings, assignment: Uint8Array) {
    this.memberId = identity.memberId
    this.groupInstanceId = identity.groupInstanceId
    this.clientId = identity.clientId
    this.clientHost = identity.clientHost
    this.rebalanceTimeoutMs = settings.rebalanceTimeoutMs
    this.sessionTimeoutMs = settings.sessionTimeoutMs
    this.protocols = settings.protocols
    this.assignment = assignment
  }

  get isStatic(): boolean {
    return this.groupInstanceId !== null
  }

  /** A member with a parked JoinGroup or SyncGroup request does not have to send heartbeats. */
  get hasSatisfiedHeartbeat(): boolean {
    if (this.isNew) return false
    return this.awaitingJoin !== undefined || this.awaitingSync !== undefined
  }

  /** The member's metadata for a protocol; undefined if the member does not support the protocol. */
  metadataFor(protocol: string | null): Uint8Array | undefined {
    return this.protocols.find(({ name }) => name === protocol)?.metadata
  }

  /** Whether the protocols and their metadata equal those of the member's last join, in the same order. */
  hasSameProtocols(protocols: readonly MemberProtocol[]): boolean {
    return (
      protocols.length === this.protocols.length &&
      protocols.every(({ name, metadata }, index) => {
        const mine = this.protocols[index] as MemberProtocol
        return mine.name === name && Buffer.compare(mine.metadata, metadata) === 0
      })
    )
  }
}
