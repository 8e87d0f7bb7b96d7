import { assert, copyBytes } from '@samsa/base'
import type { Lz4BlockCompressor } from './lz4-compressor.ts'

/** The exports of `lz4-wasm` that compression needs. */
interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer }
  compress(resultAt: number, inputAt: number, inputBytes: number): void
  __wbindgen_malloc(bytes: number): number
  __wbindgen_free(at: number, bytes: number): void
  __wbindgen_add_to_stack_pointer(bytes: number): number
}

/** Size of the length prefix that `lz4-wasm` puts before a block. */
const LENGTH_BYTES = 4
const RESULT_BYTES = 16

/**
 * Instantiates the WASM module of the `lz4-wasm` package (`lz4_wasm_bg.wasm`). Only compression is used, because
 * its decompression trusts sizes from the input.
 */
export function instantiateLz4(wasmBytes: Uint8Array): Lz4BlockCompressor {
  const module = new WebAssembly.Module(wasmBytes)
  const instance = new WebAssembly.Instance(module, {
    './lz4_wasm_bg.js': {
      // A stub. The lz4 WebAssembly module calls this import only for decompression errors, and Samsa uses the
      // module only to compress.
      __wbindgen_string_new: () => 0,
    },
  })
  const wasm = instance.exports as unknown as Exports

  return (block) => {
    const resultAt = wasm.__wbindgen_add_to_stack_pointer(-RESULT_BYTES)
    try {
      const inputAt = wasm.__wbindgen_malloc(block.length)
      copyBytes(block, new Uint8Array(wasm.memory.buffer), inputAt)
      // The lz4 module's `compress` function takes ownership of the input buffer and frees it.
      wasm.compress(resultAt, inputAt, block.length)
      const result = new Int32Array(wasm.memory.buffer, resultAt, 2)
      const outputAt = result[0]!
      const outputBytes = result[1]!
      assert(outputBytes > LENGTH_BYTES, 'lz4-wasm returned an empty block')
      const output = new Uint8Array(wasm.memory.buffer, outputAt, outputBytes).slice(LENGTH_BYTES)
      wasm.__wbindgen_free(outputAt, outputBytes)
      return output
    } finally {
      wasm.__wbindgen_add_to_stack_pointer(RESULT_BYTES)
    }
  }
}
