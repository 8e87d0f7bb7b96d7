import { copyBytes } from '@samsa/base'
import { CODEC_SNAPPY } from './codec.ts'
import { CorruptCompressedDataError } from './errors.ts'

/**
 * Compresses and decompresses raw snappy blocks, as google/snappy's format description defines them. All accesses
 * are bounds-checked.
 */

/** Upper bound on snappy's expansion: at best, three bytes encode a copy of 64. */
const expansionMax = (compressedBytes: number): number => Math.floor((compressedBytes * 64) / 3)

const corrupt = (why: string): CorruptCompressedDataError =>
  new CorruptCompressedDataError(CODEC_SNAPPY, why)

/**
 * Returns the declared decompressed length of the block in `input[start, end)`. It is checked against the maximum
 * expansion, so it is safe to allocate.
 */
export function snappyLength(input: Uint8Array, start: number, end: number): number {
  let length = 0
  let factor = 1
  let at = start
  for (;;) {
    if (at === end) throw corrupt('a block ends inside its length field')
    const byte = input[at++]!
    length += (byte & 0x7f) * factor
    if (byte < 0x80) break
    if (at - start === 5) throw corrupt('the length field of a block is too long')
    factor *= 128
  }
  if (length > expansionMax(end - at)) {
    throw corrupt(
      `a block of ${end - start} bytes cannot decompress to the declared ${length} bytes`,
    )
  }
  return length
}

/**
 * Decompresses one snappy block to the given position in the output buffer. The decompressed length must come from
 * `snappyLength`.
 */
export function decompressSnappyBlock(
  input: Uint8Array,
  start: number,
  end: number,
  output: Uint8Array,
  at: number,
  length: number,
): void {
  const limit = at + length
  let from = start
  while (input[from]! >= 0x80) from++
  from++
  let to = at
  while (from < end) {
    const tag = input[from++]!
    let copied: number
    let offset: number
    switch (tag & 3) {
      case 0: {
        copied = tag >> 2
        if (copied >= 60) {
          const lengthBytes = copied - 59
          if (end - from < lengthBytes) throw corrupt('a block ends inside the length of a literal')
          copied = readLittle(input, from, lengthBytes)
          from += lengthBytes
        }
        copied++
        if (copied > end - from || copied > limit - to) throw corrupt('a literal is too long')
        if (copied <= 16)
          for (let byte = 0; byte < copied; byte++) output[to + byte] = input[from + byte]!
        else copyBytes(input.subarray(from, from + copied), output, to)
        from += copied
        to += copied
        continue
      }
      case 1:
        if (from >= end) throw corrupt('a block ends inside the offset of a back-reference')
        copied = 4 + ((tag >> 2) & 7)
        offset = ((tag >> 5) << 8) | input[from++]!
        break
      case 2:
        if (end - from < 2) throw corrupt('a block ends inside the offset of a back-reference')
        copied = 1 + (tag >> 2)
        offset = input[from]! | (input[from + 1]! << 8)
        from += 2
        break
      default:
        if (end - from < 4) throw corrupt('a block ends inside the offset of a back-reference')
        copied = 1 + (tag >> 2)
        offset = readLittle(input, from, 4)
        from += 4
    }
    if (offset === 0 || offset > to - at)
      throw corrupt('a back-reference points before the start of the output')
    if (copied > limit - to) throw corrupt('a back-reference in the snappy data is too long')
    // Copy byte by byte, because an overlapping source and target encode a repetition.
    for (let source = to - offset, last = to + copied; to < last;) output[to++] = output[source++]!
  }
  if (to !== limit) throw corrupt(`a block declares ${length} bytes but decompresses to ${to - at}`)
}

function readLittle(bytes: Uint8Array, at: number, count: number): number {
  let value = 0
  for (let byte = count - 1; byte >= 0; byte--) value = value * 256 + bytes[at + byte]!
  return value
}

/** A snappy block is compressed in fragments of 64 KiB, so that back-reference offsets fit in two bytes. */
const FRAGMENT_BYTES_MAX = 65_536
const TABLE_BITS = 14
/** The compressor does not search for matches within this many bytes of the end. */
const MARGIN_BYTES = 15

/** Maximum compressed size of `length` input bytes. */
export const snappyBound = (length: number): number => 32 + length + Math.floor(length / 6)

/** Compresses snappy blocks, reusing one hash table allocation. */
export class SnappyBlockCompressor {
  readonly #table: Uint16Array = new Uint16Array(1 << TABLE_BITS)

  /** Compresses `input[start, end)` as one snappy block and returns the position after it in the output buffer. */
  compress(input: Uint8Array, start: number, end: number, output: Uint8Array, at: number): number {
    let to = at
    let length = end - start
    for (; length >= 0x80; length >>>= 7) output[to++] = (length & 0x7f) | 0x80
    output[to++] = length
    for (let from = start; from < end; from += FRAGMENT_BYTES_MAX) {
      to = this.#fragment(input, from, Math.min(end, from + FRAGMENT_BYTES_MAX), output, to)
    }
    return to
  }

  /**
   * Compresses with greedy matching: a hash table finds the previous occurrence of each four bytes. The search
   * skips further ahead while nothing matches, so incompressible data is cheap. Positions are relative to the 64
   * KiB fragment being compressed.
   */
  #fragment(input: Uint8Array, start: number, end: number, output: Uint8Array, at: number): number {
    const table = this.#table.fill(0)
    let to = at
    let literal = start
    let from = start + 1
    const limit = end - MARGIN_BYTES
    while (from < limit) {
      let skip = 32
      let candidate = start
      let word = 0
      for (; ; from += skip++ >> 5) {
        if (from >= limit) return emitLiteral(input, literal, end, output, to)
        word = readWord(input, from)
        const slot = Math.imul(word, 0x1e35a7bd) >>> (32 - TABLE_BITS)
        candidate = start + table[slot]!
        table[slot] = from - start
        if (candidate < from && readWord(input, candidate) === word) break
      }
      if (literal < from) to = emitLiteral(input, literal, from, output, to)
      const offset = from - candidate
      let matched = 4
      while (from + matched < end && input[candidate + matched] === input[from + matched]) matched++
      to = emitCopy(output, to, offset, matched)
      from += matched
      literal = from
    }
    return literal < end ? emitLiteral(input, literal, end, output, to) : to
  }
}

const readWord = (bytes: Uint8Array, at: number): number =>
  bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)

function emitLiteral(
  input: Uint8Array,
  start: number,
  end: number,
  output: Uint8Array,
  at: number,
): number {
  const last = end - start - 1
  let to = at
  if (last < 60) {
    output[to++] = last << 2
  } else if (last < 256) {
    output[to++] = 60 << 2
    output[to++] = last
  } else {
    output[to++] = 61 << 2
    output[to++] = last & 0xff
    output[to++] = last >> 8
  }
  copyBytes(input.subarray(start, end), output, to)
  return to + last + 1
}

function emitCopy(output: Uint8Array, at: number, offset: number, length: number): number {
  let to = at
  let left = length
  // A snappy copy element covers at most 64 bytes. Emit one of 60 instead if the remainder would otherwise be below
  // the 4-byte minimum.
  while (left >= 68) {
    to = emitLongCopy(output, to, offset, 64)
    left -= 64
  }
  if (left > 64) {
    to = emitLongCopy(output, to, offset, 60)
    left -= 60
  }
  if (left >= 12 || offset >= 2048) return emitLongCopy(output, to, offset, left)
  output[to++] = 1 | ((left - 4) << 2) | ((offset >> 8) << 5)
  output[to++] = offset & 0xff
  return to
}

function emitLongCopy(output: Uint8Array, at: number, offset: number, length: number): number {
  output[at] = 2 | ((length - 1) << 2)
  output[at + 1] = offset & 0xff
  output[at + 2] = offset >> 8
  return at + 3
}
