import { assert, type Uuid } from '@samsa/base'
import type { ClientError } from '../errors.ts'

/** The location of a written record. */
export interface RecordPosition {
  readonly topic: string
  readonly partition: number
  /** The record's offset; -1 if the broker did not report it (with acks=0, or for a duplicate batch). */
  readonly offset: number
}

/** The produce result for consecutive records of one call. */
export interface SentRange extends Part {
  readonly topic: string
  /** -1 if the records failed before they had one. */
  readonly partition: number
}

/** The produce result for a consecutive range of a batch's records. */
export interface Part {
  readonly firstIndex: number
  readonly recordsCount: number
  /** -1 after an error, or if the broker did not report it. */
  readonly baseOffset: number
  readonly error: ClientError | undefined
  /** Whether the error is the broker's response to these very records, not the effect of another failure. */
  readonly isRejected: boolean
}

/**
 * The pending result of all records that were appended to one batch. A batch that is rejected as too large is
 * split, and each part gets its own base offset.
 */
export class Delivery {
  /** The delivery deadline, on a monotonic clock that pauses while the client is throttled. */
  readonly expiresAtMs: number
  /** Set for a `RawBatch`. */
  readonly topicId: Uuid | undefined
  recordsCount = 0
  /** The bytes that these records count toward the producer's `bufferedBytesMax`. */
  bufferedBytes = 0
  /** Set if some of these records were left uncompressed because the compressor failed. */
  compressionFailure: string | undefined = undefined
  /** Created on demand, because nobody waits for most raw batches. */
  #settling: PromiseWithResolvers<void> | undefined = undefined
  readonly #parts: Part[] = []
  #settledCount = 0

  constructor(expiresAtMs: number, topicId?: Uuid) {
    this.expiresAtMs = expiresAtMs
    this.topicId = topicId
  }

  /** Resolves when every record has succeeded or failed. Never rejects. */
  get settled(): Promise<void> {
    this.#settling ??= Promise.withResolvers()
    if (this.#parts.length > 0 && this.isSettled) this.#settling.resolve()
    return this.#settling.promise
  }

  /** The results so far, in the order of the records. */
  get parts(): readonly Part[] {
    return this.#parts
  }

  get isSettled(): boolean {
    return this.#settledCount === this.recordsCount
  }

  /** Marks a range of records as delivered. `baseOffset` is -1 if the broker did not report it. */
  succeed(firstIndex: number, recordsCount: number, baseOffset: number): void {
    this.#add({ firstIndex, recordsCount, baseOffset, error: undefined, isRejected: false })
  }

  fail(firstIndex: number, recordsCount: number, error: ClientError, isRejected: boolean): void {
    this.#add({ firstIndex, recordsCount, baseOffset: -1, error, isRejected })
  }

  /**
   * Returns a record's offset (-1 if unknown), or throws its error. The record must already have been acknowledged
   * or have failed.
   */
  offsetOf(index: number): number {
    const part = this.partOf(index)
    if (part.error !== undefined) throw part.error
    return part.baseOffset < 0 ? -1 : part.baseOffset + index - part.firstIndex
  }

  partOf(index: number): Part {
    const part = this.#parts.find(
      ({ firstIndex, recordsCount }) => index >= firstIndex && index < firstIndex + recordsCount,
    )
    assert(part !== undefined, 'a result was read before the record was acknowledged or had failed')
    return part
  }

  #add(part: Part): void {
    this.#parts.push(part)
    this.#settledCount += part.recordsCount
    if (this.isSettled) this.#settling?.resolve()
  }
}

/** Returns one range for each record. */
export function splitRanges(ranges: readonly SentRange[]): readonly SentRange[] {
  const single: SentRange[] = []
  for (const range of ranges)
    for (let step = 0; step < range.recordsCount; step++) {
      const baseOffset = range.baseOffset < 0 ? -1 : range.baseOffset + step
      single.push({ ...range, firstIndex: single.length, recordsCount: 1, baseOffset })
    }
  return single
}
