import crc32cOfPackage from 'crc-32/crc32c.js'
import {
  WASM_CRC_BYTES_MAX,
  WASM_CRC_BYTES_MIN,
  WASM_CRC_OVERRUN_BYTES,
  WasmCrc32c,
} from './wasm-crc32c.ts'

/** CRC-32C (Castagnoli), the checksum of record batches, snapshots and some other Kafka files. */
export interface Checksum {
  /**
   * CRC-32C of `bytes[start, end)` as an unsigned 32-bit number. To checksum data in pieces, pass the previous
   * result as `seed`.
   */
  crc32c(bytes: Uint8Array, start: number, end: number, seed?: number): number
}

/** A native CRC-32C that returns an unsigned number. */
export type NativeCrc32c = (bytes: Uint8Array, seed?: number) => number

export interface ChecksumOptions {
  /** Replaces WebAssembly for long inputs. The caller loads it, because this package does no I/O. */
  readonly native?: NativeCrc32c | undefined
  /** Whether long inputs may use WebAssembly. The default is true. */
  readonly wasm?: boolean | undefined
}

/** Input length from which a native CRC is used: the call overhead equals checksumming about 350 bytes. */
export const NATIVE_CRC_BYTES_MIN = 384

/**
 * Bytes of long inputs that are checksummed in JavaScript before the WebAssembly instance is created. Creating it
 * takes about as long as this work and reserves gigabytes of address space, which idle nodes and most tests avoid.
 */
export const WASM_CRC_AFTER_BYTES = 1_048_576

/** This much input fits into the CPU's first cache together with the module's tables. */
const SHARED_COPY_BYTES = 8192

/**
 * Creates a checksum that uses the pure JavaScript package `crc-32` for short inputs, and WebAssembly for long ones
 * if the runtime supports it (docs/adr/0002-checksums.md).
 */
export function createChecksum(options: ChecksumOptions = {}): Checksum {
  const { native, wasm = true } = options
  if (native !== undefined) return new NativeChecksum(native)
  return wasm ? new WasmChecksum() : new PortableChecksum()
}

/**
 * Returns the CRC-32C of each range `bytes[starts[i] + skippedBytes, ends[i])` for `i < count`, as a signed number.
 * Small ranges in ascending order share one copy into WebAssembly, which costs more than summing one of them.
 */
export function crc32cOfRanges(
  checksum: Checksum,
  bytes: Uint8Array,
  { starts, ends }: { readonly starts: readonly number[]; readonly ends: readonly number[] },
  count: number,
  skippedBytes: number,
): number[] {
  const wasm = wasmOf(checksum)
  const sums = new Array<number>(count)
  let loadedStart = 0
  let intactStart = 0
  let loadedEnd = 0
  for (let index = 0; index < count; index++) {
    const start = starts[index]! + skippedBytes
    const end = ends[index]!
    if (wasm === undefined || end - start < WASM_CRC_BYTES_MIN || end - start > SHARED_COPY_BYTES) {
      sums[index] = checksum.crc32c(bytes, start, end) | 0
      loadedEnd = 0
      continue
    }
    if (start < intactStart || end > loadedEnd) {
      loadedStart = start
      loadedEnd = end
      for (let next = index + 1; next < count && ends[next]! > loadedEnd; next++) {
        if (ends[next]! - start > SHARED_COPY_BYTES) break
        loadedEnd = ends[next]!
      }
      wasm.load(bytes, loadedStart, loadedEnd)
    }
    sums[index] = wasm.sum(start - loadedStart, end - start, 0)
    intactStart = end + WASM_CRC_OVERRUN_BYTES
  }
  return sums
}

/** Returns the checksum's WebAssembly instance, if it has created one. */
export function wasmOf(checksum: Checksum): WasmCrc32c | undefined {
  return checksum instanceof WasmChecksum ? checksum.wasm : undefined
}

class PortableChecksum implements Checksum {
  crc32c(bytes: Uint8Array, start: number, end: number, seed: number = 0): number {
    return crc32cOfPackage.buf(bytes.subarray(start, end), seed) >>> 0
  }
}

class WasmChecksum implements Checksum {
  wasm: WasmCrc32c | undefined = undefined
  #bytesUntilWasm: number = WASM_CRC_AFTER_BYTES

  crc32c(bytes: Uint8Array, start: number, end: number, seed: number = 0): number {
    // `subarray` would shorten a range that ends after the array, and the module needs a minimum length.
    const limit = Math.min(end, bytes.length)
    let crc = seed
    let at = start
    while (limit - at >= WASM_CRC_BYTES_MIN) {
      const wasm = this.wasm ?? this.#instantiateIfDue(limit - at)
      if (wasm === undefined) break
      const pieceEnd = Math.min(limit, at + WASM_CRC_BYTES_MAX)
      wasm.load(bytes, at, pieceEnd)
      crc = wasm.sum(0, pieceEnd - at, crc)
      at = pieceEnd
    }
    return (at < limit ? crc32cOfPackage.buf(bytes.subarray(at, limit), crc) : crc) >>> 0
  }

  #instantiateIfDue(inputBytes: number): WasmCrc32c | undefined {
    this.#bytesUntilWasm -= inputBytes
    if (this.#bytesUntilWasm > 0) return undefined
    try {
      this.wasm = new WasmCrc32c()
    } catch {
      // Never try again, because V8 runs several full garbage collections before it gives up on a memory.
      this.#bytesUntilWasm = Infinity
    }
    return this.wasm
  }
}

class NativeChecksum implements Checksum {
  readonly #native: NativeCrc32c

  constructor(native: NativeCrc32c) {
    this.#native = native
  }

  crc32c(bytes: Uint8Array, start: number, end: number, seed: number = 0): number {
    const view = bytes.subarray(start, end)
    return end - start < NATIVE_CRC_BYTES_MIN
      ? crc32cOfPackage.buf(view, seed) >>> 0
      : this.#native(view, seed)
  }
}
