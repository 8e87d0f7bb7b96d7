/** Simulated consumers of both protocols, which track the partitions that they believe they own. */
import { ok } from 'node:assert/strict'
import { type Uuid, uuid } from '@samsa/base'
import {
  type ConsumerGroupHeartbeatResponse,
  ErrorCode,
  errorName,
  type JoinGroupResponse,
  type SyncGroupResponse,
} from '@samsa/protocol'
import { decodeSubscription } from '../../src/group/consumer/embedded-protocol.ts'
import {
  assignmentBytes,
  byTopic,
  readAssignment,
  sendHeartbeat,
  subscriptionBytes,
} from './consumer-requests.ts'
import type { Call, GroupBench } from './group-bench.ts'

export const SESSION_MS = 10_000
const REBALANCE_MS = 15_000

/** The heartbeat errors after which a consumer must treat its partitions as lost. */
const fencing = new Set<number>([
  ErrorCode.FENCED_INSTANCE_ID,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
])
const retriable = new Set<number>([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.MEMBER_ID_REQUIRED,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.UNRELEASED_INSTANCE_ID,
])

export abstract class ModelConsumer {
  /** The partitions that this simulated consumer believes it owns, each as `topicId-index`. */
  owned: Set<string> = new Set()
  topics: readonly string[]
  protected readonly bench: GroupBench
  protected readonly instance: string | undefined
  /** The callback for the request in flight. It processes the response, or does nothing if none has arrived yet. */
  #receive: (() => void) | undefined
  /**
   * The time at which this simulated consumer stops reading, because its session may have expired. It must stop by
   * itself, because the coordinator cannot stop a consumer that it cannot reach.
   */
  #leaseEndMs = 0

  constructor(bench: GroupBench, instance: string | undefined, topics: readonly string[]) {
    this.bench = bench
    this.instance = instance
    this.topics = topics
  }

  abstract leave(): void
  /** Notifies the simulated consumer that its subscription or a topic has changed. */
  abstract refresh(): void
  protected abstract send(): void
  /** Reacts to a failed request. The error code is undefined if the response was lost. */
  protected abstract recover(errorCode: number | undefined): void

  /**
   * Advances the simulated consumer by one step: it processes the pending response or, if no request is in flight,
   * sends one.
   */
  step(): void {
    if (this.#receive === undefined) this.send()
    else this.#receive()
  }

  loseResponse(): void {
    if (this.#receive === undefined) return
    this.#receive = undefined
    this.recover(undefined)
  }

  checkLease(): void {
    if (this.owned.size === 0 || this.bench.clock.monotonicMs() < this.#leaseEndMs) return
    this.#receive = undefined
    this.fail(ErrorCode.FENCED_MEMBER_EPOCH)
  }

  protected renewLease(sentMs: number): void {
    this.#leaseEndMs = sentMs + SESSION_MS
  }

  protected fail(errorCode: number): void {
    if (fencing.has(errorCode)) this.owned = new Set()
    else ok(retriable.has(errorCode), `unexpected error ${errorName(errorCode)}`)
    this.recover(errorCode)
  }

  protected expect<Response extends { errorCode: number }>(
    call: Call<Response>,
    handle: (response: Response) => void,
  ): void {
    this.#receive = () => {
      if (call.value === undefined) return
      this.#receive = undefined
      handle(call.value)
    }
  }
}

/**
 * A simulated consumer that uses the KIP-848 protocol. Like the Java client, it omits unchanged fields from its
 * heartbeats, except after a failed request.
 */
export class HeartbeatConsumer extends ModelConsumer {
  id = ''
  usesRegex = false
  #epoch = 0
  #assigned = new Set<string>()
  #sendsAll = true
  #reported = ''

  leave(): void {
    const { instance = null } = this
    sendHeartbeat(this.bench, this.id, instance === null ? -1 : -2, { instanceId: instance })
  }

  refresh(): void {
    this.#sendsAll = true
  }

  /** Finishes revoking partitions, if any are being revoked, and starts owning the newly assigned ones. */
  revoke(): void {
    this.owned = new Set(this.#assigned)
  }

  protected send(): void {
    const { bench, topics, usesRegex } = this
    const sentMs = bench.clock.monotonicMs()
    const owned = [...this.owned].sort()
    const isOwnedNew = this.#sendsAll || owned.join() !== this.#reported
    const all = {
      rebalanceTimeoutMs: REBALANCE_MS,
      subscribedTopicNames: usesRegex ? [] : [...topics],
      subscribedTopicRegex: usesRegex ? topics.join('|') : '',
    }
    const call = sendHeartbeat(bench, this.id, this.#epoch, {
      ...(this.#sendsAll ? all : {}),
      instanceId: this.instance ?? null,
      topicPartitions: isOwnedNew
        ? byTopic(owned).map(({ topic, ...rest }) => ({ topicId: uuid(topic), ...rest }))
        : null,
    })
    this.#sendsAll = false
    this.#reported = owned.join()
    this.expect(call, (response) => this.#onResponse(response, sentMs))
  }

  #onResponse(
    { errorCode, memberEpoch, assignment }: ConsumerGroupHeartbeatResponse,
    sentMs: number,
  ): void {
    if (errorCode !== ErrorCode.NONE) return this.fail(errorCode)
    ok(memberEpoch >= Math.max(this.#epoch, 1), `epoch ${memberEpoch} follows ${this.#epoch}`)
    this.#epoch = memberEpoch
    if (assignment !== null) {
      this.#assigned = new Set(
        assignment.topicPartitions.flatMap(({ topicId, partitions }) =>
          partitions.map((index) => `${topicId}-${index}`),
        ),
      )
    }
    const isRevoking = !this.owned.isSubsetOf(this.#assigned)
    this.owned = this.owned.union(this.#assigned)
    if (!isRevoking) this.renewLease(sentMs)
  }

  protected recover(errorCode: number | undefined): void {
    this.#sendsAll = true
    if (errorCode === undefined || !fencing.has(errorCode)) return
    this.#epoch = 0
    this.#assigned = new Set()
  }
}

/**
 * A simulated consumer that uses the classic protocol. In eager mode it revokes all its partitions before it rejoins;
 * in cooperative mode, only those that move to another member.
 */
export class ClassicConsumer extends ModelConsumer {
  isCooperative = false
  #id = ''
  #generation = -1
  #mustJoin = true
  #assigned = new Set<string>()
  /** A counter that is sent as the subscription's user data. Incrementing it makes a classic group rebalance. */
  #version = 0
  #syncedVersion = -1

  leave(): void {
    if (this.instance === undefined) this.bench.leave('g', this.#id)
  }

  refresh(): void {
    this.#version++
  }

  protected send(): void {
    if (this.#mustJoin || this.#version !== this.#syncedVersion) return this.#join()
    const errorCode = this.bench.heartbeat('g', this.#id, this.#generation)
    if (errorCode === ErrorCode.NONE) this.renewLease(this.bench.clock.monotonicMs())
    else this.fail(errorCode)
  }

  protected recover(errorCode: number | undefined): void {
    this.#mustJoin = true
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID || errorCode === ErrorCode.FENCED_INSTANCE_ID) {
      this.#id = ''
    }
  }

  #join(): void {
    const { bench, instance } = this
    this.owned = this.isCooperative ? this.owned.intersection(this.#assigned) : new Set()
    const owned = byTopic(this.owned).flatMap(({ topic, partitions }) => {
      const name = bench.image.topics.byId(uuid(topic))?.name
      return name === undefined ? [] : partitions.map((index) => `${name}-${index}`)
    })
    const version = this.#version
    // Measure the session timeout from when JoinGroup was sent, because SyncGroup does not always restart the
    // coordinator's session timer.
    const sentMs = bench.clock.monotonicMs()
    // A restarted static member joins twice. Its first JoinGroup causes no rebalance, even if its subscription has
    // changed.
    if (this.#id === '' && instance !== undefined) this.refresh()
    const call = bench.join('g', {
      v: 9,
      id: this.#id,
      session: SESSION_MS,
      rebalance: REBALANCE_MS,
      metadata: subscriptionBytes(this.topics, owned, Buffer.from(String(version))),
      ...(instance === undefined ? {} : { instance }),
    })
    this.expect(call, (response) => this.#onJoined(response, version, sentMs))
  }

  #onJoined(response: JoinGroupResponse, version: number, sentMs: number): void {
    const { errorCode, memberId, generationId } = response
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.MEMBER_ID_REQUIRED)
      this.#id = memberId
    if (errorCode !== ErrorCode.NONE) return this.fail(errorCode)
    this.#generation = generationId
    const { bench } = this
    const { topics } = bench.image
    this.expect(bench.sync('g', memberId, generationId, this.#assign(response)), (synced) => {
      this.#syncedVersion = version
      this.#onSynced(synced, (name) => topics.byName(name)?.id, sentMs)
    })
  }

  #onSynced(
    { errorCode, assignment }: SyncGroupResponse,
    idOf: (topic: string) => Uuid | undefined,
    sentMs: number,
  ): void {
    if (errorCode !== ErrorCode.NONE) return this.fail(errorCode)
    this.#assigned = new Set(
      byTopic(readAssignment(assignment)).flatMap(({ topic, partitions }) =>
        idOf(topic) === undefined ? [] : partitions.map((index) => `${idOf(topic)}-${index}`),
      ),
    )
    this.#mustJoin = !this.owned.isSubsetOf(this.#assigned)
    this.owned = this.owned.union(this.#assigned)
    this.renewLease(sentMs)
  }

  /** The group leader's round-robin assignment. A partition that must move is withheld until its owner revokes it. */
  #assign({ members }: JoinGroupResponse): Record<string, Uint8Array> {
    const all = members
      .map(({ memberId, metadata }) => ({
        memberId,
        ...decodeSubscription(metadata)!,
        gets: [] as string[],
      }))
      .sort((one, other) => (one.memberId < other.memberId ? -1 : 1))
    for (const { name, partitions } of this.bench.image.topics.values()) {
      const subscribers = all.filter(({ topics }) => topics.includes(name))
      for (const index of subscribers.length === 0 ? [] : partitions.keys()) {
        const member = subscribers[index % subscribers.length]!
        const owner = all.find(({ ownedPartitions }) =>
          ownedPartitions.some((owned) => owned.topic === name && owned.partitions.includes(index)),
        )
        if ((owner ?? member) === member) member.gets.push(`${name}-${index}`)
      }
    }
    return Object.fromEntries(all.map(({ memberId, gets }) => [memberId, assignmentBytes(gets)]))
  }
}
