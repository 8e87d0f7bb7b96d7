import { assert, type Clock, sleep } from '@samsa/base'
import type { SegmentStoreOptions } from '@samsa/object-store/config'
import {
  cancelledError,
  isStoreError,
  type ObjectStore,
  ObjectStoreError,
  PARTS_MAX,
} from '@samsa/object-store/core'
import type { SegmentSource } from './types.ts'

/** Each read wakes two other threads. A larger one would delay the compute thread's tasks for producers. */
const READ_BYTES_MAX = 4 * 1024 * 1024
/** A smaller file gets a buffer of its own. */
const POOLED_BYTES_MIN = 256 * 1024
const ABORT_MS_MAX = 5000

type UploadOptions = Pick<SegmentStoreOptions, 'partBytes' | 'uploadBytesPerSecondMax'>

/** Streams files into objects, with one part of each in memory. */
export class Uploader {
  readonly #store: ObjectStore
  readonly #clock: Clock
  readonly #options: UploadOptions
  /**
   * Parts are in shared memory, which S3's thread reads without a copy. They are reused, because such memory is freed
   * only when both threads have collected it. There are as many as uploads have run at once.
   */
  readonly #freeParts: Uint8Array[] = []
  readonly #closing = new AbortController()
  #nextReadAtMs = -Infinity

  constructor(store: ObjectStore, clock: Clock, options: UploadOptions) {
    this.#store = store
    this.#clock = clock
    this.#options = options
  }

  async upload(key: string, source: SegmentSource, signal?: AbortSignal): Promise<void> {
    const { sizeBytes } = source
    assert(sizeBytes > 0, 'an empty segment cannot be uploaded')
    const partBytes = Math.max(this.#options.partBytes, Math.ceil(sizeBytes / PARTS_MAX))
    const neededBytes = Math.min(partBytes, sizeBytes)
    const isPooled = neededBytes >= POOLED_BYTES_MIN && partBytes === this.#options.partBytes
    const buffer = isPooled
      ? (this.#freeParts.pop() ?? new Uint8Array(new SharedArrayBuffer(partBytes)))
      : new Uint8Array(neededBytes)
    const readPart = (position: number): Promise<Uint8Array> =>
      this.#fill(
        source,
        position,
        buffer.subarray(0, Math.min(partBytes, sizeBytes - position)),
        signal,
      )
    try {
      if (sizeBytes <= partBytes) await this.#store.put(key, await readPart(0), signal)
      else await this.#uploadParts(key, sizeBytes, readPart, signal)
    } finally {
      if (isPooled) this.#freeParts.push(buffer)
    }
    // The local file is deleted on the strength of this upload, so the object is seen to exist with the right size.
    const tail = await this.#store.read(key, { position: sizeBytes - 1, sizeBytes: 2 }, signal)
    if (tail.length === 1) return
    const message = `${key} in ${this.#store.location} does not have the ${sizeBytes} bytes that were uploaded.`
    throw new ObjectStoreError('STORE_UNAVAILABLE', message)
  }

  close(): void {
    this.#closing.abort()
    this.#freeParts.length = 0
  }

  async #uploadParts(
    key: string,
    sizeBytes: number,
    readPart: (position: number) => Promise<Uint8Array>,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const store = this.#store
    const upload = await store.createUpload(key, signal)
    try {
      const tags: string[] = []
      for (let position = 0; position < sizeBytes;) {
        const bytes = await readPart(position)
        tags.push(await store.putPart(upload, { number: tags.length + 1, position, bytes }, signal))
        position += bytes.length
      }
      // If the response to the first attempt is lost, the second finds no upload. The caller then looks at the object.
      await store.completeUpload(upload, tags, signal).catch((error: unknown) => {
        if (!isStoreError(error, 'STORE_NOT_FOUND')) throw error
      })
    } catch (error) {
      // If this fails too, deleting the segment removes the parts.
      const deadline = new AbortController()
      const timer = this.#clock.setTimer(ABORT_MS_MAX, () => deadline.abort())
      await store.abortUpload(upload, deadline.signal).catch(() => undefined)
      timer.cancel()
      throw error
    }
  }

  async #fill(
    source: SegmentSource,
    position: number,
    part: Uint8Array,
    signal: AbortSignal | undefined,
  ): Promise<Uint8Array> {
    for (let at = 0; at < part.length; at += READ_BYTES_MAX) {
      const slice = part.subarray(at, at + READ_BYTES_MAX)
      const nowMs = this.#clock.monotonicMs()
      const readAtMs = Math.max(this.#nextReadAtMs, nowMs)
      this.#nextReadAtMs = readAtMs + (1000 * slice.length) / this.#options.uploadBytesPerSecondMax
      const closing = this.#closing.signal
      if (readAtMs > nowMs)
        await sleep(
          this.#clock,
          readAtMs - nowMs,
          AbortSignal.any(signal ? [signal, closing] : [closing]),
        )
      if (signal?.aborted || closing.aborted) throw cancelledError(this.#store.location)
      await source.read(position + at, slice)
    }
    return part
  }
}
