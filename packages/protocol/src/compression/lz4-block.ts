import { assert, copyRange } from '@samsa/base'
import { lz4BlockModule } from '../generated/lz4-block-module.ts'
import { CODEC_LZ4 } from './codec.ts'
import { CorruptCompressedDataError } from './errors.ts'

/** Maximum distance of an LZ4 back-reference. With linked blocks it can reach into earlier blocks. */
export const LZ4_HISTORY_BYTES = 65_536
/** Spare space after a buffer, because the lz4 decoder may write up to 17 bytes past the end of what it copies. */
const SLACK_BYTES = 32
const PAGE_BYTES = 65_536

/** Error messages for the negative return values of lz4-block.wat, starting with −1. */
const REASONS: readonly string[] = [
  'a block ends before its last literals',
  'a block ends inside a length field',
  'a block ends inside literals',
  'a block is larger than its frame allows',
  'a block ends inside an offset field',
  'a back-reference points before the start of the output',
  'a back-reference is too close to the end of a block, which Kafka clients cannot read',
]

interface Exports {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number }
  readonly decompress: (
    from: number,
    end: number,
    floor: number,
    to: number,
    limit: number,
    checksEnd: number,
  ) => number
}

/**
 * Decompresses LZ4 blocks inside a WebAssembly memory, so that malformed input cannot affect anything outside it.
 * The memory holds earlier output (for back-references), then the current output, then the input.
 */
export class Lz4BlockDecoder {
  /** Output buffer with room for `LZ4_HISTORY_BYTES` plus one block; valid for the decoder's lifetime. */
  readonly output: Uint8Array
  readonly blockBytesMax: number
  readonly #inputAt: number
  readonly #memory: Uint8Array
  readonly #decompress: Exports['decompress']

  constructor(module: object, blockBytesMax: number) {
    const instance = new WebAssembly.Instance(module, {})
    const { memory, decompress } = instance.exports as unknown as Exports
    const outputBytes = LZ4_HISTORY_BYTES + blockBytesMax
    this.#inputAt = outputBytes + SLACK_BYTES
    const bytes = this.#inputAt + blockBytesMax + SLACK_BYTES
    const missing = bytes - memory.buffer.byteLength
    if (missing > 0) memory.grow(Math.ceil(missing / PAGE_BYTES))
    this.#memory = new Uint8Array(memory.buffer)
    this.output = this.#memory.subarray(0, outputBytes)
    this.blockBytesMax = blockBytesMax
    this.#decompress = decompress
  }

  /**
   * Decompresses the LZ4 block in `input[start, end)` to the given position in the output buffer, and returns the
   * end position. Writes at most `outputBytesMax` bytes. Back-references may reach to the start of the output
   * buffer. For `checksEnd`, see `DecodingRules.checksLz4BlockEnd`. Throws `CorruptCompressedDataError`.
   */
  decompress(
    input: Uint8Array,
    start: number,
    end: number,
    at: number,
    outputBytesMax: number,
    checksEnd: boolean = false,
  ): number {
    assert(end - start <= this.blockBytesMax, "an lz4 block must fit in the decoder's input buffer")
    assert(
      at + outputBytesMax <= this.output.length,
      "a decompressed lz4 block must fit in the decoder's output buffer",
    )
    const inputAt = this.#inputAt
    copyRange(input, start, end, this.#memory, inputAt)
    const inputEnd = inputAt + end - start
    const outputEnd = this.#decompress(inputAt, inputEnd, 0, at, at + outputBytesMax, +checksEnd)
    if (outputEnd >= 0) return outputEnd
    throw new CorruptCompressedDataError(CODEC_LZ4, REASONS[-outputEnd - 1]!)
  }
}

/**
 * Pool with one idle decoder for each of the four LZ4 block sizes. Java clients and librdkafka use 64 KiB blocks,
 * but Go clients use 4 MiB even for a few records. Creating a 4 MiB decoder takes 30 times as long as decompressing
 * such a small batch. An idle decoder uses physical memory only for the pages that it has written to.
 */
export class Lz4BlockDecoders {
  #module: object | undefined = undefined
  readonly #idle = new Map<number, Lz4BlockDecoder>()

  take(blockBytesMax: number): Lz4BlockDecoder {
    const decoder = this.peek(blockBytesMax)
    this.#idle.delete(blockBytesMax)
    return decoder
  }

  /** Returns a decoder that stays in the pool, so the next user of the pool overwrites its output. */
  peek(blockBytesMax: number): Lz4BlockDecoder {
    const idle = this.#idle.get(blockBytesMax)
    if (idle !== undefined) return idle
    this.#module ??= new WebAssembly.Module(lz4BlockModule)
    const decoder = new Lz4BlockDecoder(this.#module, blockBytesMax)
    this.giveBack(decoder)
    return decoder
  }

  giveBack(decoder: Lz4BlockDecoder): void {
    this.#idle.set(decoder.blockBytesMax, decoder)
  }
}
