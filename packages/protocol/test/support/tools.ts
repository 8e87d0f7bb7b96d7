import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { BatchTools } from '../../src/record/index.ts'
import { createChecksum } from '../../src/checksum/index.ts'
import { createCompression } from '../../src/compression/index.ts'

const load = createRequire(import.meta.url)

/** The bytes of the lz4 WebAssembly module, as the broker loads them. */
export function lz4WasmBytes(): Uint8Array {
  return readFileSync(load.resolve('lz4-wasm/lz4_wasm_bg.wasm'))
}

/** The checksum and compression implementations that a broker uses, with all available accelerators. */
export function newTools(): BatchTools {
  return {
    checksum: createChecksum(),
    compression: createCompression({
      lz4WasmBytes: lz4WasmBytes(),
      reuseContexts: true,
      wasmSnappy: true,
    }),
  }
}

/** Checksum and compression implementations that use no optional modules or undocumented Node.js APIs. */
export function newPlainTools(): BatchTools {
  return { checksum: createChecksum({ wasm: false }), compression: createCompression() }
}
