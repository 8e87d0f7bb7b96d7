import { describe, expect, test } from 'vitest'
import { CODEC_LZ4, NATIVE_CRC_BYTES_MIN } from '@samsa/protocol'
import {
  createBatchTools,
  describeFastPaths,
  loadNodeAccelerators,
} from '../../src/node/accelerators.ts'

describe('a default installation', () => {
  const accelerators = loadNodeAccelerators()
  const tools = createBatchTools(accelerators)

  test('compresses lz4 blocks with lz4-wasm', () => {
    expect(accelerators.lz4WasmBytes?.length).toBeGreaterThan(10_000)
    const zeroes = new Uint8Array(60_000)
    const packed = tools.compression.compress(CODEC_LZ4, zeroes)
    expect(packed.length).toBeLessThan(1000)
    expect(tools.compression.decompress(CODEC_LZ4, packed, zeroes.length)).toEqual(zeroes)
  })

  test('uses a CRC-32C function that the caller passes as nativeCrc32c', () => {
    const { checksum } = createBatchTools({ ...accelerators, nativeCrc32c: () => 7 })
    expect(checksum.crc32c(new Uint8Array(NATIVE_CRC_BYTES_MIN), 0, NATIVE_CRC_BYTES_MIN)).toBe(7)
  })

  test('has all fast paths on Linux', ({ skip }) => {
    skip(process.platform !== 'linux', 'sendfile and write-back need Linux')
    expect(accelerators.wasmCrc32c).toBe(true)
    expect(describeFastPaths()).toEqual({
      checksums: 'WebAssembly',
      sendfile: true,
      writeBack: true,
    })
  })

  test('reuses native zlib contexts on the pinned Node.js version', () => {
    expect(accelerators.reuseContexts).toBe(true)
    expect(tools.compression.describe()).toEqual({
      reusesGzipContext: true,
      reusesZstdContext: true,
      compressesLz4: true,
    })
  })
})
