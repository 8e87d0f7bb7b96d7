/**
 * Java consumers cannot read past a batch whose lz4 block ends too soon after a back-reference. Each case has the outcome
 * of the lz4 stream in Apache Kafka 4.3.1.
 */
import { expect, test } from 'vitest'
import { STORED_RULES } from '../../src/compression/rules.ts'
import {
  BatchBuffer,
  BatchValidator,
  buildBatch,
  CODEC_LZ4,
  DEFAULT_APPEND_RULES,
  patchCrc,
  RECORDS_OFFSET,
} from '../../src/index.ts'
import { checkAndAccept } from '../support/accept-checked.ts'
import { newTools } from '../support/tools.ts'

const NOW_MS = 1_750_000_005_000
const BLOCK_BYTES = 65_536
const JAVA_HEADER = Buffer.from('04224d18604082', 'hex')
/** A record of 64 KiB has this much besides its value. */
const RECORD_OVERHEAD = 11
const tools = newTools()
const validator = new BatchValidator(tools)

const recordsOf = (valueBytes: number) => [
  { timestamp: NOW_MS, key: null, value: new Uint8Array(valueBytes) },
]

function encodeLongLength(length: number): number[] {
  if (length < 15) return []
  return [...new Uint8Array(Math.floor((length - 15) / 255)).fill(255), (length - 15) % 255]
}

/** Encodes literals, and then `matchBytes` repetitions of the last byte. */
function sequenceOf(literals: Uint8Array, matchBytes: number = 0): number[] {
  const length = Math.max(0, matchBytes - 4)
  const token = (Math.min(literals.length, 15) << 4) | Math.min(length, 15)
  const match = matchBytes === 0 ? [] : [1, 0, ...encodeLongLength(length)]
  return [token, ...encodeLongLength(literals.length), ...literals, ...match]
}

/** Builds a batch whose one block ends with a back-reference and literals of these lengths. */
function batchOf(valueBytes: number, matchBytes: number, literalBytes: number): Buffer {
  const records = buildBatch(tools, {}, recordsOf(valueBytes)).subarray(RECORDS_OFFSET)
  const block = [
    ...sequenceOf(records.subarray(0, 20), records.length - 21 - matchBytes - literalBytes),
    ...sequenceOf(new Uint8Array(1), matchBytes),
    ...sequenceOf(new Uint8Array(literalBytes)),
  ]
  const size = Buffer.alloc(4)
  size.writeUInt32LE(block.length)
  const header = buildBatch(tools, { codec: CODEC_LZ4 }, recordsOf(1)).subarray(0, RECORDS_OFFSET)
  const batch = Buffer.concat([header, JAVA_HEADER, size, Buffer.from(block), Buffer.alloc(4)])
  batch.writeInt32BE(batch.length - 12, 8)
  patchCrc(batch, 0, tools.checksum)
  return batch
}

const FULL = BLOCK_BYTES - RECORD_OVERHEAD

test.each([
  [100, 10, 0, 'rejected'],
  [100, 10, 4, 'rejected'],
  [100, 10, 5, 'accepted'],
  [100, 4, 5, 'accepted'],
  [FULL, 4, 7, 'rejected'],
  [FULL, 4, 8, 'accepted'],
  [FULL - 2, 4, 5, 'rejected'],
  [FULL - 2, 4, 6, 'accepted'],
])(
  'a value of %i bytes whose block ends with a match of %i bytes and %i literals is %s, and readable once stored',
  (valueBytes, matchBytes, literalBytes, kind) => {
    const batch = batchOf(valueBytes, matchBytes, literalBytes)
    expect(validator.validate(batch, DEFAULT_APPEND_RULES, NOW_MS).kind).toBe(kind)
    const range = [0, batch.length] as const
    const begun = checkAndAccept(
      validator,
      new BatchBuffer(batch),
      range,
      DEFAULT_APPEND_RULES,
      NOW_MS,
    )
      ? 'accepted'
      : validator.begin(batch, DEFAULT_APPEND_RULES, NOW_MS).kind
    expect(begun).toBe(kind)
    const frame = batch.subarray(RECORDS_OFFSET)
    const stored = tools.compression.decompress(CODEC_LZ4, frame, BLOCK_BYTES, STORED_RULES)
    expect(stored.length).toBeGreaterThan(valueBytes)
  },
)

test('a block without a back-reference may have fewer than five literals', () => {
  const frame = Buffer.concat([JAVA_HEADER, Buffer.from('02000000106100000000', 'hex')])
  expect(tools.compression.readSmallLz4(frame, 0, frame.length)).toMatchObject({ start: 0, end: 1 })
})
