import { type Timer, TimeSlice } from '@samsa/base'
import type { LogRead } from '@samsa/log'
import { ErrorCode, type Records, type ShareFetchRequest } from '@samsa/protocol'
import { MEMORY_RETRY_MS, waitEndMs } from '../fetch/fetch-limits.ts'
import type { Requester } from '../requester.ts'
import type { Acquisition } from './acquire.ts'
import { LeaderFinder } from './find-leader.ts'
import { type ReadBatch, recordsOfBatches } from './read-batches.ts'
import type { ShareEnvironment } from './share-environment.ts'
import type { LocalShareGroup } from './share-group.ts'
import type { SharePartition, ShareWaiter } from './share-partition.ts'
import type { ShareResult } from './share-services.ts'
import type { SessionPartition, ShareSession } from './share-session.ts'

const RECORD_LIMIT_MODE = 1

/** The outcome of a ShareFetch for one partition of its session. */
export interface FetchedPartition {
  readonly partition: SessionPartition
  readonly share: SharePartition | undefined
  error: ShareResult | undefined
  delivery: Delivery | undefined
}

interface Delivery {
  readonly acquisition: Acquisition<ReadBatch>
  readonly records: Records
  readonly read: LogRead
}

/**
 * The fetching half of one ShareFetch request. It reads the session's partitions in order and acquires records until a
 * limit is reached. If there are none, it parks on all the partitions until one has records or the wait ends.
 */
export class ShareFetch implements ShareWaiter {
  readonly #request: ShareFetchRequest
  readonly #requester: Requester
  readonly #session: ShareSession
  readonly #environment: ShareEnvironment
  readonly #deadlineMs: number
  #onDone: ((partitions: readonly FetchedPartition[]) => void) | undefined
  #partitions: FetchedPartition[] = []
  #state: 'new' | 'reading' | 'parked' | 'done' = 'new'
  #isWaitOver: boolean
  #timer: Timer | undefined
  #recordsLeft: number
  #bytesLeft: number
  #bytesMin: number
  #hasRecords = false
  /** The size of the reads that hold the acquired records, which can be much more than those records. */
  #heldBytes = 0

  constructor(
    request: ShareFetchRequest,
    requester: Requester,
    session: ShareSession,
    environment: ShareEnvironment,
  ) {
    const { clock, limits } = environment
    const waitMs = Math.min(request.maxWaitMs, limits.waitMsMax)
    this.#request = request
    this.#requester = requester
    this.#session = session
    this.#environment = environment
    this.#isWaitOver = waitMs <= 0
    this.#deadlineMs = waitMs > 0 ? waitEndMs(clock.monotonicMs(), waitMs) : 0
    this.#recordsLeft = request.maxRecords
    this.#bytesLeft = Math.min(
      request.maxBytes,
      limits.responseBytesMax,
      limits.memoryBytesMax,
      requester.quota?.fetchBytesMax() ?? Infinity,
    )
    this.#bytesMin = Math.min(request.minBytes, this.#bytesLeft)
    session.fetch = this
  }

  /** Calls back once with the partitions' outcomes, possibly synchronously. */
  start(group: LocalShareGroup, onDone: (partitions: readonly FetchedPartition[]) => void): void {
    if (this.#state === 'done') return onDone([])
    this.#onDone = onDone
    if (this.#session.isClosed) return this.#finish()
    this.#open(group, [...this.#session.rotate()], new TimeSlice(this.#environment.clock))
  }

  #open(group: LocalShareGroup, unopened: readonly SessionPartition[], slice: TimeSlice): void {
    if (this.#state === 'done') return
    // A request that wants no records loads no share partition, but still reports unknown and unauthorized topics.
    const wantsRecords = this.#recordsLeft > 0 && this.#bytesLeft > 0
    const leaders = new LeaderFinder(this.#environment.replicas, this.#requester)
    for (let at = 0; at < unopened.length; at++) {
      if (at > 0 && slice.isOver())
        return slice.onNext(() => this.#open(group, unopened.slice(at), slice))
      const partition = unopened[at]!
      const found = leaders.find(partition.topicId, partition.index)
      const isError = typeof found === 'number'
      if (!wantsRecords && (!isError || found === ErrorCode.NOT_LEADER_OR_FOLLOWER)) continue
      const share = isError ? undefined : group.open(found)
      if (!isError && share === undefined) continue
      share?.verify(partition.sentErrorCode !== ErrorCode.NONE)
      const error = isError ? { errorCode: found, errorMessage: null } : undefined
      this.#partitions.push({ partition, share, error, delivery: undefined })
    }
    if (wantsRecords) this.#readAll()
    else this.#finish()
  }

  onChange(): void {
    if (this.#state !== 'parked') return
    this.#unpark()
    // The client may have lost its right to read while the fetch was parked.
    const leaders = new LeaderFinder(this.#environment.replicas, this.#requester)
    for (const fetched of this.#partitions) {
      if (fetched.error !== undefined || !fetched.share!.hasRecords) continue
      const found = leaders.find(fetched.partition.topicId, fetched.partition.index)
      if (typeof found === 'number') fetched.error = { errorCode: found, errorMessage: null }
    }
    this.#readAll()
  }

  #readAll(): void {
    this.#state = 'reading'
    if (this.#grantBytes() === 0) return this.#awaitMemory()
    const isEnough = this.#isWaitOver || this.#bytesMin <= 1 || this.#hasBytesMin()
    this.#readFrom(isEnough ? 0 : this.#partitions.length)
  }

  #grantBytes(): number {
    return this.#requester.peer.memory?.grantRecordBytes() ?? Infinity
  }

  /** Parks the fetch on no partition, so that other members get the records meanwhile. */
  #awaitMemory(): void {
    const { clock, wheel } = this.#environment
    const nowMs = clock.monotonicMs()
    if (nowMs >= this.#deadlineMs) return this.#finish()
    this.#state = 'parked'
    this.#timer?.cancel()
    this.#timer = wheel.schedule(Math.min(nowMs + MEMORY_RETRY_MS, this.#deadlineMs), () => {
      this.#timer = undefined
      this.onChange()
    })
  }

  #hasBytesMin(): boolean {
    let bytes = 0
    for (const { share, error } of this.#partitions) {
      if (error === undefined && share!.hasRecords) bytes += share!.estimateAvailableBytes()
    }
    return bytes >= this.#bytesMin
  }

  /** Reads the partitions from this index on. After an asynchronous read or a pause, a callback continues the loop. */
  #readFrom(first: number, slice?: TimeSlice): void {
    for (let at = first; at < this.#partitions.length; at++) {
      if (this.#recordsLeft <= 0 || this.#bytesLeft <= 0) break
      const fetched = this.#partitions[at]!
      if (fetched.error !== undefined || !fetched.share!.hasRecords) continue
      if (slice === undefined) slice = new TimeSlice(this.#environment.clock)
      else if (at > first && slice.isOver()) return this.#pauseAt(at, slice)
      if (!fetched.share!.checkLease()) continue
      const bytesMax = Math.min(this.#bytesLeft, this.#grantBytes() - this.#heldBytes)
      if (bytesMax <= 0) break
      let isPending = true
      let isAsynchronous = false
      fetched.share!.read(this.#recordsLeft, bytesMax, (read, fromOffset) => {
        isPending = false
        this.#take(fetched, read, fromOffset)
        fetched.share!.endRead()
        if (isAsynchronous && this.#state === 'reading') this.#readFrom(at + 1)
      })
      isAsynchronous = isPending
      if (isAsynchronous) return
    }
    if (this.#shouldRespond()) this.#finish()
    else this.#park()
  }

  #pauseAt(at: number, slice: TimeSlice): void {
    slice.onNext(() => {
      if (this.#state === 'reading') this.#readFrom(at, slice)
    })
  }

  #take(fetched: FetchedPartition, read: LogRead, fromOffset: number): void {
    const share = fetched.share!
    const { errorCode, sizeBytes } = read
    // OFFSET_OUT_OF_RANGE means that the log start offset has just advanced, and the next read begins there.
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE)
      fetched.error = { errorCode, errorMessage: null }
    // Only the first batch of a response may exceed the size limit (KIP-74).
    const isTooLarge = this.#hasRecords && sizeBytes > this.#bytesLeft
    if (this.#state === 'done' || share.isClosed || sizeBytes === 0 || isTooLarge)
      return read.release()
    const acquisition = share.acquire(read, fromOffset, {
      memberId: this.#session.memberId,
      isRecordLimit: this.#request.shareAcquireMode === RECORD_LIMIT_MODE,
      recordsMax: this.#recordsLeft,
      batchSize: this.#request.batchSize,
      hasOtherRecords: this.#hasRecords,
    })
    if (acquisition.acquired.length === 0) return read.release()
    const records = recordsOfBatches(acquisition.batches)
    fetched.delivery = { acquisition, records, read }
    this.#hasRecords = true
    this.#heldBytes += sizeBytes
    this.#requester.peer.memory?.account.add(sizeBytes)
    this.#bytesLeft -= records.sizeBytes
    this.#recordsLeft -= acquisition.isIsolated ? Infinity : acquisition.lock.recordCount
  }

  /** An error that the client already knows does not end the wait, or the client would poll without a pause. */
  #shouldRespond(): boolean {
    let hasNewError = false
    let canWait = false
    for (const fetched of this.#partitions) {
      if (fetched.delivery === undefined) fetched.error ??= fetched.share!.error
      if (fetched.error === undefined) {
        canWait = true
        continue
      }
      const { sentErrorCode, topicId } = fetched.partition
      hasNewError ||= fetched.error.errorCode !== sentErrorCode
      // A restore can take hours, and clients retry without a pause.
      canWait ||= this.#environment.replicas.topicById(topicId)?.config.isRestoring === true
    }
    return this.#hasRecords || this.#isWaitOver || hasNewError || !canWait
  }

  #park(): void {
    this.#state = 'parked'
    this.#timer ??= this.#environment.wheel.schedule(this.#deadlineMs, () => {
      this.#isWaitOver = true
      this.onChange()
    })
    const isWaitingForBytes = this.#bytesMin > 1 && !this.#hasBytesMin()
    for (const { share, error } of this.#partitions) {
      if (error !== undefined) continue
      share!.waiters.add(this)
      // Records may have become available while this fetch was reading, or it has only skipped aborted ones.
      if (!isWaitingForBytes && share!.hasRecords) share!.onChange()
    }
  }

  #unpark(): void {
    for (const { share } of this.#partitions) share?.waiters.delete(this)
  }

  /** Responds without records, because the session has ended or has a newer request. */
  abandon(): void {
    if (this.#state === 'parked') this.#unpark()
    this.#cancelDeliveries()
    this.#partitions = []
    this.#finish()
  }

  #cancelDeliveries(): void {
    for (const fetched of this.#partitions) {
      fetched.delivery?.read.release()
      if (fetched.delivery !== undefined) fetched.share!.cancel(fetched.delivery.acquisition.lock)
      fetched.delivery = undefined
    }
  }

  #finish(): void {
    this.#state = 'done'
    this.#timer?.cancel()
    this.#session.fetch = undefined
    let sizeBytes = 0
    for (const { delivery } of this.#partitions) sizeBytes += delivery?.records.sizeBytes ?? 0
    if (this.#requester.quota?.takeFetched(sizeBytes) === false) this.#cancelDeliveries()
    const reads: LogRead[] = []
    for (const { share, delivery, error } of this.#partitions) {
      if (share === undefined) continue
      const { traffic } = share.replica.hosted
      if (error !== undefined) traffic.recordFetchError(error.errorCode)
      if (delivery === undefined) continue
      traffic.bytesOut += delivery.records.sizeBytes
      reads.push(delivery.read)
    }
    const { memory } = this.#requester.peer
    const surplusBytes = Math.max(0, this.#heldBytes - sizeBytes)
    memory?.account.subtract(this.#heldBytes)
    this.#heldBytes = 0
    if (reads.length > 0) {
      memory?.add(surplusBytes)
      this.#requester.onSent(() => {
        memory?.subtract(surplusBytes)
        for (const read of reads) read.release()
      })
    }
    this.#onDone?.(this.#partitions)
  }
}
