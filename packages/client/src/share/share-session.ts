/**
 * The share session with one leader (KIP-932), and the records that are held through it.
 *
 * | state | event | next state |
 * | --- | --- | --- |
 * | disconnected | `connect` succeeds | connected, epoch 0 |
 * | connected | a response without a top-level error | connected, next epoch |
 * | connected | any other response, a timeout or a lost connection; all held records are lost | disconnected |
 * | connected | `close` (epoch -1), with which the leader releases all held records | disconnected |
 *
 * Only one request may be in flight. Apache Kafka discards the response to a waiting ShareFetch, with the records that
 * it has acquired, if another request has raised the epoch in the meantime.
 */
import { partitionNameOf, type Uuid } from '@samsa/base'
import {
  ErrorCode,
  shareAcknowledgeApi,
  shareAcknowledgeRequest,
  type ShareAcknowledgeResponse,
  shareFetchApi,
  shareFetchRequest,
  type ShareFetchResponse,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { errorFromCode, isRetriable } from '../cluster/retry.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import { ClientError } from '../errors.ts'
import {
  partitionKey,
  readAcquiredRecords,
  type SharePartitionId,
  type ShareRecord,
} from './acquired-records.ts'
import { groupByTopic } from './group-by-topic.ts'
import {
  type Acknowledgement,
  HeldPartition,
  toAcknowledgementBatches,
  typeCodes,
} from './held-partition.ts'
import { addMs, type Instant, type LockTerm, readClocks } from './lock-term.ts'
import type { ShareConsumerSettings } from './options.ts'

const OPEN_EPOCH = 0
const CLOSE_EPOCH = -1
const EPOCH_MAX = 0x7fffffff
/** The first version of ShareFetch and ShareAcknowledge with `record_limit` and renewals. */
const VERSION_WITH_RENEWALS = 2
/** The part of a lock's duration that a ShareFetch may wait, because its locks are counted from the request. */
const WAIT_SHARE_OF_LOCK = 0.25

/** The partition errors after which the broker has none of the member's locks in that partition. */
const lostPartitionErrors: readonly number[] = [
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.FENCED_STATE_EPOCH,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
]

export const isPartitionLost = (error: ClientError): boolean =>
  lostPartitionErrors.includes(error.errorCode)

/** Partitions by their `partitionKey`. */
export type SharePartitions = ReadonlyMap<string, SharePartitionId>

export interface FetchLimits {
  readonly recordsMax: number
  readonly waitMsMax: number
}

export interface SessionResponse {
  readonly records: ShareRecord[]
  /** Whether the leader acquired any offsets, even if they are all gaps. */
  hasAcquired: boolean
  /** The errors of the fetch, by `partitionKey`. */
  readonly fetchErrors: Map<string, ClientError>
  /** Set if acknowledgements were put back after this error, and should be repeated after a backoff. */
  retriedError: ClientError | undefined
}

/** The error of each record whose lock the leader has not renewed. */
export type ReclaimErrors = ReadonlyMap<ShareRecord, ClientError>

interface Sent {
  readonly held: HeldPartition
  readonly acknowledgements: readonly Acknowledgement[]
}

export class ShareSession {
  readonly #cluster: Cluster
  readonly #settings: ShareConsumerSettings
  readonly #memberId: string
  readonly #nodeId: number
  readonly #held = new Map<string, HeldPartition>()
  /** The acknowledgements of the request in flight, by `partitionKey`. */
  readonly #sent = new Map<string, Sent>()
  #connection: ClientConnection | undefined = undefined
  #epoch: number = OPEN_EPOCH
  /** The partitions that the leader has in the session. */
  #partitions: SharePartitions = new Map()
  /** The lock duration in the last ShareFetch response that had one. */
  #lockMs = Infinity
  #lastKey: { topicId: Uuid; partition: number; key: string } | undefined = undefined

  constructor(cluster: Cluster, settings: ShareConsumerSettings, memberId: string, nodeId: number) {
    this.#cluster = cluster
    this.#settings = settings
    this.#memberId = memberId
    this.#nodeId = nodeId
  }

  get isConnected(): boolean {
    return this.#connection?.isOpen === true
  }

  /** Whether no record is held and no acknowledgement is pending, as of the last `expire`. */
  get isEmpty(): boolean {
    return this.#held.size === 0
  }

  get hasPending(): boolean {
    return [...this.#held.values()].some((held) => held.hasPending)
  }

  get supportsRenewals(): boolean {
    return this.#connection!.versionOf(shareAcknowledgeApi) >= VERSION_WITH_RENEWALS
  }

  /** Whether a ShareFetch for these partitions can carry all pending acknowledgements. */
  canCarryPending(partitions: SharePartitions): boolean {
    return [...this.#held].every(
      ([key, held]) => !held.hasPending || canCarry(partitions, key, held),
    )
  }

  /** Whether the leader has all of these partitions in the session. */
  includes(partitions: SharePartitions): boolean {
    return (
      partitions === this.#partitions ||
      [...partitions.keys()].every((key) => this.#partitions.has(key))
    )
  }

  /** The locks in a record's partition; undefined if there are none. */
  heldIn({ topicId, partition }: SharePartitionId): HeldPartition | undefined {
    // This runs several times for each record, and building a key costs more than the rest of an acknowledgement.
    if (this.#lastKey?.partition !== partition || this.#lastKey.topicId !== topicId)
      this.#lastKey = { topicId, partition, key: partitionKey(topicId, partition) }
    return this.isConnected ? this.#held.get(this.#lastKey.key) : undefined
  }

  /** Forgets the locks that have ended or were lost with the connection. Call this before each request. */
  expire(now: Instant): void {
    if (this.#connection?.isOpen === false) {
      const message = `the share session with broker ${this.#nodeId} has lost its connection, which releases its records.`
      this.reset(new ClientError('CLIENT_DISCONNECTED', message))
    }
    for (const [key, held] of this.#held) {
      held.expire(now)
      if (held.isEmpty) this.#held.delete(key)
    }
  }

  /**
   * Forgets the locks in partitions that have another leader, and fails their acknowledgements. That includes those in
   * flight, because a former leader may hang.
   */
  dropMovedPartitions(): void {
    for (const [key, held] of this.#held) {
      if (!this.#hasOtherLeader(held.id)) continue
      held.retry(this.#sent.get(key)?.acknowledgements ?? [])
      this.#sent.delete(key)
      this.#held.delete(key)
      const message = `broker ${this.#nodeId} no longer leads ${partitionNameOf(held.id)}, which ends its locks.`
      held.clear(new ClientError('CLIENT_REFUSED', message, ErrorCode.NOT_LEADER_OR_FOLLOWER))
    }
  }

  async connect(): Promise<undefined> {
    this.#connection = await this.#cluster.broker(this.#nodeId, 'fetch')
  }

  /** Acquires records, and carries the pending acknowledgements that it can. If this rejects, call `reset`. */
  async fetch(partitions: SharePartitions, limits: FetchLimits): Promise<SessionResponse> {
    const connection = this.#connection!
    const { groupId, acquireMode, fetchBytesMin, fetchBytesMax } = this.#settings
    const version = connection.versionOf(shareFetchApi)
    if (acquireMode === 'record_limit' && version < VERSION_WITH_RENEWALS) {
      const message = `broker ${this.#nodeId} does not support the acquire mode record_limit. Upgrade it to Kafka 4.2 or later, or use batch_optimized.`
      throw new ClientError('CLIENT_UNSUPPORTED', message)
    }
    this.#takePending((key, held) => canCarry(partitions, key, held))
    const before = this.#partitions
    const named = [...partitions].filter(([key]) => !before.has(key) || this.#sent.has(key))
    const forgotten = [...before].filter(([key]) => !partitions.has(key))
    const request = shareFetchRequest({
      groupId,
      memberId: this.#memberId,
      shareSessionEpoch: this.#epoch,
      maxWaitMs: Math.min(limits.waitMsMax, Math.ceil(this.#lockMs * WAIT_SHARE_OF_LOCK)),
      minBytes: fetchBytesMin,
      maxBytes: fetchBytesMax,
      maxRecords: limits.recordsMax,
      batchSize: limits.recordsMax,
      shareAcquireMode: acquireMode === 'record_limit' ? 1 : 0,
      topics: groupByTopic(named, (key, partitionIndex) => ({
        ...this.#partitionRequest(key, partitionIndex),
        partitionMaxBytes: 0,
      })),
      forgottenTopicsData: groupByTopic(forgotten, (_, partition) => partition),
    })
    const sentAt = this.#sendTime(connection)
    const response = await connection.send(shareFetchApi, version, request)
    this.#advance('ShareFetch', response)
    this.#partitions = partitions
    if (response.acquisitionLockTimeoutMs > 0) this.#lockMs = response.acquisitionLockTimeoutMs
    return this.#onFetched(response, sentAt)
  }

  /** Sends the pending acknowledgements. If this rejects, call `reset`. */
  async acknowledge(): Promise<SessionResponse> {
    const connection = this.#connection!
    this.#takePending(() => true)
    const sent = [...this.#sent]
    const request = shareAcknowledgeRequest({
      groupId: this.#settings.groupId,
      memberId: this.#memberId,
      shareSessionEpoch: this.#epoch,
      isRenewAck: sent.some(([, one]) => one.acknowledgements.some(({ type }) => type === 'renew')),
      topics: groupByTopic(
        sent.map(([key, { held }]) => [key, held.id]),
        (key, partitionIndex) => this.#partitionRequest(key, partitionIndex),
      ),
    })
    const sentAt = this.#sendTime(connection)
    const response = await connection.call(shareAcknowledgeApi, request)
    this.#advance('ShareAcknowledge', response)
    const result = emptyResponse()
    const renewedTerm = this.#lockTerm(sentAt, response.acquisitionLockTimeoutMs)
    for (const { topicId, partitions } of response.responses) {
      for (const { partitionIndex, errorCode, errorMessage } of partitions) {
        const key = partitionKey(topicId, partitionIndex)
        this.#onAcknowledged(key, errorCode, errorMessage, renewedTerm, result)
      }
    }
    this.#failOmitted()
    return result
  }

  /**
   * Renews locks that the session does not hold, and adds them as unverified. If this rejects, call `reset`.
   *
   * A leader applies all acknowledgements of one partition entry or none, so each record has an entry of its own.
   * Samsa returns a result for each. Apache Kafka, which lets no member take back a lock, returns one per partition.
   */
  async reclaim(records: readonly ShareRecord[]): Promise<ReclaimErrors> {
    if (!this.isConnected) await this.connect()
    const connection = this.#connection!
    if (!this.supportsRenewals) return new Map(records.map((it) => [it, noRenewalsError()]))
    const member = { groupId: this.#settings.groupId, memberId: this.#memberId }
    if (this.#epoch === OPEN_EPOCH) {
      // Only a ShareFetch opens a session. Without partitions it acquires nothing.
      const opening = shareFetchRequest({ ...member, shareSessionEpoch: OPEN_EPOCH })
      this.#advance('ShareFetch', await connection.call(shareFetchApi, opening))
    }
    const request = shareAcknowledgeRequest({
      ...member,
      shareSessionEpoch: this.#epoch,
      isRenewAck: true,
      topics: groupByTopic(
        records.map((record) => [record.offset, record]),
        toRenewalEntry,
      ),
    })
    const sentAt = this.#sendTime(connection)
    const response = await connection.call(shareAcknowledgeApi, request)
    this.#advance('ShareAcknowledge', response)
    return this.#onReclaimed(records, response, sentAt)
  }

  /** Closes the session and its connection. If this rejects, call `reset`. */
  async close(): Promise<undefined> {
    const connection = this.#connection!
    if (this.#epoch !== OPEN_EPOCH) {
      const request = shareAcknowledgeRequest({
        groupId: this.#settings.groupId,
        memberId: this.#memberId,
        shareSessionEpoch: CLOSE_EPOCH,
      })
      await connection.call(shareAcknowledgeApi, request)
    }
    this.reset(new ClientError('CLIENT_CLOSED', 'the share session is closed.'))
  }

  /**
   * Ends the session and fails its acknowledgements. Closes the connection too, because that makes the leader release
   * the held records at once, whereas a new session would leave them locked.
   */
  reset(error: ClientError): void {
    this.#connection?.close()
    this.#connection = undefined
    this.#epoch = OPEN_EPOCH
    this.#partitions = new Map()
    for (const { held, acknowledgements } of this.#sent.values()) held.retry(acknowledgements)
    this.#sent.clear()
    for (const held of this.#held.values()) held.clear(error)
    this.#held.clear()
  }

  #takePending(isTaken: (key: string, held: HeldPartition) => boolean): void {
    for (const [key, held] of this.#held) {
      if (held.hasPending && isTaken(key, held))
        this.#sent.set(key, { held, acknowledgements: held.takePending() })
    }
  }

  #hasOtherLeader({ topic, partition }: SharePartitionId): boolean {
    const leaderId = this.#cluster.metadata.leaderOf(topic, partition)
    return leaderId >= 0 && leaderId !== this.#nodeId
  }

  #ensureHeld(key: string, { topic, topicId, partition }: SharePartitionId): HeldPartition {
    if (!this.#held.has(key)) this.#held.set(key, new HeldPartition({ topic, topicId, partition }))
    return this.#held.get(key)!
  }

  #partitionRequest(key: string, partitionIndex: number) {
    const sent = this.#sent.get(key)?.acknowledgements ?? []
    const acknowledgementBatches = toAcknowledgementBatches(sent)
    return { partitionIndex, acknowledgementBatches, unknownTaggedFields: null }
  }

  #advance(apiName: string, response: { errorCode: number; errorMessage: string | null }): void {
    if (response.errorCode !== ErrorCode.NONE) {
      const what = `${apiName} for group ${this.#settings.groupId}`
      throw errorFromCode(what, response.errorCode, response.errorMessage)
    }
    this.#epoch = this.#epoch === EPOCH_MAX ? 1 : this.#epoch + 1
  }

  #onFetched(
    { responses, acquisitionLockTimeoutMs: lockMs }: ShareFetchResponse,
    sentAt: Instant,
  ): SessionResponse {
    const result = emptyResponse()
    const term = this.#lockTerm(sentAt, lockMs)
    for (const { topicId, partitions } of responses) {
      for (const fetched of partitions) {
        const key = partitionKey(topicId, fetched.partitionIndex)
        const id = this.#partitions.get(key)
        if (id === undefined) continue
        // The acknowledgements come first, because the response may deliver a record that the request released.
        const { acknowledgeErrorCode, acknowledgeErrorMessage, errorCode, errorMessage } = fetched
        this.#onAcknowledged(key, acknowledgeErrorCode, acknowledgeErrorMessage, term, result)
        if (errorCode !== ErrorCode.NONE) {
          const what = `ShareFetch for ${partitionNameOf(id)}`
          const error = errorFromCode(what, errorCode, errorMessage)
          if (isPartitionLost(error)) this.#held.get(key)?.clear(error)
          result.fetchErrors.set(key, error)
        } else if (fetched.acquiredRecords.length > 0 && !this.#hasOtherLeader(id)) {
          const acquired = readAcquiredRecords(id, fetched, lockMs, this.#settings)
          this.#ensureHeld(key, id).add(acquired, term)
          for (const record of acquired.records) result.records.push(record)
          result.hasAcquired = true
          if (acquired.error !== undefined) result.fetchErrors.set(key, acquired.error)
        }
      }
    }
    this.#failOmitted()
    return result
  }

  #onReclaimed(
    records: readonly ShareRecord[],
    { responses, acquisitionLockTimeoutMs }: ShareAcknowledgeResponse,
    sentAt: Instant,
  ): ReclaimErrors {
    const term = this.#lockTerm(sentAt, acquisitionLockTimeoutMs)
    const results = responses.flatMap(({ topicId, partitions }) =>
      partitions.map((it) => ({ key: partitionKey(topicId, it.partitionIndex), ...it })),
    )
    const resultsByKey = Map.groupBy(results, ({ key }) => key)
    const errors = new Map<ShareRecord, ClientError>()
    for (const [key, sent] of Map.groupBy(records, (it) =>
      partitionKey(it.topicId, it.partition),
    )) {
      const codes = resultsByKey.get(key)?.map(({ errorCode }) => errorCode) ?? []
      // One success for several entries does not say which record it is about.
      const commonCode = codes[0] || ErrorCode.INVALID_REQUEST
      for (const [index, record] of sent.entries()) {
        const errorCode = codes.length === sent.length ? codes[index]! : commonCode
        if (errorCode === ErrorCode.NONE) this.#ensureHeld(key, record).addReclaimed(record, term)
        else errors.set(record, errorFromCode(`renewal in ${partitionNameOf(record)}`, errorCode))
      }
    }
    return errors
  }

  #onAcknowledged(
    key: string,
    errorCode: number,
    errorMessage: string | null,
    renewedTerm: LockTerm,
    result: SessionResponse,
  ): void {
    const sent = this.#sent.get(key)
    if (sent === undefined) return
    this.#sent.delete(key)
    const { held, acknowledgements } = sent
    if (errorCode === ErrorCode.NONE) return held.confirm(acknowledgements, renewedTerm)
    const what = `acknowledgements for ${partitionNameOf(held.id)}`
    const error = errorFromCode(what, errorCode, errorMessage)
    if (isPartitionLost(error)) {
      held.retry(acknowledgements)
      held.clear(error)
    } else if (isRetriable(error)) {
      held.retry(acknowledgements)
      result.retriedError = error
    } else held.fail(acknowledgements, error)
  }

  #failOmitted(): void {
    for (const { held, acknowledgements } of this.#sent.values()) {
      const message = `broker ${this.#nodeId} returned no result for the acknowledgements for ${partitionNameOf(held.id)}.`
      held.fail(acknowledgements, new ClientError('CLIENT_BAD_RESPONSE', message))
    }
    this.#sent.clear()
  }

  /** The earliest time at which the leader can receive a request that is sent now. */
  #sendTime(connection: ClientConnection): Instant {
    return addMs(readClocks(this.#cluster.settings.clock), connection.throttleLeftMs)
  }

  #lockTerm(sentAt: Instant, lockMs: number): LockTerm {
    const latestEndMs = this.#cluster.settings.clock.monotonicMs() + lockMs
    return { earliestEnd: addMs(sentAt, lockMs), latestEndMs }
  }
}

/** A ShareFetch with a renewal fetches nothing, and one that acknowledges another partition adds it to the session. */
function canCarry(partitions: SharePartitions, key: string, held: HeldPartition): boolean {
  return partitions.has(key) && !held.hasPendingRenewal
}

function toRenewalEntry(offset: number, partitionIndex: number) {
  const batch = {
    firstOffset: offset,
    lastOffset: offset,
    acknowledgeTypes: [typeCodes.renew],
    unknownTaggedFields: null,
  }
  return { partitionIndex, acknowledgementBatches: [batch], unknownTaggedFields: null }
}

export function noRenewalsError(): ClientError {
  const message = 'the broker cannot renew locks. Upgrade it to Kafka 4.2 or later.'
  return new ClientError('CLIENT_UNSUPPORTED', message)
}

export function emptyResponse(): SessionResponse {
  return { records: [], hasAcquired: false, fetchErrors: new Map(), retriedError: undefined }
}
