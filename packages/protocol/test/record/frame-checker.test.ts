import type { FrameRule } from '@samsa/base'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { shiftCrc32c } from '../../src/checksum/crc32c-shift.ts'
import {
  type AppendRules,
  BatchChecks,
  type BatchFields,
  type BatchTools,
  BatchValidator,
  BatchBuffer,
  BatchSummary,
  BatchView,
  buildBatch,
  CODEC_GZIP,
  CODEC_LZ4,
  CODEC_NONE,
  CODEC_SNAPPY,
  CODEC_ZSTD,
  CRC_OFFSET,
  createFrameChecker,
  DEFAULT_APPEND_RULES,
  ErrorCode,
  fetchApi,
  fetchResponse,
  fetchResponseTopic,
  fetchResponseTopicPartition,
  LOG_APPEND_TIME,
  MAGIC_V2,
  negotiate,
  type NewRecord,
  patchCrc,
  produceApi,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
  Reader,
  RECORDS_OFFSET,
  recordsOf,
  requestHeader,
  responseHeader,
  WASM_CRC_AFTER_BYTES,
  Writer,
} from '../../src/index.ts'
import { checkAndAccept } from '../support/accept-checked.ts'
import { batchFields, newRecords } from '../support/arbitrary-batch.ts'
import { damage } from '../support/arbitrary-bytes.ts'
import { bombs } from '../support/bombs.ts'
import { newPlainTools, newTools } from '../support/tools.ts'

const tools = newTools()
const checkFrame = createFrameChecker(newTools())
const validator = new BatchValidator(tools)
const NOW_MS = 1_750_000_005_000
const MIB = 1_048_576
const PRODUCE: FrameRule = { kind: 'produceRequest', sizeBytesMax: 4 * MIB, apiVersion: 0 }
/** Invalid records that make a frame large enough for any compression ratio of its other batches. */
const PADDING = new Uint8Array(MIB / 4)
const CODECS = [CODEC_NONE, CODEC_GZIP, CODEC_SNAPPY, CODEC_LZ4, CODEC_ZSTD]

/** Copies bytes to an odd position in shared memory. */
function share(bytes: Uint8Array): Uint8Array {
  const shared = new Uint8Array(new SharedArrayBuffer(bytes.length + 3), 3)
  shared.set(bytes)
  return shared
}

function encodeProduce(batches: readonly Uint8Array[], version = 12): Uint8Array {
  const writer = new Writer()
  const header = {
    requestApiKey: produceApi.key,
    requestApiVersion: version,
    correlationId: 1,
    clientId: 'a client with a long nämé',
    unknownTaggedFields: null,
  }
  requestHeader.encode(writer, header, produceApi.requestHeaderVersion(version))
  const partitionData = batches.map((batch, index) =>
    produceRequestTopicPartition({ index, records: recordsOf(batch) }),
  )
  const topicData = [produceRequestTopic({ name: 'orders', partitionData })]
  produceApi.request.encode(writer, produceRequest({ topicData }), version)
  return writer.finishBytes()
}

/** Returns each partition's records as the main thread decodes them; none if it would close the connection. */
function decodeProduce(frame: Uint8Array): Uint8Array[] {
  const negotiated = negotiate(frame, (key) => (key === 0 ? { min: 3, max: 13 } : undefined))
  if (negotiated.kind !== 'serve') return []
  try {
    return produceApi.request
      .decode(negotiated.reader, negotiated.header.requestApiVersion)
      .topicData.flatMap(({ partitionData }) => partitionData)
      .flatMap(({ records }) => records?.pieces ?? [])
  } catch {
    return []
  }
}

/** Checks a frame into memory that holds old data, and verifies that the frame is unchanged. */
function check(rule: FrameRule, frame: Uint8Array, capacity = 8192, run = checkFrame): BatchChecks {
  const before = Buffer.from(frame)
  const checks = new Float64Array(new SharedArrayBuffer(capacity * 8)).fill(61)
  const length = run(rule, frame, checks)
  expect(length).toBeLessThanOrEqual(capacity)
  expect(before.equals(frame)).toBe(true)
  return new BatchChecks(frame, checks.subarray(0, length))
}

/** Returns for each batch of a Produce request whether it gets a result. */
function findChecked(batches: Uint8Array[], capacity?: number, run = checkFrame): boolean[] {
  const frame = share(encodeProduce(batches))
  const checks = check(PRODUCE, frame, capacity, run)
  return decodeProduce(frame).map((batch) => checks.findProduced(batch) >= 0)
}

function batchOf(codec: number, count: number, valueBytes = 10): Uint8Array {
  const value = Buffer.alloc(valueBytes, 'an order of 3 items; ')
  const records = Array.from({ length: count }, () => ({ timestamp: NOW_MS, key: null, value }))
  return buildBatch(tools, { codec }, records)
}

/** Replaces a batch's records section, and corrects its length and CRC. */
function withPayload(batch: Uint8Array, payload: Uint8Array): Uint8Array {
  const bytes = Buffer.concat([batch.subarray(0, RECORDS_OFFSET), payload])
  bytes.writeInt32BE(bytes.length - 12, 8)
  patchCrc(bytes, 0, tools.checksum)
  return bytes
}

describe('Produce requests', () => {
  const rules: fc.Arbitrary<AppendRules> = fc
    .record(
      {
        isCompacted: fc.boolean(),
        timestampType: fc.constantFrom(0 as const, LOG_APPEND_TIME),
        timestampBeforeMaxMs: fc.integer({ min: 0, max: 10_000 }),
        timestampAfterMaxMs: fc.integer({ min: 0, max: 10_000 }),
        targetCodec: fc.constantFrom(-1, -1, -1, ...CODECS),
        messageBytesMax: fc.integer({ min: 100, max: 10_000 }),
        segmentBytes: fc.integer({ min: 100, max: 10_000 }),
        decompressedBytesMax: fc.integer({ min: 1, max: 3000 }),
        decompressedRecordBytesMax: fc.oneof(fc.integer({ min: 1, max: 250 }), fc.constant(MIB)),
        apiVersion: fc.constantFrom(3, 13, 13),
      },
      { requiredKeys: [] },
    )
    .map((some) => ({ ...DEFAULT_APPEND_RULES, ...some }))
  const usualRecords: fc.Arbitrary<NewRecord[]> = fc.array(
    fc.record({
      key: fc.option(fc.uint8Array(), { freq: 10 }),
      value: fc.uint8Array({ maxLength: 200, size: 'max' }),
      timestamp: fc.integer({ min: NOW_MS - 5000, max: NOW_MS + 5000 }),
    }),
    { minLength: 1 },
  )
  const rarely = <Value>(rare: fc.Arbitrary<Value>, usual: Value): fc.Arbitrary<Value> =>
    fc.oneof(rare, { weight: 4, arbitrary: fc.constant(usual) })
  const damages = rarely(fc.array(damage(), { minLength: 1, maxLength: 2 }), [])
  const batch = fc
    .tuple(
      rarely<BatchFields>(batchFields(), {}),
      fc.constantFrom(...CODECS),
      fc.oneof(usualRecords, newRecords()),
      damages,
      damages,
      fc.boolean(),
    )
    .map(([fields, codec, records, recordHarms, batchHarms, isCrcCorrected]) => {
      const plain = buildBatch(tools, fields, records).slice(RECORDS_OFFSET)
      const harmed = recordHarms.reduce<Uint8Array>((bytes, harm) => harm(bytes), plain)
      const built = withPayload(
        buildBatch(tools, { ...fields, codec }, records),
        tools.compression.compress(codec, harmed),
      )
      const bytes = batchHarms.reduce<Uint8Array>((rest, harm) => harm(rest), built)
      if (!isCrcCorrected || bytes.length < RECORDS_OFFSET) return bytes
      bytes[16] = MAGIC_V2
      return withPayload(bytes, bytes.subarray(RECORDS_OFFSET))
    })

  test('a checked batch has the same outcome and bytes as an unchecked one, under any topic rules', () => {
    const seen = { unchecked: 0, fallback: 0, rejected: 0, accepted: 0, patched: 0 }
    const requests = fc.tuple(
      fc.array(fc.tuple(batch, rules), { minLength: 1, maxLength: 4 }),
      fc.integer({ min: 3, max: 13 }),
      damages,
    )
    const summaryOf = (
      outcome: { kind: 'accepted'; bytes: Uint8Array } | { kind: 'rejected' },
    ): unknown =>
      outcome.kind === 'accepted' ? Buffer.from(outcome.bytes).toString('hex') : outcome
    const property = fc.property(requests, ([partitions, version, harms]) => {
      const batches = partitions.map(([bytes]) => bytes)
      const frame = share(harms.reduce((rest, harm) => harm(rest), encodeProduce(batches, version)))
      const checks = check(PRODUCE, frame)
      for (const [index, bytes] of decodeProduce(frame).entries()) {
        const topicRules = partitions[index]?.[1] ?? DEFAULT_APPEND_RULES
        const original = Buffer.from(bytes)
        const unchecked = Buffer.from(bytes)
        const expected = validator.validate(unchecked, topicRules, NOW_MS)
        const isChecked = checks.findProduced(bytes) >= 0
        // The batch is in the middle of the frame, so a read beyond its end would find other bytes.
        const start = bytes.byteOffset - frame.byteOffset
        const end = start + bytes.length
        const copy = new BatchBuffer(Buffer.from(frame))
        const begun = checkAndAccept(validator, copy, [start, end], topicRules, NOW_MS)
          ? undefined
          : validator.begin(copy.subarray(start, end), topicRules, NOW_MS)
        const inPlace = { kind: 'accepted', bytes: copy.bytes.subarray(start, end) } as const
        if (begun?.kind !== 'deferred')
          expect(summaryOf(begun ?? inPlace)).toEqual(summaryOf(expected))

        const buffer = new BatchBuffer(frame)
        const summary = validator.acceptChecked(buffer, start, end, checks, topicRules, NOW_MS)
        const isAccepted = summary !== undefined
        // The log assigns the leader epoch.
        if (isAccepted)
          expect(summary).toEqual(
            Object.assign(new BatchSummary().read(buffer, start), {
              leaderEpoch: summary.leaderEpoch,
            }),
          )
        if (isAccepted) expect(summaryOf({ kind: 'accepted', bytes })).toEqual(summaryOf(expected))
        else expect(original.equals(bytes)).toBe(true)
        const otherwise = expected.kind === 'rejected' ? 'rejected' : 'fallback'
        seen[!isChecked ? 'unchecked' : isAccepted ? 'accepted' : otherwise]++
        if (!original.equals(bytes)) seen.patched++
      }
    })
    fc.assert(property, { numRuns: 400 })
    expect(Math.min(...Object.values(seen)), JSON.stringify(seen)).toBeGreaterThan(5)
  })

  test.each(CODECS)('codec %i: LogAppendTime is set without reading the records', (codec) => {
    const frame = share(encodeProduce([batchOf(codec, 3000, 100), PADDING]))
    const [bytes] = decodeProduce(frame) as [Uint8Array]
    const checks = check(PRODUCE, frame)
    const records = bytes.subarray(RECORDS_OFFSET)
    const saved = Buffer.from(records)
    const stamping: AppendRules = { ...DEFAULT_APPEND_RULES, timestampType: LOG_APPEND_TIME }
    records.fill(0xff)
    const summary = validator.acceptChecked(
      new BatchBuffer(bytes),
      0,
      bytes.length,
      checks,
      stamping,
      NOW_MS + 7,
    )
    records.set(saved)
    expect(summary).toMatchObject({ maxTimestamp: NOW_MS + 7, isLogAppendTime: true })
    expect(new BatchView(bytes).maxTimestamp).toBe(NOW_MS + 7)
    expect(new BatchView(bytes).isValid(tools.checksum)).toBe(true)
  })

  test.for([
    ['more than max.decompressed.message.bytes', 120],
    ['a negative length', 1],
  ] as const)(
    'a small compressed record that declares %s is rejected by the main thread',
    ([, length]) => {
      const payload = tools.compression.compress(CODEC_LZ4, Uint8Array.of(length, 0, 0, 0, 1, 1, 0))
      const bytes = withPayload(batchOf(CODEC_LZ4, 1), payload)
      expect(findChecked([bytes])).toEqual([false])
      const limited = { ...DEFAULT_APPEND_RULES, decompressedRecordBytesMax: 59 }
      expect(validator.validate(bytes, limited, NOW_MS)).toMatchObject({
        errorCode: ErrorCode.INVALID_RECORD,
      })
    },
  )

  test('a result applies only to the same memory, position and size', () => {
    const frame = share(encodeProduce([batchOf(CODEC_NONE, 2), batchOf(CODEC_NONE, 2)]))
    const checks = check(PRODUCE, frame)
    const [bytes] = decodeProduce(frame) as [Uint8Array]
    const shifted = new Uint8Array(bytes.buffer, bytes.byteOffset + 1, bytes.length)
    expect(checks.findProduced(bytes)).toBe(0)
    expect(checks.findProduced(bytes.subarray(0, -1))).toBe(-1)
    expect(checks.findProduced(shifted)).toBe(-1)
    expect(checks.findProduced(decodeProduce(share(frame))[0]!)).toBe(-1)
  })

  test('an invalid batch gets no result, and the batches after it do', () => {
    const valid = batchOf(CODEC_LZ4, 5)
    const corrupt = Buffer.from(batchOf(CODEC_NONE, 5))
    corrupt[corrupt.length - 3]! ^= 1
    const twice = Buffer.concat([valid, valid])
    expect(findChecked([corrupt, valid, twice, valid])).toEqual([false, true, false, true])
  })

  test('two batches get no result if their wrong CRCs would cancel in one sum over both', () => {
    const warmTools = newTools()
    warmTools.checksum.crc32c(new Uint8Array(WASM_CRC_AFTER_BYTES), 0, WASM_CRC_AFTER_BYTES)
    const batches = [1, 2].map((count) => Buffer.from(batchOf(CODEC_NONE, count)))
    const ends = decodeProduce(encodeProduce(batches)).map((it) => it.byteOffset + it.length)
    const differences = [1, shiftCrc32c(1, ends[1]! - ends[0]!)]
    for (const [index, batch] of batches.entries())
      batch.writeInt32BE(batch.readInt32BE(CRC_OFFSET) ^ differences[index]!, CRC_OFFSET)
    expect(findChecked(batches, undefined, createFrameChecker(warmTools))).toEqual([false, false])
  })

  test('the check stops when there is no room for another result', () => {
    const valid = batchOf(CODEC_NONE, 1)
    expect(findChecked([valid, valid, valid], 35)).toEqual([true, true, false])
  })

  test.each([CODEC_ZSTD, CODEC_LZ4])(
    'codec %i: 64 batches with 6 MB of records are all checked',
    (codec) => {
      const batches = new Array<Uint8Array>(64).fill(batchOf(codec, 900, 100))
      expect(findChecked([...batches, PADDING]).indexOf(false)).toBe(64)
    },
  )

  test('the batches, records and decompressed bytes checked in one frame are limited', () => {
    const count = (one: Uint8Array, copies: number): number =>
      findChecked([...new Array<Uint8Array>(copies).fill(one), PADDING]).filter(Boolean).length
    expect(count(batchOf(CODEC_NONE, 1), 2000)).toBe(512)
    expect(count(batchOf(CODEC_ZSTD, 30_000, 0), 12)).toBe(8)
    expect(count(batchOf(CODEC_ZSTD, 1, 1_000_000), 12)).toBe(8)
    expect(count(batchOf(CODEC_GZIP, 1, 1_000_000), 12)).toBe(2)
    expect(count(batchOf(CODEC_SNAPPY, 1, 1_000_000), 12)).toBe(2)
  })

  test.each(bombs)('a bomb of $name gets no result', (bomb) => {
    const bytes = withPayload(batchOf(bomb.codec, 1), bomb.make(12))
    expect(findChecked([bytes, PADDING])).toEqual([false, false])
  })

  test.each([CODEC_GZIP, CODEC_LZ4, CODEC_ZSTD])(
    'codec %i: a small frame is not decompressed to more than 64 times its size',
    (codec) => {
      const batches = new Array<Uint8Array>(3).fill(batchOf(codec, 1, 400_000))
      const padding = PADDING.subarray(0, 15_000 - encodeProduce(batches).length)
      expect(findChecked([...batches, padding])).toEqual([true, true, false, false])
      expect(findChecked([...batches, PADDING])).toEqual([true, true, true, false])
    },
  )

  test.each<[string, BatchTools]>([
    ['reused', newTools()],
    ['new', newPlainTools()],
  ])('with %s zlib contexts, only a single gzip member or zstd frame is checked', (_, own) => {
    for (const codec of [CODEC_GZIP, CODEC_ZSTD]) {
      const single = batchOf(codec, 3)
      const empty = tools.compression.compress(codec, new Uint8Array(0))
      const several = withPayload(single, Buffer.concat([empty, single.subarray(RECORDS_OFFSET)]))
      expect(validator.validate(several, DEFAULT_APPEND_RULES, NOW_MS).kind).toBe('accepted')
      const run = createFrameChecker(own)
      expect(findChecked([single, several], undefined, run)).toEqual([true, false])
    }
  })
})

describe('Fetch responses', () => {
  /** Returns the verified size of each partition's records. */
  function verify(version: number, records: Uint8Array[], capacity?: number): number[] {
    const writer = new Writer()
    const headerVersion = fetchApi.responseHeaderVersion(version)
    responseHeader.encode(writer, { correlationId: 1, unknownTaggedFields: null }, headerVersion)
    const partitions = records.map((bytes) =>
      fetchResponseTopicPartition({ records: recordsOf(bytes) }),
    )
    const response = fetchResponse({ responses: [fetchResponseTopic({ partitions })] })
    fetchApi.response.encode(writer, response, version)
    const frame = share(writer.finishBytes())
    const checks = check(
      { ...PRODUCE, kind: 'fetchResponse', apiVersion: version },
      frame,
      capacity,
    )
    const reader = new Reader(frame)
    responseHeader.decode(reader, headerVersion)
    return fetchApi.response
      .decode(reader, version)
      .responses[0]!.partitions.map((one) => checks.findVerifiedBytes(one.records!.pieces[0]!))
  }
  const valid = batchOf(CODEC_NONE, 50)

  test.each([4, 13, fetchApi.versionMaxStable])(
    'v%i: records are verified up to the first corrupt or partial batch',
    (version) => {
      const corrupt = Buffer.from(valid)
      corrupt[100]! ^= 1
      const partial = valid.subarray(0, 200)
      const records = [
        [valid, valid],
        [corrupt, valid],
        [valid, corrupt, valid],
        [valid, partial],
        [],
      ]
      const verified = verify(
        version,
        records.map((batches) => Buffer.concat(batches)),
      )
      expect(verified).toEqual([2 * valid.length, 0, valid.length, valid.length, 0])
    },
  )

  test('the check stops when there is no room for another result, or after 32,768 batches', () => {
    expect(verify(13, [valid, valid], 5)).toEqual([valid.length, 0])
    const tiny = batchOf(CODEC_NONE, 1, 0)
    const many = Buffer.alloc(33_000 * tiny.length, tiny)
    expect(verify(13, [many, valid])).toEqual([32_768 * tiny.length, 0])
  })
})

test('arbitrary bytes get no result and cause no exception', () => {
  const kind = fc.constantFrom('produceRequest' as const, 'fetchResponse' as const)
  const property = fc.property(kind, fc.nat(20), fc.uint8Array(), (ofKind, apiVersion, bytes) => {
    const frame = share(
      Buffer.concat([Uint8Array.of(0, 0, 0, apiVersion), bytes]).subarray(0, bytes.length),
    )
    const rule = { ...PRODUCE, kind: ofKind, apiVersion }
    expect(checkFrame(rule, frame, new Float64Array(64))).toBe(0)
  })
  fc.assert(property)
})
