import { assert } from '@samsa/base'
import type { ClientError } from '../errors.ts'

/** Where a record ended up. */
export interface RecordPosition {
  readonly topic: string
  readonly partition: number
  /** −1 where the broker did not say: acks=0, or a batch that it had already. */
  readonly offset: number
}

/** What became of some of the records. */
interface Part {
  readonly firstIndex: number
  readonly recordsCount: number
  readonly baseOffset: number
  readonly error: ClientError | undefined
}

/**
 * What the records that were gathered in one batch wait for, from the first one on. A batch that is
 * refused as too large goes on in parts, each with an offset of its own.
 */
export class Delivery {
  /** Monotonic, without throttle times. */
  readonly expiresAtMs: number
  /** Resolves when it is known of every record what became of it; never rejects. */
  readonly settled: Promise<void>
  recordsCount: number
  /** Of the producer's `bufferedBytesMax`. */
  bufferedBytes: number
  readonly #settle: () => void
  readonly #parts: Part[]
  #settledCount: number

  constructor(expiresAtMs: number) {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.expiresAtMs = expiresAtMs
    this.settled = promise
    this.recordsCount = 0
    this.bufferedBytes = 0
    this.#settle = resolve
    this.#parts = []
    this.#settledCount = 0
  }

  get isSettled(): boolean {
    return this.#settledCount === this.recordsCount
  }

  /** `baseOffset` −1: the broker did not say. */
  succeed(firstIndex: number, recordsCount: number, baseOffset: number): void {
    this.#add({ firstIndex, recordsCount, baseOffset, error: undefined })
  }

  fail(firstIndex: number, recordsCount: number, error: ClientError): void {
    this.#add({ firstIndex, recordsCount, baseOffset: -1, error })
  }

  /** Once it is settled: the record's offset, −1 where it is not known. Throws why it was not written. */
  offsetOf(index: number): number {
    const part = this.#parts.find(
      ({ firstIndex, recordsCount }) => index >= firstIndex && index < firstIndex + recordsCount,
    )
    assert(part !== undefined, 'a delivery is asked once it is settled')
    if (part.error !== undefined) throw part.error
    return part.baseOffset < 0 ? -1 : part.baseOffset + index - part.firstIndex
  }

  #add(part: Part): void {
    this.#parts.push(part)
    this.#settledCount += part.recordsCount
    if (this.isSettled) this.#settle()
  }
}
