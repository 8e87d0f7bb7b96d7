import { Arena } from '@samsa/base'

/** A larger cache gets the rest of its memory from the garbage collector. */
const CAPACITY_BYTES_MAX = 2 ** 30

/**
 * The memory that chunks are downloaded into. It is reused, because new memory for every chunk costs page faults and
 * full garbage collections, and it is shared, so that S3's thread can fill it. It is kept once it has been used.
 */
export class ChunkMemory {
  readonly #block: SharedArrayBuffer
  readonly #arena: Arena

  constructor(capacityBytes: number) {
    this.#block = allocateShared(Math.min(Math.floor(capacityBytes), CAPACITY_BYTES_MAX))
    this.#arena = new Arena(this.#block.byteLength)
  }

  /** Returns undefined if no free range is large enough. The bytes are those of an earlier chunk. */
  take(sizeBytes: number): Uint8Array | undefined {
    const start = this.#arena.allocate(sizeBytes)
    return start < 0 ? undefined : new Uint8Array(this.#block, start, sizeBytes)
  }

  release(bytes: Uint8Array): void {
    this.#arena.release(bytes.byteOffset)
  }
}

/** Returns an empty block if the address space is too limited, as under `ulimit -v`. */
function allocateShared(sizeBytes: number): SharedArrayBuffer {
  try {
    return new SharedArrayBuffer(sizeBytes)
  } catch {
    return new SharedArrayBuffer(0)
  }
}
