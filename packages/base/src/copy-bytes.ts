import { assert } from './errors.ts'

/** Below this size, `TypedArray.set` is faster than a call into Node.js, even for shared memory. */
const NATIVE_COPY_BYTES_MIN = 512
/** The global `Buffer` is a getter, which is slow to call for each copy. */
const bufferMethods = Buffer.prototype

/**
 * Copies `source` into `target` at `position`, like `target.set(source, position)`. The two must not overlap. Use it
 * wherever one of them may be in a `SharedArrayBuffer`: V8 copies shared memory one byte at a time unless both sides
 * are equally aligned, which is about forty times slower than `memcpy`.
 */
export function copyBytes(source: Uint8Array, target: Uint8Array, position: number): void {
  if (
    source.length < NATIVE_COPY_BYTES_MIN ||
    !(isInSharedMemory(source) || isInSharedMemory(target))
  ) {
    target.set(source, position)
    return
  }
  // `fill` is the only method of `Buffer` that always uses `memcpy`; `copy` calls `set` for a whole array.
  bufferMethods.fill.call(target, source, position, position + source.length)
}

/**
 * Copies `source[start, end)` into `target` at `position`. Faster than `copyBytes` of a `subarray`, by about 0.1 µs
 * for shared memory.
 */
export function copyRange(
  source: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  position: number,
): void {
  if (start === 0 && end === source.length) return copyBytes(source, target, position)
  const copiedBytes: number = bufferMethods.copy.call(source, target, position, start, end)
  assert(copiedBytes === end - start, 'a copied range must be within its source and its target')
}

/** Returns a copy of the bytes that is never in shared memory. Unlike `slice`, it also copies a `Buffer`. */
export function cloneBytes(source: Uint8Array): Uint8Array {
  const copy = new Uint8Array(source.length)
  copyBytes(source, copy, 0)
  return copy
}

/** Returns a `Buffer` over the same memory. */
export function toBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}

export function isInSharedMemory(bytes: Uint8Array): boolean {
  return bytes.buffer instanceof SharedArrayBuffer
}

/** Bytes in memory. A `Uint8Array` is one, but costs several times as much to create and to locate. */
export interface MemoryRange {
  readonly buffer: ArrayBufferLike
  readonly byteOffset: number
  readonly length: number
}

/** Returns a view of the same memory. */
export function viewOf(range: MemoryRange): Uint8Array {
  if (range instanceof Uint8Array) return range
  return new Uint8Array(range.buffer, range.byteOffset, range.length)
}

export function totalLength(pieces: readonly MemoryRange[]): number {
  let sizeBytes = 0
  for (const piece of pieces) sizeBytes += piece.length
  return sizeBytes
}
