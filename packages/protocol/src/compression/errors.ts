import { BrokerError } from '@samsa/base'
import { codecName } from './codec.ts'

/** Base class of the decompression errors that the data causes. */
export abstract class CompressionError extends BrokerError {}

/** The data is invalid for the codec: truncated, corrupted, or compressed with another codec. */
export class CorruptCompressedDataError extends CompressionError {
  override readonly name = 'CorruptCompressedDataError'
  readonly code = 'COMPRESSION_CORRUPT'

  constructor(codec: number, why: string, options?: ErrorOptions) {
    super(
      `${codecName(codec)} data cannot be decompressed: ${why}. Compress the data again and resend it.`,
      options,
    )
  }
}

/** The output exceeds the caller's limit. Decompression stopped before allocating the memory. */
export class DecompressedTooLargeError extends CompressionError {
  override readonly name = 'DecompressedTooLargeError'
  readonly code = 'COMPRESSION_OUTPUT_TOO_LARGE'
  readonly outputBytesMax: number

  constructor(codec: number, outputBytesMax: number) {
    super(
      `${codecName(codec)} data decompresses to more than ${outputBytesMax} bytes: send smaller batches.`,
    )
    this.outputBytesMax = outputBytesMax
  }
}

/** The compression codec ID is unknown (5 to 7), or is 0 (uncompressed) where a codec is required. */
export class UnknownCodecError extends CompressionError {
  override readonly name = 'UnknownCodecError'
  readonly code = 'COMPRESSION_CODEC_UNKNOWN'

  constructor(codec: number) {
    super(
      `unknown compression codec ${codec}: use 1 (gzip), 2 (snappy), 3 (lz4) or 4 (zstd), or send uncompressed.`,
    )
  }
}

/**
 * The gzip or zstd decoder failed to allocate memory. Like any failed allocation, this is no `BrokerError`: the data may
 * be valid, so a reader must not skip it.
 */
export class DecoderOutOfMemoryError extends RangeError {
  override readonly name = 'DecoderOutOfMemoryError'

  constructor(codec: number, options: ErrorOptions) {
    super(
      `not enough memory to decompress ${codecName(codec)} data: retry, or give the process more memory.`,
      options,
    )
  }
}
