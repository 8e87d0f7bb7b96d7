import type { Clock } from '@samsa/base'
import type { Append } from '@samsa/log'
import { ATTRIBUTES_OFFSET, CODEC_NONE, codecOf, readInt16 } from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'

/**
 * Bytes of a Produce request that are validated in the event loop turn in which it arrives. That takes 0.3 ms with
 * large records and 1 ms with small ones. Each later turn validates a quarter as much, because every such turn
 * delays other requests.
 */
const FIRST_TURN_BYTES_MAX = 1_048_576
const TURN_BYTES_MAX = 262_144
/**
 * The fixed overhead of validating a batch, counted as this many extra bytes against the validation budget of an
 * event loop turn.
 */
const BATCH_BYTES = 8_192
/** The same for a batch in the first turn that is neither decompressed nor compressed. */
const PLAIN_BATCH_BYTES = 1_024

/** The validation of one batch, split into steps of at most 256 KiB. */
export type BatchWork = Generator<void, void, void>

interface Postponed {
  readonly stepBytes: number
  readonly work: BatchWork
}

/** Returns how many leading batches of a Produce request are validated in the event loop turn in which it arrives. */
export function countFirstTurn(
  appends: readonly Append[],
  partitions: readonly (LocalPartition | undefined)[],
): number {
  let row = 0
  for (let bytes = 0; row < partitions.length && bytes < FIRST_TURN_BYTES_MAX; row++) {
    const config = partitions[row]?.hosted.config
    if (config === undefined) continue
    const { buffer, start, sizeBytes } = appends[row]!
    if (sizeBytes >= 2 * FIRST_TURN_BYTES_MAX) break
    const attributes = readInt16(buffer.bytes, start + ATTRIBUTES_OFFSET)
    const isPlain = codecOf(attributes) === CODEC_NONE && config.compressionType === 'producer'
    bytes += sizeBytes + (isPlain ? PLAIN_BATCH_BYTES : BATCH_BYTES)
  }
  return row
}

/** Whether a batch of this size needs several event loop turns to validate. */
export function takesSteps(sizeBytes: number): boolean {
  return sizeBytes > TURN_BYTES_MAX
}

/**
 * Validates the batches of large requests in order, a limited amount per event loop turn. Their places in the
 * partitions' append order are already reserved. Validating a 100 MB request at once would block all other work for
 * tens of milliseconds.
 */
export class PostponedBatches {
  readonly #clock: Pick<Clock, 'endOfTurn'>
  readonly #onTurn: () => void
  #waiting: Postponed[] = []
  /** Index of the first waiting batch whose validation has not finished. */
  #next = 0
  #isTurnDue = false

  constructor(clock: Pick<Clock, 'endOfTurn'>) {
    this.#clock = clock
    this.#onTurn = () => this.#run()
  }

  /** Queues a batch's validation to run in later event loop turns. */
  add(sizeBytes: number, work: BatchWork): void {
    this.#waiting.push({ stepBytes: Math.min(sizeBytes, TURN_BYTES_MAX) + BATCH_BYTES, work })
    this.#schedule()
  }

  #schedule(): void {
    if (this.#isTurnDue) return
    this.#isTurnDue = true
    this.#clock.endOfTurn(this.#onTurn)
  }

  #run(): void {
    this.#isTurnDue = false
    try {
      for (let bytes = 0; bytes < TURN_BYTES_MAX && this.#next < this.#waiting.length;) {
        const { stepBytes, work } = this.#waiting[this.#next]!
        bytes += stepBytes
        if (this.#step(work)) this.#next++
      }
    } finally {
      // A finished batch keeps its whole request in memory, and under load the queue is never empty.
      if (2 * this.#next >= this.#waiting.length) {
        this.#waiting = this.#waiting.slice(this.#next)
        this.#next = 0
      }
      // Schedule the remaining batches even if validating one of them threw an exception.
      if (this.#waiting.length > 0) this.#schedule()
    }
  }

  /**
   * Runs one step of a batch's validation and returns true if it has finished. An exception also ends that
   * validation.
   */
  #step(work: BatchWork): boolean {
    try {
      return work.next().done === true
    } catch (error) {
      this.#next++
      throw error
    }
  }
}
