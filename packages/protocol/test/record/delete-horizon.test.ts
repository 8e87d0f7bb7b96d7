import { describe, expect, test } from 'vitest'
import {
  type BatchFields,
  BatchFilter,
  BatchView,
  buildBatch,
  buildEndMarker,
  ByteSink,
  LOG_APPEND_TIME,
  type NewRecord,
  RecordScan,
  RECORDS_OFFSET,
  scanRecords,
} from '../../src/record/index.ts'
import { newTools } from '../support/tools.ts'

const tools = newTools()
const filter = new BatchFilter(tools)
const NEW_HORIZON_MS = 9000
const producer = { baseOffset: 10, leaderEpoch: 3, producerId: 7, producerEpoch: 1 }
const written: readonly NewRecord[] = [
  { key: Uint8Array.of(1), value: Uint8Array.of(1), timestamp: 2000, offsetDelta: 0 },
  { key: Uint8Array.of(2), value: null, timestamp: 1000, offsetDelta: 1 },
  { key: Uint8Array.of(3), value: Uint8Array.of(3), timestamp: 3000, offsetDelta: 2 },
]

/** Compacts a batch and resets its delete horizon, retaining the records at the given indexes. */
function compact(bytes: Uint8Array, kept: readonly number[], isObsoleteMarker = false): Uint8Array {
  const output = new ByteSink()
  const retention = {
    keepsEmptyBatch: false,
    isObsoleteMarker,
    deleteHorizonMs: NEW_HORIZON_MS,
    resetsDeleteHorizon: true,
  }
  const select = ({ count, isRetained }: RecordScan): void => {
    for (let index = 0; index < count; index++) isRetained[index] = Number(kept.includes(index))
  }
  filter.filter(new BatchView(bytes), retention, { select }, output)
  return output.take()
}

// A very distant delete horizon makes the records' timestamp deltas so large that the optimized record parser
// cannot read them.
describe.each([
  { path: 'fast', oldHorizonMs: 5000 },
  { path: 'slow', oldHorizonMs: Number.MAX_SAFE_INTEGER },
])('resetting a delete horizon on the $path path', ({ path, oldHorizonMs }) => {
  test('the input takes that path', () => {
    const bytes = buildBatch(tools, { deleteHorizonMs: oldHorizonMs }, written)
    const isScanned = scanRecords(bytes, RECORDS_OFFSET, bytes.length, 3, 0, new RecordScan())
    expect(isScanned).toBe(path === 'fast')
  })

  describe.each<[string, BatchFields]>([
    ['uncompressed', {}],
    ['compressed', { codec: 1 }],
    ['LogAppendTime', { timestampType: LOG_APPEND_TIME, maxTimestamp: 4000 }],
  ])('%s', (_name, kind) => {
    const fields = { ...producer, ...kind, baseSequence: 5, lastOffsetDelta: 2 }

    test.each([
      { kept: [0, 1, 2], deleteHorizonMs: NEW_HORIZON_MS },
      { kept: [1], deleteHorizonMs: NEW_HORIZON_MS },
      { kept: [0, 2], deleteHorizonMs: undefined },
    ])('records $kept get the horizon $deleteHorizonMs', ({ kept, deleteHorizonMs }) => {
      const input = buildBatch(tools, { ...fields, deleteHorizonMs: oldHorizonMs }, written)
      const retained = written
        .filter((_, index) => kept.includes(index))
        .map((record) => ({ ...record, timestamp: kind.maxTimestamp ?? record.timestamp }))
      const expected = buildBatch(tools, { ...fields, deleteHorizonMs }, retained)
      expect([...compact(input, kept)]).toEqual([...expected])
    })
  })

  test('a transaction marker gets a new horizon only if it is obsolete', () => {
    const marker = (deleteHorizonMs?: number): Uint8Array =>
      buildEndMarker(tools, 'abort', 2, 1000, { ...producer, deleteHorizonMs })
    expect([...compact(marker(oldHorizonMs), [0], true)]).toEqual([...marker(NEW_HORIZON_MS)])
    expect([...compact(marker(oldHorizonMs), [0], false)]).toEqual([...marker()])
  })
})
