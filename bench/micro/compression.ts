/**
 * `node bench/micro/compression.ts`: times each codec by input size. Measures streaming decompression as in
 * validation (with reused and with new native contexts), decompression into one array, and compression.
 */
import { codecName, createCompression, type Compression } from '@samsa/protocol'
import { newBatchTools, generateText } from './batch-tools.ts'
import { measureNanoseconds, printTable } from './measure.ts'

const OUTPUT_BYTES_MAX = 100_000_000
const withReusedContexts = newBatchTools().compression
const withNewContexts = createCompression()

function drain(compression: Compression, codec: number, packed: Uint8Array): void {
  const source = compression.open(codec, packed, OUTPUT_BYTES_MAX)
  while (source.advance());
  source.close()
}

const rows = [
  [
    '',
    'bytes',
    'packed',
    'streaming µs',
    'new context µs',
    'array µs',
    'MB/s',
    'compress µs',
    'MB/s',
  ],
]
for (const codec of [1, 2, 3, 4]) {
  for (const length of [1024, 16_384, 65_536, 1_048_576]) {
    const text = generateText(length)
    const packed = withReusedContexts.compress(codec, text)
    const [pieces, fresh, array, compress] = measureNanoseconds([
      { name: 'pieces', run: () => drain(withReusedContexts, codec, packed) },
      { name: 'new context', run: () => drain(withNewContexts, codec, packed) },
      { name: 'array', run: () => withReusedContexts.decompress(codec, packed, OUTPUT_BYTES_MAX) },
      { name: 'compress', run: () => withReusedContexts.compress(codec, text) },
    ])
    const micros = (nanoseconds: number): string => (nanoseconds / 1000).toFixed(1)
    const rate = (nanoseconds: number): string => ((length * 1000) / nanoseconds).toFixed(0)
    rows.push([
      codecName(codec)!,
      String(length),
      String(packed.length),
      micros(pieces!),
      micros(fresh!),
      micros(array!),
      rate(pieces!),
      micros(compress!),
      rate(compress!),
    ])
  }
}
printTable(rows)
