/** Types for the CRC-32C module of the `crc-32` package, which ships types only for CRC-32. */
declare module 'crc-32/crc32c.js' {
  const crc32c: {
    /** CRC-32C as a signed number. To checksum data in pieces, pass the previous result as `seed`. */
    buf(bytes: Uint8Array, seed?: number): number
  }
  export default crc32c
}
