import {
  type Admission,
  type ClientIdentity,
  type RequestOutcome,
  CLOSE_CONNECTION,
  Completion,
  NO_OFFSET,
  NO_RESPONSE,
  type Offset,
  type Timer,
} from '@samsa/base'
import {
  type BatchChecks,
  ErrorCode,
  type ProduceRequest,
  type ProduceRequestTopicPartition,
  type ProduceResponse,
  type ProduceResponseTopic,
  type ProduceResponseTopicPartition,
  produceResponseTopicPartition,
  type RestoredBatch,
} from '@samsa/protocol'
import type { Requester } from '../requester.ts'
import type { LocalPartition } from '../partition/local-partition.ts'
import type { CommitWaiter } from '../waiting/commit-waiters.ts'
import type { ClientAppends } from './client-appends.ts'
import { ProducedBatches } from './produced-batches.ts'
import type { ProduceTransaction } from './transactional-produce.ts'
import type { HeldProduce } from './uncommitted-acks.ts'

type ProduceRequester = Pick<Requester, 'currentLeaderOf' | 'version'> & ClientIdentity

export const ACKS_NONE = 0
export const ACKS_LEADER = 1
export const ACKS_ALL = -1

const LEADER_HINT_VERSION = 10
/** Apache Kafka ignores the timeout of a request with acks=1, so a client may send a very short one. */
const HELD_TIMEOUT_MS_MIN = 10_000
/** Empty field values that all responses share. They are never modified. */
const { currentLeader: NO_LEADER, recordErrors: NO_RECORD_ERRORS } = produceResponseTopicPartition()

/**
 * A Produce request in progress: it waits until all its batches are written, then until they are committed, and builds
 * the response. Call `add` or `reject` for each partition in the request's order, and then `start`.
 */
export class ProduceOperation implements CommitWaiter, HeldProduce {
  awaitedOffset: Offset = NO_OFFSET
  readonly #requester: ProduceRequester
  readonly #appends: ClientAppends
  readonly #acks: number
  readonly #timeoutMs: number
  readonly #batches: ProducedBatches
  /** The response's topics, whose partitions are filled in last. */
  readonly #topics: ProduceResponseTopic[] = []
  /** Each row's partition index. */
  readonly #indexes: number[]
  #rowCount = 0
  /** The rows that are written and not known to be committed. The request waits for the last of them. */
  readonly #uncommitted: number[] = []
  #timer: Timer | undefined
  readonly #written = new Completion<void>()
  readonly #response = new Completion<RequestOutcome<ProduceResponse>>()

  constructor(
    requester: ProduceRequester,
    appends: ClientAppends,
    { acks, timeoutMs, topicData }: ProduceRequest,
    transaction?: ProduceTransaction,
    checks?: BatchChecks,
  ) {
    this.#requester = requester
    this.#appends = appends
    this.#acks = acks
    this.#timeoutMs = timeoutMs
    let count = 0
    for (const { name, topicId, partitionData } of topicData) {
      const partitionResponses = new Array<ProduceResponseTopicPartition>(partitionData.length)
      this.#topics.push({ name, topicId, partitionResponses, unknownTaggedFields: null })
      count += partitionData.length
    }
    this.#indexes = new Array<number>(count)
    const params = { client: requester, awaitsCommit: acks === ACKS_ALL, transaction, checks }
    this.#batches = new ProducedBatches(appends, params, count, () => this.#onWritten())
  }

  add(
    { index, records }: ProduceRequestTopicPartition,
    partition: LocalPartition,
    restored?: RestoredBatch,
  ): void {
    this.#indexes[this.#rowCount] = index
    this.#batches.set(this.#rowCount++, partition, records, restored)
  }

  /** `topic` is the name or the ID, as in the request. */
  reject({ index, records }: ProduceRequestTopicPartition, topic: string, errorCode: number): void {
    this.#indexes[this.#rowCount] = index
    this.#batches.setRejected(this.#rowCount++, errorCode)
    const bytes = records?.pieces[0]
    if (bytes !== undefined) this.#appends.retries.onRejected(topic, index, bytes, errorCode)
  }

  /** Returns the pending response, and the conditions for the connection to continue with its next request. */
  start(): Admission<RequestOutcome<ProduceResponse>> {
    if (this.#rowCount === 0) this.#onWritten()
    else this.#batches.append()
    return { effect: this.#written, response: this.#response, readAfter: this.#batches.rooms }
  }

  #onWritten(): void {
    const { appends, commits, partitions } = this.#batches
    const { clock, retries, uncommittedAcks, wheel } = this.#appends
    const isAll = this.#acks === ACKS_ALL
    let isAllowed: boolean | undefined
    for (let row = 0; row < partitions.length; row++) {
      const append = appends[row]!
      if (append.errorCode !== ErrorCode.NONE) continue
      const partition = partitions[row]!
      const waiters = commits[row]!
      if (!retries.isEmpty) retries.onAppended(partition.hosted, partition.partition, append.bytes)
      if (waiters.highWatermark > append.lastOffset) {
        // As in Apache Kafka, a duplicate fails below min ISR although its original is committed.
        if (isAll && append.isDuplicate && partition.isUnderMinInSync)
          append.errorCode = ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
      } else if (isAll || waiters.errorCode !== ErrorCode.NONE) this.#uncommitted.push(row)
      else if (this.#acks === ACKS_NONE) {
        if (isAllowed === undefined) uncommittedAcks.recordUnacknowledged()
        isAllowed = true
        waiters.recordAcknowledged(append.lastOffset)
      }
      // Below min ISR nothing is committed, and the controller replaces no leader early.
      else if (
        ((isAllowed ??= uncommittedAcks.request()) && !partition.isHandingOver) ||
        partition.isUnderMinInSync
      )
        waiters.recordAcknowledged(append.lastOffset)
      else this.#uncommitted.push(row)
    }
    this.#awaitCommits()
    if (!this.#response.isSettled) {
      // `timeout.ms` limits only the wait for replication.
      const timeoutMs = Math.max(isAll ? 0 : HELD_TIMEOUT_MS_MIN, this.#timeoutMs)
      this.#timer = wheel.schedule(clock.monotonicMs() + timeoutMs, () => this.#endWait('expire'))
      this.#appends.waitingCount++
      if (!isAll) uncommittedAcks.hold(this)
    }
    // This comes after the response, because it may immediately start the connection's next request.
    this.#written.resolve()
  }

  /**
   * Waits for one uncommitted row at a time. A follower's fetch commits many partitions at once, so most rows are never
   * waited for. A row that fails here keeps its base offset, because it is written.
   */
  #awaitCommits(ifUncommitted: 'acknowledge' | 'expire' | 'wait' = 'wait'): void {
    const { appends, commits, partitions } = this.#batches
    for (const rows = this.#uncommitted; rows.length > 0; rows.pop()) {
      const row = rows[rows.length - 1]!
      const append = appends[row]!
      const waiters = commits[row]!
      if (waiters.highWatermark > append.lastOffset) continue
      if (waiters.errorCode !== ErrorCode.NONE) append.errorCode = waiters.errorCode
      else if (ifUncommitted === 'expire') append.errorCode = ErrorCode.REQUEST_TIMED_OUT
      else if (ifUncommitted === 'acknowledge' && !partitions[row]!.isHandingOver)
        waiters.recordAcknowledged(append.lastOffset)
      else {
        this.awaitedOffset = (append.lastOffset + 1) as Offset
        return waiters.add(this)
      }
    }
    if (this.#timer !== undefined) {
      this.#timer.cancel()
      this.#appends.waitingCount--
      if (this.#acks !== ACKS_ALL) this.#appends.uncommittedAcks.forget(this)
    }
    this.#response.resolve(this.#buildResponse())
  }

  onCommitted(): void {
    this.#awaitCommits()
  }

  onFailed(): void {
    this.#awaitCommits()
  }

  acknowledgeUncommitted(): void {
    this.#endWait('acknowledge')
  }

  #endWait(ifUncommitted: 'acknowledge' | 'expire'): void {
    this.#batches.commits[this.#uncommitted.at(-1)!]!.remove(this)
    this.#awaitCommits(ifUncommitted)
  }

  #buildResponse(): RequestOutcome<ProduceResponse> {
    const { appends } = this.#batches
    if (this.#acks === ACKS_NONE)
      return appends.every(({ errorCode }) => errorCode === ErrorCode.NONE)
        ? NO_RESPONSE
        : CLOSE_CONNECTION
    const response: ProduceResponse = {
      responses: this.#topics,
      throttleTimeMs: 0,
      nodeEndpoints: [],
      unknownTaggedFields: null,
    }
    let row = 0
    for (const topic of this.#topics) {
      for (let at = 0; at < topic.partitionResponses.length; at++, row++) {
        const append = appends[row]!
        const result: ProduceResponseTopicPartition = {
          index: this.#indexes[row]!,
          errorCode: append.errorCode,
          baseOffset: append.baseOffset,
          logAppendTimeMs: append.logAppendTimeMs,
          logStartOffset: append.logStartOffset,
          recordErrors: NO_RECORD_ERRORS,
          errorMessage: null,
          currentLeader: NO_LEADER,
          unknownTaggedFields: null,
        }
        topic.partitionResponses[at] = result
        if (result.errorCode !== ErrorCode.NONE) this.#describeError(row, result, topic, response)
      }
    }
    return response
  }

  #describeError(
    row: number,
    result: ProduceResponseTopicPartition,
    { name, topicId: id }: ProduceResponseTopic,
    { nodeEndpoints }: ProduceResponse,
  ): void {
    const { errorCode, index } = result
    const { message = null, recordErrors = [] } = this.#batches.details?.get(row) ?? {}
    result.errorMessage = message
    result.recordErrors = recordErrors.map((error) => ({
      batchIndex: error.batchIndex,
      batchIndexErrorMessage: error.message,
      unknownTaggedFields: null,
    }))
    if (result.baseOffset === NO_OFFSET && hasNoLogStart(errorCode))
      result.logStartOffset = NO_OFFSET
    if (
      errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER &&
      this.#requester.version >= LEADER_HINT_VERSION
    )
      result.currentLeader = this.#requester.currentLeaderOf({ name, id }, index, nodeEndpoints)
  }
}

/** Whether Apache Kafka returns this Produce error without a log start offset. */
function hasNoLogStart(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.CORRUPT_MESSAGE ||
    errorCode === ErrorCode.MESSAGE_TOO_LARGE ||
    errorCode === ErrorCode.RECORD_LIST_TOO_LARGE ||
    errorCode === ErrorCode.UNSUPPORTED_COMPRESSION_TYPE ||
    errorCode === ErrorCode.KAFKA_STORAGE_ERROR
  )
}
