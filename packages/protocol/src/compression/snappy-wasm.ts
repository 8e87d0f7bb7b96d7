import { copyRange } from '@samsa/base'
import { snappyBlockModule } from '../generated/snappy-block-module.ts'

/**
 * The limit for a block's input and output together. librdkafka compresses a whole batch, of up to 1 MB by default,
 * as one block. Only the pages that have been written to take physical memory.
 */
const BLOCK_BYTES_MAX = 2_097_152
const TAG_ENTRY_BYTES = 8
const INPUT_POSITION = 256 * TAG_ENTRY_BYTES
const SLACK_BYTES = 16
const PAGE_BYTES = 65_536

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number }
  readonly decompress: (from: number, end: number, floor: number, limit: number) => number
}

/**
 * An instance of snappy-block.wat. Its memory holds the table of tags, then the input, then the output. The
 * constructor throws if the runtime has no WebAssembly with SIMD, or cannot reserve the memory.
 */
export class WasmSnappyDecoder {
  readonly #memory: Uint8Array
  readonly #decompress: Exports['decompress']

  constructor() {
    const instance = new WebAssembly.Instance(new WebAssembly.Module(snappyBlockModule), {})
    const { memory, decompress } = instance.exports as unknown as Exports
    // The module's initial page has room for the table and the slack.
    memory.grow(BLOCK_BYTES_MAX / PAGE_BYTES)
    this.#memory = new Uint8Array(memory.buffer)
    this.#decompress = decompress
    for (let tag = 0; tag < 256; tag++) this.#memory.set(describeTag(tag), tag * TAG_ENTRY_BYTES)
  }

  /**
   * Like `decompressSnappyBlock`, but returns false if the block is corrupt, very large or encoded in an unusual way.
   * That function then decides.
   */
  tryDecompress(
    input: Uint8Array,
    start: number,
    end: number,
    output: Uint8Array,
    at: number,
    length: number,
  ): boolean {
    if (end - start + length > BLOCK_BYTES_MAX) return false
    let from = start
    while (input[from++]! >= 0x80);
    copyRange(input, from, end, this.#memory, INPUT_POSITION)
    const inputEnd = INPUT_POSITION + end - from
    const floor = inputEnd + SLACK_BYTES
    if (this.#decompress(INPUT_POSITION, inputEnd, floor, floor + length) === 0) return false
    copyRange(this.#memory, floor, floor + length, output, at)
    return true
  }
}

/** Returns the leading bytes of a tag's entry, whose layout snappy-block.wat describes. */
function describeTag(tag: number): readonly number[] {
  const length = (tag >> 2) + 1
  switch (tag & 3) {
    case 0:
      return length <= 60 ? [length, 1 + length, 0, 0, 0, 0, -1] : [0, length - 59, 0, 0, 0, 0, -1]
    case 1:
      return [4 + ((tag >> 2) & 7), 2, 0xff, 0, 0, tag >> 5]
    case 2:
      return [length, 3, 0xff, 0xff]
    default:
      return []
  }
}
