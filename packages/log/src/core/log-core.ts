import {
  type BrokerError,
  type LeaderEpoch,
  METADATA_TOPIC_ID,
  NO_OFFSET,
  offset,
  type Offset,
  type ProducerId,
  type Uuid,
} from '@samsa/base'
import { TailChunks } from '../cache/tail-chunks.ts'
import { CorruptBatches } from '../segment/corrupt-batches.ts'
import { keepTiering, type LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import type { LeaderEpochCache } from '../epoch/leader-epoch-cache.ts'
import { LogCorruptBatchError, LogOfflineError, LogPostponedError } from '../errors.ts'
import { offlineError, toPostponedError } from '../files/disk-faults.ts'
import { FUTURE_DIRECTORY_SUFFIX } from '../files/names.ts'
import { heldBackFrom, type Loss, type LossEvent } from '../loss/loss.ts'
import type { LostRecords } from '../loss/lost-records.ts'
import type { SegmentManifest } from '../loss/manifest-file.ts'
import type { LoadedLog } from '../recovery/load-log.ts'
import type { ProducerEntry } from '../producer/producer-entry.ts'
import type { ProducerState } from '../producer/producer-state.ts'
import type { PendingSnapshot, ProducerSnapshots } from '../producer/snapshots.ts'
import type { SegmentList } from '../segment/list.ts'
import type { Segment } from '../segment/segment.ts'
import type { AppendBounds, AppendState } from './append-state.ts'
import type { DirectoryState } from '../files/directory-state.ts'
import type { CopyCheck } from '../tier-types.ts'
import { ReadHints } from './read-hints.ts'
import { RetentionFindings } from './retention-findings.ts'

const NO_LOSSES: readonly Loss[] = []

/** Identifies a partition and its location on disk. */
export interface LogIdentity {
  readonly topic: string
  readonly partition: number
  readonly name: string
  /** The topic ID; the zero UUID if a crash left the partition directory without one. */
  topicId: Uuid
  path: string
  directory: DirectoryState
}

/**
 * State of one partition's log, shared by its appender, reader, flusher and other parts. It changes only in
 * synchronous code: after an append's write has completed, and in the steps of exclusive work such as a roll or
 * truncation.
 */
export class LogCore implements AppendState {
  readonly environment: LogEnvironment
  readonly identity: LogIdentity
  /** Differs from `topicConfig` only as `keepTiering` describes. */
  config: LogConfig
  topicConfig: LogConfig
  bounds: AppendBounds
  readonly segments: SegmentList
  readonly epochs: LeaderEpochCache
  readonly producerState: ProducerState
  snapshots: ProducerSnapshots
  logStartOffset: Offset
  /** The first segment's base offset if the log is tiered, otherwise 0. See `noteFirstSegment`. */
  tieredBaseOffset: Offset = offset(0)
  /** See `LogTier.highestRemoteOffset`. */
  highestRemoteOffset: Offset | undefined
  copyCheck: CopyCheck | undefined
  /** The base offset of a first segment whose snapshot is lost; otherwise −1. */
  unknownProducersAt: Offset
  /** The offset at which the producers were restored from remote storage; otherwise −1. */
  restoredProducersAt: Offset = NO_OFFSET
  logEndOffset: Offset
  recoveryPoint: Offset
  /** The high watermark from the checkpoint at startup; −1 if there was none. */
  loadedHighWatermark: Offset = NO_OFFSET
  /** An upper bound on the recovery point and high watermark that the checkpoint files record for this log. */
  checkpointedEndMax = 0
  /** Target offset of the truncation in progress; Infinity if there is none. */
  truncatingTo: number = Infinity
  /** Everything below this offset is compacted; −1 if the log was never compacted. The log's owner checkpoints it. */
  firstDirtyOffset: Offset = NO_OFFSET
  readonly retentionFindings: RetentionFindings = new RetentionFindings()
  /**
   * The offset at which the last compaction ended, even if it skipped a damaged segment; initially −1. Not
   * persisted.
   */
  cleanedAroundTo: Offset = NO_OFFSET
  /** Total size of all segments. */
  sizeBytes: number
  readonly tailChunks: TailChunks = new TailChunks()
  /** Monotonic time of the last read at the log end. */
  lastTailReadMs: number
  readonly hints: ReadHints = new ReadHints()
  pendingSnapshots: PendingSnapshot[]
  /** Whether files were created or renamed since the partition directory was last synced. */
  isDirectoryDirty: boolean
  isFlushing = false
  isClosed = false
  /**
   * Verifies a segment's time index, after waiting for operations such as a roll or truncation to finish. Set by
   * the `Log` class.
   */
  verifier: (segment: Segment) => Promise<void> | undefined
  /**
   * Rebuilds a segment's indexes from its log file, after waiting for operations such as a roll or truncation to
   * finish. Set by the `Log` class.
   */
  rebuilder: (segment: Segment) => Promise<void>
  /**
   * Counter that is incremented whenever the log is truncated. A reader that sees it change knows that its data may
   * have been replaced.
   */
  truncations = 0
  /**
   * Counter that is incremented whenever segments are deleted or replaced. A reader that sees it change may have
   * missed the aborted transactions of those segments.
   */
  deletions = 0
  readonly corruptBatches: CorruptBatches = new CorruptBatches()
  /** The content of the manifest file; undefined if there is none. */
  manifest: SegmentManifest | undefined
  /** Whether the next flush must write the manifest even if it lists every segment. */
  isManifestStale: boolean
  /** Undefined for the metadata log, and for a log that is opened without a log manager. */
  readonly #lostRecords: LostRecords | undefined

  constructor(
    environment: LogEnvironment,
    identity: LogIdentity,
    config: LogConfig,
    loaded: LoadedLog,
    lostRecords: LostRecords | undefined,
  ) {
    this.#lostRecords = lostRecords
    this.environment = environment
    this.identity = identity
    const { baseOffset } = loaded.segments.first
    this.topicConfig = config
    this.config = loaded.logStartOffset < baseOffset ? keepTiering(config) : config
    this.bounds = boundsOf(this.config, environment)
    this.unknownProducersAt = loaded.lacksFirstSnapshot ? baseOffset : NO_OFFSET
    this.segments = loaded.segments
    this.epochs = loaded.epochs
    this.producerState = loaded.producers
    this.snapshots = loaded.snapshots
    this.logStartOffset = loaded.logStartOffset
    this.logEndOffset = loaded.logEndOffset
    this.recoveryPoint = loaded.recoveryPoint
    this.sizeBytes = loaded.segments.sizeBytes
    this.lastTailReadMs = Number.NEGATIVE_INFINITY
    this.pendingSnapshots = [...loaded.pendingSnapshots]
    this.isDirectoryDirty = loaded.isRecovered
    this.verifier = () => Promise.resolve()
    this.rebuilder = () => Promise.resolve()
    this.manifest = loaded.manifest
    // Compaction unlists segments too, and in a tiered log's manifest they would count as offloaded.
    this.isManifestStale =
      loaded.isManifestStale || (loaded.manifest?.isTiered === true && !this.config.isTiered)
    // Sockets outlive their process, and no checkpoint is recent enough to show what consumers had fetched.
    if (identity.topicId !== METADATA_TOPIC_ID && !this.#isFuture)
      for (const segment of loaded.segments.all) segment.consumedTo = segment.sizeBytes
    const { active } = loaded.segments
    active.writtenFrom = Math.min(active.writtenFrom, active.sizeBytes)
    this.noteFirstSegment()
  }

  get localLogStartOffset(): Offset {
    return this.hasRemoteOnlyRecords ? this.tieredBaseOffset : this.logStartOffset
  }

  get hasRemoteOnlyRecords(): boolean {
    return this.logStartOffset < this.tieredBaseOffset
  }

  /** See `LogTier.lacksProducers`. */
  get lacksProducers(): boolean {
    return this.logStartOffset < this.unknownProducersAt
  }

  /** See `AppendState`. The leader aborts such a transaction once it is known, unless a gap holds it back. */
  mayLackMarker(producerId: ProducerId): boolean {
    if (!this.hasRemoteOnlyRecords) return false
    if (this.lacksProducers) return true
    const at = this.producers.get(producerId)?.currentTransactionFirstOffset ?? NO_OFFSET
    return at < this.restoredProducersAt && this.hasLostMarker(producerId, at)
  }

  /** See `PartitionLog.findProducersWithoutMarker`. `at` is the first offset of the producer's open transaction, or −1. */
  hasLostMarker(producerId: ProducerId, at: Offset): boolean {
    if (!this.hasRemoteOnlyRecords || at === NO_OFFSET || at >= this.tieredBaseOffset) return false
    return !this.losses.some(({ producerIds }) => producerIds?.includes(producerId))
  }

  /** See `PartitionLog`. A future log has none, although it has its partition's name. */
  get losses(): readonly Loss[] {
    const losses = this.#lostRecords?.of(this.identity.name) ?? NO_LOSSES
    return losses.length > 0 && this.#isFuture ? NO_LOSSES : losses
  }

  /** Like `LostRecords.apply`. */
  async applyToLosses(event: LossEvent): Promise<void> {
    if (this.losses.length > 0) await this.#lostRecords!.apply(this.identity.name, event)
  }

  /** Replaces a gap with the result of examining it. The next flush stores that. */
  replaceGap(gap: Loss, examined: Loss): void {
    const losses = this.losses.map((loss) => (loss === gap ? examined : loss))
    this.#lostRecords!.set(this.identity.name, losses)
    this.isManifestStale = true
  }

  get #isFuture(): boolean {
    return this.identity.path.endsWith(FUTURE_DIRECTORY_SUFFIX)
  }

  /** Call if the producer state is needed, and no intact snapshot precedes it. */
  noteNoSnapshot(): void {
    if (this.hasRemoteOnlyRecords) this.unknownProducersAt = this.tieredBaseOffset
  }

  /**
   * Call after the first segment or the config has changed. The offset is kept in a field, because reads need it even
   * while a full truncation has left the log without a segment.
   */
  noteFirstSegment(): void {
    const baseOffset = this.segments.at(0)?.baseOffset ?? this.tieredBaseOffset
    this.tieredBaseOffset = this.config.isTiered ? baseOffset : offset(0)
  }

  get segment(): Segment {
    return this.segments.active
  }

  get latestLeaderEpoch(): LeaderEpoch {
    return this.epochs.latestEpoch
  }

  get producers(): ReadonlyMap<ProducerId, ProducerEntry> {
    return this.producerState.producers
  }

  get isOffline(): boolean {
    return this.isClosed || this.identity.directory.isOffline
  }

  get isTruncating(): boolean {
    return this.truncatingTo !== Infinity
  }

  lastStableOffset(highWatermark: Offset): Offset {
    const { producerState, logStartOffset } = this
    if (this.lacksProducers) return offset(Math.min(highWatermark, logStartOffset))
    const stable = producerState.transactions.lastStableOffset(highWatermark, logStartOffset)
    return offset(Math.min(stable, Math.max(heldBackFrom(this.losses), logStartOffset)))
  }

  get firstDamaged(): Segment | undefined {
    return this.segments.all.find(({ isDamaged }) => isDamaged)
  }

  /**
   * Returns the offset to write to a checkpoint file: the given one, capped at the log end offset. Also tracks the
   * highest offset checkpointed so far.
   */
  checkpointed(wanted: Offset): Offset {
    const at = offset(Math.min(wanted, this.logEndOffset, this.truncatingTo))
    this.checkpointedEndMax = Math.max(this.checkpointedEndMax, at)
    return at
  }

  /** Clears the cached file positions of batches. Called before a change to the log that invalidates them. */
  forgetPositions(): void {
    this.truncations += 1
    this.cleanedAroundTo = NO_OFFSET
    this.hints.clear()
    this.tailChunks.clear()
  }

  setConfig(topicConfig: LogConfig): void {
    const config = this.hasRemoteOnlyRecords ? keepTiering(topicConfig) : topicConfig
    this.topicConfig = topicConfig
    if (config.isTiered !== this.config.isTiered) {
      this.highestRemoteOffset = undefined
      this.isManifestStale = true
    }
    this.config = config
    this.bounds = boundsOf(config, this.environment)
    this.noteFirstSegment()
  }

  /** Records a corrupt batch and logs it once. The log directory stays online, because the disk still serves I/O. */
  noteCorrupt(segment: Segment, position: number, at: Offset): void {
    const { path } = segment.log
    const { logger, metrics } = this.environment
    segment.isDamaged = true
    if (!this.corruptBatches.add({ offset: at, path, position })) return
    segment.markUnchecked()
    metrics.corruptBatches.add(1)
    const error = new LogCorruptBatchError(path, position, 'wrong CRC or size')
    logger.log('error', 'found a corrupt batch', {
      partition: this.identity.name,
      offset: at,
      error,
    })
  }

  /**
   * Returns a retriable error if disk space or file descriptors ran out. For any other cause, takes the log
   * directory offline. Use it only for operations that change nothing when they fail.
   */
  failOrPostpone(what: string, cause: unknown): BrokerError {
    return toPostponedError(`the ${what} of ${this.identity.name}`, cause) ?? this.fail(what, cause)
  }

  /**
   * Takes the whole log directory offline, unless the cause is a retriable `LogPostponedError`. Logging the failure
   * is left to the code that opened the directory.
   */
  fail(what: string, cause: unknown): BrokerError {
    if (cause instanceof LogPostponedError) return cause
    const { name, directory } = this.identity
    directory.fail(offlineError(directory.path, name, `${what} failed`, cause))
    return directory.failure!
  }

  /**
   * Runs disk operations that must not be left half done. If the process has too many open files, they are retried
   * instead of failing.
   */
  withRetries<Value>(work: () => Promise<Value>): Promise<Value> {
    return this.environment.shortage.withRetries(`${this.identity.path}/`, work)
  }

  /** Throws `LogOfflineError` if the log is closed or its directory is offline. */
  ensureOnline(): void {
    const { name, directory } = this.identity
    if (directory.failure !== undefined) throw directory.failure
    if (this.isClosed) throw new LogOfflineError(name, 'the log is closed')
  }
}

function boundsOf(config: LogConfig, environment: LogEnvironment): AppendBounds {
  const { limits } = environment
  return {
    segmentBytes: config.segmentBytes,
    // The active segment cannot be compacted, so it must roll within `max.compaction.lag.ms`.
    segmentMs: config.isCompacted
      ? Math.min(config.segmentMs, config.maxCompactionLagMs)
      : config.segmentMs,
    indexIntervalBytes: config.indexIntervalBytes,
    groupBytesMax: limits.appendGroupBytesMax,
    groupPiecesMax: limits.appendGroupPiecesMax,
  }
}
