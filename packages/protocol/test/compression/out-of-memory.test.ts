import { BrokerError } from '@samsa/base'
import { expect, test, vi } from 'vitest'
import { CODEC_GZIP, CODEC_ZSTD, createCompression } from '../../src/compression/index.ts'
import { PlainDecoder } from '../../src/compression/zlib-decoder.ts'

test.each([
  ['Array buffer allocation failed', CODEC_GZIP, RangeError],
  ['insufficient memory', CODEC_GZIP, RangeError],
  ['Allocation error : not enough memory', CODEC_ZSTD, RangeError],
  ['invalid block type', CODEC_GZIP, BrokerError],
  ['Frame requires too much memory for decoding', CODEC_ZSTD, BrokerError],
])('a decoder blames the data only if no allocation failed: %s', (message, codec, expected) => {
  const compression = createCompression()
  const bytes = compression.compress(codec, Buffer.from('valid'))
  using next = vi.spyOn(PlainDecoder.prototype, 'next')
  next.mockImplementationOnce(() => {
    throw new Error(message)
  })
  expect(() => compression.decompress(codec, bytes, 100)).toThrow(expected)
  expect(Buffer.from(compression.decompress(codec, bytes, 100)).toString()).toBe('valid')
})
