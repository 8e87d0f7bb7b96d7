import { assert } from '@samsa/base'

export const TAIL_BLOCK_BYTES = 1_048_576

/** A block of tail cache memory. It is filled once from front to back, then recycled as a whole. */
export class TailBlock {
  /** The memory of `bytes`. Views are created faster from here. */
  buffer: ArrayBufferLike = Buffer.allocUnsafeSlow(TAIL_BLOCK_BYTES).buffer
  bytes: Uint8Array = new Uint8Array(this.buffer)
  usedBytes = 0
  /** Number of unsent responses that use bytes from this cache block. The block is not recycled until this is 0. */
  holds = 0
  /**
   * Incremented when this tail cache block is recycled, which invalidates the batches that were cached in it
   * before.
   */
  generation = 0
  /** Whether this tail cache block was written to since the last scan for idle blocks. */
  isFresh = false

  release(): void {
    assert(this.holds > 0, 'a tail cache block was released more often than it was held')
    this.holds -= 1
  }

  /** Empties this tail cache block for reuse, which invalidates all cached batches in it. */
  recycle(): void {
    this.usedBytes = 0
    this.generation += 1
  }

  /**
   * Drops this cache block's buffer so that it can be garbage-collected, even while partitions still reference the
   * block.
   */
  free(): void {
    this.recycle()
    this.bytes = EMPTY
    this.buffer = EMPTY.buffer
  }
}

const EMPTY: Uint8Array = new Uint8Array(0)
