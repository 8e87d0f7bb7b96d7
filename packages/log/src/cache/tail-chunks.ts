import type { TailBlock } from './tail-block.ts'

/** Batches that are adjacent in memory share a chunk up to this size, which keeps the list of chunks short. */
const CHUNK_BYTES_MAX = 32_768
/** Evicted chunks are looked for whenever this many have been added. */
const PRUNE_INTERVAL = 16

/** The positions of a chunk's numbers in its row. */
const GENERATION = 0
const START = 1
const END = 2
const BASE_OFFSET = 3
const NEXT_OFFSET = 4
const ROW_LENGTH = 5

/**
 * Tracks where a partition's newest batches are in the tail cache. They are contiguous and reach to the log end. A
 * chunk is a run of whole batches in one block. It is a row of numbers, because an object would live just long
 * enough to be copied by the garbage collector. An index is valid until the next `add`, `dropBelow` or `clear`.
 */
export class TailChunks {
  #blocks: TailBlock[] = []
  #rows: number[] = []
  /** The chunks before this index are no longer cached. */
  #first = 0

  get length(): number {
    return this.#blocks.length - this.#first
  }

  clear(): void {
    this.#blocks = []
    this.#rows = []
    this.#first = 0
  }

  /** Drops the cached batches that start below the given offset, because they no longer match the log. */
  dropBelow(offset: number): void {
    while (this.length > 0 && this.baseOffsetAt(this.#first) < offset) this.#first += 1
    this.#dropEvicted()
  }

  add(block: TailBlock, start: number, end: number, baseOffset: number, nextOffset: number): void {
    const last = this.#blocks.length - 1
    if (this.length === 0 || this.nextOffsetAt(last) !== baseOffset) this.clear()
    else if (
      this.endAt(last) === start &&
      this.blockAt(last) === block &&
      end - this.startAt(last) <= CHUNK_BYTES_MAX
    ) {
      this.#rows[last * ROW_LENGTH + END] = end
      this.#rows[last * ROW_LENGTH + NEXT_OFFSET] = nextOffset
      return
    } else if (last % PRUNE_INTERVAL === PRUNE_INTERVAL - 1) this.#dropEvicted()
    this.#blocks.push(block)
    this.#rows.push(block.generation, start, end, baseOffset, nextOffset)
  }

  /** Returns the index of the chunk that contains `offset`, or −1 if it is not cached. */
  indexOf(offset: number): number {
    let high = this.#blocks.length - 1
    let low = high
    // Most readers are a few chunks from the end, so the search widens from there.
    for (let step = 1; low > this.#first && this.baseOffsetAt(low) > offset; step *= 2) {
      high = low - 1
      low -= step
    }
    low = Math.max(low, this.#first)
    while (low <= high) {
      const middle = (low + high) >>> 1
      if (this.baseOffsetAt(middle) <= offset) low = middle + 1
      else high = middle - 1
    }
    if (high < this.#first || this.blockAt(high) === undefined) return -1
    return offset < this.nextOffsetAt(high) ? high : -1
  }

  /** Returns undefined past the last chunk, or if the chunk's block has been recycled. */
  blockAt(index: number): TailBlock | undefined {
    if (index >= this.#blocks.length) return undefined
    const block = this.#blocks[index]!
    return block.generation === this.#rows[index * ROW_LENGTH + GENERATION] ? block : undefined
  }

  startAt(index: number): number {
    return this.#rows[index * ROW_LENGTH + START]!
  }

  endAt(index: number): number {
    return this.#rows[index * ROW_LENGTH + END]!
  }

  baseOffsetAt(index: number): number {
    return this.#rows[index * ROW_LENGTH + BASE_OFFSET]!
  }

  nextOffsetAt(index: number): number {
    return this.#rows[index * ROW_LENGTH + NEXT_OFFSET]!
  }

  /** Checks the middle chunk, because a slow reader may keep the oldest one cached for long. */
  #dropEvicted(): void {
    const middle = this.#blocks.length >>> 1
    if (this.#first <= middle && this.blockAt(middle) !== undefined) return
    this.#first = Math.max(this.#first, middle)
    this.#blocks.splice(0, this.#first)
    this.#rows.splice(0, this.#first * ROW_LENGTH)
    this.#first = 0
  }
}
