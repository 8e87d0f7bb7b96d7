import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { BatchTools } from '../../src/record/index.ts'
import { createChecksum, type NativeCrc32c } from '../../src/checksum/index.ts'
import { createCompression } from '../../src/compression/index.ts'

const load = createRequire(import.meta.url)

/** The bytes of the lz4 WebAssembly module, as the broker loads them. */
export function lz4WasmBytes(): Uint8Array {
  return readFileSync(load.resolve('lz4-wasm/lz4_wasm_bg.wasm'))
}

/** The optional native CRC; undefined if it is not installed. */
export function nativeCrc32c(): NativeCrc32c | undefined {
  try {
    return (load('@node-rs/crc32') as { crc32c: NativeCrc32c }).crc32c
  } catch {
    return undefined
  }
}

/** The checksum and compression implementations that a broker uses, with all available accelerators. */
export function newTools(): BatchTools {
  return {
    checksum: createChecksum({ native: nativeCrc32c() }),
    compression: createCompression({ lz4WasmBytes: lz4WasmBytes(), reuseContexts: true }),
  }
}

/** Checksum and compression implementations that use no optional modules or undocumented Node.js APIs. */
export function newPlainTools(): BatchTools {
  return { checksum: createChecksum(), compression: createCompression() }
}
