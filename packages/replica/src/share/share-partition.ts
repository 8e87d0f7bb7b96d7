import { backoffMs, type LeaderEpoch, offset, type Offset, type Timer } from '@samsa/base'
import type { LogRead } from '@samsa/log'
import { ErrorCode, errorName } from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import { emptyRead, pollRemote } from '../tier/read-remote.ts'
import type { RemoteReadOptions } from '../tier/remote-tier.ts'
import { Watcher } from '../waiting/watch-list.ts'
import { type Acknowledgement, ACCEPT, REJECT, RELEASE, RENEW } from './acknowledgements.ts'
import { acquire, type AcquireParams, type Acquisition, isAtLockLimit } from './acquire.ts'
import { graceLeftMs, holdUnclaimed, releaseUnclaimed } from './leader-grace.ts'
import { clientErrorOf, isTemporary, loadState } from './load-state.ts'
import { listBatches, type ReadBatch } from './read-batches.ts'
import {
  acknowledge,
  archive,
  cancelAcquisition,
  releaseLocks,
  restoreChanges,
} from './record-states.ts'
import type { GroupRules, ShareEnvironment } from './share-environment.ts'
import type { SharePartitionKey, ShareResult, StoredShareState } from './share-services.ts'
import type { ShareSession } from './share-session.ts'
import type { OldestRecord, SharePartitionStatus } from './share-status.ts'
import {
  ACQUIRED,
  ARCHIVING,
  AVAILABLE,
  type Lock,
  sizeOf,
  StateRanges,
  UNCLAIMED,
} from './state-ranges.ts'
import { type OnStored, StateWriter } from './state-writer.ts'

const LOAD_RETRY_MS_MIN = 50
const LOAD_RETRY_MS_MAX = 2000
/** A load that keeps failing is logged at this attempt. A new leader or a new state topic needs a few. */
const LOAD_FAILURES_LOGGED = 6
/** The pause after a read that found nothing below the high watermark, as when retention ran during the read. */
const READ_RETRY_MS = 50
/** The pause after a remote read that failed or is not ready. It ends early once the records are there. */
const REMOTE_RETRY_MS = 1000
/** A read asks for at least this much, because the size of the wanted records is only estimated. */
const READ_BYTES_MIN = 65_536

const STORED: ShareResult = { errorCode: ErrorCode.NONE, errorMessage: null }
const STILL_LOADING: ShareResult = {
  errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
  errorMessage: "The leader has not loaded the group's state yet.",
}
const SESSION_ENDED: ShareResult = {
  errorCode: ErrorCode.INVALID_RECORD_STATE,
  errorMessage: 'The share session ended before the locks were renewed.',
}
const metricNames = {
  [ACCEPT]: 'accept',
  [RELEASE]: 'release',
  [REJECT]: 'reject',
  [RENEW]: 'renew',
} as const

/** A parked ShareFetch. */
export interface ShareWaiter {
  /** Called when a share partition may have records, or has closed. */
  onChange(): void
}

/** The group that a share partition belongs to. */
export interface PartitionGroup {
  readonly rules: GroupRules
  /** Called when a share partition has closed, or has nothing left to store. */
  onSettled(partition: SharePartition): void
}

/**
 * One group's view of a partition that this node leads, for one leader epoch. It loads the stored state, lets members
 * acquire and acknowledge records, expires their locks, and wakes parked fetches in the order of their arrival.
 *
 * | state | next states |
 * | --- | --- |
 * | loading | active; closed, if the share coordinator rejects the read |
 * | active | closed, on a new leader epoch, a fenced write, or when the group has no share sessions left |
 * | closed | – |
 *
 * Locks exist only in memory. The next share partition for the same group and partition starts without them,
 * but see `leader-grace.ts`.
 */
export class SharePartition extends Watcher {
  readonly key: SharePartitionKey
  readonly replica: LocalPartition
  readonly leaderEpoch: LeaderEpoch
  /** The error that clients get, once the share partition is closed. */
  error: ShareResult | undefined
  /** The parked fetches, longest waiting first. */
  readonly waiters: Set<ShareWaiter> = new Set()
  readonly #group: PartitionGroup
  readonly #environment: ShareEnvironment
  #active: { readonly ranges: StateRanges; readonly writer: StateWriter } | undefined
  /** Only one fetch reads at a time, because all would read the same batches. */
  #isReading = false
  #isWakeDue = false
  /** The timer for the next attempt to load, or to read. */
  #retry: Timer | undefined
  #lockTimer: Timer | undefined
  #lockTimerMs = Infinity
  /** The rest of the leader's grace period when the load began. It runs from the load's end, when renewals can succeed. */
  readonly #graceMs: number
  #graceTimer: Timer | undefined
  /** The oldest incomplete record, and since when that has been so. */
  #oldestOffset = -1
  #oldestSinceMs = 0
  /** Resolves after the first attempt to load the state, whatever its result. */
  readonly #firstLoad: Promise<void>

  constructor(
    groupId: string,
    group: PartitionGroup,
    replica: LocalPartition,
    environment: ShareEnvironment,
  ) {
    super()
    this.key = { groupId, topicId: replica.topicId, partition: replica.partition }
    this.replica = replica
    this.leaderEpoch = replica.leaderEpoch
    this.#group = group
    this.#environment = environment
    replica.watchers.add(this)
    const nowMs = environment.clock.monotonicMs()
    this.#graceMs = graceLeftMs(replica, group.rules, nowMs)
    this.#firstLoad = this.#load(nowMs, 0)
  }

  get rules(): GroupRules {
    return this.#group.rules
  }

  get isClosed(): boolean {
    return this.error !== undefined || !this.#isLeading
  }

  /** Whether closing the share partition would lose no change and delay no dead letter. */
  get isSettled(): boolean {
    return this.#active?.writer.isIdle ?? true
  }

  get #isLeading(): boolean {
    const { errorCode, leaderEpoch } = this.replica
    return errorCode === ErrorCode.NONE && leaderEpoch === this.leaderEpoch
  }

  get #readLimit(): Offset {
    return this.rules.isReadCommitted ? this.replica.lastStableOffset : this.replica.highWatermark
  }

  /** Whether a read could acquire records now. */
  get hasRecords(): boolean {
    if (this.#active === undefined || this.#isReading || this.#retry !== undefined) return false
    const { ranges, writer } = this.#active
    if (this.isClosed || !writer.allowsDelivery) return false
    const { logStartOffset } = this.replica.log
    if (Math.max(ranges.nextOffset, logStartOffset) >= this.#readLimit) return false
    return (
      ranges.nextOffset < ranges.endOffset || !isAtLockLimit(ranges, this.rules, logStartOffset)
    )
  }

  /** Estimates the size of the records that `hasRecords` has found. A redelivery never waits for more bytes. */
  estimateAvailableBytes(): number {
    const { nextOffset, endOffset } = this.#active!.ranges
    if (nextOffset < endOffset) return Infinity
    return Math.max(1, (this.#readLimit - nextOffset) * this.#averageRecordBytes())
  }

  #averageRecordBytes(): number {
    const { localLogStartOffset, logEndOffset, sizeBytes } = this.replica.log
    return sizeBytes / Math.max(1, logEndOffset - localLogStartOffset)
  }

  async #load(startMs: number, failures: number): Promise<void> {
    const { clock, logger, metrics, wheel } = this.#environment
    const attemptMs = clock.monotonicMs()
    const loaded = await loadState(this, this.#environment).catch((error: unknown) => ({
      errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
      errorMessage: (error as Error).message,
    }))
    if (this.isClosed) return
    if (loaded.errorCode === ErrorCode.NONE) {
      metrics.loads++
      metrics.loadMs += clock.monotonicMs() - startMs
      return this.#activate(loaded as StoredShareState, attemptMs)
    }
    if (!isTemporary(loaded.errorCode)) return this.close(clientErrorOf(loaded))
    // Fetches keep waiting, because the Java client throws an exception for a coordinator's error in a ShareFetch.
    if (failures + 1 === LOAD_FAILURES_LOGGED) {
      logger.log('warn', 'failed to read share group state; retrying', {
        group: this.key.groupId,
        partition: this.replica.name,
        error: loaded.errorMessage ?? errorName(loaded.errorCode),
      })
    }
    const delayMs = backoffMs(failures + 1, LOAD_RETRY_MS_MIN, LOAD_RETRY_MS_MAX)
    this.#retry = wheel.schedule(clock.monotonicMs() + delayMs, () => {
      this.#retry = undefined
      void this.#load(startMs, failures + 1)
    })
  }

  #activate(stored: StoredShareState, attemptMs: number): void {
    const ranges = new StateRanges(stored.startOffset, stored.stateBatches)
    // The cause is not stored, but a record that has deliveries left can only have been rejected.
    for (const range of ranges.all) {
      if (range.state !== ARCHIVING) continue
      range.isRejected = range.deliveryCount < this.rules.deliveryCountLimit
    }
    const writer = new StateWriter(this, ranges, stored, this.#environment)
    ranges.onUnfinished = (range) => {
      // Without compaction, only a lost segment or a restore leaves a gap between a log's offsets.
      const isLost = range.reason === 'compacted' && !this.replica.log.config.isCompacted
      writer.countUnfinished(isLost ? { ...range, reason: 'lost' } : range)
    }
    ranges.onAccepted = (count) => writer.countAccepted(count)
    this.#active = { ranges, writer }
    if (this.#graceMs > 0) this.#startGrace(ranges)
    writer.start(attemptMs)
    this.onChange()
  }

  #startGrace(ranges: StateRanges): void {
    const { clock, wheel } = this.#environment
    const { epochStartOffset, log } = this.replica
    holdUnclaimed(ranges, log.logStartOffset, epochStartOffset, this.rules.recordLocksMax)
    // Deleted records are archived before the first renewal, which then succeeds as for any offset below the start.
    this.#followLogStart()
    if (ranges.unclaimedCount === 0) return
    this.#graceTimer = wheel.scheduleLiveness(clock.monotonicMs() + this.#graceMs, () => {
      if (this.isClosed) return
      releaseUnclaimed(ranges, Infinity)
      this.#statesChanged()
    })
  }

  /**
   * Checks that the group was not reset or recreated, which is possible while a member that has left it keeps its share
   * session. A session that is new to the partition gets no records until then.
   */
  verify(isNewSession: boolean): void {
    this.#active?.writer.verifyIfDue(isNewSession, this.#wakeLater)
  }

  /** Archives the records below the log start offset without waiting for a fetch, and makes one attempt to store that. */
  async skipDeleted(): Promise<void> {
    await this.#firstLoad
    if (this.closeUnlessLeading()) return
    if (this.#active === undefined) return this.#group.onSettled(this)
    this.#followLogStart()
    const { writer } = this.#active
    await new Promise((resolve) => writer.store(resolve))
  }

  /** Returns false if a write must first show that this is still the leader. Waiters are woken once it is stored. */
  checkLease(): boolean {
    return this.#active!.writer.checkLease()
  }

  /** Reads from the lowest available offset. Call it only if `hasRecords`, and call `endRead` afterwards. */
  read(
    recordsMax: number,
    bytesMax: number,
    onRead: (read: LogRead, fromOffset: number) => void,
  ): void {
    const { log } = this.replica
    const from = offset(Math.max(this.#active!.ranges.nextOffset, log.logStartOffset))
    const wantedBytes = Math.ceil(1.5 * recordsMax * this.#averageRecordBytes())
    const options = {
      maxBytes: Math.min(bytesMax, Math.max(wantedBytes, READ_BYTES_MIN)),
      upTo: this.#readLimit,
      minOneBatch: true,
      isCommitted: this.rules.isReadCommitted,
    }
    this.#active!.writer.stopRenewingLease()
    this.#isReading = true
    if (from < log.localLogStartOffset) return onRead(this.#readRemote(from, options), from)
    log.read(from, options, (read) => {
      // An empty read may report the log end offset, although records above the limit were not looked at.
      if (read.errorCode === ErrorCode.NONE && read.sizeBytes === 0 && !this.isClosed)
        this.#skipEmpty(from, Math.min(read.nextOffset, options.upTo))
      onRead(read, from)
    })
  }

  /** Returns an empty read while remote records are not ready, so that the fetch goes on to its other partitions. */
  #readRemote(from: Offset, options: Omit<RemoteReadOptions, 'nextBytes'>): LogRead {
    const { log } = this.replica
    const read = pollRemote(this.replica, from, { ...options, nextBytes: 0 }, this.#resume)
    if (read?.errorCode === ErrorCode.NONE) {
      if (read.sizeBytes === 0) this.#skipEmpty(from, Math.min(read.nextOffset, options.upTo))
      return read
    }
    this.#pause(REMOTE_RETRY_MS)
    const isPending = read === undefined || read.errorCode === ErrorCode.REPLICA_NOT_AVAILABLE
    return isPending ? emptyRead(log, from, ErrorCode.NONE) : read
  }

  #skipEmpty(fromOffset: number, nextOffset: number): void {
    this.#followLogStart()
    if (nextOffset > fromOffset) this.#archiveMissing(fromOffset, nextOffset - 1, 'compacted')
    else this.#pause(READ_RETRY_MS)
  }

  #pause(delayMs: number): void {
    this.#retry = this.replica.schedule(delayMs, this.#resume)
  }

  readonly #resume = (): void => {
    this.#retry?.cancel()
    this.#retry = undefined
    this.#wakeLater()
  }

  #archiveMissing(firstOffset: number, lastOffset: number, reason: 'compacted' | 'deleted'): void {
    const { ranges, writer } = this.#active!
    archive(ranges, firstOffset, lastOffset, AVAILABLE, reason)
    ranges.normalize()
    writer.store()
  }

  /** Acquires records of a read that has batches. */
  acquire(read: LogRead, fromOffset: number, params: AcquireParams): Acquisition<ReadBatch> {
    const { ranges, writer } = this.#active!
    const { startOffset, completeCount } = ranges
    this.#followLogStart()
    const { logStartOffset } = this.replica.log
    const batches = listBatches(read)
    const offsets = { fromOffset, nextOffset: read.nextOffset, logStartOffset, batches }
    const nowMs = this.#environment.clock.monotonicMs()
    const acquisition = acquire(ranges, offsets, params, this.rules, nowMs)
    if (acquisition.acquired.length > 0) this.#expireAt(acquisition.lock.expiresMs)
    // These records are beyond the usual lock limit, so the next leader holds them only if the stored state has them.
    if (ranges.unclaimedCount > 0 && acquisition.acquired.length > 0) {
      restoreChanges(ranges, acquisition.acquired)
      writer.store()
    }
    // Skipped markers and aborted records count as lag until they are stored as complete.
    if (ranges.startOffset !== startOffset || ranges.completeCount !== completeCount) writer.store()
    this.#noteOldest()
    return acquisition
  }

  endRead(): void {
    this.#isReading = false
    this.#wakeLater()
  }

  /** Undoes an acquisition whose records are not sent. */
  cancel(lock: Lock): void {
    if (this.isClosed) return
    cancelAcquisition(this.#active!.ranges, lock)
    this.#wakeLater()
  }

  /** Applies a member's acknowledgements, and reports the result once they are stored. */
  acknowledge(
    session: ShareSession,
    acknowledgements: readonly Acknowledgement[],
    onStored: OnStored,
  ): void {
    if (this.#active === undefined)
      return void this.#acknowledgeOnceLoaded(session, acknowledgements, onStored)
    const { ranges, writer } = this.#active
    const { clock, metrics } = this.#environment
    const nowMs = clock.monotonicMs()
    const error = acknowledge(ranges, session.memberId, acknowledgements, this.rules, nowMs)
    if (error !== undefined) return onStored(error)
    for (const acknowledgement of acknowledgements) {
      const name = metricNames[acknowledgement.type as keyof typeof metricNames]
      if (name !== undefined) metrics.acknowledged[name] += sizeOf(acknowledgement)
    }
    this.#expireAt(nowMs + this.rules.recordLockDurationMs)
    if (acknowledgements.every(({ type }) => type === RENEW)) return onStored(STORED)
    // Even offsets below the start offset need a write, because that start offset may not be stored yet.
    writer.store(onStored)
    this.#statesChanged()
  }

  /** In the grace period, renewals wait for the first attempt to load the state. After a failed one, the client retries. */
  async #acknowledgeOnceLoaded(
    session: ShareSession,
    acknowledgements: readonly Acknowledgement[],
    onStored: OnStored,
  ): Promise<void> {
    const hasRenewal = acknowledgements.some(({ type }) => type === RENEW)
    if (this.#graceMs === 0 || !hasRenewal) return onStored(NOT_LOADED)
    await this.#firstLoad
    if (this.closeUnlessLeading()) onStored(this.error!)
    else if (this.#active === undefined) onStored(STILL_LOADING)
    else if (session.isClosed) onStored(SESSION_ENDED)
    else this.acknowledge(session, acknowledgements, onStored)
  }

  /** Releases the records of a member whose share session has ended. */
  releaseMember(memberId: string): void {
    this.#release((lock) => lock.memberId === memberId)
  }

  #release(isSelected: (lock: Lock) => boolean): number {
    if (this.#active === undefined || this.isClosed) return 0
    const count = releaseLocks(this.#active.ranges, this.rules, isSelected)
    if (count === 0) return 0
    this.#active.writer.store()
    this.#statesChanged()
    return count
  }

  /** Keeps one timer, for the lock that expires first. */
  #expireAt(expiresMs: number): void {
    if (expiresMs >= this.#lockTimerMs) return
    this.#lockTimer?.cancel()
    this.#lockTimerMs = expiresMs
    this.#lockTimer = this.#environment.wheel.scheduleLiveness(expiresMs, () => this.#expire())
  }

  #expire(): void {
    const { clock, metrics } = this.#environment
    const nowMs = Math.max(clock.monotonicMs(), this.#lockTimerMs)
    this.#lockTimerMs = Infinity
    if (this.isClosed) return
    metrics.lockTimeouts += this.#release(({ expiresMs }) => expiresMs <= nowMs)
    let nextMs = Infinity
    for (const { lock } of this.#active!.ranges.all)
      nextMs = Math.min(nextMs, lock?.expiresMs ?? Infinity)
    this.#expireAt(nextMs)
  }

  #statesChanged(): void {
    this.#followLogStart()
    this.#noteOldest()
    this.#wakeLater()
  }

  /** Archives the available records that retention or DeleteRecords has removed. Acquired ones keep their locks. */
  #followLogStart(): void {
    const { ranges } = this.#active!
    const { logStartOffset } = this.replica.log
    if (ranges.unclaimedCount > 0) releaseUnclaimed(ranges, logStartOffset)
    const { nextOffset } = ranges
    if (nextOffset < logStartOffset) this.#archiveMissing(nextOffset, logStartOffset - 1, 'deleted')
  }

  #noteOldest(): void {
    const oldestOffset = this.#active!.ranges.all[0]?.firstOffset ?? -1
    if (oldestOffset === this.#oldestOffset) return
    this.#oldestOffset = oldestOffset
    this.#oldestSinceMs = this.#environment.clock.monotonicMs()
  }

  /** Called when the replica or the group's configs have changed. */
  onChange(): void {
    if (this.#isWakeDue || this.error !== undefined) return
    this.#isWakeDue = true
    this.#environment.clock.endOfTurn(() => this.#wake())
  }

  onWritten(): void {
    if (this.isClosed) return
    this.#noteOldest()
    this.#wakeLater()
    if (this.isSettled) this.#group.onSettled(this)
  }

  readonly #wakeLater = (): void => {
    if (this.waiters.size > 0 && this.hasRecords) this.onChange()
  }

  #wake(): void {
    this.#isWakeDue = false
    if (this.closeUnlessLeading()) return
    this.replica.watchers.add(this)
    if (this.#active === undefined) return
    this.#active.ranges.joinsComplete = this.rules.skipsFinishedRecords
    this.#followLogStart()
    this.#noteOldest()
    // A fetch that parks again goes to the end of the set, and must not be woken twice.
    let left = this.waiters.size
    for (const waiter of this.waiters) {
      if (left-- === 0 || !this.hasRecords) break
      waiter.onChange()
    }
  }

  /** Closes the share partition if its leader epoch has ended. Returns whether it is closed. */
  closeUnlessLeading(): boolean {
    if (!this.#isLeading) {
      const isGone = this.replica.errorCode !== ErrorCode.NONE
      const errorCode = isGone ? this.replica.errorCode : ErrorCode.NOT_LEADER_OR_FOLLOWER
      this.close({ errorCode, errorMessage: null })
    }
    return this.error !== undefined
  }

  close(error: ShareResult): void {
    if (this.error !== undefined) return
    this.error = error
    this.unwatch()
    this.#retry?.cancel()
    this.#lockTimer?.cancel()
    this.#graceTimer?.cancel()
    this.#group.onSettled(this)
    this.#active?.writer.close(error)
    for (const waiter of [...this.waiters]) waiter.onChange()
  }

  /** Returns undefined until the state is loaded. */
  describe(): SharePartitionStatus | undefined {
    if (this.#active === undefined || this.isClosed) return undefined
    const { ranges, writer } = this.#active
    const acquired = ranges.all.filter(({ state }) => state === ACQUIRED)
    // The records that a grace period has left unclaimed are new ones, which the lock limit does not hold back.
    const hasNewRecords =
      this.rules.leaderGraceMs > 0 &&
      ranges.all.some(({ state, deliveryCount }) => state === AVAILABLE && deliveryCount === 0)
    return {
      ...this.key,
      topic: this.replica.topic,
      startOffset: ranges.startOffset,
      acquiredRecords:
        acquired.reduce((sum, range) => sum + sizeOf(range), 0) - ranges.unclaimedCount,
      isAtLockLimit:
        !hasNewRecords && isAtLockLimit(ranges, this.rules, this.replica.log.logStartOffset),
      oldest: this.#describeOldest(ranges),
      deadLetterFailure: writer.deadLetterFailure,
    }
  }

  #describeOldest({ all: [range] }: StateRanges): OldestRecord | undefined {
    if (range === undefined) return undefined
    const unclaimed = { state: AVAILABLE, deliveryCount: range.deliveryCount - 1, lock: undefined }
    const { state, deliveryCount, lock } = range.lock === UNCLAIMED ? unclaimed : range
    return {
      offset: range.firstOffset,
      state: state === ACQUIRED ? 'acquired' : state === ARCHIVING ? 'archiving' : 'available',
      deliveryCount,
      memberId: lock?.memberId ?? null,
      ageMs: Math.round(this.#environment.clock.monotonicMs() - this.#oldestSinceMs),
    }
  }
}

/** The result of acknowledging records in a share partition that has delivered none, with Apache Kafka's error code. */
export const NOT_LOADED: ShareResult = {
  errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  errorMessage: 'The group has acquired no records of the partition from this leader.',
}
