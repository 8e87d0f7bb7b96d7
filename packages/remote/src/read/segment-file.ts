import { copyBytes } from '@samsa/base'
import type { RemoteSegment } from '../metadata/types.ts'
import type { IndexKind, Manifest, SegmentStore } from '../segments/types.ts'
import { corruptError } from './failure.ts'
import type { Chunk, ObjectCache } from './object-cache.ts'

/** Small enough that a hundred readers each keep a chunk in the default budget. Speed comes from reading ahead. */
export const CHUNK_BYTES = 1_048_576
/** A reader with much room to read ahead gets larger chunks, because each request costs time on both sides, and money. */
const LARGE_CHUNK_BYTES = 4 * CHUNK_BYTES
const LARGE_AHEAD_BYTES_MIN = 3 * LARGE_CHUNK_BYTES
const MANIFEST_COST_BYTES = 4096
/** An index is smaller than its segment, unless that is tiny. A larger size is from a corrupt manifest. */
const INDEX_SLACK_BYTES = 16_777_216

interface FileChunk extends Chunk {
  readonly start: number
  readonly end: number
}

export interface SegmentAccess {
  readonly store: SegmentStore
  readonly cache: ObjectCache
}

/** The `.log` file and the indexes of a remote segment, read through the cache. Nothing here is checked yet. */
export class SegmentFile {
  readonly segment: RemoteSegment
  readonly sizeBytes: number
  readonly #access: SegmentAccess
  readonly #manifest: Manifest

  static async open(access: SegmentAccess, segment: RemoteSegment): Promise<SegmentFile> {
    const manifest = await access.cache.get(
      `${segment.segmentId} manifest`,
      MANIFEST_COST_BYTES,
      () => access.store.readManifest(segment),
    )
    if (manifest.sizeBytes === segment.sizeBytes) return new SegmentFile(access, segment, manifest)
    throw corruptError(
      segment,
      `The manifest has ${manifest.sizeBytes} bytes instead of ${segment.sizeBytes}`,
    )
  }

  private constructor(access: SegmentAccess, segment: RemoteSegment, manifest: Manifest) {
    this.segment = segment
    this.sizeBytes = manifest.sizeBytes
    this.#access = access
    this.#manifest = manifest
  }

  async index(kind: IndexKind): Promise<DataView> {
    const { cache, store } = this.#access
    const { segment } = this
    const sizeBytes = this.#manifest.indexes[kind]?.sizeBytes ?? 0
    if (sizeBytes === 0) return new DataView(new ArrayBuffer(0))
    if (sizeBytes > this.sizeBytes + INDEX_SLACK_BYTES)
      throw corruptError(segment, `The ${kind} index is too large`)
    const bytes = await cache.get(`${segment.segmentId} ${kind}`, sizeBytes, () =>
      store.readIndex(segment, this.#manifest, kind),
    )
    return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  }

  /** Fills `into`, which must not reach beyond the file. Nothing writes to it once the promise has settled. */
  async read(position: number, into: Uint8Array): Promise<void> {
    const end = position + into.length
    const copies: Promise<void>[] = []
    for (let at = position; at < end;) {
      const chunk = this.#chunkAt(at)
      const [from, to] = [at - chunk.start, end - chunk.start]
      const target = at - position
      const copy = (bytes: Uint8Array): void => copyBytes(bytes.subarray(from, to), into, target)
      copies.push(this.#access.cache.readChunk(chunk, copy))
      at = chunk.end
    }
    for (const result of await Promise.allSettled(copies))
      if (result.status === 'rejected') throw result.reason
  }

  /** Starts to download this many bytes from a position on. Returns how many of them lie beyond the file's end. */
  readAhead(position: number, aheadBytes: number): number {
    const { cache } = this.#access
    const end = Math.min(position + aheadBytes, this.sizeBytes)
    const prefersLarge = this.#isPlain && aheadBytes >= LARGE_AHEAD_BYTES_MIN
    for (let at = position; at < end;) {
      let chunk = this.#chunkAt(at)
      if (prefersLarge && at % LARGE_CHUNK_BYTES === 0 && !cache.has(chunk.key))
        chunk = this.#describeChunk(at, LARGE_CHUNK_BYTES)
      if (!cache.prefetch(chunk)) return 0
      at = chunk.end
    }
    return position + aheadBytes - end
  }

  /** Marks the chunks that a reader has read to their end, so that the cache evicts them first. */
  markConsumed(position: number, end: number): void {
    for (let at = position; at < end;) {
      const chunk = this.#chunkAt(at)
      if (chunk.end <= end) this.#access.cache.markConsumed(chunk.key)
      at = chunk.end
    }
  }

  get #isPlain(): boolean {
    return this.#manifest.chunks === undefined
  }

  /** Returns the large chunk with this position if it was read ahead, and otherwise the ordinary one. */
  #chunkAt(position: number): FileChunk {
    const large = this.#describeChunk(position, LARGE_CHUNK_BYTES)
    if (this.#isPlain && this.#access.cache.has(large.key)) return large
    return this.#describeChunk(position, this.#manifest.chunks?.chunkBytes ?? CHUNK_BYTES)
  }

  #describeChunk(position: number, chunkBytes: number): FileChunk {
    const { segment } = this
    const start = position - (position % chunkBytes)
    const sizeBytes = Math.min(chunkBytes, this.sizeBytes - start)
    return {
      key: `${segment.segmentId} ${start} ${sizeBytes}`,
      start,
      end: start + sizeBytes,
      sizeBytes,
      reusesMemory: this.#isPlain && sizeBytes >= CHUNK_BYTES,
      load: (into) =>
        this.#access.store.readLog(segment, this.#manifest, { position: start, sizeBytes, into }),
    }
  }
}
