import {
  type BatchFields,
  BatchView,
  buildBatch,
  CODEC_GZIP,
  CODEC_LZ4,
  createChecksum,
  createCompression,
  patchProducer,
  records,
} from '@samsa/protocol'
import { expect, test } from 'vitest'
import { repack } from '../src/copy/repack.ts'

const tools = {
  checksum: createChecksum(),
  compression: createCompression({ lz4WasmBytes: undefined, reuseContexts: false }),
}
const NEAR = { roundTripMs: 0.2, partitionsCount: 1 }

function batchOf(fields: BatchFields, deltas: readonly number[], valueBytes = 1): BatchView {
  const value = new Uint8Array(valueBytes)
  const all = deltas.map((offsetDelta) => ({
    key: null,
    value,
    offsetDelta,
    timestamp: 100 + offsetDelta,
  }))
  return new BatchView(buildBatch(tools, { leaderEpoch: 3, ...fields }, all))
}

test('a compacted batch gets consecutive offsets, and keeps its codec and timestamps', () => {
  const batch = batchOf({ baseOffset: 10, codec: CODEC_GZIP, lastOffsetDelta: 7 }, [1, 2, 5])
  const [packed] = repack([batch], 0, NEAR, tools)
  const copy = new BatchView(packed!.bytes)
  expect(packed!.spans).toEqual([
    { offset: 11, count: 2, leaderEpoch: 3 },
    { offset: 15, count: 1, leaderEpoch: 3 },
  ])
  expect([copy.codec, copy.lastOffsetDelta]).toEqual([CODEC_GZIP, 2])
  expect([...records(copy, tools.compression)].map(({ timestamp }) => timestamp)).toEqual([
    101, 102, 105,
  ])
})

test("the source's delete horizon does not reach the target, which would drop tombstones early", () => {
  const [packed] = repack([batchOf({ deleteHorizonMs: 9000 }, [0])], 0, NEAR, tools)
  const copy = new BatchView(packed!.bytes)
  expect([copy.hasDeleteHorizon, copy.baseTimestamp]).toEqual([false, 100])
})

test('a batch whose records are all before the position gives nothing', () => {
  expect([...repack([batchOf({ lastOffsetDelta: 5 }, [0, 1])], 3, NEAR, tools)]).toEqual([])
})

test('uncompressed batches of 16 KB are merged in a backlog for a near target too', () => {
  const batches = Array.from({ length: 32 }, (_, baseOffset) =>
    batchOf({ baseOffset }, [0], 16_384),
  )
  expect([...repack(batches, 0, NEAR, tools)]).toHaveLength(2)
})

test('compressed batches of 16 KB are merged only in a backlog for a distant target', () => {
  const batches = Array.from({ length: 32 }, (_, baseOffset) =>
    batchOf({ baseOffset, codec: CODEC_LZ4 }, [0], 16_384),
  )
  const far = { roundTripMs: 50, partitionsCount: 12 }
  expect([...repack(batches, 0, NEAR, tools)]).toHaveLength(32)
  expect([...repack(batches.slice(0, 5), 0, far, tools)]).toHaveLength(5)
  expect([...repack(batches, 0, far, tools)].map(({ recordsCount }) => recordsCount)).toEqual([
    16, 16,
  ])
})

test('a new producer leaves a valid CRC valid, and an invalid one invalid', () => {
  const [intact, damaged] = [batchOf({}, [0], 5000), batchOf({}, [0], 5000)]
  damaged.bytes[100] = 1
  for (const { bytes } of [intact, damaged]) {
    patchProducer(bytes, { producerId: 7, producerEpoch: 1 }, 42, true, tools.checksum)
  }
  expect([intact.producerId, intact.baseSequence, intact.isTransactional]).toEqual([7, 42, true])
  expect([intact.isValid(tools.checksum), damaged.isValid(tools.checksum)]).toEqual([true, false])
})
