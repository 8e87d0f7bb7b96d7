import type { RecordWalk } from './walker.ts'

/**
 * The format in which a network thread passes the results of its batch checks to the main thread: a list of entries
 * of equal length, sorted by position. Each entry starts with the position and size of one partition's records field
 * in the frame. The main thread uses an entry only for exactly those bytes, so the two threads need not agree on how
 * the frame is parsed.
 */
const POSITION = 0
const SIZE_BYTES = 1

const DECOMPRESSED_BYTES = 2
const NULL_KEYS = 3
const MIN_TIMESTAMP_DELTA = 4
const MAX_TIMESTAMP_DELTA = 5
const MAX_TIMESTAMP_INDEX = 6
/** Number of values in the entry for a batch of a Produce request. */
export const PRODUCED_ENTRY_LENGTH = 7

const VERIFIED_BYTES = 2
/** Number of values in the entry for a partition of a Fetch response. */
export const FETCHED_ENTRY_LENGTH = 3

/** The totals of a scan over a batch's records that a topic's key and timestamp rules need. */
export type RecordStatistics = Readonly<
  Pick<
    RecordWalk,
    'nullKeys' | 'minTimestampDelta' | 'maxTimestampDelta' | 'maxTimestampIndex' | 'isWide'
  >
>

/**
 * A produced batch that a network thread has checked: its CRC is valid, its records are well formed, and their offset
 * deltas are 0, 1, 2 …
 */
export interface CheckedBatch extends RecordStatistics {
  /** Size of the records after decompression; 0 if the batch is not compressed. */
  readonly decompressedBytes: number
}

/** Writes the entry for a valid batch of a Produce request at index `at`. `batch` must be a view of `frame`. */
export function writeProducedEntry(
  checks: Float64Array,
  at: number,
  frame: Uint8Array,
  batch: Uint8Array,
  decompressedBytes: number,
  statistics: RecordStatistics,
): void {
  checks[at + POSITION] = batch.byteOffset - frame.byteOffset
  checks[at + SIZE_BYTES] = batch.length
  checks[at + DECOMPRESSED_BYTES] = decompressedBytes
  checks[at + NULL_KEYS] = statistics.nullKeys
  checks[at + MIN_TIMESTAMP_DELTA] = statistics.minTimestampDelta
  checks[at + MAX_TIMESTAMP_DELTA] = statistics.maxTimestampDelta
  checks[at + MAX_TIMESTAMP_INDEX] = statistics.maxTimestampIndex
}

/** Writes the entry for a partition of a Fetch response at index `at`. `records` must be a view of `frame`. */
export function writeFetchedEntry(
  checks: Float64Array,
  at: number,
  frame: Uint8Array,
  records: Uint8Array,
  verifiedBytes: number,
): void {
  checks[at + POSITION] = records.byteOffset - frame.byteOffset
  checks[at + SIZE_BYTES] = records.length
  checks[at + VERIFIED_BYTES] = verifiedBytes
}

/** Looks up what a network thread found out about the batches of a frame. Valid until the frame is released. */
export class BatchChecks {
  readonly #memory: ArrayBufferLike
  readonly #framePosition: number
  readonly #checks: Float64Array
  /** A view that is known to share the frame's memory. Reading `buffer` is slow. */
  #knownView: Uint8Array | undefined

  /** `checks` must hold exactly the values that the frame checker wrote for `frame`. */
  constructor(frame: Uint8Array, checks: Float64Array) {
    this.#memory = frame.buffer
    this.#framePosition = frame.byteOffset
    this.#checks = checks
  }

  /** Returns the result for a partition's records in a Produce request; undefined if they were not checked. */
  findProduced(
    bytes: Uint8Array,
    start: number = 0,
    end: number = bytes.length,
  ): CheckedBatch | undefined {
    const at = this.#find(bytes, start, end, PRODUCED_ENTRY_LENGTH)
    if (at < 0) return undefined
    const checks = this.#checks
    // `| 0` keeps V8 from storing these integers as boxed floating-point numbers, here and wherever they are copied.
    return {
      decompressedBytes: checks[at + DECOMPRESSED_BYTES]! | 0,
      nullKeys: checks[at + NULL_KEYS]! | 0,
      minTimestampDelta: checks[at + MIN_TIMESTAMP_DELTA]!,
      maxTimestampDelta: checks[at + MAX_TIMESTAMP_DELTA]!,
      maxTimestampIndex: checks[at + MAX_TIMESTAMP_INDEX]! | 0,
      isWide: false,
    }
  }

  /** Returns how many leading bytes of a partition's records in a Fetch response are whole batches with valid CRCs. */
  findVerifiedBytes(records: Uint8Array): number {
    const at = this.#find(records, 0, records.length, FETCHED_ENTRY_LENGTH)
    return at < 0 ? 0 : this.#checks[at + VERIFIED_BYTES]! | 0
  }

  /** Returns the index at which the entry for exactly these bytes starts, or −1. */
  #find(bytes: Uint8Array, start: number, end: number, entryLength: number): number {
    if (bytes !== this.#knownView && bytes.buffer !== this.#memory) return -1
    this.#knownView = bytes
    const checks = this.#checks
    const position = bytes.byteOffset + start - this.#framePosition
    let low = 0
    let high = Math.floor(checks.length / entryLength) - 1
    while (low <= high) {
      const middle = (low + high) >>> 1
      const at = middle * entryLength
      const found = checks[at + POSITION]!
      if (found === position) return checks[at + SIZE_BYTES] === end - start ? at : -1
      if (found < position) low = middle + 1
      else high = middle - 1
    }
    return -1
  }
}
