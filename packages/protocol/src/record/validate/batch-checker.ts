import { crc32cOfRanges } from '../../checksum/checksum.ts'
import { CODEC_LZ4, CODEC_NONE } from '../../compression/codec.ts'
import { PRODUCED_ENTRY_LENGTH, RecordTotals, writeProducedEntry } from '../batch-checks.ts'
import { type BatchBuffer, BatchHeader, type HeaderFields } from '../batch-header.ts'
import type { BatchTools } from '../builder.ts'
import { ATTRIBUTES_OFFSET, RECORD_BATCH_OVERHEAD } from '../layout.ts'
import { RecordWalk, walkRecords } from '../walker.ts'
import { isValidHeader } from './header.ts'
import { hasExactTimestamps } from './timestamps.ts'

/** Up to this size, an lz4 batch is usually one block, and setting up a stream would be much of its cost. */
const SMALL_LZ4_BYTES_MAX = 8_192

/** The positions of a Produce request's batches, in ascending order. */
export interface BatchRanges {
  readonly starts: readonly number[]
  readonly ends: readonly number[]
}

/** Limits the work for one request, and scans the batches that are too expensive for the main thread. */
export interface CheckBudget {
  /** Returns false if the batch's records must not be scanned. */
  admit(header: HeaderFields): boolean
  /** Returns the records' decompressed size (0 if they are not compressed), or −1 unless they are well formed. */
  scan(batch: Uint8Array, walk: RecordWalk): number
  charge(header: HeaderFields, decompressedBytes: number): void
}

/**
 * Runs the checks of produced batches that do not depend on their topic: the header, the CRC and the form of the records.
 * A network thread runs them, or else the main thread. `BatchValidator.acceptChecked` then applies the topic's rules.
 *
 * Only valid and ordinary batches get a result. `BatchValidator.begin` validates all others, so every error code and
 * message comes from one place. The checksum and compression instances must be the thread's own.
 */
export class BatchChecker {
  readonly #tools: BatchTools
  readonly #header = new BatchHeader()
  readonly #walk = new RecordWalk()
  readonly #totals = new RecordTotals()

  constructor(tools: BatchTools) {
    this.#tools = tools
  }

  /**
   * Writes the results for `BatchChecks` while there is room, and returns how many values it wrote. It does not modify the
   * batches. Without a budget, it checks only uncompressed and small lz4 batches.
   */
  check(
    buffer: BatchBuffer,
    ranges: BatchRanges,
    checks: Float64Array,
    budget?: CheckBudget,
  ): number {
    const { starts, ends } = ranges
    const { checksum } = this.#tools
    const header = this.#header
    const crcs = crc32cOfRanges(checksum, buffer.bytes, ranges, starts.length, ATTRIBUTES_OFFSET)
    let length = 0
    for (let index = 0; index < starts.length; index++) {
      if (length + PRODUCED_ENTRY_LENGTH > checks.length) break
      const start = starts[index]!
      const sizeBytes = ends[index]! - start
      if (sizeBytes < RECORD_BATCH_OVERHEAD) continue
      if (!isValidHeader(header.read(buffer, start), sizeBytes, crcs[index]!)) continue
      if (header.isLogAppendTime || !this.#scan(buffer, start, budget)) continue
      writeProducedEntry(checks, length, start, header, this.#totals)
      length += PRODUCED_ENTRY_LENGTH
    }
    return length
  }

  /** Returns whether the records of the batch in `#header` are well formed. `#totals` then describes them. */
  #scan(buffer: BatchBuffer, start: number, budget: CheckBudget | undefined): boolean {
    const header = this.#header
    const walk = this.#walk
    if (budget?.admit(header) === false) return false
    let decompressedBytes = this.#scanInPlace(buffer.bytes, start, budget)
    if (decompressedBytes < 0 && budget !== undefined)
      decompressedBytes = budget.scan(buffer.subarray(start, start + header.sizeBytes), walk)
    if (decompressedBytes < 0 || !hasExactTimestamps(header.baseTimestamp, walk)) return false
    const totals = this.#totals
    totals.decompressedBytes = decompressedBytes
    totals.nullKeys = walk.nullKeys
    totals.smallestTimestamp = header.baseTimestamp + walk.minTimestampDelta
    totals.largestTimestamp = header.baseTimestamp + walk.maxTimestampDelta
    return true
  }

  /** Like `CheckBudget.scan`, for the batches that need no stream. */
  #scanInPlace(bytes: Uint8Array, position: number, budget: CheckBudget | undefined): number {
    const { codec, sizeBytes } = this.#header
    const start = position + RECORD_BATCH_OVERHEAD
    if (codec === CODEC_NONE) return this.#walkRange(bytes, start, position + sizeBytes) ? 0 : -1
    if (codec !== CODEC_LZ4 || sizeBytes > SMALL_LZ4_BYTES_MAX) return -1
    const records = this.#tools.compression.readSmallLz4(bytes, start, position + sizeBytes)
    if (records === undefined) return -1
    budget?.charge(this.#header, records.end - records.start)
    const isValid = this.#walkRange(records.bytes, records.start, records.end)
    return isValid && this.#walk.isInOrder ? records.end - records.start : -1
  }

  #walkRange(bytes: Uint8Array, start: number, end: number): boolean {
    const { recordsCount } = this.#header
    const walk = this.#walk.begin()
    walk.position = start
    walkRecords(bytes, end, recordsCount, walk)
    return walk.index === recordsCount && walk.position === end
  }
}
