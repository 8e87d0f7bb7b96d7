import { addressText, type Timer, type Uuid, ZERO_UUID } from '@samsa/base'
import {
  ErrorCode,
  produceApi,
  type ProduceResponse,
  type ProduceResponseTopicPartition,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { isRetriable, errorFromCode, retryWaitMs } from '../cluster/retry.ts'
import { ClientError } from '../errors.ts'
import { addCompressionFailure, addSplitFailure, refineErrorCode } from './batch-rejection.ts'
import type { Delivery } from './delivery.ts'
import type { ProducerSettings } from './options.ts'
import type { PartitionQueue } from './partition-queue.ts'
import {
  classifyProduceError,
  isCausedByRecord,
  isInvalidBatch,
  isTooLarge,
} from './produce-outcome.ts'
import { buildProduceRequest, type InFlightBatch } from './produce-request.ts'
import type { ProducerBatch, ProducerIdentity } from './producer-batch.ts'
import { newProducerIdentity, nextEpochOf } from './producer-identity.ts'
import { RequestSizeProbe } from './request-size-probe.ts'
import type { TransactionManager } from './transaction-manager.ts'

/**
 * A raw batch fails only after this many attempts have not found its topic, which takes about five seconds, because
 * a broker may not know a new topic yet.
 */
const MISSING_TOPIC_TRIES_MAX = 8

/**
 * Sends ready batches to their partitions' leaders and handles the responses.
 *
 * A batch that fails has used sequence numbers that the broker may or may not have seen. Later batches then use the
 * next producer epoch, so that they cannot be mistaken for duplicates of the failed batch, and the failed batch cannot
 * be appended after them (KIP-360). In a transaction, a failed batch fails the transaction, and the abort bumps the
 * epoch.
 */
export class Sender {
  readonly #cluster: Cluster
  readonly #settings: ProducerSettings
  readonly #transactions: TransactionManager | undefined
  readonly #onSettled: (delivery: Delivery) => void
  /** The partition queues that have undelivered records. */
  readonly #active = new Set<PartitionQueue>()
  /** The number of in-flight requests by node ID. */
  readonly #inFlight = new Map<number, number>()
  readonly #probes = new Map<number, RequestSizeProbe>()
  /** The producer ID and epoch of an idempotent producer without transactions. */
  #identity: ProducerIdentity | undefined = undefined
  #isObtainingIdentity = false
  #isWoken = false
  #isWakeDue = false
  #isAborted = false
  /** Timer that fires when the producer's next batch reaches its delivery timeout. */
  #expiry: Timer | undefined = undefined

  constructor(
    cluster: Cluster,
    settings: ProducerSettings,
    transactions: TransactionManager | undefined,
    onSettled: (delivery: Delivery) => void,
  ) {
    this.#cluster = cluster
    this.#settings = settings
    this.#transactions = transactions
    this.#onSettled = onSettled
  }

  /**
   * Schedules sending after a record was appended to a partition's queue. The first record of a batch starts the
   * linger timer.
   */
  onAppended(queue: PartitionQueue, isFirst: boolean): void {
    if (!this.#active.has(queue)) this.#activate(queue)
    const { lingerMs } = this.#settings
    if (isFirst && lingerMs > 0) {
      this.#cluster.settings.timers.after(lingerMs, () => {
        queue.isDue = queue.hasOpenBatch
        this.#wakeAfterTimers()
      })
    } else if (lingerMs === 0) queue.isDue = true
    if (queue.hasWork) this.wake()
  }

  /** Schedules sending as a microtask, so that records sent synchronously share a batch. */
  wake(): void {
    if (this.#isWoken) return
    this.#isWoken = true
    void Promise.resolve().then(() => {
      this.#isWoken = false
      this.#pump()
    })
  }

  /**
   * Coalesces the producer's checks for sendable batches: the timers of thousands of partitions may fire together,
   * and each check scans all partition queues.
   */
  #wakeAfterTimers(): void {
    if (this.#isWakeDue) return
    this.#isWakeDue = true
    this.#cluster.settings.clock.afterIo(() => {
      this.#isWakeDue = false
      this.wake()
    })
  }

  /** Fails all undelivered batches immediately. */
  abort(): void {
    this.#isAborted = true
    this.#expiry?.cancel()
    const error = new ClientError(
      'CLIENT_CLOSED',
      'the producer was closed before a response arrived.',
    )
    for (const queue of this.#active) {
      for (const batch of queue.drain()) this.#fail(queue, batch, error)
      queue.progress?.end()
    }
    this.#active.clear()
  }

  #activate(queue: PartitionQueue): void {
    const { stallMonitor, bootstrap } = this.#cluster.settings
    const { metadata } = this.#cluster
    queue.progress = stallMonitor.begin(`Produce to ${queue.name}`, () => {
      const leader = metadata.brokers.get(metadata.leaderOf(queue.topic, queue.partition))
      return (leader === undefined ? bootstrap : [leader]).map(addressText)
    })
    this.#active.add(queue)
    this.#transactions?.addPartition(queue)
  }

  #pump(): void {
    if (this.#isAborted) return
    const nowMs = this.#cluster.settings.clock.monotonicMs()
    if (this.#transactions?.error !== undefined) this.#failIdleQueues(this.#transactions.error)
    this.#expire()
    if (this.#active.size === 0 || this.#transactions?.error !== undefined) return
    if (this.#settings.isIdempotent && this.#currentIdentity === undefined) {
      return this.#obtainIdentity()
    }
    const byLeader = new Map<number, PartitionQueue[]>()
    for (const queue of this.#active) {
      if (queue.stopError !== undefined) this.#failIfIdle(queue, queue.stopError)
      if (queue.stopError !== undefined || !queue.hasWork || nowMs < queue.retryAtMs) continue
      if (this.#transactions?.includes(queue) !== false) this.#assignToLeader(queue, byLeader)
    }
    for (const [nodeId, queues] of byLeader) this.#sendTo(nodeId, queues, nowMs)
  }

  get #currentIdentity(): ProducerIdentity | undefined {
    return this.#transactions?.session?.identity ?? this.#identity
  }

  /**
   * Fails the batches of every partition that has none in flight. The other partitions wait for their responses, so
   * that a transaction's abort marker follows their batches in the log.
   */
  #failIdleQueues(error: ClientError): void {
    for (const queue of this.#active) this.#failIfIdle(queue, error)
  }

  #failIfIdle(queue: PartitionQueue, error: ClientError): void {
    if (queue.inFlightCount > 0) return
    for (const batch of queue.drain()) this.#fail(queue, batch, error)
    this.#deactivateIfEmpty(queue)
  }

  /** Whether the metadata says that the topic of a queue's raw batches is deleted, or replaced by another. */
  #isTopicGone({ topic, topicId }: PartitionQueue): boolean {
    if (topicId === undefined) return false
    const { metadata } = this.#cluster
    const known = metadata.topic(topic)
    if (known !== undefined) return known.topicId !== topicId
    return metadata.errorOf(topic) === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  }

  #assignToLeader(queue: PartitionQueue, byLeader: Map<number, PartitionQueue[]>): void {
    const nodeId = this.#cluster.metadata.leaderOf(queue.topic, queue.partition)
    const isGone = this.#isTopicGone(queue)
    if (nodeId < 0 || isGone) {
      // The partition has no leader. Count that as a failed attempt only once its in-flight batches have their
      // responses.
      if (queue.inFlightCount > 0) return
      const errorCode = isGone
        ? ErrorCode.UNKNOWN_TOPIC_ID
        : this.#cluster.metadata.errorOf(queue.topic)
      queue.lastError = errorFromCode(queue.name, errorCode || ErrorCode.LEADER_NOT_AVAILABLE)
      const isRefused = this.#settings.hasIndependentRecords && !isRetriable(queue.lastError)
      if (isRefused || (isGone && queue.failures >= MISSING_TOPIC_TRIES_MAX)) {
        return this.#failIfIdle(queue, queue.lastError)
      }
      queue.progress?.failed(queue.lastError)
      queue.failures++
      queue.retryAtMs = this.#scheduleRetry(queue.failures, queue.lastError)
      return
    }
    const queues = byLeader.get(nodeId)
    if (queues === undefined) byLeader.set(nodeId, [queue])
    else queues.push(queue)
  }

  /**
   * Sends Produce requests to one broker, taking batches from its partitions in turn. A request can hold only one
   * batch per partition.
   */
  #sendTo(leaderId: number, queues: readonly PartitionQueue[], nowMs: number): void {
    const identity = this.#currentIdentity
    const { inFlightMax, requestBytesMax } = this.#settings
    const probe = this.#probeOf(leaderId)
    let next = 0
    while ((this.#inFlight.get(leaderId) ?? 0) < inFlightMax && !probe.isInFlight) {
      const sendings: InFlightBatch[] = []
      let bytes = 0
      let bytesMax = requestBytesMax
      for (let left = queues.length; left > 0 && !probe.isInFlight; left--, next++) {
        const queue = queues[next % queues.length]!
        const batch = queue.peek(identity, leaderId, nowMs)
        if (batch === undefined) continue
        // The last attempt may have failed because its batches together were too large for the broker.
        if (queue.failures > 0) bytesMax = Math.min(bytesMax, probe.acceptedBytes)
        if (bytes > 0 && bytes + batch.bytes.length > bytesMax) break
        if (batch.bytes.length > probe.acceptedBytes) {
          if (bytes > 0 || (this.#inFlight.get(leaderId) ?? 0) > 0) break
          probe.begin(batch)
        }
        queue.take(batch, identity, leaderId)
        sendings.push({ queue, batch, leaderId })
        bytes += batch.bytes.length
        // Move this partition to the back of the sending order, so that a few busy partitions cannot fill every
        // request to the broker.
        this.#active.delete(queue)
        this.#active.add(queue)
      }
      if (sendings.length === 0) return
      this.#launch(leaderId, sendings)
    }
  }

  #probeOf(nodeId: number): RequestSizeProbe {
    let probe = this.#probes.get(nodeId)
    if (probe !== undefined) return probe
    const { acks, batchBytesMax, hasIndependentRecords } = this.#settings
    probe = new RequestSizeProbe(hasIndependentRecords && acks !== 0 ? batchBytesMax : Infinity)
    this.#probes.set(nodeId, probe)
    return probe
  }

  #launch(nodeId: number, sendings: readonly InFlightBatch[]): void {
    this.#inFlight.set(nodeId, (this.#inFlight.get(nodeId) ?? 0) + 1)
    void this.#request(nodeId, sendings).finally(() => {
      this.#inFlight.set(nodeId, (this.#inFlight.get(nodeId) ?? 1) - 1)
      this.wake()
    })
  }

  /** Sends one Produce request. Never rejects: each batch ends up delivered, failed, or back in its queue. */
  async #request(nodeId: number, sendings: readonly InFlightBatch[]): Promise<void> {
    const { acks } = this.#settings
    const { requestMsMax } = this.#cluster.settings
    // Produce v12 implicitly adds the partition to the transaction. That needs `transaction.version` 2, so
    // otherwise use v11.
    const topicIds = this.#requiredTopicIds(sendings)
    const versionMax = this.#transactions?.session?.isV2 === false ? 11 : topicIds ? 13 : 12
    let isSent = false
    try {
      const connection = await this.#cluster.broker(nodeId, 'produce')
      const version = connection.versionOf(produceApi, versionMax)
      const usedIds = version >= 13 ? topicIds : undefined
      const request = buildProduceRequest(sendings, this.#settings, requestMsMax, usedIds)
      if (acks === 0) {
        await connection.sendOnly(produceApi, version, request)
        for (const sending of sendings) {
          if (sending.batch.isInFlight) this.#succeed(sending, -1)
        }
        return
      }
      isSent = true
      this.#onResponse(sendings, await connection.send(produceApi, version, request), usedIds)
      this.#probeOf(nodeId).onResponse(sendings)
    } catch (cause) {
      const error = this.#probeOf(nodeId).onLost(sendings, cause as ClientError, isSent)
      for (const sending of sendings) this.#onLost(sending, error, isSent)
    }
  }

  /** Returns the topics' IDs if a raw batch requires one, and all are known. */
  #requiredTopicIds(sendings: readonly InFlightBatch[]): ReadonlyMap<string, Uuid> | undefined {
    if (sendings.every(({ batch }) => batch.delivery.topicId === undefined)) return undefined
    const topicIds = new Map<string, Uuid>()
    for (const { queue, batch } of sendings) {
      const topicId = batch.delivery.topicId ?? this.#cluster.metadata.topic(queue.topic)?.topicId
      if (topicId === undefined || topicId === ZERO_UUID) return undefined
      topicIds.set(queue.topic, topicId)
    }
    return topicIds
  }

  #onResponse(
    sendings: readonly InFlightBatch[],
    response: ProduceResponse,
    topicIds: ReadonlyMap<string, Uuid> | undefined,
  ): void {
    const results = new Map<string, Map<number, ProduceResponseTopicPartition>>()
    for (const { name, topicId, partitionResponses } of response.responses) {
      const key = topicIds === undefined ? name : topicId
      const byIndex = results.get(key) ?? new Map<number, ProduceResponseTopicPartition>()
      for (const result of partitionResponses) byIndex.set(result.index, result)
      results.set(key, byIndex)
    }
    for (const sending of sendings) {
      const { topic, partition } = sending.queue
      const result = results.get(topicIds?.get(topic) ?? topic)?.get(partition)
      if (result !== undefined) this.#onPartitionResponse(sending, result)
      else {
        const what = `Produce to ${sending.queue.name}: the partition is missing from the response.`
        this.#onLost(sending, new ClientError('CLIENT_BAD_RESPONSE', what), true)
      }
    }
  }

  #onPartitionResponse(sending: InFlightBatch, result: ProduceResponseTopicPartition): void {
    const { queue, batch } = sending
    const { baseOffset } = result
    if (!batch.isInFlight) return
    const errorCode = refineErrorCode(result.errorCode, batch, this.#settings.tools)
    if (!queue.isOldest(batch)) return this.#defer(sending, errorCode)
    if (errorCode === ErrorCode.NONE) return this.#succeed(sending, baseOffset)
    if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && queue.followsGap(batch)) {
      // An earlier batch left a gap in the sequence numbers, so the partition leader must have rejected every
      // attempt to send this batch.
      batch.isUncertain = false
    }
    const reason = result.recordErrors[0]?.batchIndexErrorMessage ?? result.errorMessage
    const error = errorFromCode(`Produce to ${queue.name}`, errorCode, reason || null)
    // The batch is split until the bad record is alone. The sender of a raw batch may skip whatever fails.
    const failsAlone = queue.topicId !== undefined || this.#settings.hasIndependentRecords
    if (failsAlone && batch.recordsCount > 1 && isCausedByRecord(errorCode)) {
      return this.#split(sending, error)
    }
    switch (classifyProduceError(errorCode, batch)) {
      case 'delivered':
        return this.#succeed(sending, baseOffset)
      case 'newIdentity':
        return this.#onSequenceRejected(sending, error)
      case 'split':
        return this.#split(sending, error)
      case 'retryUncertain':
        batch.isUncertain = true
        return this.#retry(sending, error)
      case 'retry':
        return this.#retry(sending, error)
      case 'failedUncertain':
        batch.isUncertain = true
        return this.#giveUp(sending, error)
      case 'failed':
        return this.#giveUp(sending, error)
    }
  }

  /** Splits a rejected batch. A raw batch is first decoded here, and fails as a whole if that is impossible. */
  #split(sending: InFlightBatch, error: ClientError): void {
    try {
      sending.queue.splitOldest(isTooLarge(error.errorCode))
    } catch (cause) {
      this.#giveUp(sending, addSplitFailure(error, cause))
    }
  }

  /** Handles the Produce response for a batch when an earlier batch of the same partition must be resent first. */
  #defer({ queue, batch }: InFlightBatch, errorCode: number): void {
    const outcome = classifyProduceError(errorCode, batch)
    const isAppended = outcome === 'delivered'
    if (isAppended || outcome === 'retryUncertain' || outcome === 'failedUncertain') {
      batch.isUncertain = true
    }
    queue.onDeferred(batch, isAppended)
  }

  #onSequenceRejected(sending: InFlightBatch, error: ClientError): void {
    const { queue, batch } = sending
    if (!this.#settings.isIdempotent || this.#transactions !== undefined) {
      return this.#giveUp(sending, error)
    }
    if (batch.identity === this.#identity) this.#identity = undefined
    // Retry without a backoff if the sequence error is explained by an earlier batch that failed.
    queue.onSequenceRejected(queue.followsGap(batch) ? 0 : this.#backOff(queue, error))
  }

  /**
   * Retries or fails a batch whose request got no response. Without idempotence a retry may duplicate the batch, as
   * with any client.
   */
  #onLost(sending: InFlightBatch, error: ClientError, isSent: boolean): void {
    const { queue, batch } = sending
    if (!batch.isInFlight) return
    if (isSent) batch.isUncertain = true
    if (!queue.isOldest(batch)) queue.onDeferred(batch, false)
    else if (isRetriable(error)) this.#retry(sending, error)
    else this.#giveUp(sending, error)
  }

  #retry({ queue }: InFlightBatch, error: ClientError): void {
    queue.onRetry(this.#backOff(queue, error))
  }

  /** Records a failed Produce attempt, and returns the time at which to retry. */
  #backOff(queue: PartitionQueue, error: ClientError): number {
    queue.progress?.failed(error)
    queue.lastError = error
    return this.#scheduleRetry(queue.failures + 1, error)
  }

  /**
   * Schedules a retry and returns its time. Also refreshes the metadata to find the current leader. A failed refresh
   * is repeated with the next retry.
   */
  #scheduleRetry(failures: number, { errorCode }: ClientError): number {
    if (errorCode !== ErrorCode.CONCURRENT_TRANSACTIONS)
      void this.#cluster.refresh().catch(() => {})
    const { settings } = this.#cluster
    const waitMs = retryWaitMs(failures, settings, errorCode)
    return settings.timers.scheduleRetry(waitMs, () => this.#wakeAfterTimers())
  }

  #succeed({ queue, batch, leaderId }: InFlightBatch, baseOffset: number): void {
    queue.onDelivered(leaderId, this.#cluster.settings.clock.monotonicMs())
    queue.progress?.succeeded()
    this.#deactivateIfEmpty(queue)
    batch.succeed(baseOffset)
    this.#settle(batch)
  }

  #giveUp({ queue, batch }: InFlightBatch, error: ClientError): void {
    queue.onFailed(!batch.isUncertain || isInvalidBatch(error.errorCode))
    queue.progress?.succeeded()
    this.#deactivateIfEmpty(queue)
    this.#fail(queue, batch, addCompressionFailure(error, batch), true)
  }

  #deactivateIfEmpty(queue: PartitionQueue): void {
    if (!queue.isEmpty) return
    queue.progress?.end()
    this.#active.delete(queue)
  }

  #fail(queue: PartitionQueue, batch: ProducerBatch, error: ClientError, isRejected = false): void {
    if (queue.stopError === undefined && this.#settings.stopsPartition?.(error) === true) {
      const what = `Produce to ${queue.name}: not sent after an earlier failure. ${error.message}`
      queue.stopError = new ClientError('CLIENT_REFUSED', what, 0, { cause: error })
    }
    if (batch.identity === this.#identity) this.#identity = nextEpochOf(this.#identity)
    batch.fail(
      this.#transactions?.onRecordsFailed(error, batch.identity !== undefined) ?? error,
      isRejected,
    )
    this.#settle(batch)
  }

  #settle({ delivery }: ProducerBatch): void {
    if (delivery.isSettled) this.#onSettled(delivery)
  }

  #timeoutError({ name, failures, lastError }: PartitionQueue): ClientError {
    const what = `Produce to ${name}: timed out after ${this.#settings.deliveryMsMax} ms`
    if (failures === 0 || lastError === undefined) {
      return new ClientError('CLIENT_TIMED_OUT', `${what}.`)
    }
    const { errorCode, message } = lastError
    const options = { cause: lastError }
    return new ClientError('CLIENT_TIMED_OUT', `${what}; ${message}`, errorCode, options)
  }

  /**
   * Fails the batches that are past their delivery deadline. The error for an in-flight batch says that it may
   * still have been written.
   */
  #expire(): void {
    const { throttle, timers } = this.#cluster.settings
    const nowMs = throttle.unthrottledMs()
    let nextMs = Number.POSITIVE_INFINITY
    for (const queue of this.#active) {
      while (queue.expiresAtMs <= nowMs) {
        const error = this.#timeoutError(queue)
        this.#fail(queue, queue.dropOldest(), error)
      }
      nextMs = Math.min(nextMs, queue.expiresAtMs)
      this.#deactivateIfEmpty(queue)
    }
    if (nextMs === Number.POSITIVE_INFINITY) {
      this.#expiry?.cancel()
      this.#expiry = undefined
    } else
      this.#expiry ??= timers.after(Math.max(nextMs - nowMs, throttle.leftMs()), () => {
        this.#expiry = undefined
        this.wake()
      })
  }

  #obtainIdentity(): void {
    if (this.#isObtainingIdentity) return
    this.#isObtainingIdentity = true
    newProducerIdentity(this.#cluster)
      .then((identity) => (this.#identity = identity))
      .catch((error: unknown) => {
        // After a retriable error, leave the batches queued for the next attempt. They expire at their own delivery
        // deadlines.
        if (isRetriable(error) || this.#isAborted) return
        this.#failIdleQueues(error as ClientError)
      })
      .finally(() => {
        this.#isObtainingIdentity = false
        this.wake()
      })
  }
}
