import { offset, type Offset } from '@samsa/base'
import { BatchView } from '@samsa/protocol'
import { readLeaderEpochs } from '../checkpoint/leader-epoch-checkpoint.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { LeaderEpochCache } from '../epoch/leader-epoch-cache.ts'
import { LogFileFormatError, MetadataLogDamagedError } from '../errors.ts'
import { unlinkIfThere } from '../files/atomic-file.ts'
import {
  INDEX_SUFFIX,
  LEADER_EPOCH_FILE,
  LOG_SUFFIX,
  offsetFileName,
  offsetOfFileName,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/names.ts'
import type { ConcurrencyLimiter } from '../job/concurrency-limiter.ts'
import type { LoadedLog, PendingSnapshot } from '../partition/log-core.ts'
import { makeReadable } from '../partition/segment-readiness.ts'
import { encodeProducerSnapshot } from '../producer/snapshot-format.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { ProducerSnapshots } from '../producer/snapshots.ts'
import type { HeaderCursor } from '../segment/header-cursor.ts'
import { SegmentList } from '../segment/list.ts'
import { cursorFrom } from '../segment/locate.ts'
import { Segment } from '../segment/segment.ts'
import { INCOMPLETE_BATCH, rebuildIndexes, recoverSegment } from './recover-segment.ts'
import { replayProducers } from './replay-producers.ts'
import { tidyDirectory } from './tidy-directory.ts'
import { TransactionIndexes } from './transaction-indexes.ts'
import { type BadBatch, hasLostWrite, findValidBatchAfter } from './find-valid-batch.ts'

/** What is known about a partition before it is loaded, mostly from the checkpoints. */
export interface LoadHints {
  /** The file names in the partition directory, if already listed. If absent, the directory may have to be created. */
  readonly files?: readonly string[]
  /** Whether the log is never compacted, so each segment starts where the previous one ends. */
  readonly isContiguous: boolean
  /**
   * From this offset on, recovery treats a gap between two segments as data lost in a crash, and truncates the log
   * at the gap. Absent if compaction may have left gaps anywhere, or if no other replica could restore the records.
   */
  readonly contiguousFrom?: number | undefined
  /** Whether the log directory had a clean shutdown marker. */
  readonly isCleanStop: boolean
  /** The checkpointed recovery point; 0 if unknown. */
  readonly recoveryPoint: Offset
  /** The checkpointed log start offset; 0 if unknown. */
  readonly logStartOffset: Offset
  /** Limits concurrent recoveries in the log directory. If absent, recovery starts immediately. */
  readonly slots?: ConcurrencyLimiter
}

/**
 * Loads a log from its partition directory. After a clean shutdown, only the tail of the last segment is read.
 * Otherwise every segment from the recovery point on is scanned, and the log is truncated at the first invalid
 * batch. Loading is idempotent. Rejects with `DiskError`, `LogOldFormatError` or `MetadataLogDamagedError`.
 */
export async function loadLog(
  environment: LogEnvironment,
  path: string,
  config: LogConfig,
  hints: LoadHints,
): Promise<LoadedLog> {
  return new LogLoader(environment, path, config, hints).load()
}

/** A last segment up to this size is scanned from its start, which costs less than opening its index. */
const SMALL_SEGMENT_BYTES = 8192

class LogLoader {
  readonly #environment: LogEnvironment
  readonly #path: string
  readonly #config: LogConfig
  readonly #hints: LoadHints
  readonly #segments: SegmentList
  readonly #transactionIndexes: TransactionIndexes
  readonly #pendingSnapshots: PendingSnapshot[]

  constructor(environment: LogEnvironment, path: string, config: LogConfig, hints: LoadHints) {
    this.#environment = environment
    this.#path = path
    this.#config = config
    this.#hints = hints
    this.#segments = new SegmentList()
    this.#transactionIndexes = new TransactionIndexes(environment, this.#segments, config)
    this.#pendingSnapshots = []
  }

  async load(): Promise<LoadedLog> {
    const { disk, logger, checksum } = this.#environment
    const found = this.#hints.files ?? (await disk.list(this.#path))
    const swapEnd = (name: string): Promise<number> => this.#swapEnd(name)
    const names = await tidyDirectory(disk, logger, this.#path, found, swapEnd)
    await this.#findSegments(names)
    const epochs = await this.#loadEpochs(names)
    const snapshots = new ProducerSnapshots(disk, checksum, this.#path, names)
    const hadSnapshots = snapshots.offsets.length > 0
    await snapshots.removeStray(this.#segments.baseOffsets)
    const hasSegments = this.#segments.length > 0
    if (!hasSegments) await this.#begin(this.#hints.logStartOffset)

    const producers = new ProducerState(this.#segments.first.baseOffset)
    if (this.#hints.isCleanStop) await this.#rebuildMissing(names)
    let logEndOffset = this.#hints.isCleanStop ? await this.#readTail() : -1
    const isRecovered = logEndOffset < 0
    if (isRecovered) {
      const recover = (): Promise<number> => this.#recoverAll(epochs, producers, snapshots)
      logEndOffset = await (this.#hints.slots?.run(recover) ?? recover())
    }
    const logStartOffset = this.#startOffset(logEndOffset)
    if (logEndOffset < logStartOffset) {
      await this.#restart(logStartOffset, epochs, producers, snapshots)
      logEndOffset = logStartOffset
    }
    epochs.truncateFromEnd(offset(logEndOffset))
    epochs.truncateFromStart(offset(logStartOffset))
    await snapshots.remove((at) => at > logEndOffset)
    await this.#transactionIndexes.adopt(logEndOffset, async (at) => {
      const before = new ProducerState(at)
      await this.#loadProducers(before, snapshots, at)
      return before
    })
    // A log that was closed cleanly and has no producer snapshot has never had an idempotent producer, so there is
    // no producer state to load.
    if (!isRecovered && !hadSnapshots) producers.endOffset = offset(logEndOffset)
    else if (!isRecovered) await this.#loadProducers(producers, snapshots, offset(logEndOffset))
    producers.removeExpired(this.#environment.clock.wallMs(), this.#config.producerIdExpirationMs)
    return {
      segments: this.#segments,
      epochs,
      producers,
      snapshots,
      pendingSnapshots: this.#pendingSnapshots,
      isRecovered,
      logStartOffset: offset(logStartOffset),
      logEndOffset: offset(logEndOffset),
      // Keep the recovery point at or above the log start offset. Otherwise the next checkpoint would lower the log
      // start offset, which is capped at the recovery point when written.
      recoveryPoint: offset(
        isRecovered
          ? Math.max(logStartOffset, Math.min(this.#hints.recoveryPoint, logEndOffset))
          : logEndOffset,
      ),
    }
  }

  /**
   * Returns the log start offset, normally from the checkpoint. The log should never end below the checkpointed
   * offset, because that offset is written only once the log is durable up to it. If it does, synced batches were
   * lost or the checkpoint is from an earlier topic of the same name. A log with records then keeps them, and an
   * empty log restarts at the checkpointed offset.
   */
  #startOffset(logEndOffset: number): number {
    const { logStartOffset } = this.#hints
    const { baseOffset } = this.#segments.first
    if (logEndOffset >= logStartOffset) return Math.max(logStartOffset, baseOffset)
    const isEmpty = this.#segments.sizeBytes === 0
    this.#environment.logger.log(
      'warn',
      isEmpty
        ? 'empty log ends before its checkpointed start offset; the log now starts at that offset'
        : 'log ends before its checkpointed start offset; ignoring the checkpoint',
      { path: this.#path, logEndOffset, logStartOffset },
    )
    return isEmpty ? logStartOffset : baseOffset
  }

  async #findSegments(names: readonly string[]): Promise<void> {
    const bases = names
      .map((name) => offsetOfFileName(name, LOG_SUFFIX))
      .filter((base) => base >= 0)
      .sort((a, b) => a - b)
    const present = new Set(names)
    for (const base of bases) {
      const segment = new Segment(this.#environment, this.#path, offset(base), this.#config, 0)
      const status = await this.#environment.disk.status(segment.log.path)
      // Ignore a subdirectory that is named like a segment file.
      if (status?.isDirectory === true) continue
      segment.sizeBytes = status?.sizeBytes ?? 0
      segment.writtenBackTo = segment.sizeBytes
      this.#segments.add(segment)
      const hasTransactions = present.has(offsetFileName(base, TRANSACTION_INDEX_SUFFIX))
      if (hasTransactions) this.#transactionIndexes.noteFile(segment)
    }
  }

  /** Rebuilds the indexes of segments that have no offset index, without changing their log files. */
  async #rebuildMissing(names: readonly string[]): Promise<void> {
    const present = new Set(names)
    for (const segment of this.#segments.all) {
      if (present.has(offsetFileName(segment.baseOffset, INDEX_SUFFIX))) continue
      if (segment.isIndexLoaded) continue
      await rebuildIndexes(this.#environment, segment, this.#config)
    }
  }

  async #begin(at: number): Promise<Segment> {
    const segment = new Segment(this.#environment, this.#path, offset(at), this.#config, 0)
    for (const file of segment.initialFiles) await this.#environment.files.open(file, 'create')
    await segment.preallocate(this.#config)
    segment.initialise()
    this.#segments.add(segment)
    return segment
  }

  async #loadEpochs(names: readonly string[]): Promise<LeaderEpochCache> {
    if (!names.includes(LEADER_EPOCH_FILE)) return this.#rebuildEpochs()
    try {
      const entries = await readLeaderEpochs(this.#environment.disk, this.#path)
      return new LeaderEpochCache(entries)
    } catch (error) {
      if (!(error instanceof LogFileFormatError)) throw error
      this.#environment.logger.log(
        'warn',
        'leader epoch checkpoint is malformed; rebuilding it from the log',
        {
          error,
        },
      )
      return this.#rebuildEpochs()
    }
  }

  /**
   * Rebuilds the leader epochs from the batch headers. Without them, a log cannot be compared with other replicas,
   * and a leader cannot find where followers diverge. A segment that starts in the same epoch as the next one has
   * no other epoch, and is skipped.
   */
  async #rebuildEpochs(): Promise<LeaderEpochCache> {
    const epochs = new LeaderEpochCache()
    // After a crash, skip the segments from the recovery point on, because recovery rebuilds their leader epochs
    // anyway.
    const count = this.#hints.isCleanStop ? Infinity : this.#firstToRecover()
    const segments = this.#segments.all.slice(0, count).filter(({ sizeBytes }) => sizeBytes > 0)
    const cursorOf = async (segment: Segment): Promise<HeaderCursor> => {
      await this.#environment.files.open(segment.log, 'write')
      return cursorFrom(this.#environment, segment, 0, this.#config.indexIntervalBytes)
    }
    for (const [index, segment] of segments.entries()) {
      const next = segments[index + 1] && (await cursorOf(segments[index + 1]!))
      const nextEpoch = next?.next() === true ? next.batch.leaderEpoch : undefined
      for (const cursor = await cursorOf(segment); cursor.next();) {
        const { leaderEpoch, baseOffset } = cursor.batch
        if (leaderEpoch > epochs.latestEpoch) epochs.assign(leaderEpoch, baseOffset)
        if (leaderEpoch === nextEpoch) break
      }
    }
    return epochs
  }

  /** Finds the log end offset by scanning the end of the active segment. Returns −1 if the data there is invalid. */
  async #readTail(): Promise<number> {
    const active = this.#segments.active
    if (active.sizeBytes === 0 && this.#segments.length === 1) return active.baseOffset
    if (active.sizeBytes <= SMALL_SEGMENT_BYTES) {
      await this.#environment.files.open(active.log, 'write')
      const found = this.#walkTail(active)
      if (found >= 0) return found
    }
    await makeReadable(this.#environment, active, this.#config)
    const nextOffset = this.#walkTail(active)
    if (nextOffset >= 0) return nextOffset
    await rebuildIndexes(this.#environment, active, this.#config)
    return this.#walkTail(active)
  }

  /**
   * Scans the active segment from its last index entry and returns the log end offset. Returns −1 if that entry is
   * wrong, or if the segment does not end with a valid batch.
   */
  #walkTail(active: Segment): number {
    const { offsetIndex } = active
    const last = offsetIndex.entries.count - 1
    const position = last < 0 ? 0 : offsetIndex.positionAt(last)
    const interval = this.#config.indexIntervalBytes
    const cursor = cursorFrom(this.#environment, active, position, interval)
    let nextOffset: number = active.baseOffset
    while (cursor.next()) {
      const { batch } = cursor
      if (cursor.position === position && last >= 0) {
        if (batch.lastOffset !== offsetIndex.offsetAt(last)) return -1
      }
      nextOffset = batch.nextOffset
      active.noteTimestamp(batch.maxTimestamp, batch.lastOffset)
    }
    const isValid = cursor.stopped === 'end' && this.#isLastBatchValid(active, cursor.position)
    return isValid ? nextOffset : -1
  }

  /**
   * Checks the last batch's CRC, because damage to the end of a file can leave every header intact. A replica with
   * unnoticed damage could become leader while missing records. The metadata log is skipped, because its CRCs are
   * checked on replay and recovery must not drop its committed batches.
   */
  #isLastBatchValid(active: Segment, position: number): boolean {
    if (this.#hints.isContiguous || position >= active.sizeBytes) return true
    const { checksum, disk, files } = this.#environment
    const bytes = new Uint8Array(active.sizeBytes - position)
    const count = disk.readNow(files.use(active.log), bytes, position)
    return count === bytes.length && new BatchView(bytes).isValid(checksum)
  }

  /**
   * Recovers the log from its recovery point on. If the log ends before that point, the checkpoint must belong to
   * another log, so all segments are recovered.
   */
  async #recoverAll(
    epochs: LeaderEpochCache,
    producers: ProducerState,
    snapshots: ProducerSnapshots,
  ): Promise<number> {
    const first = this.#firstToRecover()
    const logEndOffset = await this.#recover(first, epochs, producers, snapshots)
    const { recoveryPoint, isCleanStop } = this.#hints
    if (first === 0 || isCleanStop || logEndOffset >= recoveryPoint) return logEndOffset
    this.#environment.logger.log(
      'warn',
      'log ends before its recovery point; recovering the whole log',
      {
        path: this.#path,
        logEndOffset,
        recoveryPoint,
      },
    )
    this.#pendingSnapshots.length = 0
    return this.#recover(0, epochs, producers, snapshots)
  }

  /** Recovers the segments from the given index on, and returns the log end offset. */
  async #recover(
    first: number,
    epochs: LeaderEpochCache,
    producers: ProducerState,
    snapshots: ProducerSnapshots,
  ): Promise<number> {
    const start = this.#segments.at(first)!.baseOffset
    // Remove the leader epochs of the range being recovered. Recovery rebuilds them from the batches, and stale
    // entries would prevent that.
    epochs.truncateFromEnd(start)
    await snapshots.remove((at) => at > start)
    await this.#loadProducers(producers, snapshots, start)
    let logEndOffset: number = start
    for (let index = first; index < this.#segments.length; index += 1) {
      const segment = this.#segments.at(index)!
      if (index > first) this.#noteSnapshot(producers, segment.baseOffset)
      await this.#transactionIndexes.clear(segment)
      const recovered = await recoverSegment(this.#environment, segment, this.#config, {
        onBatch: (batch) => {
          if (batch.leaderEpoch > epochs.latestEpoch) {
            epochs.assign(batch.leaderEpoch, batch.baseOffset)
          }
          const aborted = producers.replay(batch)
          if (aborted !== undefined) segment.transactionIndex.append(aborted)
        },
        isContiguous: this.#hints.isContiguous,
        beforeTruncate: (bad, why) => this.#guardCommittedMetadata(index, bad, why),
      })
      logEndOffset = recovered.nextOffset
      const reason = recovered.reason || this.#gapAfter(index, logEndOffset)
      if (reason !== '') await this.#removeSegmentsAfter(index, reason, recovered.truncatedBytes)
    }
    producers.endOffset = offset(Math.max(producers.endOffset, logEndOffset))
    return logEndOffset
  }

  /**
   * Checks for an offset gap after a segment, and returns its description or an empty string. A gap comes from
   * compaction, or from a crash that lost a segment's last batches but not the next segment. In the latter case the
   * replica would wrongly appear complete.
   */
  #gapAfter(index: number, nextOffset: number): string {
    const next = this.#segments.at(index + 1)
    const { contiguousFrom = Infinity, isContiguous } = this.#hints
    if (next === undefined || next.baseOffset === nextOffset) return ''
    if (!isContiguous && (nextOffset < contiguousFrom || next.baseOffset < nextOffset)) return ''
    return `the next segment starts at offset ${next.baseOffset}, but this one ends at ${nextOffset}`
  }

  /**
   * Throws if recovery would truncate committed records from the metadata log. Only that log's last write can be
   * unsynced, so a crash can damage only its end. Valid batches after an invalid one therefore indicate corruption,
   * unless the invalid batch never reached the disk.
   */
  async #guardCommittedMetadata(index: number, bad: BadBatch, reason: string): Promise<void> {
    if (!this.#hints.isContiguous) return
    const segment = this.#segments.at(index)!
    const nextValid = await findValidBatchAfter(this.#environment, segment, bad)
    // If the segment ends in an incomplete batch, the crash cut off its end. Allow the truncation then, even if
    // later segments have valid batches.
    if (
      nextValid < 0 &&
      (reason === INCOMPLETE_BATCH || !(await this.#hasValidBatchAfter(index, bad)))
    )
      return
    const end = nextValid < 0 ? segment.sizeBytes : nextValid
    if (await hasLostWrite(this.#environment, segment, bad.position, end)) return
    throw new MetadataLogDamagedError(segment.log.path, bad.position, reason)
  }

  /** Whether any segment after the one at `index` contains a valid batch. */
  async #hasValidBatchAfter(index: number, { nextOffset }: BadBatch): Promise<boolean> {
    for (let later = index + 1; later < this.#segments.length; later += 1) {
      const from = { position: -1, nextOffset }
      if ((await findValidBatchAfter(this.#environment, this.#segments.at(later)!, from)) >= 0)
        return true
    }
    return false
  }

  /**
   * Returns the index of the first segment that needs recovery: the last segment after a clean shutdown, otherwise
   * the one that contains the recovery point.
   */
  #firstToRecover(): number {
    if (this.#hints.isCleanStop) return this.#segments.length - 1
    return Math.max(0, this.#segments.floorIndex(this.#hints.recoveryPoint))
  }

  #noteSnapshot(producers: ProducerState, at: Offset): void {
    const { checksum } = this.#environment
    const bytes = encodeProducerSnapshot(producers.producers.values(), checksum)
    this.#pendingSnapshots.push({ at, bytes })
    producers.snapshotOffset = at
  }

  /** Removes all segments after the one with an invalid batch, last segment first. */
  async #removeSegmentsAfter(index: number, reason: string, truncatedBytes: number): Promise<void> {
    const { logger } = this.#environment
    const later = this.#segments.remove(index + 1, this.#segments.length)
    logger.log('warn', 'log truncated at its first invalid batch', {
      path: this.#segments.active.log.path,
      reason,
      truncatedBytes,
      removedSegments: later.length,
    })
    await this.#remove(later)
  }

  async #restart(
    at: number,
    epochs: LeaderEpochCache,
    producers: ProducerState,
    snapshots: ProducerSnapshots,
  ): Promise<void> {
    await this.#remove(this.#segments.remove(0, this.#segments.length))
    await this.#begin(at)
    epochs.clear()
    producers.reset(offset(at))
    await snapshots.remove(() => true)
  }

  /** Deletes the last segment first, and each segment's `.log` file last, so that a crash in between leaves no gap. */
  async #remove(segments: readonly Segment[]): Promise<void> {
    const { disk } = this.#environment
    for (const segment of segments.toReversed()) {
      await segment.close()
      for (const file of segment.files.toReversed()) await unlinkIfThere(disk, file.path)
    }
  }

  async #loadProducers(
    producers: ProducerState,
    snapshots: ProducerSnapshots,
    upTo: Offset,
  ): Promise<void> {
    const { logger } = this.#environment
    const loaded = await snapshots.loadNewest(upTo, (error) => {
      logger.log('warn', 'dropped a corrupt producer snapshot', { error })
    })
    const from = loaded?.at ?? this.#segments.first.baseOffset
    producers.reset(from)
    producers.load(loaded?.producers ?? [])
    await replayProducers(this.#environment, this.#segments, this.#config, producers, upTo)
  }

  /** Returns the offset after the last batch of a `.swap` segment. */
  async #swapEnd(name: string): Promise<number> {
    const base = offsetOfFileName(name.slice(0, LOG_NAME_LENGTH), LOG_SUFFIX)
    const segment = new Segment(this.#environment, this.#path, offset(base), this.#config, 0)
    segment.log.path = `${this.#path}/${name}`
    const descriptor = await this.#environment.files.open(segment.log, 'read')
    segment.sizeBytes = await this.#environment.disk.sizeOf(descriptor)
    const cursor = cursorFrom(this.#environment, segment, 0, this.#config.indexIntervalBytes)
    let end = base
    while (cursor.next()) end = cursor.batch.nextOffset
    await this.#environment.files.close(segment.log)
    return end
  }
}

const LOG_NAME_LENGTH = 24
