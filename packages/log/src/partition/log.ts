import {
  type BrokerError,
  type LeaderEpoch,
  METADATA_TOPIC_ID,
  offset,
  type Offset,
  SerialQueue,
  type SyncClass,
  type Uuid,
} from '@samsa/base'
import { keepTiering, type LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { TruncationDiskFullError } from '../errors.ts'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import type { LostRecords } from '../loss/lost-records.ts'
import type { LoadedLog } from '../recovery/load-log.ts'
import { LogRepair } from '../repair/log-repair.ts'
import { writePartitionMetadata } from '../meta/partition-metadata.ts'
import { ExclusiveCleaning } from '../job/exclusive-cleaning.ts'
import type { CleanerStopSignal } from '../job/stop-signal.ts'
import { rebuildIndexes } from '../segment/recover-segment.ts'
import type {
  AppendDone,
  AppendEntry,
  LogListener,
  PartitionLog,
  ReadDone,
  ReadOptions,
  ReplicaBatchSource,
  TimestampOffset,
} from '../types.ts'
import { abortedTransactions } from '../core/aborted-transactions.ts'
import { adoptFiles } from '../core/adopt-files.ts'
import type { Append } from '../append.ts'
import { createAppend } from '../append/append-queue.ts'
import { Appender, type AppendHost } from '../append/appender.ts'
import { closeLog, type SharedClose } from '../core/close-log.ts'
import { withAbortedTransactions } from '../read/committed-read.ts'
import type { DirectoryMember } from '../files/directory-state.ts'
import { Flusher } from '../core/flusher.ts'
import { type LogCheckpoints, runTruncation } from '../core/log-checkpoints.ts'
import { LogCore, type LogIdentity } from '../core/log-core.ts'
import { LogProperties } from './log-properties.ts'
import { findMaxTimestamp, findOffsetForTimestamp, runLookup } from '../read/timestamp-lookup.ts'
import { LogReader } from '../read/reader.ts'
import { replaceSegments } from '../core/replace-segments.ts'
import { checkFutureTimestamps, deleteDueSegments, STEP_SEGMENTS } from '../core/retention.ts'
import { rollSegment } from '../core/roll.ts'
import { verifyTimeIndex } from '../segment/segment-readiness.ts'
import type { Segment } from '../segment/segment.ts'
import { deleteDueTieredSegments } from '../tier/tiered-retention.ts'
import { TieredLog } from '../tier/tiered-log.ts'
import { copyIfConsumed, type PrefixCopy, restartLog, truncateLog } from '../core/truncate.ts'
import { listStartOffset } from '../core/update-manifest.ts'

/** A `flush.ms` of at least this value means never, because a timer cannot be set that far ahead. */
const FLUSH_NEVER_MS = 31_536_000_000

/** The callbacks that a log needs from the component that opened it. */
export interface LogOwner extends LogCheckpoints<Log> {
  readonly lostRecords?: LostRecords
  /**
   * Whether the log is being copied to another log directory. Its segments must not be rewritten until the copy is
   * done.
   */
  isMoving?(log: Log): boolean
  /** Notifies the log's owner that the log's files have been closed. */
  onLogClosed?(log: Log): void
}

/**
 * A partition's log, composed of parts that share one `LogCore`. It has two locks: the append queue
 * (`Appender.exclusive`), which is always taken first, and a serial task queue for syncs and work on closed segments.
 */
export class Log extends LogProperties implements PartitionLog, AppendHost, DirectoryMember {
  hasLostCleanedRecords = false
  readonly damage: LoadedLog['damage']
  readonly #owner: LogOwner
  readonly #appender: Appender
  readonly #reader: LogReader
  readonly #serial = new SerialQueue()
  readonly #flusher: Flusher
  #listener: LogListener | undefined
  readonly #cleaning = new ExclusiveCleaning()
  #tier: TieredLog | undefined = undefined

  constructor(
    environment: LogEnvironment,
    identity: LogIdentity,
    config: LogConfig,
    loaded: LoadedLog,
    owner: LogOwner,
  ) {
    super(new LogCore(environment, identity, config, loaded, owner.lostRecords))
    this.damage = loaded.damage
    this.#owner = owner
    this.#flusher = new Flusher(this.core, this.#serial)
    this.#appender = new Appender(this)
    this.#reader = new LogReader(this.core)
    // Even a verified index must not be read while it is being rebuilt or truncated.
    this.core.verifier = (segment) =>
      segment.isTimeIndexVerified && this.#serial.isIdle
        ? undefined
        : this.#runExclusively(segment, verifyTimeIndex)
    this.core.rebuilder = (segment) => this.#runExclusively(segment, rebuildIndexes)
    identity.directory.join(this)
  }

  /** Created on first use, because most logs are not tiered. */
  get tier(): TieredLog {
    this.#tier ??= new TieredLog({
      core: this.core,
      flusher: this.#flusher,
      runSerially: (work) => this.#serial.run(work),
      runExclusively: (work) => this.#withBothLocks(work),
      roll: () => this.roll(),
      applyRetention: (upTo, nowMs) => this.applyRetention(upTo, nowMs),
      onStableOffset: () => this.#listener?.onStartOffset?.(this),
      truncateFully: (work) => this.#truncate(0, work),
    })
    return this.#tier
  }

  get appendQueueBytes(): number {
    return this.#appender.queueBytes
  }

  get appendQueueBytesMax(): number {
    return this.core.environment.limits.partitionAppendQueueBytesMax
  }

  append(entry: AppendEntry, done: AppendDone): boolean {
    return this.#appender.enqueue(createAppend(entry, done))
  }

  enqueue(append: Append): boolean {
    return this.#appender.enqueue(append)
  }

  read(startOffset: Offset, options: ReadOptions, done: ReadDone): void {
    const isCommitted = options.isCommitted === true
    const taken = isCommitted ? withAbortedTransactions(this.core, startOffset, done) : done
    this.#reader.read(startOffset, options, taken)
  }

  async offsetForTimestamp(
    timestamp: number | bigint,
    upTo: Offset,
  ): Promise<TimestampOffset | null> {
    return runLookup(this.core, () => findOffsetForTimestamp(this.core, timestamp, upTo))
  }

  async maxTimestampOffset(): Promise<TimestampOffset | null> {
    return runLookup(this.core, () => findMaxTimestamp(this.core))
  }

  #withBothLocks<Value>(work: () => Promise<Value>): Promise<Value> {
    return this.#appender.exclusive(() => this.#serial.run(work))
  }

  /** Runs work on a segment's indexes with exclusive access to the segment. */
  #runExclusively(
    segment: Segment,
    work: (environment: LogEnvironment, segment: Segment, config: LogConfig) => Promise<void>,
  ): Promise<void> {
    const { environment, config } = this.core
    const run = (): Promise<void> => this.#serial.run(() => work(environment, segment, config))
    return segment === this.core.segment ? this.#appender.exclusive(run) : run()
  }

  assignEpochStartOffset(epoch: LeaderEpoch, startOffset: Offset): void {
    this.core.epochs.assign(epoch, startOffset)
  }

  async deleteRecordsBefore(at: Offset): Promise<Offset> {
    const { core } = this
    core.ensureOnline()
    const startOffset = offset(Math.min(at, core.logEndOffset))
    if (startOffset > core.logStartOffset) {
      core.logStartOffset = startOffset
      this.#onStartOffset()
    }
    // Flush the log up to its new start offset before checkpointing that offset. Otherwise, after a crash, the log
    // could end below its checkpointed start.
    if (core.logStartOffset > core.recoveryPoint) await this.#flusher.flush('flush')
    await this.#serial.run(() => this.#owner.checkpointStartOffset(this))
    // One checkpoint can complete the deletions of thousands of logs.
    await new Promise<void>((resolve) => core.environment.manifestWrites.run(resolve))
    await this.#serial.run(() => listStartOffset(core))
    // Drop the leader epochs below the new log start offset only after that offset is checkpointed. Otherwise a
    // crash could restore the old log start offset without its epochs.
    core.epochs.truncateFromStart(core.logStartOffset)
    return core.logStartOffset
  }

  #onStartOffset(): void {
    void this.core.applyToLosses({ type: 'recordsDeleted', logStartOffset: this.logStartOffset })
    this.#listener?.onStartOffset?.(this)
  }

  /** Writes the topic ID to a partition directory that lost it or never had one. Rejects with `DiskError`. */
  claim(topicId: Uuid): Promise<void> {
    const { environment, identity } = this.core
    return this.#serial.run(async () => {
      await writePartitionMetadata(environment.disk, identity.path, topicId)
      identity.topicId = topicId
    })
  }

  async truncateTo(at: Offset, isCancelled: () => boolean = () => false): Promise<void> {
    const { core } = this
    try {
      await this.#truncate(
        at,
        (copy) => truncateLog(core, at, copy),
        () => copyIfConsumed(core, at, isCancelled),
      )
    } catch (error) {
      if (!(error instanceof TruncationDiskFullError)) throw error
      // Removing whole segments needs no copy, and may be the only way to free space for one.
      if (at <= core.logStartOffset) return this.truncateFullyAndStartAt(at)
      const next = core.segments.all.find(({ baseOffset }) => baseOffset > at)?.baseOffset
      if (next !== undefined && next < core.logEndOffset) await this.truncateTo(next)
      throw error
    }
  }

  truncateFullyAndStartAt(at: Offset): Promise<void> {
    return this.#truncate(0, () => restartLog(this.core, at))
  }

  #truncate(
    lowestEnd: number,
    work: (copy: PrefixCopy | undefined) => Promise<void>,
    prepare?: () => Promise<PrefixCopy | 'cancelled' | undefined>,
  ): Promise<void> {
    return this.#cleaning.pausedFor(() =>
      this.#withBothLocks(() => runTruncation(this, this.#owner, lowestEnd, work, prepare)),
    )
  }

  /**
   * Flushes the log and checkpoints its recovery point. Otherwise crash recovery could find the gaps that compaction
   * or truncation leaves above the checkpointed recovery point, and mistake them for lost records.
   */
  async checkpointFlushedUpTo(endOffset: Offset): Promise<void> {
    if (this.core.recoveryPoint < endOffset) await this.flush('flush')
    await this.#owner.checkpointRecoveryPoint(this)
  }

  /**
   * False while the log is being compacted or truncated. Compacting during a truncation could drop a record whose
   * newer value is about to be truncated, or bring truncated records back.
   */
  get mayBeginCleaning(): boolean {
    return this.#cleaning.mayBegin
  }

  get isBeingCleaned(): boolean {
    return this.#cleaning.isRunning
  }

  /** Aborts the running cleaning, if any, and resolves once it has stopped. */
  stopCleaning(): Promise<void> {
    return this.#cleaning.end()
  }

  /**
   * Runs one compaction of this log; only one runs at a time. Appends and reads continue, because compaction only
   * reads closed segments until it swaps in the result. Truncating or closing the log aborts the compaction and
   * waits for it to stop.
   */
  clean<Result>(work: (signal: CleanerStopSignal) => Promise<Result>): Promise<Result> {
    return this.#cleaning.run(this.core.environment.clock, work)
  }

  canBeRepaired(highWatermark: Offset): boolean {
    const { config, isOffline, segment: active } = this.core
    if (!config.isCompacted || isOffline || highWatermark < active.baseOffset) return false
    const isDamaged = (this.core.firstDamaged ?? active) !== active
    return isDamaged && this.mayBeginCleaning && this.#owner.isMoving?.(this) !== true
  }

  repair(copy: ReplicaBatchSource): Promise<void> {
    return this.clean(async (signal) => {
      const repair = new LogRepair(this, signal)
      await this.checkpointFlushedUpTo(this.core.segments.active.baseOffset)
      await repair.run(copy)
    })
  }

  /**
   * Swaps cleaned segments into the log. Returns false and changes nothing if retention has deleted some of the
   * replaced segments. Rejects with the failure that took the directory offline.
   */
  replaceSegments(cleaned: readonly Segment[], replaced: readonly Segment[]): Promise<boolean> {
    return this.#serial.run(async () => {
      const { core } = this
      // The newer records must be durable before the older records that they supersede are removed. This includes
      // the active segment: if a crash emptied it, the log could end in a gap that readers cannot pass.
      await this.#flusher.flushNow('flush')
      if (replaced.some((segment) => segment.isDeleted)) return false
      try {
        await replaceSegments(core, cleaned, replaced)
      } catch (error) {
        throw core.fail('compaction', error)
      }
      // The flush adds the new segments to the manifest.
      this.#flusher.flushInBackground()
      return true
    })
  }

  async setFirstDirtyOffset(at: Offset): Promise<void> {
    if (at === this.core.firstDirtyOffset) return
    this.core.firstDirtyOffset = at
    await this.#owner.checkpointFirstDirtyOffset(this)
  }

  roll(): Promise<void> {
    return this.#appender.exclusive(() => this.rollNow())
  }

  /** Rolls the log. The caller must have exclusive use of the append queue. */
  async rollNow(): Promise<void> {
    await this.#appender.watch.check()
    this.core.ensureOnline()
    // Flush the metadata log before rolling it, so that a power failure cannot lose the end of this segment but
    // keep the next one. KRaft replicas report only their log end offset, so such a gap would count as replicated.
    if (this.topicId === METADATA_TOPIC_ID) await this.#flusher.flush('quorum')
    try {
      await rollSegment(this.core)
    } catch (error) {
      throw this.core.failOrPostpone('roll', error)
    }
    this.#flusher.flushInBackground()
    this.#tier?.onRoll?.()
  }

  flush(syncClass: SyncClass): Promise<Offset> {
    return this.#flusher.flush(syncClass)
  }

  lastStableOffset(highWatermark: Offset): Offset {
    return this.core.lastStableOffset(highWatermark)
  }

  abortedTransactions(
    from: Offset,
    upTo: Offset,
  ): readonly AbortedTransaction[] | Promise<readonly AbortedTransaction[]> {
    return abortedTransactions(this.core, from, upTo)
  }

  setListener(listener: LogListener | undefined): void {
    this.#listener = listener
  }

  onAppended(): void {
    if (this.core.config.flushMs < FLUSH_NEVER_MS) this.#flusher.scheduleFlush()
    this.#listener?.onEndOffset?.(this)
  }

  onDequeued(sizeBytes: number, recordCount: number): void {
    this.#listener?.onDequeued?.(sizeBytes, recordCount)
  }

  onDirectoryFailed(error: BrokerError): void {
    this.#listener?.onOffline?.(this, error)
  }

  setConfig(config: LogConfig): void {
    const { core } = this
    // Disabling tiered storage deletes the remote records. If this is not made durable, the next load repeats it.
    if (!keepTiering(config).isTiered && core.hasRemoteOnlyRecords) {
      this.deleteRecordsBefore(core.localLogStartOffset).catch(() => undefined)
    }
    core.setConfig(config)
  }

  async applyRetention(highWatermark: Offset, nowMs: number): Promise<void> {
    while (await this.retentionStep(highWatermark, nowMs));
  }

  /**
   * Applies retention to a few segments, and returns whether more may need deleting. Does nothing while the log is
   * being compacted; the cleaner applies retention afterwards. Rejects with the failure that took the directory
   * offline.
   */
  async retentionStep(highWatermark: Offset, nowMs: number): Promise<boolean> {
    const { core } = this
    if (core.isOffline || this.isBeingCleaned) return false
    const { count, isAll } = await this.#serial.run(async () => {
      // A log that was kept tiered may no longer have remote records.
      if (core.config !== core.topicConfig) core.setConfig(core.topicConfig)
      const deleteDue = core.config.isTiered ? deleteDueTieredSegments : deleteDueSegments
      const due = await deleteDue(core, this.#flusher, highWatermark, nowMs, () =>
        this.#onStartOffset(),
      )
      if (due.isAll || due.count >= STEP_SEGMENTS || core.isOffline) return due
      return { ...due, isAll: await checkFutureTimestamps(core, highWatermark, nowMs) }
    })
    if (!isAll || highWatermark < core.logEndOffset) return count >= STEP_SEGMENTS
    await this.roll()
    return true
  }

  /** Updates `blockedRetention` without deleting anything. */
  async checkRetention(highWatermark: Offset, nowMs: number): Promise<void> {
    const { core } = this
    await this.#serial.run(
      async () => core.isOffline || checkFutureTimestamps(core, highWatermark, nowMs),
    )
  }

  removeExpiredProducers(nowMs: number): void {
    const { producerState, config } = this.core
    producerState.removeExpired(nowMs, config.producerIdExpirationMs)
  }

  /** Makes everything durable, and closes the files. */
  async close(shared?: SharedClose): Promise<void> {
    await this.stopCleaning()
    await this.#withBothLocks(() => closeLog(this.core, this.#flusher, shared))
    await this.abandon()
  }

  /**
   * Advances a future log's end offset to match its source log. The two differ if compaction removed the source's
   * last batches. An empty segment is rolled to record the offset on disk. Call this before the future log replaces
   * the source, or a crash could let those offsets be assigned again. Rejects like `roll`.
   */
  extendTo(endOffset: Offset): Promise<void> {
    if (endOffset <= this.core.logEndOffset) return Promise.resolve()
    return this.#appender.exclusive(async () => {
      const { logEndOffset } = this.core
      this.core.logEndOffset = endOffset
      await this.rollNow().catch((error: unknown) => {
        this.core.logEndOffset = logEndOffset
        throw error
      })
    })
  }

  /**
   * Switches this log to the files of its copy in another log directory. First runs the callback, which must finish
   * the copy and rename it; nothing changes if it resolves to false. Appends wait meanwhile, and reads continue.
   * Resolves with the old segments, which readers may still be using.
   */
  takeOver(copy: Log, finish: () => Promise<boolean>): Promise<readonly Segment[] | undefined> {
    return this.#withBothLocks(async () => {
      const { core } = this
      core.ensureOnline()
      if (!(await finish())) return undefined
      core.identity.directory.leave(this)
      copy.core.identity.directory.leave(copy)
      copy.core.isClosed = true
      copy.core.producerState.release()
      const retired = adoptFiles(core, copy.core)
      core.identity.directory.join(this)
      return retired
    })
  }

  /** Waits for in-flight work, then closes the files. All later operations are rejected. */
  async retire(): Promise<void> {
    await this.stopCleaning()
    await this.#withBothLocks(async () => {
      this.core.isClosed = true
    })
    await this.abandon()
  }

  /** Closes the files without flushing them. */
  async abandon(): Promise<void> {
    const { core } = this
    core.isClosed = true
    await this.stopCleaning()
    await this.#serial.idle()
    core.identity.directory.leave(this)
    core.tailChunks.clear()
    core.producerState.release()
    for (const segment of core.segments.all) await segment.close()
    this.#owner.onLogClosed?.(this)
  }
}
