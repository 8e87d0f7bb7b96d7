import { CODEC_GZIP, CODEC_LZ4, CODEC_NONE, CODEC_SNAPPY, CODEC_ZSTD } from './codec.ts'
import { DecoderPool } from './decoder-pool.ts'
import { UnknownCodecError } from './errors.ts'
import { compressGzip, GzipSource } from './gzip.ts'
import { Lz4BlockDecoders } from './lz4-block.ts'
import { compressLz4, type Lz4BlockCompressor } from './lz4-compressor.ts'
import { type ByteRange, Lz4Source, readSmallLz4 } from './lz4-frame.ts'
import { instantiateLz4 } from './lz4-wasm.ts'
import { type DecodingRules, FORMAT_RULES } from './rules.ts'
import { ScratchBufferPool } from './scratch.ts'
import { WasmSnappyDecoder } from './snappy-wasm.ts'
import { SnappyCompressor, SnappySource } from './snappy.ts'
import { type ChunkSource, collect } from './source.ts'
import { compressZstd, ZstdSource } from './zstd.ts'

/**
 * One interface for all compression codecs of record batches. Each thread needs its own instance. When streaming,
 * the caller owns the decompressed chunks and the decoder until it calls `close`.
 */
export interface Compression {
  /**
   * Compresses as Java clients do: gzip, snappy in snappy-java's framing, lz4 frames of 64 KiB blocks, or zstd.
   * `level` applies to gzip (1–9, −1) and zstd (−131072–22) and defaults to the codec's default; lz4 has only one
   * level. Throws `UnknownCodecError`.
   */
  compress(codec: number, bytes: Uint8Array, level?: number): Uint8Array
  /**
   * Decompresses all of `bytes`, up to `outputBytesMax`. Throws `CompressionError`, or `RangeError` if an allocation
   * fails. Rejecting a decompression bomb takes less than 16 MiB of memory, regardless of the limit; without context
   * reuse, gzip and zstd may take as much as the limit. For codec none the result aliases `bytes`.
   */
  decompress(
    codec: number,
    bytes: Uint8Array,
    outputBytesMax: number,
    rules?: DecodingRules,
  ): Uint8Array
  /** Streaming version of `decompress`; the caller closes the source. Not available for codec none. */
  open(codec: number, bytes: Uint8Array, outputBytesMax: number, rules?: DecodingRules): ChunkSource
  /**
   * Returns the content of the lz4 frame in `bytes[start, end)` without the objects of a stream, if it is one block of
   * at most 64 KiB that `KAFKA_RULES` accept. Otherwise returns undefined, and `open` must decide. The result is valid
   * until the next decompression.
   */
  readSmallLz4(bytes: Uint8Array, start: number, end: number): ByteRange | undefined
  /** Reports which compression implementations are in use, for the startup log line. */
  describe(): CompressionDescription
}

export interface CompressionDescription {
  /** Whether gzip and zstd reuse their native contexts across batches. */
  readonly reusesGzipContext: boolean
  readonly reusesZstdContext: boolean
  /** If false, lz4 frames are written with uncompressed blocks. */
  readonly compressesLz4: boolean
}

export interface CompressionOptions {
  /** Contents of `lz4_wasm_bg.wasm` from the `lz4-wasm` package, loaded by the caller. */
  readonly lz4WasmBytes?: Uint8Array | undefined
  /**
   * Whether native zlib and zstd contexts may be reused through undocumented Node handles. Set only for tested Node
   * versions; a self-test still runs before first use.
   */
  readonly reuseContexts?: boolean | undefined
  /** Whether snappy may be decompressed in WebAssembly, which reserves gigabytes of address space. Default false. */
  readonly wasmSnappy?: boolean | undefined
}

/** Creates the compression codecs. Each thread must create its own instance. */
export function createCompression(options: CompressionOptions = {}): Compression {
  return new Codecs(options)
}

class Codecs implements Compression {
  readonly #pool: DecoderPool
  readonly #scratch = new ScratchBufferPool()
  readonly #snappy = new SnappyCompressor()
  readonly #lz4WasmBytes: Uint8Array | undefined
  /**
   * The lz4 compressor. It is created on first use, because compiling its WebAssembly module would slow down
   * startup.
   */
  #lz4: Lz4BlockCompressor | undefined = undefined
  readonly #lz4Decoders = new Lz4BlockDecoders()
  #wasmSnappy: WasmSnappyDecoder | undefined = undefined
  #shouldLoadWasmSnappy: boolean

  constructor(options: CompressionOptions) {
    this.#pool = new DecoderPool(options.reuseContexts ?? false)
    this.#lz4WasmBytes = options.lz4WasmBytes
    this.#shouldLoadWasmSnappy = options.wasmSnappy ?? false
  }

  compress(codec: number, bytes: Uint8Array, level?: number): Uint8Array {
    switch (codec) {
      case CODEC_NONE:
        return bytes
      case CODEC_GZIP:
        return compressGzip(bytes, level)
      case CODEC_SNAPPY:
        return this.#snappy.compress(bytes)
      case CODEC_LZ4:
        return compressLz4(bytes, this.#lz4Compressor())
      case CODEC_ZSTD:
        return compressZstd(bytes, level)
      default:
        throw new UnknownCodecError(codec)
    }
  }

  #lz4Compressor(): Lz4BlockCompressor | undefined {
    if (this.#lz4WasmBytes !== undefined) this.#lz4 ??= instantiateLz4(this.#lz4WasmBytes)
    return this.#lz4
  }

  decompress(
    codec: number,
    bytes: Uint8Array,
    outputBytesMax: number,
    rules?: DecodingRules,
  ): Uint8Array {
    if (codec === CODEC_NONE) return bytes
    return collect(() => this.open(codec, bytes, outputBytesMax, rules))
  }

  open(
    codec: number,
    bytes: Uint8Array,
    outputBytesMax: number,
    rules: DecodingRules = FORMAT_RULES,
  ): ChunkSource {
    switch (codec) {
      case CODEC_GZIP:
        return new GzipSource(bytes, outputBytesMax, rules, this.#pool)
      case CODEC_SNAPPY:
        return new SnappySource(bytes, outputBytesMax, this.#scratch, this.#loadWasmSnappy())
      case CODEC_LZ4:
        return new Lz4Source(bytes, outputBytesMax, rules, this.#lz4Decoders)
      case CODEC_ZSTD:
        return new ZstdSource(bytes, outputBytesMax, rules, this.#pool)
      default:
        throw new UnknownCodecError(codec)
    }
  }

  readSmallLz4(bytes: Uint8Array, start: number, end: number): ByteRange | undefined {
    return readSmallLz4(bytes, start, end, this.#lz4Decoders)
  }

  #loadWasmSnappy(): WasmSnappyDecoder | undefined {
    if (this.#shouldLoadWasmSnappy) {
      this.#shouldLoadWasmSnappy = false
      try {
        this.#wasmSnappy = new WasmSnappyDecoder()
      } catch {
        // The decoder in JavaScript reads the same blocks, only more slowly.
      }
    }
    return this.#wasmSnappy
  }

  describe(): CompressionDescription {
    return {
      reusesGzipContext: this.#pool.isReusing('deflate'),
      reusesZstdContext: this.#pool.isReusing('zstd'),
      compressesLz4: this.#lz4WasmBytes !== undefined,
    }
  }
}
