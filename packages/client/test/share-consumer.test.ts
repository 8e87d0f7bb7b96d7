import { uuid } from '@samsa/base'
import {
  buildBatch,
  buildEndMarker,
  CODEC_GZIP,
  createChecksum,
  createCompression,
  ErrorCode,
  shareFetchResponseTopicPartitionAcquiredRecord,
} from '@samsa/protocol'
import { describe, expect, test, vi } from 'vitest'
import { errorFromCode } from '../src/cluster/retry.ts'
import { type AcquiredRecords, readAcquiredRecords } from '../src/share/acquired-records.ts'
import { HeldPartition, toAcknowledgementBatches } from '../src/share/held-partition.ts'
import { type LeaderLoad, planFetches } from '../src/share/plan-fetches.ts'

const tools = { checksum: createChecksum(), compression: createCompression() }
const id = { topic: 'jobs', topicId: uuid('Xn4T2NfGSnq7zQqTzP3uWg'), partition: 0 }

function batch(baseOffset: number, count: number): Uint8Array {
  const records = Array.from({ length: count }, () => ({ key: null, value: null, timestamp: 0 }))
  return buildBatch(tools, { baseOffset }, records)
}

type Range = readonly [firstOffset: number, lastOffset: number, deliveryCount?: number]

function read(batches: readonly Uint8Array[], ...ranges: Range[]): AcquiredRecords {
  const bytes = Buffer.concat(batches)
  const acquiredRecords = ranges.map(([firstOffset, lastOffset, deliveryCount = 1]) =>
    shareFetchResponseTopicPartitionAcquiredRecord({ firstOffset, lastOffset, deliveryCount }),
  )
  const records = { pieces: [bytes], sizeBytes: bytes.length }
  return readAcquiredRecords(id, { records, acquiredRecords }, 1000, { tools, checksCrcs: true })
}

describe('acquired records', () => {
  test('only acquired offsets of a batch are returned, each with its delivery count', () => {
    const { records, gaps, unread } = read([batch(0, 10)], [7, 7, 3], [2, 3, 1])
    expect(records.map((it) => `${it.offset}x${it.deliveryCount}`)).toEqual(['2x1', '3x1', '7x3'])
    expect([gaps, unread]).toEqual([[], []])
  })

  test('control batches and compacted offsets are gaps, however many they are', () => {
    const marker = buildEndMarker(tools, 'commit', 0, 0, {
      baseOffset: 7,
      producerId: 1,
      producerEpoch: 0,
    })
    const { records, gaps } = read([batch(5, 2), marker, batch(2 ** 40, 1)], [0, 2 ** 40])
    expect(records.map(({ offset }) => offset)).toEqual([5, 6, 2 ** 40])
    expect(gaps).toEqual([
      { firstOffset: 0, lastOffset: 4 },
      { firstOffset: 7, lastOffset: 7 },
      { firstOffset: 8, lastOffset: 2 ** 40 - 1 },
    ])
  })

  test('offsets after the last batch, or from a corrupt batch on, are not taken for gaps', () => {
    const unread = [{ firstOffset: 2, lastOffset: 5 }]
    expect(read([batch(0, 2)], [0, 5])).toMatchObject({ gaps: [], unread, error: undefined })
    const corrupt = batch(2, 2).map((byte, index) => (index === 62 ? byte ^ 1 : byte))
    const result = read([batch(0, 2), corrupt, batch(4, 2)], [0, 5])
    expect(result).toMatchObject({ records: [{ offset: 0 }, { offset: 1 }], gaps: [], unread })
    expect(result.error?.message).toMatch(/jobs-0 at offset 2.*CRC/)
  })

  test('a batch is released if there is no memory to decompress it', () => {
    const fields = { baseOffset: 2, codec: CODEC_GZIP }
    const compressed = buildBatch(tools, fields, [{ key: null, value: null }])
    using decompress = vi.spyOn(tools.compression, 'decompress')
    decompress.mockImplementation(() => {
      throw new RangeError('Array buffer allocation failed')
    })
    const { records, gaps, unread, error } = read([batch(0, 2), compressed], [0, 2])
    expect([records.length, gaps, unread]).toEqual([2, [], [{ firstOffset: 2, lastOffset: 2 }]])
    expect(error?.message).toMatch(/offset 2.*allocation failed/)
  })
})

describe('held records', () => {
  const at = (ms: number) => ({ monotonicMs: ms, wallMs: ms })
  const until = (ms: number) => ({ earliestEnd: at(ms), latestEndMs: ms })

  function holding(...deliveries: (readonly [first: number, last: number, endMs: number])[]) {
    const held = new HeldPartition(id)
    const records = deliveries.flatMap(([first, last, endMs]) => {
      const acquired = read([batch(0, 10)], [first, last])
      held.add(acquired, until(endMs))
      return acquired.records
    })
    const results: string[] = []
    const acknowledge = (index: number, type: 'accept' | 'reject' | 'renew' = 'accept'): void =>
      held.acknowledge(records[index]!, type, (error) =>
        results.push(`${index}:${error?.errorCode ?? 0}`),
      )
    const take = () => {
      const sent = held.takePending()
      const ranges = toAcknowledgementBatches(sent).map(
        (it) => `${it.firstOffset}-${it.lastOffset}:${it.acknowledgeTypes.join()}`,
      )
      return { sent, ranges }
    }
    return { held, records, results, acknowledge, take }
  }

  test('acknowledgements are sorted and merged, and an offset is in a request only once', () => {
    const { acknowledge, take } = holding([0, 5, 1000])
    acknowledge(5, 'renew')
    for (const index of [5, 4, 1, 0]) acknowledge(index)
    acknowledge(2, 'reject')
    expect(take().ranges).toEqual(['0-1:1', '2-2:3', '4-4:1', '5-5:4'])
    expect(take().ranges).toEqual(['5-5:1'])
  })

  test('an acknowledgement of an expired lock or an earlier delivery is not sent', () => {
    const { held, results, acknowledge, take } = holding([0, 0, 1000], [1, 2, 2000])
    for (const index of [0, 1, 2]) acknowledge(index)
    held.add(read([batch(0, 10)], [1, 1, 2]), until(3000))
    held.expire(at(1000))
    expect(take().ranges).toEqual(['2-2:1'])
    expect(results).toEqual([0, 1].map((index) => `${index}:${ErrorCode.INVALID_RECORD_STATE}`))
  })

  test('after INVALID_RECORD_STATE, only the records whose locks end together fail', () => {
    const { held, results, acknowledge, take } = holding([0, 0, 1000], [1, 2, 2000])
    const error = errorFromCode('test', ErrorCode.INVALID_RECORD_STATE)
    for (const index of [0, 1, 2]) acknowledge(index)
    held.fail(take().sent, error)
    held.fail(take().sent, error)
    held.confirm(take().sent, until(0))
    expect(results).toEqual([`0:${ErrorCode.INVALID_RECORD_STATE}`, '1:0', '2:0'])
    expect(held.isEmpty).toBe(true)
  })
})

describe('the fetch plan', () => {
  const idle: LeaderLoad = {
    isReady: true,
    reservedRecords: 0,
    hasBacklog: false,
    holdsRecords: false,
    mayRetryPartition: false,
    hasPendingAcknowledgements: false,
    lastFetchMs: 0,
  }

  /** Returns `records@wait` for each leader, at 1000 ms. */
  function plan(recordsMax: number, leaders: Partial<LeaderLoad>[], isLimited = true): string[] {
    const acquireMode = isLimited ? 'record_limit' : 'batch_optimized'
    return planFetches(
      leaders.map((it) => ({ ...idle, ...it })),
      { recordsMax, deadlineMs: 9000 },
      1000,
      { acquireMode, fetchWaitMsMax: 500, shortFetchWaitMsMax: 100 },
    ).map((it) => (it === undefined ? '-' : `${it.recordsMax}@${it.waitMsMax}`))
  }

  test('with record_limit, leaders share the limit with the fetches in flight, and take turns', () => {
    expect(plan(10, [{}, {}, {}])).toEqual(['4@100', '3@100', '3@100'])
    expect(plan(5, [{}, { isReady: false, reservedRecords: 4 }, {}])).toEqual(['1@100', '-', '-'])
    expect(plan(1, [{ lastFetchMs: 900 }, { lastFetchMs: 800 }])).toEqual(['-', '1@100'])
  })

  test('a leader with a backlog does not wait for idle leaders, which are still checked', () => {
    const busy = { hasBacklog: true, lastFetchMs: 999 }
    expect(plan(4, [busy, { lastFetchMs: 950 }])).toEqual(['4@0', '-'])
    expect(plan(1, [busy, { lastFetchMs: 900 }])).toEqual(['-', '1@0'])
  })

  test('a fetch waits long only if it cannot delay an acknowledgement', () => {
    const leaders = [{}, { holdsRecords: true }, { hasPendingAcknowledgements: true }]
    expect(plan(9, leaders, false)).toEqual(['9@500', '9@100', '9@5'])
  })
})
