import { type Counter, transferred } from '@samsa/base'
import {
  batchSizeAt,
  BatchView,
  CorruptBatchError,
  LegacyBatchView,
  MAGIC_V2,
  RECORD_BATCH_OVERHEAD,
} from '@samsa/protocol'
import { isDisplaced } from './displaced-batch.ts'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { LogOldFormatError } from '../errors.ts'
import { isFullDisk } from '../files/disk-faults.ts'
import { NO_FIRST_TIMESTAMP, type Segment } from './segment.ts'
import type { BadBatch } from './find-valid-batch.ts'

/** Recovery checks a segment in chunks of this size, reading the next chunk while it checks the current one. */
const STEP_BYTES = 524_288
/** Segments up to this size are read synchronously, because a round trip through the thread pool would cost more. */
const READ_NOW_BYTES_MAX = 65_536
/**
 * Largest batch for which recovery enlarges its read-ahead buffer too. A larger size in a batch header may be due
 * to corruption.
 */
const PAIRED_BYTES_MAX = 4_194_304

/** The truncation reason for a file that ends in the middle of a batch. */
export const INCOMPLETE_BATCH = 'the last batch is incomplete'
export const WRONG_CRC = 'the CRC is wrong'

export interface RecoveryVisitor {
  /**
   * Whether to treat an offset gap before a batch as corruption. This detects a damaged base offset, which the CRC
   * does not cover.
   */
  readonly isContiguous?: boolean
  /** The segment's first `sizeBytes` bytes are known to end at `endOffset` or below. */
  readonly listed?: { readonly sizeBytes: number; readonly endOffset: number } | undefined
  /** Called for every valid batch, in order. The batch must not be used after the call returns. */
  onBatch(batch: BatchView): void
  /** Hook that runs before the log is truncated at an invalid batch. It can reject to prevent the truncation. */
  beforeTruncate?(bad: BadBatch, reason: string): Promise<void>
}

export interface RecoveredSegment {
  readonly validBytes: number
  readonly truncatedBytes: number
  /** Offset after the last valid batch; the base offset if there is none. */
  readonly nextOffset: number
  /** Why the segment was truncated; empty if it was not. */
  readonly reason: string
}

/**
 * Scans all batches of a segment, checks their size, magic, CRC and offsets, and rebuilds the offset and time
 * indexes. The segment is truncated at the first invalid batch. Rejects with `DiskError`, `LogOldFormatError` or
 * the visitor's error.
 */
export async function recoverSegment(
  environment: LogEnvironment,
  segment: Segment,
  config: LogConfig,
  visitor: RecoveryVisitor,
): Promise<RecoveredSegment> {
  const { disk, files, metrics } = environment
  const descriptor = await files.open(segment.log, 'write')
  const sizeBytes = await disk.sizeOf(descriptor)
  const scan = await scanSegment(
    environment,
    segment,
    config,
    visitor,
    sizeBytes,
    metrics.recoveredBytes,
  )
  const truncatedBytes = sizeBytes - scan.validBytes
  if (truncatedBytes > 0) {
    const bad = { position: scan.validBytes, nextOffset: scan.nextOffset }
    await visitor.beforeTruncate?.(bad, scan.reason)
    await disk.truncate(await files.open(segment.log, 'write'), scan.validBytes)
  }
  segment.sizeBytes = scan.validBytes
  metrics.truncatedBytes.add(truncatedBytes)
  return {
    validBytes: scan.validBytes,
    truncatedBytes,
    nextOffset: scan.nextOffset,
    reason: scan.reason,
  }
}

/** Rebuilds the offset and time indexes up to the first invalid batch, without changing the log file. */
export async function rebuildIndexes(
  environment: LogEnvironment,
  segment: Segment,
  config: LogConfig,
): Promise<void> {
  await scanSegment(environment, segment, config, { onBatch: () => {} }, segment.sizeBytes)
}

async function scanSegment(
  environment: LogEnvironment,
  segment: Segment,
  config: LogConfig,
  visitor: RecoveryVisitor,
  sizeBytes: number,
  seenBytes?: Counter,
): Promise<SegmentScan> {
  // Open both indexes before resetting either, because an open can fail with too many open files.
  for (const { entries } of [segment.offsetIndex, segment.timeIndex]) await entries.open()
  await segment.offsetIndex.entries.reset()
  await segment.timeIndex.entries.reset()
  segment.timeIndex.loadLast()
  segment.maxTimestamp = -1
  segment.maxTimestampOffset = segment.baseOffset
  segment.bytesSinceIndexEntry = 0
  segment.firstTimestamp = NO_FIRST_TIMESTAMP
  const scan = new SegmentScan(environment, segment, config, visitor, sizeBytes)
  await scan.run(seenBytes)
  segment.completeTimeIndex()
  try {
    await segment.flushIndexes()
  } catch (error) {
    // On a full disk the index entries stay in memory, and a later flush writes them.
    if (!isFullDisk(error)) throw error
  }
  segment.isIndexLoaded = true
  return scan
}

/**
 * Scans a segment, reading one step ahead on the disk's thread pool. Checksums are computed on the main thread,
 * because a separate thread would take longer (docs/adr/0011-recovery-checksums.md).
 */
class SegmentScan {
  validBytes = 0
  nextOffset: number
  reason = ''
  readonly #environment: LogEnvironment
  readonly #segment: Segment
  readonly #config: LogConfig
  readonly #visitor: RecoveryVisitor
  readonly #sizeBytes: number
  readonly #batch: BatchView
  /**
   * Two read buffers: the first holds the segment bytes being checked, while the next bytes are read into the
   * second.
   */
  #buffers: readonly [Uint8Array, Uint8Array]

  constructor(
    environment: LogEnvironment,
    segment: Segment,
    config: LogConfig,
    visitor: RecoveryVisitor,
    sizeBytes: number,
  ) {
    this.nextOffset = segment.baseOffset
    this.#environment = environment
    this.#segment = segment
    this.#config = config
    this.#visitor = visitor
    this.#sizeBytes = sizeBytes
    const ahead = sizeBytes > STEP_BYTES ? STEP_BYTES : 0
    this.#buffers = [new Uint8Array(Math.min(STEP_BYTES, sizeBytes)), new Uint8Array(ahead)]
    this.#batch = new BatchView(this.#buffers[0])
  }

  /** Scans the segment. Updates the `seenBytes` progress counter as it goes, because one segment may take minutes. */
  async run(seenBytes?: Counter): Promise<void> {
    if (this.#sizeBytes === 0) return
    let piece = await this.#read(this.#buffers[0], 0)
    for (;;) {
      const [current, spare] = this.#buffers
      const next = this.validBytes + this.#wholeBytes(piece)
      const isAhead = next > this.validBytes && next < this.#sizeBytes && spare.length > 0
      const ahead = isAhead ? this.#read(spare, next) : undefined
      // Avoid an unhandled rejection. A read-ahead error is reported only if the read is awaited later.
      ahead?.catch(() => undefined)
      const startBytes = this.validBytes
      const needed = this.#takeBatches(piece)
      seenBytes?.add(this.validBytes - startBytes)
      if (this.reason !== '' || this.validBytes === this.#sizeBytes) return
      if (needed > current.length) {
        await ahead
        const isPaired = needed <= PAIRED_BYTES_MAX
        this.#buffers = [new Uint8Array(needed), isPaired ? new Uint8Array(needed) : spare]
        piece = await this.#read(this.#buffers[0], this.validBytes)
      } else if (ahead === undefined) {
        // The batch fits in the read buffer, yet only part of it was read. The file must be shorter than its
        // reported size.
        this.reason = INCOMPLETE_BATCH
        return
      } else {
        this.#buffers = [spare, current]
        piece = await ahead
      }
    }
  }

  async #read(into: Uint8Array, position: number): Promise<Uint8Array> {
    const wanted = into.subarray(0, Math.min(into.length, this.#sizeBytes - position))
    const { disk, files } = this.#environment
    // The file may have been closed meanwhile to make room in the open file cache.
    const descriptor = await files.open(this.#segment.log, 'write')
    const count =
      this.#sizeBytes <= READ_NOW_BYTES_MAX
        ? disk.readNow(descriptor, wanted, position)
        : await transferred((done) => disk.read(descriptor, wanted, position, done))
    return wanted.subarray(0, count)
  }

  /** Returns the total size of the complete batches in `bytes`, going by their declared sizes. */
  #wholeBytes(bytes: Uint8Array): number {
    let end = 0
    while (bytes.length - end >= RECORD_BATCH_OVERHEAD) {
      const { sizeBytes } = this.#batch.reset(bytes, end)
      if (sizeBytes < RECORD_BATCH_OVERHEAD || sizeBytes > bytes.length - end) break
      end += sizeBytes
    }
    return end
  }

  /**
   * Processes the complete batches in `bytes`. Returns the size of the next batch if it is only partly in `bytes`,
   * else 0.
   */
  #takeBatches(bytes: Uint8Array): number {
    const start = this.validBytes
    for (;;) {
      const at = this.validBytes - start
      const left = this.#sizeBytes - this.validBytes
      if (left === 0) return 0
      if (left < RECORD_BATCH_OVERHEAD) return this.#stop(INCOMPLETE_BATCH)
      if (bytes.length - at < RECORD_BATCH_OVERHEAD) return RECORD_BATCH_OVERHEAD
      const batch = this.#batch.reset(bytes, at)
      const { sizeBytes, magic } = batch
      if (magic < MAGIC_V2) this.#rejectOldFormat(bytes, at)
      if (magic !== MAGIC_V2) return this.#stop(`unknown magic ${magic}`)
      if (sizeBytes < RECORD_BATCH_OVERHEAD) return this.#stop(`invalid batch size ${sizeBytes}`)
      if (sizeBytes > left) return this.#stop(INCOMPLETE_BATCH)
      if (sizeBytes > bytes.length - at) return sizeBytes
      const fault = this.#faultOf(batch)
      if (fault !== '') return this.#stop(fault)
      this.#take(batch)
    }
  }

  #stop(reason: string): 0 {
    this.reason = reason
    return 0
  }

  /**
   * Throws if the bytes are a valid message in format 0 or 1. That is not corruption, so truncating would lose data.
   */
  #rejectOldFormat(bytes: Uint8Array, at: number): void {
    const old = new LegacyBatchView(bytes, at)
    if (batchSizeAt(bytes, at, bytes.length) < 0) return
    try {
      old.ensureValid()
    } catch (error) {
      if (error instanceof CorruptBatchError) return
      throw error
    }
    throw new LogOldFormatError(this.#segment.log.path, this.validBytes, old.magic)
  }

  #faultOf(batch: BatchView): string {
    if (!batch.isValid(this.#environment.checksum)) return WRONG_CRC
    if (batch.lastOffsetDelta < 0) return 'offsets go backwards'
    if (batch.baseOffset < this.nextOffset) return 'offsets go backwards'
    if (this.#visitor.isContiguous === true && batch.baseOffset > this.nextOffset) {
      return 'there is a gap in the offsets'
    }
    const { listed } = this.#visitor
    const isBeyondListed =
      listed !== undefined &&
      this.validBytes < listed.sizeBytes &&
      batch.nextOffset > listed.endOffset
    if (isBeyondListed || isDisplaced(batch, this.nextOffset, batch.bytes.length))
      return 'the base offset is wrong'
    if (!this.#segment.offsetIndex.canHold(batch.lastOffset)) return 'the offset is out of range'
    return ''
  }

  #take(batch: BatchView): void {
    this.#segment.indexBatch(batch, this.validBytes, this.#config.indexIntervalBytes)
    this.#visitor.onBatch(batch)
    this.validBytes += batch.sizeBytes
    this.nextOffset = batch.nextOffset
  }
}
