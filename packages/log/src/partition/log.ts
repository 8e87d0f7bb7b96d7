import {
  type BrokerError,
  type LeaderEpoch,
  METADATA_TOPIC_ID,
  offset,
  type Offset,
  type ProducerId,
  SerialQueue,
  type SyncClass,
  type Uuid,
} from '@samsa/base'
import type { CorruptBatch } from '../check/corrupt-batches.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { LogPostponedError } from '../errors.ts'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import { LogRepair } from '../repair/log-repair.ts'
import { writePartitionMetadata } from '../meta/partition-metadata.ts'
import { encodeProducerSnapshot } from '../producer/snapshot-format.ts'
import { ExclusiveCleaning } from '../clean/exclusive-cleaning.ts'
import type { CleanerStopSignal } from '../clean/stop-signal.ts'
import { rebuildIndexes } from '../recovery/recover-segment.ts'
import type {
  ActiveProducer,
  AppendDone,
  AppendEntry,
  EpochEndOffset,
  LogListener,
  PartitionLog,
  ReadDone,
  ReadOptions,
  ReplicaBatchSource,
  TimestampOffset,
} from '../types.ts'
import { abortedTransactions } from './aborted-transactions.ts'
import { adoptFiles } from './adopt-files.ts'
import { Appender, type AppendHost } from './appender.ts'
import { withAbortedTransactions } from './committed-read.ts'
import type { DirectoryMember } from './directory-state.ts'
import { Flusher } from './flusher.ts'
import { type LoadedLog, LogCore, type LogIdentity } from './log-core.ts'
import { findMaxTimestamp, findOffsetForTimestamp } from './timestamp-lookup.ts'
import { LogReader } from './reader.ts'
import { replaceSegments } from './replace-segments.ts'
import { countDeletable, dropFirstSegments, STEP_SEGMENTS } from './retention.ts'
import { rollSegment } from './roll.ts'
import { verifyTimeIndex } from './segment-readiness.ts'
import type { Segment } from '../segment/segment.ts'
import { syncIndexes } from './sync-files.ts'
import { restartLog, truncateLog } from './truncate.ts'
import { listStartOffset } from './update-manifest.ts'

/** A `flush.ms` of at least this value means never, because a timer cannot be set that far ahead. */
const FLUSH_NEVER_MS = 31_536_000_000

/** The callbacks that a log needs from the component that opened it. */
export interface LogOwner {
  /**
   * Checkpoints the log start offset after DeleteRecords has raised it or a truncation has lowered it, and resolves
   * once that is durable. The value written is capped at the recovery point.
   */
  checkpointStartOffset(log: Log): Promise<void>
  /**
   * Checkpoints the log's recovery point after it was lowered. A stale, higher value would make crash recovery skip
   * data that is not synced.
   */
  checkpointRecoveryPoint(log: Log): Promise<void>
  /** Writes the high watermark checkpoint. Called before the log is truncated below its checkpointed high watermark. */
  checkpointHighWatermark?(log: Log): Promise<void>
  /** Writes the cleaner checkpoint after the log's first dirty offset has changed. */
  checkpointFirstDirtyOffset(log: Log): Promise<void>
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
export class Log implements PartitionLog, AppendHost, DirectoryMember {
  readonly core: LogCore
  hasLostCleanedRecords = false
  readonly #owner: LogOwner
  readonly #appender: Appender
  readonly #reader: LogReader
  readonly #serial = new SerialQueue()
  readonly #flusher: Flusher
  #listener: LogListener | undefined
  #isFlushScheduled: boolean
  readonly #cleaning: ExclusiveCleaning

  constructor(
    environment: LogEnvironment,
    identity: LogIdentity,
    config: LogConfig,
    loaded: LoadedLog,
    owner: LogOwner,
  ) {
    this.core = new LogCore(environment, identity, config, loaded)
    this.#owner = owner
    this.#flusher = new Flusher(this.core, this.#serial)
    this.#appender = new Appender(this)
    this.#reader = new LogReader(this.core)
    this.#listener = undefined
    this.#isFlushScheduled = false
    this.#cleaning = new ExclusiveCleaning()
    this.core.verifier = (segment) => this.#runExclusively(segment, verifyTimeIndex)
    this.core.rebuilder = (segment) => this.#runExclusively(segment, rebuildIndexes)
    identity.directory.join(this)
  }

  get topic(): string {
    return this.core.identity.topic
  }

  get partition(): number {
    return this.core.identity.partition
  }

  get name(): string {
    return this.core.identity.name
  }

  get topicId(): Uuid {
    return this.core.identity.topicId
  }

  get path(): string {
    return this.core.identity.path
  }

  get directoryId(): Uuid {
    return this.core.identity.directory.id
  }

  get config(): LogConfig {
    return this.core.config
  }

  get logStartOffset(): Offset {
    return this.core.logStartOffset
  }

  get logEndOffset(): Offset {
    return this.core.logEndOffset
  }

  get firstDirtyOffset(): Offset {
    return this.core.firstDirtyOffset
  }

  get recoveryPoint(): Offset {
    return this.core.recoveryPoint
  }

  get latestLeaderEpoch(): LeaderEpoch {
    return this.core.latestLeaderEpoch
  }

  get sizeBytes(): number {
    return this.core.sizeBytes
  }

  get segmentCount(): number {
    return this.core.segments.length
  }

  get corruptBatches(): readonly CorruptBatch[] {
    return this.core.corruptBatches.all
  }

  get undecidedGaps(): PartitionLog['undecidedGaps'] {
    return this.core.undecidedGaps
  }

  get isOffline(): boolean {
    return this.core.isOffline
  }

  get appendQueueBytes(): number {
    return this.#appender.queueBytes
  }

  get appendQueueBytesMax(): number {
    return this.core.environment.limits.partitionAppendQueueBytesMax
  }

  append(entry: AppendEntry, done: AppendDone): boolean {
    return this.#appender.append(entry, done)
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
    return this.#retryIfTruncated(() => findOffsetForTimestamp(this.core, timestamp, upTo))
  }

  async maxTimestampOffset(): Promise<TimestampOffset | null> {
    return this.#retryIfTruncated(() => findMaxTimestamp(this.core))
  }

  /**
   * Runs a lookup, and repeats it if segments were truncated or replaced meanwhile, because it may have missed
   * their records.
   */
  async #retryIfTruncated<Found>(lookup: () => Promise<Found>): Promise<Found> {
    for (;;) {
      this.core.ensureOnline()
      const { truncations } = this.core
      const found = await lookup()
      if (this.core.truncations === truncations) return found
    }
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

  endOffsetForEpoch(epoch: LeaderEpoch): EpochEndOffset {
    return this.core.epochs.endOffsetFor(epoch, this.core.logEndOffset)
  }

  epochForOffset(at: Offset): LeaderEpoch {
    return this.core.epochs.epochFor(at)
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
      this.#listener?.onStartOffset?.(this)
    }
    // Flush the log up to its new start offset before checkpointing that offset. Otherwise, after a crash, the log
    // could end below its checkpointed start.
    if (core.logStartOffset > core.recoveryPoint) await this.#flusher.flush('flush')
    await this.#serial.run(() => this.#owner.checkpointStartOffset(this))
    await this.#serial.run(() => listStartOffset(core))
    // Drop the leader epochs below the new log start offset only after that offset is checkpointed. Otherwise a
    // crash could restore the old log start offset without its epochs.
    core.epochs.truncateFromStart(core.logStartOffset)
    return core.logStartOffset
  }

  /** Writes the topic ID to a partition directory that lost it or never had one. Rejects with `DiskError`. */
  claim(topicId: Uuid): Promise<void> {
    const { environment, identity } = this.core
    return this.#serial.run(async () => {
      await writePartitionMetadata(environment.disk, identity.path, topicId)
      identity.topicId = topicId
    })
  }

  truncateTo(at: Offset): Promise<void> {
    return this.#cleaning.pausedFor(() => this.#truncate(at, () => truncateLog(this.core, at)))
  }

  truncateFullyAndStartAt(at: Offset): Promise<void> {
    return this.#cleaning.pausedFor(() => this.#truncate(0, () => restartLog(this.core, at)))
  }

  /**
   * Runs a log truncation, given the lowest log end offset that a crash in the middle of it could leave. A failure
   * takes the log directory offline.
   */
  #truncate(lowestEnd: number, work: () => Promise<void>): Promise<void> {
    return this.#appender.exclusive(() =>
      this.#serial.run(async () => {
        this.core.ensureOnline()
        const { recoveryPoint, logStartOffset, firstDirtyOffset } = this.core
        try {
          await this.#lowerCheckpoints(lowestEnd)
          await this.core.withRetries(work)
          // Increment the truncation count again, because a read that started during the truncation may have seen
          // records that are now gone.
          this.core.truncations += 1
          if (this.core.logStartOffset < logStartOffset) {
            await this.#owner.checkpointStartOffset(this)
          }
          if (this.core.recoveryPoint < recoveryPoint) {
            await this.#owner.checkpointRecoveryPoint(this)
          }
          // Lower the first dirty offset to the new log end, so that records appended from there on are compacted
          // against the older ones.
          if (this.core.logEndOffset < firstDirtyOffset) {
            await this.setFirstDirtyOffset(this.core.logEndOffset)
          }
        } catch (error) {
          throw this.core.fail('truncation', error)
        } finally {
          this.core.truncatingTo = Infinity
        }
      }),
    )
  }

  /**
   * Flushes the log and checkpoints its recovery point before compaction. Otherwise crash recovery could find
   * compaction gaps above the checkpointed recovery point, and mistake them for lost records.
   */
  async checkpointFlushedUpTo(endOffset: Offset): Promise<void> {
    if (this.core.recoveryPoint < endOffset) await this.flush('flush')
    await this.#owner.checkpointRecoveryPoint(this)
  }

  /**
   * Lowers the checkpoints before a truncation, so that recovery after a crash does not mistake the shorter log for
   * data loss.
   */
  async #lowerCheckpoints(lowestEnd: number): Promise<void> {
    const { core } = this
    // Truncating to an offset below the first segment empties the log, so in that case lower the checkpointed
    // offsets to 0.
    core.truncatingTo = lowestEnd < core.segments.first.baseOffset ? 0 : lowestEnd
    core.loadedHighWatermark = offset(Math.min(core.loadedHighWatermark, lowestEnd))
    if (core.checkpointedEndMax <= core.truncatingTo) return
    try {
      await this.#owner.checkpointRecoveryPoint(this)
      await this.#owner.checkpointHighWatermark?.(this)
      core.checkpointedEndMax = core.truncatingTo
    } catch (error) {
      // If the checkpoint cannot be written because the disk is full, continue anyway: the truncation frees space.
      if (!(error instanceof LogPostponedError)) throw error
    }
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
      // The newer records must be durable before the older records that they supersede are removed.
      await this.#flusher.flushNow('flush')
      if (replaced.some((segment) => segment.isDeleted)) return false
      try {
        await replaceSegments(core, cleaned, replaced)
      } catch (error) {
        throw core.fail('compaction', error)
      }
      // The flush adds the new segments to the manifest.
      this.#flushInBackground()
      return true
    })
  }

  async setFirstDirtyOffset(at: Offset): Promise<void> {
    if (at === this.core.firstDirtyOffset) return
    this.core.firstDirtyOffset = at
    await this.#owner.checkpointFirstDirtyOffset(this)
  }

  /** Rolls the log. The caller must have exclusive use of the append queue. */
  rollNow(): Promise<void> {
    return this.#rollSegment()
  }

  roll(): Promise<void> {
    return this.#appender.exclusive(() => this.#rollSegment())
  }

  async #rollSegment(): Promise<void> {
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
    this.#flushInBackground()
  }

  flush(syncClass: SyncClass): Promise<Offset> {
    return this.#flusher.flush(syncClass)
  }

  /** Errors are ignored here, because a failed flush reports itself by taking the directory offline. */
  #flushInBackground(): void {
    this.#flusher.flush('flush').catch(() => undefined)
  }

  activeProducers(): readonly ActiveProducer[] {
    return this.core.producerState.list()
  }

  activeProducer(producerId: ProducerId): ActiveProducer | undefined {
    return this.core.producers.get(producerId)
  }

  get producerCount(): number {
    return this.core.producers.size
  }

  get oldestTransactionTimestamp(): number {
    return this.core.producerState.oldestTransactionTimestamp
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
    if (this.core.config.flushMs < FLUSH_NEVER_MS) this.#scheduleFlush()
    this.#listener?.onEndOffset?.(this)
  }

  /** Schedules the flush for `flush.ms`, counted from the first append after a sync. */
  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return
    this.#isFlushScheduled = true
    const { clock, wheel } = this.core.environment
    wheel.schedule(clock.monotonicMs() + this.core.config.flushMs, () => {
      this.#isFlushScheduled = false
      if (!this.core.isOffline) this.#flushInBackground()
    })
  }

  onDirectoryFailed(error: BrokerError): void {
    this.#listener?.onOffline?.(this, error)
  }

  setConfig(config: LogConfig): void {
    this.core.setConfig(config)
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
      const found = core.isOffline ? 0 : await this.#countDeletable(highWatermark, nowMs)
      if (found === core.segments.length) return { count: 0, isAll: true }
      try {
        await this.#drop(found)
      } catch (error) {
        throw core.fail('retention', error)
      }
      return { count: found, isAll: false }
    })
    if (!isAll || highWatermark < core.logEndOffset) return count >= STEP_SEGMENTS
    await this.roll()
    return true
  }

  async #countDeletable(highWatermark: Offset, nowMs: number): Promise<number> {
    try {
      return await countDeletable(this.core, highWatermark, nowMs)
    } catch (error) {
      throw this.core.failOrPostpone('retention', error)
    }
  }

  async #drop(count: number): Promise<void> {
    const { core } = this
    if (count === 0) return
    const before = core.logStartOffset
    if (core.recoveryPoint < core.segments.at(count)!.baseOffset) {
      await this.#flusher.flushNow('flush').catch((error: unknown) => {
        // If the flush fails because the disk is full, continue anyway: deleting the segments frees space.
        if (!(error instanceof LogPostponedError)) throw error
      })
    }
    await dropFirstSegments(core, count)
    if (core.logStartOffset > before) this.#listener?.onStartOffset?.(this)
  }

  removeExpiredProducers(nowMs: number): void {
    const { producerState, config } = this.core
    producerState.removeExpired(nowMs, config.producerIdExpirationMs)
  }

  /**
   * Closes the log cleanly. All data, indexes and the producer snapshot are made durable, which a clean start
   * relies on.
   */
  async close(): Promise<void> {
    await this.stopCleaning()
    await this.#appender.exclusive(() =>
      this.#serial.run(async () => {
        const { core } = this
        core.ensureOnline()
        const { producerState, environment, pendingSnapshots } = core
        if (producerState.needsSnapshot) {
          const { producers, endOffset } = producerState
          const bytes = encodeProducerSnapshot(producers.values(), environment.checksum)
          pendingSnapshots.push({ at: endOffset, bytes })
          producerState.snapshotOffset = endOffset
        }
        core.isManifestStale ||= core.manifest?.logEndOffset !== core.logEndOffset
        await core.withRetries(async () => {
          await this.#flusher.flushNow('flush')
          await this.#closeActive()
        })
        core.isClosed = true
      }),
    )
    await this.abandon()
  }

  async #closeActive(): Promise<void> {
    const { segment } = this.core
    if (!segment.isIndexLoaded) return
    try {
      await segment.trimPreallocation()
      segment.completeTimeIndex()
      await syncIndexes(this.core.environment, segment)
    } catch (error) {
      throw this.core.fail('close', error)
    }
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
      await this.#rollSegment().catch((error: unknown) => {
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
    return this.#appender.exclusive(() =>
      this.#serial.run(async () => {
        const { core } = this
        core.ensureOnline()
        if (!(await finish())) return undefined
        core.identity.directory.leave(this)
        copy.core.identity.directory.leave(copy)
        copy.core.isClosed = true
        const retired = adoptFiles(core, copy.core)
        core.identity.directory.join(this)
        return retired
      }),
    )
  }

  /** Waits for in-flight work, then closes the files. All later operations are rejected. */
  async retire(): Promise<void> {
    await this.stopCleaning()
    await this.#appender.exclusive(() =>
      this.#serial.run(async () => {
        this.core.isClosed = true
      }),
    )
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
    for (const segment of core.segments.all) await segment.close()
    this.#owner.onLogClosed?.(this)
  }
}
