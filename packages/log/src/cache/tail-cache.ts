import { copyRange } from '@samsa/base'
import { TAIL_BLOCK_BYTES, TailBlock } from './tail-block.ts'
import type { TailChunks } from './tail-chunks.ts'

/** Schedules `callback` to run once, after the tail cache's idle timeout. */
export type ScheduleIdleScan = (callback: () => void) => void

/**
 * Node-wide cache of the newest batches of partitions that are being read at the log end. Batches are copied into a
 * ring of 1 MiB blocks, and the oldest block is recycled regardless of which partitions use it. If readers hold all
 * blocks, nothing is cached until one is released. Tail readers only need recent data, so blocks that have not been
 * written to for a while are freed.
 */
export class TailCache {
  readonly #blocksMax: number
  /** The tail cache's memory blocks, oldest first. The last one is being filled. */
  #blocks: TailBlock[] = []
  readonly #scheduleIdleScan: ScheduleIdleScan
  readonly #onIdleScan: () => void

  constructor(bytesMax: number, scheduleIdleScan: ScheduleIdleScan = () => {}) {
    this.#blocksMax = Math.floor(bytesMax / TAIL_BLOCK_BYTES)
    this.#scheduleIdleScan = scheduleIdleScan
    this.#onIdleScan = () => this.#freeIdleBlocks()
  }

  /** Bytes that the cache has allocated so far. They grow with use, up to the cache's size limit. */
  get bytes(): number {
    return this.#blocks.length * TAIL_BLOCK_BYTES
  }

  /** Number of tail cache blocks that readers still hold. */
  get heldBlocks(): number {
    return this.#blocks.filter((block) => block.holds > 0).length
  }

  /**
   * Copies the batches in `bytes[from, to)` to the end of a partition's cached batches. They cover the offsets
   * `[baseOffset, nextOffset)`.
   */
  add(
    chunks: TailChunks,
    bytes: Uint8Array,
    baseOffset: number,
    nextOffset: number,
    from: number = 0,
    to: number = bytes.length,
  ): void {
    const block = this.#blockFor(to - from)
    if (block === undefined) {
      chunks.clear()
      return
    }
    block.isFresh = true
    const start = block.usedBytes
    copyRange(bytes, from, to, block.bytes, start)
    block.usedBytes += to - from
    chunks.add(block, start, block.usedBytes, baseOffset, nextOffset)
  }

  #blockFor(sizeBytes: number): TailBlock | undefined {
    if (sizeBytes > TAIL_BLOCK_BYTES || this.#blocksMax === 0) return undefined
    const current = this.#blocks.at(-1)
    if (current !== undefined && current.usedBytes + sizeBytes <= TAIL_BLOCK_BYTES) return current
    if (this.#blocks.length < this.#blocksMax) {
      if (this.#blocks.length === 0) this.#scheduleIdleScan(this.#onIdleScan)
      const block = new TailBlock()
      this.#blocks.push(block)
      return block
    }
    const oldest = this.#blocks.findIndex((block) => block.holds === 0)
    if (oldest < 0) return undefined
    const block = this.#blocks.splice(oldest, 1)[0]!
    block.recycle()
    this.#blocks.push(block)
    return block
  }

  #freeIdleBlocks(): void {
    this.#blocks = this.#blocks.filter((block) => {
      const isKept = block.isFresh || block.holds > 0
      block.isFresh = false
      if (!isKept) block.free()
      return isKept
    })
    if (this.#blocks.length > 0) this.#scheduleIdleScan(this.#onIdleScan)
  }
}
