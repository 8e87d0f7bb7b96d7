import { type HeldFile, transferred } from '@samsa/base'
import { BAD_BATCH_LENGTH, batchSizeAt, PARTIAL_BATCH, readInt32 } from '@samsa/protocol'
import type { LogEnvironment } from '../environment.ts'
import { LogCorruptBatchError } from '../errors.ts'
import type { Segment } from '../segment/segment.ts'

/** Upper bound on a plausible batch size, because no producer can send a larger batch. */
const BATCH_BYTES_MAX = 134_217_728
const LENGTH_AT = 8
const LOG_OVERHEAD = 12

/** Size of the smallest message in any message format. */
const BATCH_BYTES_MIN = 26

/**
 * Consecutive whole batches, in memory shared with the cleaner's worker threads. They are followed by one byte per
 * batch for the cleaner's decision.
 */
export interface Chunk {
  readonly memory: SharedArrayBuffer
  readonly bytes: Uint8Array
  readonly batchesCount: number
  /** One byte per batch with the cleaner's decision for that batch (`batchAction` flags). The caller fills it in. */
  readonly actions: Uint8Array
}

/** The cleaner's three read buffers: one is being processed, one is ready, and one is being filled from disk. */
export type ChunkBuffers = [SharedArrayBuffer, SharedArrayBuffer, SharedArrayBuffer]

export function chunkBuffers(chunkBytes: number): ChunkBuffers {
  const allocate = (): SharedArrayBuffer => new SharedArrayBuffer(withActionBytes(chunkBytes))
  return [allocate(), allocate(), allocate()]
}

const withActionBytes = (bytes: number): number => bytes + Math.ceil(bytes / BATCH_BYTES_MIN)
/**
 * Returns how many bytes of a buffer can hold batches. The rest is reserved for the cleaner's decisions, one byte
 * per batch.
 */
const withoutActionBytes = (bytes: number): number =>
  Math.floor((bytes * BATCH_BYTES_MIN) / (BATCH_BYTES_MIN + 1)) - 1

/**
 * Reads a closed segment in chunks of whole batches, with read-ahead. The file stays readable until `close`, even
 * if the segment is deleted.
 */
export class SegmentChunks {
  readonly #path: string
  readonly #file: HeldFile
  readonly #endPosition: number
  readonly #buffers: ChunkBuffers
  #position: number
  #reading: Promise<Chunk | undefined>

  private constructor(
    path: string,
    file: HeldFile,
    position: number,
    endPosition: number,
    buffers: ChunkBuffers,
  ) {
    this.#path = path
    this.#file = file
    this.#endPosition = endPosition
    this.#buffers = buffers
    this.#position = position
    this.#reading = this.#read()
  }

  /** Starts reading at the batch at byte `position`. Rejects with `DiskError`. */
  static async open(
    { disk, files }: LogEnvironment,
    segment: Segment,
    position: number,
    buffers: ChunkBuffers,
  ): Promise<SegmentChunks> {
    const file = disk.hold(await files.open(segment.log, 'write'))
    return new SegmentChunks(segment.log.path, file, position, segment.sizeBytes, buffers)
  }

  /**
   * Returns the next chunk, or undefined at the end. A chunk stays valid until the second call after this one.
   * Rejects with `DiskError` or `LogCorruptBatchError`.
   */
  async next(): Promise<Chunk | undefined> {
    const chunk = await this.#reading
    if (chunk !== undefined) {
      this.#reading = this.#read()
      // Avoid an unhandled rejection. A read-ahead error is reported only if the caller requests that chunk.
      this.#reading.catch(() => undefined)
    }
    return chunk
  }

  async close(): Promise<void> {
    await this.#reading.catch(() => undefined)
    this.#file.release()
  }

  async #read(): Promise<Chunk | undefined> {
    const position = this.#position
    const left = this.#endPosition - position
    if (left === 0) return undefined
    let memory = this.#buffers.shift()!
    this.#buffers.push(memory)
    const room = withoutActionBytes(memory.byteLength)
    let bytes = new Uint8Array(memory, 0, Math.min(room, left))
    let count = await this.#fill(bytes, position)
    let whole = this.#wholeBatches(bytes, count, position)
    if (whole.end === 0) {
      const sizeBytes = LOG_OVERHEAD + readInt32(bytes, LENGTH_AT)
      if (count < LOG_OVERHEAD || sizeBytes > Math.min(left, BATCH_BYTES_MAX)) {
        throw new LogCorruptBatchError(
          this.#path,
          position,
          'it extends beyond the end of the segment',
        )
      }
      memory = new SharedArrayBuffer(sizeBytes + 1)
      bytes = new Uint8Array(memory, 0, sizeBytes)
      count = await this.#fill(bytes, position)
      whole = this.#wholeBatches(bytes, count, position)
      if (whole.end === 0) throw new LogCorruptBatchError(this.#path, position, 'it is incomplete')
    }
    this.#position = position + whole.end
    const actions = new Uint8Array(memory, whole.end, whole.count)
    return { memory, bytes: bytes.subarray(0, whole.end), batchesCount: whole.count, actions }
  }

  async #fill(into: Uint8Array, position: number): Promise<number> {
    let count = 0
    while (count < into.length) {
      const rest = count === 0 ? into : into.subarray(count)
      const read = await transferred((done) => this.#file.read(rest, position + count, done))
      if (read === 0) break
      count += read
    }
    return count
  }

  #wholeBatches(bytes: Uint8Array, end: number, position: number): { end: number; count: number } {
    let at = 0
    let count = 0
    for (;;) {
      const sizeBytes = batchSizeAt(bytes, at, end)
      if (sizeBytes === PARTIAL_BATCH) return { end: at, count }
      if (sizeBytes < 0) {
        const why =
          sizeBytes === BAD_BATCH_LENGTH ? 'invalid batch length' : 'unknown message format'
        throw new LogCorruptBatchError(this.#path, position + at, why)
      }
      at += sizeBytes
      count += 1
    }
  }
}
