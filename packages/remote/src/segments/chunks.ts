import { constants, type ZstdOptions, zstdDecompressSync } from 'node:zlib'
import { isOutOfMemory } from '@samsa/base'

/** Aiven's plug-in recommends 4 MiB and allows 1 GiB. A reader holds a whole chunk in memory. */
export const CHUNK_BYTES_MAX: number = 64 * 1024 * 1024
/** A segment of 2 GiB has this many chunks of 8 KiB. */
export const CHUNKS_MAX: number = 2 ** 18

/** Has the signature of `zstdDecompress` of `node:zlib`, with a promise. */
export type Decompress = (frame: Uint8Array, options: ZstdOptions) => Promise<Uint8Array>

export const decompressNow: Decompress = async (frame, options) =>
  zstdDecompressSync(frame, options)

/** Limits the output and the decoder's window, whatever sizes a frame declares. */
export function zstdLimitsOf(outputBytesMax: number): ZstdOptions {
  return {
    maxOutputLength: outputBytesMax,
    // With room for the whole output, the decoder needs one pass and its pieces need no joining.
    chunkSize: Math.max(outputBytesMax + 1, constants.Z_MIN_CHUNK),
    params: { [constants.ZSTD_d_windowLogMax]: Math.log2(CHUNK_BYTES_MAX) },
  }
}

/** Decodes the `transformedChunks` of a variable chunk index. Returns undefined unless it has `count` sizes. */
export function decodeChunkSizes(base64: string, count: number): number[] | undefined {
  let bytes
  try {
    bytes = zstdDecompressSync(Buffer.from(base64, 'base64'), zstdLimitsOf(9 + 4 * count))
  } catch (error) {
    if (isOutOfMemory(error)) throw error
    return undefined
  }
  if (bytes.length < 8 || bytes.readInt32BE(0) !== count) return undefined
  const last = bytes.readInt32BE(bytes.length - 4)
  if (count === 1) return bytes.length === 8 ? [last] : undefined
  const width = bytes[8] ?? 0
  if (width < 1 || width > 4 || bytes.length !== 13 + (count - 1) * width) return undefined
  const base = bytes.readInt32BE(4)
  return Array.from({ length: count }, (_, index) =>
    index === count - 1 ? last : base + bytes.readUIntBE(9 + index * width, width),
  )
}
