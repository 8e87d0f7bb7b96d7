import { offset as asOffset, type Offset } from '@samsa/base'
import { CheckedRanges } from '../check/checked-ranges.ts'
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

/** First timestamp of a segment that was not looked at yet. */
export const FIRST_TIMESTAMP_UNKNOWN = -2
/** No batch yet, or batches without timestamps. */
export const NO_FIRST_TIMESTAMP = -1

/** A run of batches in a `.log` file, with its indexes. Only the last segment grows. */
export class Segment {
  readonly #environment: LogEnvironment
  readonly baseOffset: Offset
  readonly log: LogFile
  readonly offsetIndex: OffsetIndex
  readonly timeIndex: TimeIndex
  /** Known from the start, unlike the other two. */
  readonly transactionIndex: TransactionIndex
  /** Of the `.log` file, written batches only. */
  sizeBytes: number
  /** `WrittenBack`. */
  writtenBackTo: number
  /** The `.log` file is larger than its batches: `preallocate`. */
  hasSpareRoom: boolean
  /** Whether offset and time index have been taken over from their files. */
  isIndexLoaded: boolean
  indexLoading: Promise<void> | undefined
  /** Whether the indexes were made again after a look-up went wrong: it is done once. */
  isIndexRebuilt: boolean
  /** Whether the last time index entry was compared with its batch. */
  isTimeIndexVerified: boolean
  /** Largest timestamp so far; −1 when there is none. Valid once the index is loaded. */
  maxTimestamp: number
  /** Last offset of the first batch that has it. */
  maxTimestampOffset: Offset
  /** Max timestamp of the first batch: what a roll by age counts from. */
  firstTimestamp: number
  /** When it was made or loaded: a roll by age counts from it when batches have no timestamps. */
  createdMs: number
  /** How much earlier than others of its age it rolls. */
  readonly rollJitterMs: number
  /** Bytes behind the position of the last index entry. */
  bytesSinceIndexEntry: number
  /** Renamed to be removed: readers may still hold its descriptor. */
  isDeleted: boolean
  /** A batch of it was found corrupt. */
  isDamaged: boolean
  /** From this byte on it was written by this process, which knows what it wrote. */
  writtenFrom: number
  /** Made with the first check: most segments are never read again. */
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
    this.hasSpareRoom = false
    this.isIndexLoaded = false
    this.indexLoading = undefined
    this.isIndexRebuilt = false
    this.isTimeIndexVerified = false
    this.maxTimestamp = -1
    this.maxTimestampOffset = baseOffset
    this.firstTimestamp = FIRST_TIMESTAMP_UNKNOWN
    this.createdMs = environment.clock.wallMs()
    this.rollJitterMs = jitterOf(config, environment)
    this.bytesSinceIndexEntry = 0
    this.isDeleted = false
    this.isDamaged = false
    this.writtenFrom = Number.POSITIVE_INFINITY
    this.#checked = undefined
  }

  /** Whether the CRCs of the batches between these bytes need no look. */
  isChecked(from: number, to: number): boolean {
    if (from >= this.writtenFrom) return true
    return this.#checked?.has(from, Math.min(to, this.writtenFrom)) ?? false
  }

  /** Something in it is not as it was written, whatever was known of it before. */
  distrust(): void {
    this.writtenFrom = Number.POSITIVE_INFINITY
    this.#checked = undefined
  }

  noteChecked(from: number, to: number): void {
    this.#checked ??= new CheckedRanges()
    this.#checked.add(from, to)
  }

  /** Whether `OffsetIndex.lookup` can be asked and the log be read, without waiting. */
  get isReadable(): boolean {
    return (
      this.isIndexLoaded && this.log.descriptor !== CLOSED && this.offsetIndex.entries.isReadable
    )
  }

  get offsetIndexRoom(): number {
    return this.offsetIndex.room
  }

  get timeIndexRoom(): number {
    return this.timeIndex.room
  }

  /** State of a segment that has just been made: empty, indexes too. */
  initialise(): void {
    this.isIndexLoaded = true
    this.isTimeIndexVerified = true
    this.firstTimestamp = NO_FIRST_TIMESTAMP
    this.writtenFrom = 0
  }

  /** `preallocate`: the open `.log` file, still empty, gets its full size. Rejects with `DiskError`. */
  async takeRoom({ preallocate, segmentBytes }: LogConfig): Promise<void> {
    if (!preallocate) return
    this.hasSpareRoom = true
    await this.#environment.disk.truncate(this.log.descriptor, segmentBytes)
  }

  /** Cuts the `.log` file behind its last batch, as every closed segment's is. Rejects with `DiskError`. */
  async giveRoomBack(): Promise<void> {
    if (!this.hasSpareRoom) return
    const descriptor = await this.#environment.files.open(this.log, 'write')
    await this.#environment.disk.truncate(descriptor, this.sizeBytes)
    this.hasSpareRoom = false
  }

  /** Remembers the largest timestamp, which the time index entries are made of. */
  noteTimestamp(maxTimestamp: number, lastOffset: number): void {
    if (maxTimestamp <= this.maxTimestamp) return
    this.maxTimestamp = maxTimestamp
    this.maxTimestampOffset = asOffset(lastOffset)
  }

  /** The last time index entry: what retention and look-ups by time go by once it is closed. */
  completeTimeIndex(): void {
    if (this.maxTimestamp < 0) return
    this.timeIndex.append(this.maxTimestamp, this.maxTimestampOffset)
  }

  /** Whether index entries are not on the platter yet. */
  get needsIndexSync(): boolean {
    return this.indexes.some(({ hasPending, needsSync }) => hasPending || needsSync)
  }

  /** Writes pending index entries. Rejects with `DiskError`. */
  async flushIndexes(): Promise<void> {
    for (const entries of this.indexes) if (entries.hasPending) await entries.flush()
  }

  get indexes(): readonly EntryFile[] {
    return [this.offsetIndex.entries, this.timeIndex.entries, this.transactionIndex.entries]
  }

  /** All that it can have, also when they are only being opened. */
  get files(): readonly LogFile[] {
    return [...this.firstFiles, this.transactionIndex.entries.file]
  }

  /** Those that it is made with. */
  get firstFiles(): readonly LogFile[] {
    return [this.log, this.offsetIndex.entries.file, this.timeIndex.entries.file]
  }

  /** Its files lie in a directory of another name now. */
  moveTo(directory: string): void {
    for (const file of this.files) {
      file.path = `${directory}/${file.path.slice(file.path.lastIndexOf('/') + 1)}`
    }
  }

  /** Lets go of the files; index entries that are not written yet are lost. */
  async close(): Promise<void> {
    for (const file of this.files) await this.#environment.files.close(file)
  }
}

/** So that partitions that were made at one moment do not all roll at another. */
function jitterOf({ segmentMs, segmentJitterMs }: LogConfig, { random }: LogEnvironment): number {
  if (segmentJitterMs === 0) return 0
  return Math.floor(random.fraction() * Math.min(segmentJitterMs, segmentMs))
}
