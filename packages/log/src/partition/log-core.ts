import {
  type BrokerError,
  type LeaderEpoch,
  NO_OFFSET,
  offset,
  type Offset,
  type ProducerId,
  type Uuid,
} from '@samsa/base'
import { TailChunks } from '../cache/tail-chunks.ts'
import { CorruptBatches } from '../check/corrupt-batches.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import type { LeaderEpochCache } from '../epoch/leader-epoch-cache.ts'
import { LogCorruptBatchError, LogOfflineError, LogPostponedError } from '../errors.ts'
import { offlineError, postponementOf } from '../files/disk-faults.ts'
import type { ProducerEntry } from '../producer/producer-entry.ts'
import type { ProducerState } from '../producer/producer-state.ts'
import type { ProducerSnapshots } from '../producer/snapshots.ts'
import type { SegmentList } from '../segment/list.ts'
import type { Segment } from '../segment/segment.ts'
import type { AppendBounds, AppendState } from './append-state.ts'
import type { DirectoryState } from './directory-state.ts'
import { ReadHints } from './read-hints.ts'

/** Which partition, and where it lives. */
export interface LogIdentity {
  readonly topic: string
  readonly partition: number
  readonly name: string
  /** Zero while a crash has left the directory without one. */
  topicId: Uuid
  path: string
  directory: DirectoryState
}

/** What loading found. */
export interface LoadedLog {
  readonly segments: SegmentList
  readonly epochs: LeaderEpochCache
  readonly producers: ProducerState
  readonly snapshots: ProducerSnapshots
  readonly pendingSnapshots: readonly PendingSnapshot[]
  /** Files may have changed: all of it has to be synced once more. */
  readonly isRecovered: boolean
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  readonly recoveryPoint: Offset
}

/** A snapshot that a roll took and no flush has written yet. */
export interface PendingSnapshot {
  readonly at: Offset
  readonly bytes: Uint8Array
}

/**
 * State of one partition's log, shared by the parts that work on it (appender, reader, flusher, …).
 * Changes only in synchronous stretches: after an append's write has resolved, and in the steps of
 * exclusive work (roll, truncation).
 */
export class LogCore implements AppendState {
  readonly environment: LogEnvironment
  readonly identity: LogIdentity
  config: LogConfig
  bounds: AppendBounds
  readonly segments: SegmentList
  readonly epochs: LeaderEpochCache
  readonly producerState: ProducerState
  snapshots: ProducerSnapshots
  logStartOffset: Offset
  logEndOffset: Offset
  recoveryPoint: Offset
  /** From the checkpoint, at start; −1 if there was none. */
  loadedHighWatermark: Offset
  /** No checkpoint on disk has a higher recovery point or high watermark for this log. */
  checkpointedEndMax: number
  /** Infinity unless a truncation is in progress. */
  truncatingTo: number
  /** All below it was compacted; −1 when nothing ever was. Checkpointed by the owner. */
  firstDirtyOffset: Offset
  /** Where the last cleaning ended, also one that left out a damaged segment; −1 at first. In memory only. */
  cleanedAroundTo: Offset
  /** Of all segments. */
  sizeBytes: number
  readonly tailChunks: TailChunks
  /** Monotonic; when somebody last read at the log's end. */
  lastTailReadMs: number
  readonly hints: ReadHints
  pendingSnapshots: PendingSnapshot[]
  /** Files were made or renamed since the directory was last synced. */
  isDirectoryDirty: boolean
  lastFlushMs: number
  isClosed: boolean
  /** Makes a segment's time index trustworthy, waiting for other work on it. Set by the log. */
  verifier: (segment: Segment) => Promise<void>
  /** Makes a segment's indexes again from its log, likewise. */
  rebuilder: (segment: Segment) => Promise<void>
  /** Grows when offsets are given up: what was read before may have been replaced. */
  truncations: number
  /** Grows when segments are deleted or replaced: their aborted transactions are no longer told. */
  deletions: number
  readonly corruptBatches: CorruptBatches

  constructor(
    environment: LogEnvironment,
    identity: LogIdentity,
    config: LogConfig,
    loaded: LoadedLog,
  ) {
    this.environment = environment
    this.identity = identity
    this.config = config
    this.bounds = boundsOf(config, environment)
    this.segments = loaded.segments
    this.epochs = loaded.epochs
    this.producerState = loaded.producers
    this.snapshots = loaded.snapshots
    this.logStartOffset = loaded.logStartOffset
    this.logEndOffset = loaded.logEndOffset
    this.recoveryPoint = loaded.recoveryPoint
    this.loadedHighWatermark = NO_OFFSET
    this.checkpointedEndMax = 0
    this.truncatingTo = Infinity
    this.firstDirtyOffset = NO_OFFSET
    this.cleanedAroundTo = NO_OFFSET
    this.sizeBytes = loaded.segments.sizeBytes
    this.tailChunks = new TailChunks()
    this.lastTailReadMs = Number.NEGATIVE_INFINITY
    this.hints = new ReadHints()
    this.pendingSnapshots = [...loaded.pendingSnapshots]
    this.isDirectoryDirty = loaded.isRecovered
    this.lastFlushMs = environment.clock.wallMs()
    this.isClosed = false
    this.verifier = () => Promise.resolve()
    this.rebuilder = () => Promise.resolve()
    this.truncations = 0
    this.deletions = 0
    this.corruptBatches = new CorruptBatches()
    const { active } = loaded.segments
    active.writtenFrom = Math.min(active.writtenFrom, active.sizeBytes)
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

  get firstDamaged(): Segment | undefined {
    return this.segments.all.find(({ isDamaged }) => isDamaged)
  }

  /** Limits an offset that is about to be checkpointed to what the log has, and records it. */
  checkpointed(wanted: Offset): Offset {
    const at = offset(Math.min(wanted, this.logEndOffset, this.truncatingTo))
    this.checkpointedEndMax = Math.max(this.checkpointedEndMax, at)
    return at
  }

  /** Forgets where batches lie: positions or offsets are about to change. */
  forgetPositions(): void {
    this.truncations += 1
    this.cleanedAroundTo = NO_OFFSET
    this.hints.clear()
    this.tailChunks.clear()
  }

  setConfig(config: LogConfig): void {
    this.config = config
    this.bounds = boundsOf(config, this.environment)
  }

  /** Told once; the directory stays online, since the disk does what it is asked. */
  noteCorrupt(segment: Segment, position: number, at: Offset): void {
    const { path } = segment.log
    const { logger, metrics } = this.environment
    segment.isDamaged = true
    if (!this.corruptBatches.add({ offset: at, path, position })) return
    segment.distrust()
    metrics.corruptBatches.add(1)
    const error = new LogCorruptBatchError(path, position, 'CRC or size are wrong')
    logger.log('error', 'a batch is corrupt', { partition: this.identity.name, offset: at, error })
  }

  /**
   * As `fail`, for work that leaves all as it was when it fails: what only lacks room or open files is to be
   * tried again.
   */
  failOrPostpone(what: string, cause: unknown): BrokerError {
    return postponementOf(`the ${what} of ${this.identity.name}`, cause) ?? this.fail(what, cause)
  }

  /** Takes the whole directory offline, unless the disk is not to blame; its owner tells people. */
  fail(what: string, cause: unknown): BrokerError {
    if (cause instanceof LogPostponedError) return cause
    const { name, directory } = this.identity
    directory.fail(offlineError(directory.path, name, `${what} failed`, cause))
    return directory.failure!
  }

  /** Runs what cannot be left half done: where too many files are open it waits. */
  insist<Value>(work: () => Promise<Value>): Promise<Value> {
    return this.environment.shortage.insist(`${this.identity.path}/`, work)
  }

  /** Throws `LogOfflineError` when the log cannot be worked on. */
  ensureOnline(): void {
    const { name, directory } = this.identity
    if (directory.failure !== undefined) throw directory.failure
    if (this.isClosed) throw new LogOfflineError(name, 'it is closed')
  }
}

function boundsOf(config: LogConfig, environment: LogEnvironment): AppendBounds {
  const { limits } = environment
  return {
    segmentBytes: config.segmentBytes,
    // What is in the active segment cannot be compacted.
    segmentMs: config.isCompacted
      ? Math.min(config.segmentMs, config.maxCompactionLagMs)
      : config.segmentMs,
    indexIntervalBytes: config.indexIntervalBytes,
    groupBytesMax: limits.appendGroupBytesMax,
    groupPiecesMax: limits.appendGroupPiecesMax,
  }
}
