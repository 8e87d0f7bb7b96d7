import fc from 'fast-check'
import { afterEach, describe, expect, test, vi } from 'vitest'
import {
  type Checksum,
  crc32cOfRanges,
  createChecksum,
  NATIVE_CRC_BYTES_MIN,
  supportsWasmCrc32c,
  WASM_CRC_AFTER_BYTES,
} from '../../src/checksum/index.ts'
import {
  WASM_CRC_BYTES_MAX,
  WASM_CRC_BYTES_MIN,
  WasmCrc32c,
} from '../../src/checksum/wasm-crc32c.ts'

const portable = createChecksum({ wasm: false })
const check = Buffer.from('123456789')

describe('CRC-32C', () => {
  test('gives the check value of the polynomial', () => {
    expect(portable.crc32c(check, 0, check.length)).toBe(0xe3069283)
  })

  test('covers only the given range', () => {
    const padded = Buffer.concat([Buffer.from('xx'), check, Buffer.from('yyy')])
    expect(portable.crc32c(padded, 2, 2 + check.length)).toBe(0xe3069283)
  })

  test('computed in pieces equals the CRC of the whole', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 2000 }), fc.nat(), (bytes, cut) => {
        const middle = cut % (bytes.length + 1)
        const seed = portable.crc32c(bytes, 0, middle)
        expect(portable.crc32c(bytes, middle, bytes.length, seed)).toBe(
          portable.crc32c(bytes, 0, bytes.length),
        )
      }),
    )
  })

  test('uses the native function from NATIVE_CRC_BYTES_MIN bytes on', () => {
    const lengths: number[] = []
    const native = (bytes: Uint8Array): number => lengths.push(bytes.length)
    const checksum = createChecksum({ native })
    const bytes = new Uint8Array(NATIVE_CRC_BYTES_MIN + 1)
    checksum.crc32c(bytes, 0, NATIVE_CRC_BYTES_MIN - 1)
    checksum.crc32c(bytes, 1, NATIVE_CRC_BYTES_MIN + 1)
    expect(lengths).toEqual([NATIVE_CRC_BYTES_MIN])
  })
})

describe('CRC-32C in WebAssembly', () => {
  let state = 1
  const noise = new Uint8Array(WASM_CRC_AFTER_BYTES).map(() => {
    state = Math.imul(state, 1_103_515_245) + 12_345
    return state >>> 24
  })
  const noiseCrc = portable.crc32c(noise, 0, noise.length)

  afterEach(() => {
    vi.unstubAllGlobals()
    vi.restoreAllMocks()
  })

  function createWarmChecksum(): Checksum {
    const checksum = createChecksum()
    const update = vi.spyOn(WasmCrc32c.prototype, 'sum')
    expect(checksum.crc32c(noise, 0, noise.length)).toBe(noiseCrc)
    expect(update).toHaveBeenCalled()
    update.mockRestore()
    return checksum
  }

  test('equals the JavaScript CRC for every length around the limits of a piece', () => {
    const checksum = createWarmChecksum()
    for (const pieceBytes of [0, WASM_CRC_BYTES_MAX]) {
      for (let end = pieceBytes + 1024; end > pieceBytes - 40 && end >= 0; end--) {
        expect(checksum.crc32c(noise, 0, end), `${end} bytes`).toBe(portable.crc32c(noise, 0, end))
      }
    }
  })

  test.each([ArrayBuffer, SharedArrayBuffer])(
    'equals the JavaScript CRC for any range and seed in $name, and leaves the input unchanged',
    (Memory) => {
      const checksum = createWarmChecksum()
      const bytes = new Uint8Array(new Memory(noise.length + 3), 3)
      bytes.set(noise)
      const lengths = fc.oneof(fc.nat(3000), fc.nat(5 * WASM_CRC_BYTES_MAX))
      fc.assert(
        fc.property(fc.nat(100_000), lengths, fc.nat(0xffffffff), (start, length, seed) => {
          expect(checksum.crc32c(bytes, start, start + length, seed)).toBe(
            portable.crc32c(noise, start, start + length, seed),
          )
        }),
        { numRuns: 400 },
      )
      expect(portable.crc32c(bytes, 0, bytes.length)).toBe(noiseCrc)
    },
  )

  test('sums many ranges alike, even if they are empty, touch, overlap or go backwards', () => {
    const checksum = createWarmChecksum()
    const gaps = fc.oneof(fc.nat(20), fc.integer({ min: -500, max: 500 }))
    const ranges = fc.array(fc.tuple(gaps, fc.oneof(fc.nat(60), fc.nat(1500), fc.nat(20_000))))
    fc.assert(
      fc.property(ranges, fc.constantFrom(0, 21), (steps, skippedBytes) => {
        const starts: number[] = []
        const ends: number[] = []
        for (const [gapBytes, sizeBytes] of steps) {
          starts.push((ends.at(-1) ?? 10_000) + gapBytes)
          ends.push(starts.at(-1)! + sizeBytes)
        }
        expect(
          crc32cOfRanges(checksum, noise, { starts, ends }, steps.length, skippedBytes),
        ).toEqual(
          starts.map((start, at) => portable.crc32c(noise, start + skippedBytes, ends[at]!) | 0),
        )
      }),
      { numRuns: 400 },
    )
  })

  test('stops at the end of the array if the range is longer', () => {
    const short = noise.subarray(0, 100)
    expect(createWarmChecksum().crc32c(short, 0, 5000)).toBe(portable.crc32c(short, 0, 100))
  })

  test('is instantiated once, and only after WASM_CRC_AFTER_BYTES of long inputs', () => {
    const Instance = vi.spyOn(WebAssembly, 'Instance')
    const checksum = createChecksum()
    checksum.crc32c(noise, 0, WASM_CRC_AFTER_BYTES - 1)
    checksum.crc32c(noise, 0, WASM_CRC_BYTES_MIN - 1)
    expect(Instance).not.toHaveBeenCalled()
    checksum.crc32c(noise, 0, WASM_CRC_BYTES_MIN)
    checksum.crc32c(noise, 0, noise.length)
    expect(Instance).toHaveBeenCalledOnce()
  })

  test('falls back to JavaScript if the runtime has no WebAssembly', () => {
    expect(supportsWasmCrc32c()).toBe(true)
    vi.stubGlobal('WebAssembly', undefined)
    expect(supportsWasmCrc32c()).toBe(false)
    expect(createChecksum().crc32c(noise, 0, noise.length)).toBe(noiseCrc)
  })

  test('falls back to JavaScript for good if the memory cannot be reserved', () => {
    const Instance = vi.spyOn(WebAssembly, 'Instance').mockImplementation(function () {
      throw new RangeError('Out of memory: Cannot allocate Wasm memory for new instance')
    })
    const checksum = createChecksum()
    expect(checksum.crc32c(noise, 0, noise.length)).toBe(noiseCrc)
    expect(checksum.crc32c(noise, 0, noise.length)).toBe(noiseCrc)
    expect(Instance).toHaveBeenCalledOnce()
  })
})
