import crc32cOfPackage from 'crc-32/crc32c.js'

/** CRC-32C (Castagnoli), the checksum of record batches, snapshots and some other Kafka files. */
export interface Checksum {
  /**
   * CRC-32C of `bytes[start, end)` as an unsigned 32-bit number. To checksum data in pieces, pass the previous
   * result as `seed`.
   */
  crc32c(bytes: Uint8Array, start: number, end: number, seed?: number): number
}

/** A native CRC-32C, as `@node-rs/crc32` exports it. */
export type NativeCrc32c = (bytes: Uint8Array, seed?: number) => number

export interface ChecksumOptions {
  /** Native implementation for longer inputs. The caller loads it, because this package does no I/O. */
  readonly native?: NativeCrc32c | undefined
}

/**
 * Input length from which the native CRC is faster than JavaScript: the call overhead equals checksumming about 350
 * bytes (docs/adr/0002-checksums.md).
 */
export const NATIVE_CRC_BYTES_MIN = 384

/**
 * Creates a checksum that uses the pure JavaScript package `crc-32`, and the native implementation for long inputs
 * if one is given.
 */
export function createChecksum(options: ChecksumOptions = {}): Checksum {
  const native = options.native
  return native === undefined ? new PortableChecksum() : new NativeChecksum(native)
}

class PortableChecksum implements Checksum {
  crc32c(bytes: Uint8Array, start: number, end: number, seed: number = 0): number {
    return crc32cOfPackage.buf(bytes.subarray(start, end), seed) >>> 0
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
