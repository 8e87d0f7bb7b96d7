import fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import {
  BatchBuilder,
  createChecksum,
  createCompression,
  CRC_OFFSET,
  MAGIC_OFFSET,
  skipValidBatches,
  WASM_CRC_AFTER_BYTES,
} from '../../src/index.ts'

const portable = createChecksum({ wasm: false })
const wasm = createChecksum()
wasm.crc32c(new Uint8Array(WASM_CRC_AFTER_BYTES), 0, WASM_CRC_AFTER_BYTES)
const tools = { checksum: portable, compression: createCompression() }

/** Returns batches with values of these sizes, and the position of each batch and of their end. */
function buildBatches(sizes: readonly number[]): { bytes: Buffer; starts: number[] } {
  const batches = sizes.map((size) => {
    const builder = new BatchBuilder(tools, {})
    builder.append({ key: null, value: Buffer.alloc(size, `${size} bytes`), timestamp: 1 })
    return builder.build()
  })
  const starts = [0]
  for (const { length } of batches) starts.push(starts.at(-1)! + length)
  return { bytes: Buffer.concat(batches), starts }
}

const skipWithBoth = (bytes: Uint8Array, start = 0): number[] =>
  [portable, wasm].map((checksum) => skipValidBatches(checksum, bytes, start))

const anySizes = fc.array(fc.oneof(fc.nat(300), fc.nat(5000), fc.nat(40_000)), {
  minLength: 1,
  maxLength: 40,
})

test('valid batches are skipped up to the first incomplete one, and are not changed', () => {
  fc.assert(
    fc.property(anySizes, fc.nat(), fc.nat(), (sizes, cut, first) => {
      const { bytes, starts } = buildBatches(sizes)
      const copy = Buffer.from(bytes)
      const start = starts[first % starts.length]!
      expect(skipWithBoth(bytes, start)).toEqual([bytes.length, bytes.length])
      const end = starts.findLast((at) => at <= cut % bytes.length)
      expect(skipWithBoth(bytes.subarray(0, cut % bytes.length))).toEqual([end, end])
      expect(bytes.equals(copy)).toBe(true)
    }),
  )
})

test('skipping ends at the batch with a flipped bit in its magic, its CRC or what that covers', () => {
  const { bytes, starts } = buildBatches([0, 400, 10, 10])
  for (const [index, start] of starts.slice(0, -1).entries())
    for (let at = start + MAGIC_OFFSET; at < starts[index + 1]!; at++) {
      const corrupt = Buffer.from(bytes)
      corrupt[at]! ^= 1 << (at % 8)
      expect(skipWithBoth(corrupt)).toEqual([start, start])
    }
})

test('the same damage in two batches does not cancel', () => {
  fc.assert(
    fc.property(fc.nat(3000), fc.nat(20), fc.nat(20), fc.nat(), (size, first, gap, place) => {
      const { bytes, starts } = buildBatches(Array<number>(42).fill(size))
      const at = CRC_OFFSET + (place % (starts[1]! - CRC_OFFSET))
      for (const index of [first, first + 1 + gap]) bytes[starts[index]! + at]! ^= 0xff
      expect(skipWithBoth(bytes)).toEqual([starts[first], starts[first]])
    }),
  )
})

test('valid small batches need no CRCs of their own', () => {
  const { bytes } = buildBatches(Array.from({ length: 200 }, (_, at) => 19 * at))
  using crc32c = vi.spyOn(wasm, 'crc32c')
  expect(skipValidBatches(wasm, bytes, 0)).toBe(bytes.length)
  expect(crc32c).not.toHaveBeenCalled()
})
