import { expect, test } from 'vitest'
import { Lz4BlockDecoders } from '../../src/compression/lz4-block.ts'

const KIB = 1024

test.each([64 * KIB, 256 * KIB, 1024 * KIB, 4096 * KIB])(
  'a decoder for blocks of %i bytes is reused, but never shared',
  (blockBytesMax) => {
    const decoders = new Lz4BlockDecoders()
    const first = decoders.take(blockBytesMax)
    const second = decoders.take(blockBytesMax)
    decoders.giveBack(first)
    const [third, fourth] = [decoders.take(blockBytesMax), decoders.take(blockBytesMax)]
    // Avoid `toBe`: on a mismatch it would deep-compare the WebAssembly memories of the two decoders.
    expect([second === first, third === first, fourth === first]).toEqual([false, true, false])
  },
)

test('a short pattern may be repeated up to the very end of the output', () => {
  const decoder = new Lz4BlockDecoders().take(64 * KIB)
  // An lz4 block with seven literals, a copy of four bytes from seven bytes back, and no further literals.
  const block = Uint8Array.from([0x70, 1, 2, 3, 4, 5, 6, 7, 7, 0, 0])
  const at = decoder.output.length - 11
  expect(decoder.decompress(block, 0, block.length, at, 11)).toBe(decoder.output.length)
  expect([...decoder.output.subarray(at)]).toEqual([1, 2, 3, 4, 5, 6, 7, 1, 2, 3, 4])
})
