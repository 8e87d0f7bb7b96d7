import { assert, type DiskError, type Offset, type SyncClass, type TurnJob } from '@samsa/base'
import { CLUSTER_METADATA, ErrorCode, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { LogDiskFullError, LogTooManyFilesError } from '../errors.ts'
import { isFullDisk } from '../files/disk-faults.ts'
import { CLOSED } from '../files/file-table.ts'
import { ActiveSegmentWatch } from './active-segment-watch.ts'
import type { Append } from '../append.ts'
import { AppendQueue } from './append-queue.ts'
import { applyPlan } from './apply-plan.ts'
import { commitAppend } from './commit-append.ts'
import { GroupWrite } from './group-write.ts'
import type { LogCore } from '../core/log-core.ts'
import { planAppend } from './plan-append.ts'
import { findProducerLimits } from './producer-limits.ts'
import { isAppendable, makeAppendable } from '../segment/segment-readiness.ts'

/** The log operations that a partition's append queue depends on. */
export interface AppendHost {
  readonly core: LogCore
  /** Rolls the log. The caller must have exclusive use of the append queue. */
  rollNow(): Promise<void>
  flush(syncClass: SyncClass): Promise<unknown>
  checkpointFlushedUpTo(endOffset: Offset): Promise<void>
  onAppended(): void
  /** See `LogListener`. */
  onDequeued(sizeBytes: number, recordCount: number): void
}

/**
 * Runs a partition's append queue. Queued appends are written together while the next ones accumulate.
 *
 * | state | event | next |
 * | --- | --- | --- |
 * | idle | append | gathering |
 * | gathering | the event loop turn ends, or enough is queued | the queued appends are checked and written |
 * | idle | exclusive work, such as a truncation | the work runs and appends wait |
 * | busy (checking, opening, rolling, writing, syncing, exclusive) | append, exclusive work | it is queued |
 * | writing on another thread | the write ends, and only appends are queued | gathering, so that this turn's appends join them |
 * | busy | the work ends otherwise | queued exclusive work runs first, then appends |
 */
export class Appender implements TurnJob {
  readonly watch: ActiveSegmentWatch
  readonly #host: AppendHost
  readonly #core: LogCore
  readonly #write: GroupWrite
  readonly #queue = new AppendQueue()
  readonly #exclusive: (() => Promise<void>)[] = []
  #isBusy = false
  /** Whether the append queue is being processed right now. Reentrant calls then only add to the queue. */
  #isRunning = false
  /** Whether the queued appends are scheduled to be written at the end of this event loop turn. */
  #isGathering = false
  /** Thousands of logs take seconds to open on a healthy disk, so only those whose turn has come wait for the disk. */
  #isQueuedToOpen = false
  /** Whether `DiskWaits` is timing this queue. */
  #isWaiting = false
  /** Number of appends at the front of the queue that the write in flight settles. */
  #writingCount = 0

  constructor(host: AppendHost) {
    this.watch = new ActiveSegmentWatch(host.core, (work) => this.exclusive(work))
    this.#host = host
    this.#core = host.core
    this.#write = new GroupWrite(host.core, (error) => this.#onWritten(error))
  }

  get queueBytes(): number {
    return this.#queue.sizeBytes
  }

  enqueue(append: Append): boolean {
    assert(isWhole(append), 'appended bytes must be whole, validated batches')
    const { environment } = this.#core
    this.#queue.push(append)
    if (this.#isBusy) this.#beginWait()
    else this.#gather()
    environment.gathering.count(append.sizeBytes)
    return this.#queue.sizeBytes <= environment.limits.partitionAppendQueueBytesMax
  }

  #gather(): void {
    if (this.#isGathering) return
    this.#isGathering = true
    this.#core.environment.gathering.add(this)
  }

  runTurn(): void {
    this.#isGathering = false
    this.#run()
  }

  /** Runs the callback while no append is in flight. Queued appends wait until it has finished. */
  exclusive<Value>(work: () => Promise<Value>): Promise<Value> {
    // Appends that are waiting for the end of the event loop turn arrived before this work, so write them first.
    if (this.#isGathering) this.#run()
    return new Promise((resolve, reject) => {
      this.#exclusive.push(() => work().then(resolve, reject))
      this.#run()
    })
  }

  #run(): void {
    if (this.#isRunning) return
    this.#isRunning = true
    try {
      while (!this.#isBusy) {
        const work = this.#exclusive.shift()
        if (work !== undefined) this.#wait(work())
        else if (this.#queue.length > 0) this.#appendGroup()
        else break
      }
    } catch (error) {
      this.#onBug(error)
    } finally {
      this.#isRunning = false
    }
    this.#beginWait()
  }

  /** A slow metadata log delays no client's append, and the KRaft leader watches its own writes. */
  #beginWait(): void {
    if (this.#isWaiting || this.#isQueuedToOpen || !this.#isBusy || this.#queue.length === 0) return
    const { environment, identity } = this.#core
    this.#isWaiting = identity.topic !== CLUSTER_METADATA
    if (this.#isWaiting) environment.diskWaits.begin(this)
  }

  #endWait(): void {
    if (this.#isWaiting) this.#core.environment.diskWaits.end(this)
    this.#isWaiting = false
  }

  /**
   * Handles an unexpected error that is not a disk failure. There is no caller to throw to, and the log's state may
   * now be wrong, so its log directory goes offline. Other nodes are unaffected.
   */
  #onBug(error: unknown): void {
    this.#core.fail('append', error)
    this.#isBusy = false
    this.#rejectAll()
  }

  /** Blocks the append queue until the given promise resolves. The promise must not reject. */
  #wait(work: Promise<void>): void {
    this.#isBusy = true
    work
      .then(() => this.#resume())
      .catch((error: unknown) => {
        this.#onBug(error)
      })
  }

  #resume(): void {
    this.#isBusy = false
    this.#run()
  }

  #appendGroup(): void {
    const core = this.#core
    if (core.isOffline) return this.#rejectAll()
    const { space } = core.identity.directory
    if (space.isFull && space.rejectsAppends(core.identity.topic)) {
      space.recordRejection(core.identity.name)
      return this.#rejectAll()
    }
    if (!isAppendable(core.segment)) return this.#wait(this.#open())
    if (this.watch.isOverdue) return this.#wait(this.watch.check())
    const { appends } = this.#queue
    this.#queue.prefetch(core.bounds.groupPiecesMax)
    const limits = findProducerLimits(core.producerState, appends, core.bounds.groupPiecesMax)
    const plan = planAppend(core, appends, limits, core.environment.clock.wallMs())
    if (plan.results.length === 0) return this.#wait(this.#roll())
    const pieces = applyPlan(appends, plan)
    if (pieces.length === 0) return this.#settle(plan.results.length)
    this.#writingCount = plan.results.length
    this.#isBusy = true
    this.#write.start(pieces, plan.sizeBytes)
  }

  async #open(): Promise<void> {
    const core = this.#core
    this.#isQueuedToOpen = true
    this.#endWait()
    try {
      await core.identity.directory.appendOpenings.run(async () => {
        this.#isQueuedToOpen = false
        this.#beginWait()
        // A check before the wait for this turn could be overdue again by now.
        if (this.watch.isOverdue) await this.watch.check()
        if (!core.isOffline) await makeAppendable(core.environment, core.segment, core.config)
      })
    } catch (error) {
      const failure = this.#core.failOrPostpone('opening of the active segment', error)
      this.#rejectQueued('failed to open the active segment', failure)
    }
  }

  /** If the roll fails, for example on a full disk, the log is unchanged. */
  async #roll(): Promise<void> {
    const { isSealed } = this.#core.segment
    try {
      await this.#host.rollNow()
      // A truncated segment can end below the next one's base offset. Recovery must not mistake that for lost records.
      if (isSealed) await this.#host.checkpointFlushedUpTo(this.#core.logEndOffset)
    } catch (error) {
      this.#rejectQueued('failed to roll the log', error)
    }
  }

  /** Rejects all queued appends after a failure. Later appends are still attempted. */
  #rejectQueued(what: string, error: unknown): void {
    const { environment, identity } = this.#core
    const isFull = isFullDisk(error) || error instanceof LogDiskFullError
    if (isFull) identity.directory.space.recordRejection(identity.name)
    // Running out of file descriptors is logged elsewhere, so do not log it again.
    else if (!(error instanceof LogTooManyFilesError)) {
      environment.logger.log('warn', what, { partition: identity.name, error })
    }
    this.#rejectAll()
  }

  #onWritten(error: DiskError | null): void {
    try {
      this.#finishWrite(error)
    } catch (bug) {
      this.#onBug(bug)
    }
  }

  #finishWrite(error: DiskError | null): void {
    const count = this.#writingCount
    assert(count > 0, 'a log write completed, but no append was in progress')
    if (error !== null) return this.#wait(this.#undo(count, error))
    this.watch.noteWrite()
    this.#queue.prefetch(count)
    commitAppend(this.#core, this.#queue.appends, count)
    if (this.#mustFlush()) return this.#wait(this.#flushThenSettle(count))
    this.#host.onAppended()
    this.#settle(count)
    if (this.#isRunning || this.#exclusive.length > 0 || this.#queue.length === 0)
      return this.#resume()
    this.#isBusy = false
    this.#gather()
  }

  #mustFlush(): boolean {
    const { logEndOffset, recoveryPoint, config } = this.#core
    return logEndOffset - recoveryPoint >= config.flushMessages
  }

  /** `flush.messages` was reached, so the appends complete only after the fsync. */
  async #flushThenSettle(count: number): Promise<void> {
    try {
      await this.#host.flush('flush')
    } catch {
      // The failed flush has already reported its error. If the disk is merely full, the appended batches stay in
      // the log and are readable.
      if (!this.#core.isOffline) this.#host.onAppended()
      return this.#reject(count)
    }
    this.#host.onAppended()
    this.#settle(count)
  }

  /**
   * Truncates what a failed write left behind. After a full disk, later appends succeed once there is space. Any
   * other error, or a failed truncation, takes the log directory offline.
   */
  async #undo(count: number, cause: DiskError): Promise<void> {
    const { environment, segment, identity } = this.#core
    // A log that was closed without a flush must not reopen its files. Recovery removes the partial batch.
    if (this.#core.isClosed && segment.log.descriptor === CLOSED) return this.#reject(count)
    if (isFullDisk(cause)) identity.directory.space.recordRejection(identity.name)
    else environment.logger.log('warn', 'append failed', { partition: identity.name, error: cause })
    try {
      const descriptor = await this.#core.withRetries(() =>
        environment.files.open(segment.log, 'write'),
      )
      await environment.disk.truncate(descriptor, segment.sizeBytes)
    } catch (error) {
      this.#core.fail('truncation after a failed append', error)
    }
    if (!isFullDisk(cause)) this.#core.fail('append', cause)
    this.#reject(count)
  }

  #rejectAll(): void {
    this.#reject(this.#queue.length)
  }

  #reject(count: number): void {
    const { appends } = this.#queue
    for (let index = 0; index < count; index++)
      appends[index]!.setError(ErrorCode.KAFKA_STORAGE_ERROR)
    this.#settle(count)
  }

  /** Makes the results of the appends at the front of the queue final, in order. */
  #settle(count: number): void {
    const { logStartOffset } = this.#core
    this.#writingCount = 0
    let sizeBytes = 0
    let recordCount = 0
    for (const append of this.#queue.take(count)) {
      if (append.owner.origin !== 'replication' && append.isAccepted) {
        sizeBytes += append.sizeBytes
        recordCount += append.lastOffset - append.baseOffset + 1
      }
      try {
        if (append.errorCode !== ErrorCode.NONE) append.owner.onRejected?.(append)
        append.settle(logStartOffset)
      } catch (error) {
        this.#onCallbackFailed(error)
      }
    }
    this.#endWait()
    try {
      this.#host.onDequeued(sizeBytes, recordCount)
    } catch (error) {
      this.#onCallbackFailed(error)
    }
  }

  /** An exception in a callback must not affect the log or other callers. */
  #onCallbackFailed(error: unknown): void {
    const { environment, identity } = this.#core
    environment.logger.log('error', 'append callback failed', { partition: identity.name, error })
  }
}

/**
 * Whether an append consists of whole batches. This is checked when it is queued, so that the error goes to the caller that
 * passed the bytes.
 */
function isWhole(append: Append): boolean {
  const { end } = append
  for (let at = append.start; end - at >= RECORD_BATCH_OVERHEAD;) {
    const { sizeBytes } = append.batchAt(at)
    if (sizeBytes < RECORD_BATCH_OVERHEAD) break
    at += sizeBytes
    if (at === end) return true
  }
  return false
}
