import type { ChunkSource } from '../compression/source.ts'

/**
 * Reads byte by byte from an array or from decompressed chunks. This is the slow, exact path; `walkRecords` is the
 * fast one.
 */
export class ByteReader {
  chunk: Uint8Array
  at: number
  end: number
  readonly source: ChunkSource | undefined

  /** The reader's input is the given source of decompressed chunks or, without one, a range of a byte array. */
  constructor(source: ChunkSource | undefined, bytes: Uint8Array = NO_BYTES, at = 0, end = 0) {
    this.source = source
    this.chunk = bytes
    this.at = at
    this.end = end
  }

  /** Whether another byte is available. Decompression errors propagate. */
  hasMore(): boolean {
    if (this.at < this.end) return true
    if (this.source === undefined || !this.source.advance()) return false
    this.chunk = this.source.chunk
    this.at = 0
    this.end = this.source.length
    return true
  }

  /** Reads one byte; returns −1 at the end of the input. */
  readByte(): number {
    return this.hasMore() ? this.chunk[this.at++]! : -1
  }

  /** Skips `count` bytes; returns false if fewer remain. */
  skip(count: number): boolean {
    let left = count
    while (left > 0) {
      if (!this.hasMore()) return false
      const step = Math.min(left, this.end - this.at)
      this.at += step
      left -= step
    }
    return true
  }
}

const NO_BYTES = new Uint8Array(0)
