/**
 * Returns the bytes that Java produces by decoding `bytes` as UTF-8 and encoding them again: each malformed
 * sequence becomes U+FFFD. WHATWG decoders differ only for an encoded lone surrogate, which is one malformed
 * sequence in Java but two or three for them.
 */
export function reencodeUtf8LikeJava(bytes: Uint8Array): Uint8Array {
  if (bytes.every((byte) => byte < 0x80)) return bytes
  const prepared: number[] = []
  for (let at = 0; at < bytes.length; at++) {
    prepared.push(bytes[at]!)
    if (bytes[at] !== 0xed || !isSurrogateByte(bytes[at + 1])) continue
    prepared.splice(-1, 1, ...REPLACEMENT)
    at += isContinuation(bytes[at + 2]) ? 2 : 1
  }
  return Buffer.from(Buffer.from(prepared).toString('utf8'))
}

const REPLACEMENT: readonly number[] = [0xef, 0xbf, 0xbd]

const isSurrogateByte = (byte: number | undefined): boolean =>
  byte !== undefined && byte >= 0xa0 && byte <= 0xbf

const isContinuation = (byte: number | undefined): boolean =>
  byte !== undefined && (byte & 0xc0) === 0x80
