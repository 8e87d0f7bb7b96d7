/**
 * Decrypts RC2 (RFC 2268). Older keytool versions and OpenSSL 1 use it for the certificates in PKCS12 files, and
 * Node.js supports it only with a command-line flag.
 */

const PITABLE =
  'd978f9c419ddb5ed28e9fd794aa0d89dc67e37832b76538e624c6488448bfba2' +
  '179a59f587b34f1361456d8d09817d32bd8f40eb86b77b0bf09521225c6b4e82' +
  '54d66593ce60b21c7356c014a78cf1dc1275ca1f3bbee4d1423dd430a33cb626' +
  '6fbf0eda4669075727f21d9bbc944303f811c7f690ef3ee706c3d52fc8661ed7' +
  '08e8eade8052eef784aa72ac354d6a2a961ad2715a1549744b9fd05e0418a4ec' +
  'c2e0416e0f51cbcc2491af50a1f47039997c3a8523b8b47afc02365b25559731' +
  '2d5dfa98e38a92ae05df2910676cbac9d300e6cfe19ea82c6316013f58e289a9' +
  '0d38341bab33ffb0bb480c5fb9b1cd2ec5f3db47e5a59c770aa62068fe7fc1ad'
const ROTATIONS = [1, 2, 3, 5]

/** Decrypts CBC with PKCS#5 padding; all key bits are effective. Throws if the padding is invalid. */
export function decryptRc2(key: Buffer, iv: Buffer, encrypted: Buffer): Buffer {
  const expanded = expandKey(key)
  const plain = Buffer.from(encrypted)
  const previous = Buffer.concat([iv, encrypted])
  for (let at = 0; at < plain.length; at += 8) {
    decryptBlock(plain.subarray(at, at + 8), expanded)
    plain.writeBigUInt64BE(plain.readBigUInt64BE(at) ^ previous.readBigUInt64BE(at), at)
  }
  const padding = plain.at(-1) ?? 0
  if (padding < 1 || padding > 8) throw new RangeError('invalid padding')
  return plain.subarray(0, -padding)
}

function expandKey(key: Buffer): Buffer {
  const table = Buffer.from(PITABLE, 'hex')
  const bytes = Buffer.concat([key], 128)
  const size = key.length
  const byte = (at: number): number => bytes[at] ?? 0
  for (let at = size; at < 128; at++)
    bytes[at] = table.readUInt8((byte(at - 1) + byte(at - size)) & 0xff)
  bytes[128 - size] = table.readUInt8(byte(128 - size))
  for (let at = 127 - size; at >= 0; at--)
    bytes[at] = table.readUInt8(byte(at + 1) ^ byte(at + size))
  return bytes
}

function decryptBlock(block: Buffer, key: Buffer): void {
  const word = (index: number): number => block.readUInt16LE((index & 3) * 2)
  const put = (index: number, value: number): number =>
    block.writeUInt16LE(value & 0xffff, index * 2)
  for (let round = 15; round >= 0; round--) {
    for (let index = 3; index >= 0; index--) {
      const bits = ROTATIONS[index] ?? 0
      const rotated = (word(index) >> bits) | (word(index) << (16 - bits))
      const mixed = (word(index - 1) & word(index - 2)) + (~word(index - 1) & word(index - 3))
      put(index, rotated - key.readUInt16LE((round * 4 + index) * 2) - mixed)
    }
    if (round !== 11 && round !== 5) continue
    for (let index = 3; index >= 0; index--)
      put(index, word(index) - key.readUInt16LE((word(index - 1) & 63) * 2))
  }
}
