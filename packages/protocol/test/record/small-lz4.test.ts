/** Small lz4 batches are validated without a stream. That must never change an outcome. */
import { expect, test, vi } from 'vitest'
import {
  type AppendRules,
  BatchBuffer,
  BatchValidator,
  buildBatch,
  CODEC_LZ4,
  DEFAULT_APPEND_RULES,
  LOG_APPEND_TIME,
  patchCrc,
  RECORDS_OFFSET,
} from '../../src/index.ts'
import { xxh32 } from '../../src/checksum/xxh32.ts'
import { checkAndAccept } from '../support/accept-checked.ts'
import { newTools } from '../support/tools.ts'

const NOW_MS = 1_750_000_005_000
const JAVA_HEADER_BYTES = 7
const END_MARK = Buffer.alloc(4)
const tools = newTools()
const validator = new BatchValidator(tools)

const newRecords = (valueBytes: number) =>
  [0, 1, 2].map((index) => ({
    timestamp: NOW_MS - index,
    key: null,
    value: Buffer.alloc(valueBytes, 'an order of 3 items; '),
  }))
const recordsOf = (valueBytes: number): Uint8Array =>
  buildBatch(tools, {}, newRecords(valueBytes)).subarray(RECORDS_OFFSET)
const RECORDS = recordsOf(50)

function littleEndian(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeUInt32LE(value)
  return bytes
}

const compressed = (records: Uint8Array): Uint8Array =>
  tools.compression.compress(CODEC_LZ4, records).subarray(JAVA_HEADER_BYTES, -END_MARK.length)
const stored = (records: Uint8Array): Uint8Array =>
  Buffer.concat([littleEndian(2 ** 31 + records.length), records])

function frameOf(descriptor: readonly number[], ...rest: readonly Uint8Array[]): Buffer {
  const checksum = xxh32(Uint8Array.from(descriptor)) >>> 8
  return Buffer.concat([Uint8Array.of(0x04, 0x22, 0x4d, 0x18, ...descriptor, checksum), ...rest])
}

const JAVA = [0x60, 0x40]
const BLOCK = compressed(RECORDS)
const SMALL_FRAMES = {
  'a compressed block': frameOf(JAVA, BLOCK, END_MARK),
  'a stored block': frameOf(JAVA, stored(RECORDS), END_MARK),
  'a block size of 4 MiB and a content checksum': frameOf(
    [0x64, 0x70],
    BLOCK,
    END_MARK,
    littleEndian(xxh32(RECORDS)),
  ),
  'a content size': frameOf([0x68, 0x40, RECORDS.length, 0, 0, 0, 0, 0, 0, 0], BLOCK, END_MARK),
}
/** The first record claims the offset delta 1. */
const OUT_OF_ORDER = Uint8Array.from(RECORDS).fill(2, 3, 4)
const OTHER_FRAMES = {
  'two blocks': frameOf(
    JAVA,
    stored(RECORDS.subarray(0, 9)),
    stored(RECORDS.subarray(9)),
    END_MARK,
  ),
  'a block after the records': frameOf(JAVA, BLOCK, stored(Uint8Array.of(0)), END_MARK),
  'a byte after the records': frameOf(JAVA, stored(Buffer.from([...RECORDS, 0])), END_MARK),
  'a byte after the end mark': frameOf(JAVA, BLOCK, END_MARK, Uint8Array.of(0)),
  'no block': frameOf(JAVA, END_MARK, END_MARK),
  'linked blocks': frameOf([0x40, 0x40], BLOCK, END_MARK),
  'a block checksum of zero and no end mark': frameOf([0x70, 0x40], BLOCK, END_MARK),
  'no content checksum': frameOf([0x64, 0x40], BLOCK, END_MARK),
  'offset deltas out of order': frameOf(JAVA, compressed(OUT_OF_ORDER), END_MARK),
  'more than 64 KiB of records': tools.compression.compress(CODEC_LZ4, recordsOf(30_000)),
}

/** Validates a frame's batch in the middle of a request, and alone as a stream. */
function expectSameOutcome(frame: Uint8Array, rules: AppendRules = DEFAULT_APPEND_RULES): string {
  const header = buildBatch(tools, { codec: CODEC_LZ4 }, newRecords(50)).subarray(0, RECORDS_OFFSET)
  const batch = Buffer.concat([header, frame])
  batch.writeInt32BE(batch.length - 12, 8)
  patchCrc(batch, 0, tools.checksum)
  const request = new BatchBuffer(Buffer.concat([Buffer.alloc(5), batch, Buffer.alloc(20)]))
  const end = 5 + batch.length
  const begun = checkAndAccept(validator, request, [5, end], rules, NOW_MS)
    ? undefined
    : validator.begin(request.bytes.subarray(5, end), rules, NOW_MS)
  const expected = validator.validate(batch, rules, NOW_MS)
  if (begun !== undefined) expect(begun).toEqual(expected)
  else expect(expected).toMatchObject({ kind: 'accepted', bytes: request.bytes.subarray(5, end) })
  return expected.kind
}

test.each(Object.entries(SMALL_FRAMES))('a frame with %s needs no stream', (_, frame) => {
  using open = vi.spyOn(tools.compression, 'open')
  expect(expectSameOutcome(frame)).toBe('accepted')
  // The one call is that of the comparison.
  expect(open).toHaveBeenCalledTimes(1)
})

test.each(Object.entries(OTHER_FRAMES))('a frame with %s has its usual outcome', (_, frame) => {
  expect.hasAssertions()
  expectSameOutcome(frame)
})

test.each(Object.entries(SMALL_FRAMES))(
  'a frame with %s has its usual outcome after any truncation or flipped bit',
  (_, frame) => {
    const kinds = new Set<string>()
    for (let at = 0; at < frame.length; at++) {
      kinds.add(expectSameOutcome(frame.subarray(0, at)))
      for (let bit = 1; bit < 256; bit *= 2)
        kinds.add(expectSameOutcome(frame.with(at, frame[at]! ^ bit)))
    }
    expect(kinds).toEqual(new Set(['accepted', 'rejected']))
  },
)

test.each<[Partial<AppendRules>, string]>([
  [{ decompressedBytesMax: RECORDS.length }, 'accepted'],
  [{ decompressedBytesMax: RECORDS.length - 1 }, 'rejected'],
  [{ decompressedRecordBytesMax: 60 }, 'accepted'],
  [{ decompressedRecordBytesMax: 50 }, 'rejected'],
  [{ isCompacted: true }, 'rejected'],
  [{ timestampBeforeMaxMs: 1 }, 'rejected'],
  [{ timestampType: LOG_APPEND_TIME }, 'accepted'],
  [{ targetCodec: 0 }, 'accepted'],
])('with the rules %o, a batch is %s', (rules, kind) => {
  const frame = SMALL_FRAMES['a compressed block']
  expect(expectSameOutcome(frame, { ...DEFAULT_APPEND_RULES, ...rules })).toBe(kind)
})
