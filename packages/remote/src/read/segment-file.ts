import type { RemoteSegment } from '../metadata/types.ts'
import type { IndexKind, Manifest, SegmentStore } from '../segments/types.ts'
import { corruptError } from './failure.ts'
import type { ObjectCache } from './object-cache.ts'

/** Small enough that a hundred readers each keep a chunk in the default budget. Speed comes from reading ahead. */
export const CHUNK_BYTES = 1_048_576
const MANIFEST_COST_BYTES = 4096
/** An index is smaller than its segment, unless that is tiny. A larger size is from a corrupt manifest. */
const INDEX_SLACK_BYTES = 16_777_216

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
  readonly #chunkBytes: number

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
    this.#chunkBytes = manifest.chunks?.chunkBytes ?? CHUNK_BYTES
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
    for (let start = this.#floor(position); start < end; start += this.#chunkBytes) {
      const copy = (chunk: Uint8Array): void =>
        into.set(
          chunk.subarray(Math.max(0, position - start), end - start),
          Math.max(0, start - position),
        )
      copies.push(this.#access.cache.get(...this.#chunkAt(start)).then(copy))
    }
    for (const result of await Promise.allSettled(copies))
      if (result.status === 'rejected') throw result.reason
  }

  /** Starts to download this many bytes from a position on. Returns how many of them lie beyond the file's end. */
  readAhead(position: number, aheadBytes: number): number {
    const end = Math.min(position + aheadBytes, this.sizeBytes)
    for (let start = this.#floor(position); start < end; start += this.#chunkBytes)
      if (!this.#access.cache.prefetch(...this.#chunkAt(start))) return 0
    return position + aheadBytes - end
  }

  /** Notes that a reader has passed these bytes. */
  spend(position: number, end: number): void {
    const limit = end >= this.sizeBytes ? end : this.#floor(end)
    for (let start = this.#floor(position); start < limit; start += this.#chunkBytes)
      this.#access.cache.spend(this.#chunkAt(start)[0])
  }

  #floor(position: number): number {
    return position - (position % this.#chunkBytes)
  }

  #chunkAt(position: number): [key: string, sizeBytes: number, load: () => Promise<Uint8Array>] {
    const sizeBytes = Math.min(this.#chunkBytes, this.sizeBytes - position)
    const load = (): Promise<Uint8Array> =>
      this.#access.store.readLog(this.segment, this.#manifest, { position, sizeBytes })
    return [`${this.segment.segmentId} ${position}`, sizeBytes, load]
  }
}
