import type { ProducerId } from '@samsa/base'
import { BatchSummary, type SummaryFields } from './batch-header.ts'

/**
 * The results of checking a frame's batches: a list of entries of equal length, sorted by position. A network thread
 * passes them to the main thread in this format. Each entry starts with the position and size of one partition's records
 * field in the frame. An entry is used only for exactly those bytes, so the two threads need not agree on how the frame
 * is parsed.
 */
const POSITION = 0
const SIZE_BYTES = 1

// The entry of a produced batch has everything that the main thread needs to append it.
const ATTRIBUTES = 2
const LAST_OFFSET_DELTA = 3
const MAX_TIMESTAMP = 4
const PRODUCER_ID = 5
const PRODUCER_EPOCH = 6
const BASE_SEQUENCE = 7
const DECOMPRESSED_BYTES = 8
const NULL_KEYS = 9
const SMALLEST_TIMESTAMP = 10
const LARGEST_TIMESTAMP = 11
/** Number of values in the entry for a batch of a Produce request. */
export const PRODUCED_ENTRY_LENGTH = 12

const VERIFIED_BYTES = 2
/** Number of values in the entry for a partition of a Fetch response. */
export const FETCHED_ENTRY_LENGTH = 3

/** The totals over a batch's records that a topic's rules apply to. */
export class RecordTotals {
  /** Size of the records after decompression; 0 if the batch is not compressed. */
  decompressedBytes = 0
  nullKeys = 0
  smallestTimestamp = 0
  largestTimestamp = 0
}

/** Writes the entry for a produced batch, which passes every check that does not depend on its topic, at index `at`. */
export function writeProducedEntry(
  checks: Float64Array,
  at: number,
  position: number,
  batch: SummaryFields,
  totals: RecordTotals,
): void {
  checks[at + POSITION] = position
  checks[at + SIZE_BYTES] = batch.sizeBytes
  checks[at + ATTRIBUTES] = batch.attributes
  checks[at + LAST_OFFSET_DELTA] = batch.lastOffsetDelta
  checks[at + MAX_TIMESTAMP] = batch.maxTimestamp
  checks[at + PRODUCER_ID] = batch.producerId
  checks[at + PRODUCER_EPOCH] = batch.producerEpoch
  checks[at + BASE_SEQUENCE] = batch.baseSequence
  checks[at + DECOMPRESSED_BYTES] = totals.decompressedBytes
  checks[at + NULL_KEYS] = totals.nullKeys
  checks[at + SMALLEST_TIMESTAMP] = totals.smallestTimestamp
  checks[at + LARGEST_TIMESTAMP] = totals.largestTimestamp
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

/** Looks up the results of checking a frame's batches. Valid as long as the frame and the results are unchanged. */
export class BatchChecks {
  readonly #frame: Uint8Array
  readonly #checks: Float64Array
  readonly #length: number
  /** A view that is known to share the frame's memory, and its position in the frame. Reading `buffer` is slow. */
  #knownView: Uint8Array
  #knownPosition = 0
  /** The entry after the last one found, because batches are usually looked up in order. */
  #next = 0

  /** `length` is the number of values that were written for `frame`. */
  constructor(frame: Uint8Array, checks: Float64Array, length: number = checks.length) {
    this.#frame = this.#knownView = frame
    this.#checks = checks
    this.#length = length
  }

  /** Returns the index of the entry for a partition's records in a Produce request; −1 if they have none. */
  findProduced(bytes: Uint8Array, start: number = 0, end: number = bytes.length): number {
    return this.#find(bytes, start, end, PRODUCED_ENTRY_LENGTH)
  }

  attributesAt(entry: number): number {
    return this.#checks[entry + ATTRIBUTES]! | 0
  }

  /** The base offset and the leader epoch are left for the log to assign. */
  readSummary(entry: number): BatchSummary {
    const checks = this.#checks
    const batch = new BatchSummary()
    // `| 0` keeps V8 from storing these integers as boxed floating-point numbers, here and wherever they are copied.
    batch.sizeBytes = checks[entry + SIZE_BYTES]! | 0
    batch.attributes = checks[entry + ATTRIBUTES]! | 0
    batch.lastOffsetDelta = checks[entry + LAST_OFFSET_DELTA]! | 0
    batch.maxTimestamp = checks[entry + MAX_TIMESTAMP]!
    const producerId = checks[entry + PRODUCER_ID]!
    batch.producerId = ((producerId | 0) === producerId ? producerId | 0 : producerId) as ProducerId
    batch.producerEpoch = checks[entry + PRODUCER_EPOCH]! | 0
    batch.baseSequence = checks[entry + BASE_SEQUENCE]! | 0
    return batch
  }

  readTotals(entry: number, into: RecordTotals): RecordTotals {
    const checks = this.#checks
    into.decompressedBytes = checks[entry + DECOMPRESSED_BYTES]! | 0
    into.nullKeys = checks[entry + NULL_KEYS]! | 0
    into.smallestTimestamp = checks[entry + SMALLEST_TIMESTAMP]!
    into.largestTimestamp = checks[entry + LARGEST_TIMESTAMP]!
    return into
  }

  /** Returns how many leading bytes of a partition's records in a Fetch response are whole batches with valid CRCs. */
  findVerifiedBytes(records: Uint8Array): number {
    const at = this.#find(records, 0, records.length, FETCHED_ENTRY_LENGTH)
    return at < 0 ? 0 : this.#checks[at + VERIFIED_BYTES]! | 0
  }

  /** Returns the index at which the entry for exactly these bytes starts, or −1. */
  #find(bytes: Uint8Array, start: number, end: number, entryLength: number): number {
    if (bytes !== this.#knownView) {
      if (bytes.buffer !== this.#frame.buffer) return -1
      this.#knownView = bytes
      this.#knownPosition = bytes.byteOffset - this.#frame.byteOffset
    }
    const checks = this.#checks
    const position = this.#knownPosition + start
    let at = this.#next < this.#length ? this.#next : 0
    if (at === this.#length || checks[at + POSITION] !== position)
      at = this.#search(position, entryLength)
    if (at < 0 || checks[at + SIZE_BYTES] !== end - start) return -1
    this.#next = at + entryLength
    return at
  }

  #search(position: number, entryLength: number): number {
    let low = 0
    let high = Math.floor(this.#length / entryLength) - 1
    while (low <= high) {
      const middle = (low + high) >>> 1
      const found = this.#checks[middle * entryLength + POSITION]!
      if (found === position) return middle * entryLength
      if (found < position) low = middle + 1
      else high = middle - 1
    }
    return -1
  }
}
