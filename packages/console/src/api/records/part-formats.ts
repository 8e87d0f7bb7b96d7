/** Reads a key or a value that has no schema. */
import { isUtf8 } from 'node:buffer'
import { shortenFloat } from '@samsa/serde'

/** Small binary numbers are valid UTF-8 too, so control characters other than whitespace and ESC mean binary. */
export function isText(bytes: Uint8Array): boolean {
  const end = Math.min(bytes.length, 1024)
  for (let at = 0; at < end; at++) {
    const byte = bytes[at]!
    if (byte < 9 || (byte > 13 && byte < 32 && byte !== 27)) return false
  }
  return isUtf8(bytes)
}

export function formatUuid(bytes: Buffer): string {
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

/** The readers of each format, by the number of bytes. */
export const fixedFormats: Readonly<
  Record<'integer' | 'float' | 'uuid', Record<number, (bytes: Buffer) => number | bigint | string>>
> = {
  integer: {
    2: (bytes) => bytes.readInt16BE(),
    4: (bytes) => bytes.readInt32BE(),
    8: (bytes) => bytes.readBigInt64BE(),
  },
  float: { 4: (bytes) => shortenFloat(bytes.readFloatBE()), 8: (bytes) => bytes.readDoubleBE() },
  uuid: { 16: formatUuid },
}
