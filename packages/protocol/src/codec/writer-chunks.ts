import type { Piece } from '@samsa/base'

export const CHUNK_BYTES = 65_536
const IDLE_CHUNKS_MAX = 64

/** A buffer that a `Writer` fills from front to back. */
export class WriterChunk {
  readonly bytes: Buffer
  readonly view: DataView
  /** One for each piece of a message in this chunk that has not been released, and one while the writer fills it. */
  holds = 1

  constructor(sizeBytes: number) {
    this.bytes = Buffer.allocUnsafeSlow(sizeBytes)
    this.view = new DataView(this.bytes.buffer, 0, sizeBytes)
  }
}

/**
 * Lets a `Writer` reuse its chunks once the messages in them are sent. New memory costs page faults and garbage
 * collections, which take several times as long as copying records into it. A chunk with a piece that is never
 * released is left to the garbage collector.
 */
export class WriterChunks {
  readonly #byBuffer = new WeakMap<ArrayBufferLike, WriterChunk>()
  readonly #idle: WriterChunk[] = []

  take(): WriterChunk {
    let chunk = this.#idle.pop()
    if (chunk === undefined) {
      chunk = new WriterChunk(CHUNK_BYTES)
      this.#byBuffer.set(chunk.bytes.buffer, chunk)
    }
    chunk.holds = 1
    return chunk
  }

  /** Allows a message's bytes to be overwritten. Call it at most once per message. */
  release(pieces: readonly Piece[]): void {
    for (const piece of pieces) if (piece instanceof Uint8Array) this.releaseBytes(piece)
  }

  releaseBytes({ buffer }: Uint8Array): void {
    const chunk = this.#byBuffer.get(buffer)
    if (chunk === undefined || --chunk.holds > 0) return
    if (this.#idle.length < IDLE_CHUNKS_MAX) this.#idle.push(chunk)
  }
}
