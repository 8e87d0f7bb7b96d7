import { copyBytes } from '@samsa/base'
import { Xxh32, xxh32 } from '../checksum/xxh32.ts'
import { CODEC_LZ4 } from './codec.ts'
import { CorruptCompressedDataError } from './errors.ts'
import { LZ4_HISTORY_BYTES, type Lz4BlockDecoder, type Lz4BlockDecoders } from './lz4-block.ts'
import { type DecodingRules, KAFKA_RULES } from './rules.ts'
import { ChunkSource } from './source.ts'

const MAGIC = 0x184d2204
const VERSION = 1
const BLOCK_STORED = 0x8000_0000
/** The smallest block size that a frame can declare, so every frame allows this much. */
const SMALL_BLOCK_BYTES = 65_536

interface Header {
  readonly blockBytesMax: number
  readonly isLinked: boolean
  readonly hasBlockChecksums: boolean
  readonly hasContentChecksum: boolean
  readonly contentBytes: number | undefined
  readonly end: number
}

/** Reads an LZ4 frame (format 1.6.2) block by block. Bytes after the end mark are ignored, as in Apache Kafka. */
export class Lz4Source extends ChunkSource {
  readonly #input: Uint8Array
  readonly #rules: DecodingRules
  readonly #contentHash: Xxh32 | undefined
  #header: Header | undefined = undefined
  #position = 0
  #isEnded = false
  readonly #decoders: Lz4BlockDecoders
  #decoder: Lz4BlockDecoder | undefined = undefined
  /**
   * Where the previous lz4 block ends in the decoder's output. With linked blocks, the next block may refer back
   * into it.
   */
  #historyEnd = 0

  constructor(
    input: Uint8Array,
    outputBytesMax: number,
    rules: DecodingRules,
    decoders: Lz4BlockDecoders,
  ) {
    super(CODEC_LZ4, outputBytesMax)
    this.#input = input
    this.#rules = rules
    this.#contentHash = rules.checksLz4Content ? new Xxh32() : undefined
    this.#decoders = decoders
  }

  advance(): boolean {
    if (this.#isEnded) return false
    const header = (this.#header ??= this.#begin())
    for (;;) {
      const start = this.#position + 4
      if (start > this.#input.length) throw corrupt('the end mark is missing')
      const size = readLittle32(this.#input, this.#position) >>> 0
      const blockBytes = size % BLOCK_STORED
      if (blockBytes === 0) {
        this.#end(header, start)
        return false
      }
      if (blockBytes > header.blockBytesMax)
        throw corrupt(`invalid block size of ${blockBytes} bytes`)
      const end = start + blockBytes
      if (end > this.#input.length) throw corrupt('a block is truncated')
      this.#position = end
      if (header.hasBlockChecksums) this.#checkBlock(start, end)
      if (this.#block(header, start, end, size >= BLOCK_STORED)) return true
    }
  }

  #begin(): Header {
    const header = readHeader(this.#input, 0, this.#input.length, this.#rules)
    this.#position = header.end
    return header
  }

  #checkBlock(start: number, end: number): void {
    if (this.#input.length - end < 4) throw corrupt('a block checksum is truncated')
    const stored = readLittle32(this.#input, end) >>> 0
    if (xxh32(this.#input, start, end) !== stored) throw corrupt('block checksum mismatch')
    this.#position = end + 4
  }

  #block(header: Header, start: number, end: number, isStored: boolean): boolean {
    if (isStored && !header.isLinked) return this.#emit(this.#input, start, end)
    const decoder = (this.#decoder ??= this.#decoders.take(header.blockBytesMax))
    const { output } = decoder
    const at = header.isLinked ? this.#keepHistory(output) : 0
    let blockEnd = at + end - start
    if (isStored) copyBytes(this.#input.subarray(start, end), output, at)
    else {
      const checksEnd = this.#rules.checksLz4BlockEnd
      blockEnd = decoder.decompress(this.#input, start, end, at, header.blockBytesMax, checksEnd)
    }
    this.#historyEnd = blockEnd
    return this.#emit(output, at, blockEnd)
  }

  /**
   * Moves the last 64 KiB of output to the front of the buffer, because later back-references can still reach it.
   * Returns the position at which to continue writing.
   */
  #keepHistory(output: Uint8Array): number {
    const end = this.#historyEnd
    if (end <= LZ4_HISTORY_BYTES) return end
    output.copyWithin(0, end - LZ4_HISTORY_BYTES, end)
    return LZ4_HISTORY_BYTES
  }

  /** Outputs a range of the buffer as the next decompressed chunk; returns false if the range is empty. */
  #emit(bytes: Uint8Array, start: number, end: number): boolean {
    if (start === end) return false
    this.#contentHash?.update(bytes, start, end)
    this.produce(start === 0 ? bytes : bytes.subarray(start), end - start)
    return true
  }

  #end(header: Header, at: number): void {
    this.#isEnded = true
    if (header.hasContentChecksum && this.#input.length - at < 4) {
      throw corrupt('the content checksum is truncated')
    }
    if (this.#contentHash === undefined) return
    if (header.hasContentChecksum) {
      const stored = readLittle32(this.#input, at) >>> 0
      if (this.#contentHash.digest() !== stored) throw corrupt('content checksum mismatch')
    }
    if (header.contentBytes !== undefined && header.contentBytes !== this.producedBytes) {
      throw corrupt(
        `decompressed to ${this.producedBytes} bytes, but the header declares ${header.contentBytes}`,
      )
    }
  }

  close(): void {
    this.#isEnded = true
    if (this.#decoder !== undefined) this.#decoders.giveBack(this.#decoder)
    this.#decoder = undefined
  }
}

/** The bytes `bytes[start, end)`. */
export interface ByteRange {
  readonly bytes: Uint8Array
  readonly start: number
  readonly end: number
}

/** See `Compression.readSmallLz4`. */
export function readSmallLz4(
  input: Uint8Array,
  frameStart: number,
  frameEnd: number,
  decoders: Lz4BlockDecoders,
): ByteRange | undefined {
  try {
    const header = readHeader(input, frameStart, frameEnd, KAFKA_RULES)
    const start = header.end + 4
    const size = readLittle32(input, header.end)
    const end = start + (size & ~BLOCK_STORED)
    const isOnlyBlock =
      end + (header.hasContentChecksum ? 8 : 4) === frameEnd && readLittle32(input, end) === 0
    if (!isOnlyBlock || header.hasBlockChecksums) return undefined
    if (end === start || end - start > SMALL_BLOCK_BYTES) return undefined
    if ((size & BLOCK_STORED) !== 0) return { bytes: input, start, end }
    const decoder = decoders.peek(SMALL_BLOCK_BYTES)
    const checksEnd = KAFKA_RULES.checksLz4BlockEnd
    const outputEnd = decoder.decompress(input, start, end, 0, SMALL_BLOCK_BYTES, checksEnd)
    return { bytes: decoder.output, start: 0, end: outputEnd }
  } catch (error) {
    if (error instanceof CorruptCompressedDataError) return undefined
    throw error
  }
}

function readHeader(
  input: Uint8Array,
  start: number,
  frameEnd: number,
  rules: DecodingRules,
): Header {
  if (frameEnd - start < 6) throw corrupt('the header is incomplete')
  if (readLittle32(input, start) !== MAGIC) throw corrupt('invalid magic number')
  const flags = input[start + 4]!
  const descriptor = input[start + 5]!
  if (flags >> 6 !== VERSION) throw corrupt(`unknown frame version ${flags >> 6}`)
  const isLinked = (flags & 0x20) === 0
  if (isLinked && !rules.acceptsLz4LinkedBlocks) {
    throw corrupt('the frame uses linked blocks, which Kafka clients cannot read')
  }
  if ((flags & 0x03) !== 0 || (descriptor & 0x8f) !== 0) throw corrupt('a reserved bit is set')
  const blockSize = descriptor >> 4
  if (blockSize < 4) throw corrupt(`unknown block size code ${blockSize}`)
  const hasContentSize = (flags & 0x08) !== 0
  const end = start + 6 + (hasContentSize ? 8 : 0) + 1
  if (frameEnd < end) throw corrupt('the header is truncated')
  if (
    rules.checksLz4Header &&
    ((xxh32(input, start + 4, end - 1) >>> 8) & 0xff) !== input[end - 1]
  ) {
    throw corrupt('header checksum mismatch')
  }
  return {
    blockBytesMax: 1 << (8 + 2 * blockSize),
    isLinked,
    hasBlockChecksums: (flags & 0x10) !== 0,
    hasContentChecksum: (flags & 0x04) !== 0,
    contentBytes: hasContentSize
      ? (readLittle32(input, start + 6) >>> 0) +
        (readLittle32(input, start + 10) >>> 0) * 0x1_0000_0000
      : undefined,
    end,
  }
}

const readLittle32 = (bytes: Uint8Array, at: number): number =>
  bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)

const corrupt = (why: string): CorruptCompressedDataError =>
  new CorruptCompressedDataError(CODEC_LZ4, why)
