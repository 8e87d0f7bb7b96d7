/**
 * `node bench/micro/crc.ts`: times CRC-32C by input length in JavaScript and with `createChecksum`, which switches
 * to WebAssembly at a fixed length. The WebAssembly times include the copy into the module's memory.
 */
import { createChecksum, WASM_CRC_AFTER_BYTES, WASM_CRC_BYTES_MIN } from '@samsa/protocol'
import { measureNanoseconds, printTable } from './measure.ts'

const lengths = [64, 256, 511, 512, 1024, 2048, 4096, 16_384, 65_536, 1_048_576]
const portable = createChecksum({ wasm: false })
const chosen = createChecksum()
chosen.crc32c(new Uint8Array(WASM_CRC_AFTER_BYTES), 0, WASM_CRC_AFTER_BYTES)

const rows = [['bytes', 'JavaScript ns', 'chosen ns', 'from shared memory ns', 'chosen GB/s']]
for (const length of lengths) {
  const bytes = new Uint8Array(length + 64).map((_, at) => at * 31)
  const shared = new Uint8Array(new SharedArrayBuffer(bytes.length))
  shared.set(bytes)
  const times = measureNanoseconds([
    { name: 'JavaScript', run: () => portable.crc32c(bytes, 21, length + 21) },
    { name: 'chosen', run: () => chosen.crc32c(bytes, 21, length + 21) },
    { name: 'shared', run: () => chosen.crc32c(shared, 21, length + 21) },
  ])
  const rate = (length / times[1]!).toFixed(2)
  rows.push([String(length), ...times.map((time) => time.toFixed(0)), rate])
}
printTable(rows)
process.stdout.write(`WebAssembly is used for ${WASM_CRC_BYTES_MIN} bytes or more\n`)
