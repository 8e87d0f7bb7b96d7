import { crc32 } from 'node:zlib'
import { tryParseObject } from '@samsa/base'

const VERSION = 1

/** Encodes a value with a checksum, because one flipped digit in an offset would still be valid JSON. */
export function encodeCheckedJson(content: unknown): Uint8Array {
  const checksum = crc32(JSON.stringify(content))
  return Buffer.from(`${JSON.stringify({ version: VERSION, crc32: checksum, content })}\n`)
}

export function decodeCheckedJson(bytes: Uint8Array): { content: unknown } | 'corrupt' | 'newer' {
  const { version, crc32: checksum, content } = tryParseObject(Buffer.from(bytes).toString()) ?? {}
  if (typeof version === 'number' && version > VERSION) return 'newer'
  const isIntact =
    version === VERSION && content !== undefined && checksum === crc32(JSON.stringify(content))
  return isIntact ? { content } : 'corrupt'
}
