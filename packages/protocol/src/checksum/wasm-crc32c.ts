import { copyRange } from '@samsa/base'
import { crc32cModule } from '../generated/crc32c-module.ts'

/** The shortest input for WebAssembly (docs/adr/0002-checksums.md). */
export const WASM_CRC_BYTES_MIN = 32

/** The module overwrites this many bytes after an input. */
export const WASM_CRC_OVERRUN_BYTES = 15

/** The longest input of one call. A piece of this size is still in the CPU's caches after it has been copied. */
export const WASM_CRC_BYTES_MAX = 32_768

/** Position of the input in the module's memory; see crc32c.wat. */
const INPUT_POSITION = 17_408

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer }
  readonly crc32c: (start: number, length: number, seed: number) => number
}

/** Whether this runtime has WebAssembly with SIMD. `node --jitless` has no WebAssembly. */
export function supportsWasmCrc32c(): boolean {
  return typeof WebAssembly === 'object' && WebAssembly.validate(crc32cModule)
}

/** An instance of crc32c.wat. The constructor throws if the runtime lacks SIMD or cannot reserve the memory. */
export class WasmCrc32c {
  /** The loaded bytes, which the caller may change before it sums them. */
  readonly input: Uint8Array
  readonly inputView: DataView
  readonly #crc32c: Exports['crc32c']

  constructor() {
    const instance = new WebAssembly.Instance(new WebAssembly.Module(crc32cModule), {})
    const { memory, crc32c } = instance.exports as unknown as Exports
    this.input = new Uint8Array(memory.buffer, INPUT_POSITION)
    this.inputView = new DataView(memory.buffer, INPUT_POSITION)
    this.#crc32c = crc32c
  }

  /** Copies at most `WASM_CRC_BYTES_MAX` bytes into the module. */
  load(bytes: Uint8Array, start: number, end: number): void {
    copyRange(bytes, start, end, this.input, 0)
  }

  /**
   * Returns the signed CRC of at least `WASM_CRC_BYTES_MIN` of the loaded bytes, continuing from `seed`. Destroys the
   * loaded bytes up to `WASM_CRC_OVERRUN_BYTES` after this range.
   */
  sum(position: number, sizeBytes: number, seed: number): number {
    return this.#crc32c(INPUT_POSITION + position, sizeBytes, seed)
  }
}
