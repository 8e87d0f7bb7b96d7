import { offset as asOffset, type Offset } from '@samsa/base'
import type { SummaryFields } from '@samsa/protocol'
import { CheckedRanges } from './checked-ranges.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { CLOSED, LogFile } from '../files/file-table.ts'
import {
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetFileName,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/names.ts'
import type { EntryFile } from '../index/entry-file.ts'
import { OffsetIndex } from '../index/offset-index.ts'
import { TimeIndex } from '../index/time-index.ts'
import { TransactionIndex } from '../index/transaction-index.ts'

/** Value of `firstTimestamp` until the segment's first batch has been read. */
export const FIRST_TIMESTAMP_UNKNOWN = -2
/** Marks a segment that has no first timestamp, because it is empty or its batches have no timestamps. */
export const NO_FIRST_TIMESTAMP = -1

/** A log segment: a `.log` file of batches, with its indexes. Only the last segment grows. */
export class Segment {
  readonly #environment: LogEnvironment
  readonly baseOffset: Offset
  readonly log: LogFile
  readonly offsetIndex: OffsetIndex
  readonly timeIndex: TimeIndex
  /** The transaction index. Unlike the offset and time indexes, it is loaded at startup. */
  readonly transactionIndex: TransactionIndex
  /** Size of the batches written to the `.log` file, excluding preallocated space. */
  sizeBytes: number
  /** The highest file position at which a span has ended. It outlasts the span, as sendfile's use of the file does. */
  sentTo = 0
  /** Like `sentTo`, but only for consumers, which may not check CRCs. Covers all bytes from before a restart. */
  consumedTo = 0
  /** File position up to which the kernel has been asked to write dirty pages to disk. */
  writtenBackTo: number
  /** Whether the `.log` file has preallocated space after its batches. */
  isPreallocated = false
  /** Whether the offset and time indexes have been loaded from their files. */
  isIndexLoaded = false
  indexLoading: Promise<void> | undefined
  /** Whether the indexes were rebuilt after a failed lookup. That is done at most once. */
  isIndexRebuilt = false
  /** Whether the last time index entry was verified against its batch. */
  isTimeIndexVerified = false
  /** Largest timestamp so far; −1 if there is none. Valid once the indexes are loaded. */
  maxTimestamp = -1
  /** Last offset of the first batch that has `maxTimestamp`. */
  maxTimestampOffset: Offset
  /** Max timestamp of the first batch, from which `segment.ms` is measured. */
  firstTimestamp: number = FIRST_TIMESTAMP_UNKNOWN
  /** When the segment was created or loaded. `segment.ms` is measured from this if batches have no timestamps. */
  createdMs: number
  /** Random amount by which this segment rolls earlier than `segment.ms`. */
  readonly rollJitterMs: number
  /** Bytes appended since the position of the last index entry. */
  bytesSinceIndexEntry = 0
  /** Whether the segment was renamed for deletion. Readers may still hold its descriptor. */
  isDeleted = false
  /** Whether a corrupt batch was found in the segment. */
  isDamaged = false
  /** Byte position from which this process wrote the segment's data. Those bytes need no CRC check. */
  writtenFrom: number
  /** The byte ranges that have passed a CRC check. Created lazily, because most segments are never read again. */
  #checked: CheckedRanges | undefined

  constructor(
    environment: LogEnvironment,
    directory: string,
    baseOffset: Offset,
    config: LogConfig,
    sizeBytes: number,
  ) {
    const { segmentIndexBytes } = config
    const path = (suffix: string): string => `${directory}/${offsetFileName(baseOffset, suffix)}`
    this.#environment = environment
    this.baseOffset = baseOffset
    this.log = new LogFile(path(LOG_SUFFIX))
    this.offsetIndex = new OffsetIndex(
      environment,
      path(INDEX_SUFFIX),
      baseOffset,
      segmentIndexBytes,
    )
    this.timeIndex = new TimeIndex(
      environment,
      path(TIME_INDEX_SUFFIX),
      baseOffset,
      segmentIndexBytes,
    )
    this.transactionIndex = new TransactionIndex(
      environment,
      path(TRANSACTION_INDEX_SUFFIX),
      baseOffset,
    )
    this.sizeBytes = sizeBytes
    this.writtenBackTo = sizeBytes
    this.maxTimestampOffset = baseOffset
    this.createdMs = environment.clock.wallMs()
    this.rollJitterMs = jitterOf(config, environment)
    this.writtenFrom = Number.POSITIVE_INFINITY
  }

  /** Whether the batches in this byte range need no CRC check. */
  isChecked(from: number, to: number): boolean {
    if (from >= this.writtenFrom) return true
    return this.#checked?.has(from, Math.min(to, this.writtenFrom)) ?? false
  }

  /** Makes every byte of the segment need a CRC check again, after corruption was found in it. */
  markUnchecked(): void {
    this.writtenFrom = Number.POSITIVE_INFINITY
    this.#checked = undefined
  }

  noteChecked(from: number, to: number): void {
    this.#checked ??= new CheckedRanges()
    this.#checked.add(from, to)
  }

  /** Whether the segment's log file and offset index can be read without opening a file first. */
  get isReadable(): boolean {
    return (
      this.isIndexLoaded && this.log.descriptor !== CLOSED && this.offsetIndex.entries.isReadable
    )
  }

  /**
   * Whether a truncation in place removed bytes that a Fetch response may still be sending. The file must not grow again,
   * because that response would continue with the new bytes.
   */
  get isSealed(): boolean {
    return this.sizeBytes < this.sentTo
  }

  /** Call this once the `.log` file has been replaced. Earlier spans refer to the old file. */
  forgetSpans(): void {
    this.sentTo = 0
    this.consumedTo = 0
  }

  get offsetIndexRoom(): number {
    return this.offsetIndex.room
  }

  get timeIndexRoom(): number {
    return this.timeIndex.room
  }

  /** Sets the state of a newly created segment, whose log file and indexes are empty. */
  initialise(): void {
    this.isIndexLoaded = true
    this.isTimeIndexVerified = true
    this.firstTimestamp = NO_FIRST_TIMESTAMP
    this.writtenFrom = 0
  }

  /**
   * If the topic's `preallocate` setting is on, extends the open, empty `.log` file to `segment.bytes`. Rejects
   * with `DiskError`.
   */
  async preallocate({ preallocate, segmentBytes }: LogConfig): Promise<void> {
    if (!preallocate) return
    this.isPreallocated = true
    await this.#environment.disk.truncate(this.log.descriptor, segmentBytes)
  }

  /** Truncates the `.log` file after its last batch, as is required of a closed segment. Rejects with `DiskError`. */
  async trimPreallocation(): Promise<void> {
    if (!this.isPreallocated) return
    const descriptor = await this.#environment.files.open(this.log, 'write')
    await this.#environment.disk.truncate(descriptor, this.sizeBytes)
    this.isPreallocated = false
  }

  /** Adds the segment's next batch to its timestamps, and to its indexes if an entry is due. */
  indexBatch(batch: SummaryFields, position: number, indexIntervalBytes: number): void {
    const { lastOffset, maxTimestamp } = batch
    if (position === 0) this.firstTimestamp = Math.max(NO_FIRST_TIMESTAMP, maxTimestamp)
    this.noteTimestamp(maxTimestamp, lastOffset)
    if (this.bytesSinceIndexEntry > indexIntervalBytes) {
      this.offsetIndex.append(lastOffset, position)
      this.timeIndex.append(this.maxTimestamp, this.maxTimestampOffset)
      this.bytesSinceIndexEntry = 0
    }
    this.bytesSinceIndexEntry += batch.sizeBytes
  }

  /** Tracks the largest timestamp, from which the time index entries are built. */
  noteTimestamp(maxTimestamp: number, lastOffset: number): void {
    if (maxTimestamp <= this.maxTimestamp) return
    this.maxTimestamp = maxTimestamp
    this.maxTimestampOffset = asOffset(lastOffset)
  }

  /** Adds the final time index entry, which retention and timestamp lookups rely on once the segment is closed. */
  completeTimeIndex(): void {
    if (this.maxTimestamp < 0) return
    this.timeIndex.append(this.maxTimestamp, this.maxTimestampOffset)
  }

  /** Whether some index entries are not durable yet. */
  get needsIndexSync(): boolean {
    return this.indexes.some(({ hasPending, needsSync }) => hasPending || needsSync)
  }

  /** Writes the index entries that are buffered in memory. Rejects with `DiskError`. */
  async flushIndexes(): Promise<void> {
    for (const entries of this.indexes) if (entries.hasPending) await entries.flush()
  }

  get indexes(): readonly EntryFile[] {
    return [this.offsetIndex.entries, this.timeIndex.entries, this.transactionIndex.entries]
  }

  /** All files that the segment can have, whether or not they exist or are open. */
  get files(): readonly LogFile[] {
    return [...this.initialFiles, this.transactionIndex.entries.file]
  }

  /** The files that a new segment is created with. */
  get initialFiles(): readonly LogFile[] {
    return [this.log, this.offsetIndex.entries.file, this.timeIndex.entries.file]
  }

  /** Updates the file paths after the partition directory was renamed. */
  moveTo(directory: string): void {
    for (const file of this.files) {
      file.path = `${directory}/${file.path.slice(file.path.lastIndexOf('/') + 1)}`
    }
  }

  /** Closes the segment's files. Index entries that are still buffered in memory are lost. */
  async close(): Promise<void> {
    for (const file of this.files) await this.#environment.files.close(file)
  }
}

/** Returns a random roll jitter, so that partitions created together do not all roll together. */
function jitterOf({ segmentMs, segmentJitterMs }: LogConfig, { random }: LogEnvironment): number {
  if (segmentJitterMs === 0) return 0
  return Math.floor(random.fraction() * Math.min(segmentJitterMs, segmentMs))
}
