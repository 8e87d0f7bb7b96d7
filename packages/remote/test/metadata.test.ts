import { offset, uuid } from '@samsa/base'
import { describe, expect, it } from 'vitest'
import {
  decodeEvent,
  encodeEvent,
  type MetadataEvent,
  metadataPartitionOf,
} from '../src/metadata/events.ts'
import { PartitionSegments } from '../src/metadata/partition-segments.ts'
import { Shard } from '../src/metadata/shard.ts'
import { decodeSnapshot, encodeSnapshot } from '../src/metadata/snapshot.ts'
import { chainOf, gapsIn, isWhole, spanOf, spansOf } from '../src/metadata/spans.ts'
import { readTopicSettings } from '../src/metadata/topic-settings.ts'
import { DeletionState, type SegmentState } from '../src/metadata/types.ts'
import { decodeCheckedJson, encodeCheckedJson } from '../src/work/checked-json.ts'
import { logOf, segmentOf } from './segments-support.ts'

const started = segmentOf(5, 50, '0@5 2@20', { state: 0 })
const start: MetadataEvent = { type: 'segment', value: started }
const update = (state: number): MetadataEvent => ({
  type: 'update',
  value: { ...started, state: state as SegmentState },
})
const mark: MetadataEvent = { type: 'deletion', value: { ...started, state: DeletionState.MARKED } }

// The expected values come from Apache Kafka 4.3.1's RemoteLogMetadataSerde and RemoteLogMetadataTopicPartitioner.
describe('the metadata topic', () => {
  it.each<[MetadataEvent, string]>([
    [
      start,
      '0100000274aec70d04191d422eab2ac95d78ae7b0500000000001bbeb6653ee34a0f83a7058f7bb9769c00000000000000000500000000000000320000000100000000000003e800000000000007d003000000000000000000000005000000000200000000000000140000000064000001000101',
    ],
    [
      update(1),
      '0101000274aec70d04191d422eab2ac95d78ae7b0500000000001bbeb6653ee34a0f83a7058f7bb9769c000000000100000000000007d0000100',
    ],
    [mark, '0102000274aec70d04191d422eab2ac95d78ae7b0500000000000000000100000000000007d00000'],
  ])("has Apache Kafka's bytes for record type %#", (event, hex) => {
    expect(Buffer.from(encodeEvent(event)).toString('hex')).toBe(hex)
    expect(event).toMatchObject(decodeEvent(Buffer.from(hex, 'hex'))!)
  })

  it('chooses the same partitions as Apache Kafka', () => {
    const chosen = [started.topicId, started.segmentId].flatMap((topicId) =>
      [0, 1, 59].map((partition) => metadataPartitionOf({ topic: 't', topicId, partition }, 50)),
    )
    expect(chosen).toEqual([28, 38, 34, 16, 8, 15])
  })

  it('records the largest timestamp that a producer can send', () => {
    const value = { ...started, maxTimestampMs: Number(2n ** 63n - 1n) }
    expect(decodeEvent(encodeEvent({ type: 'segment', value }))?.value).toEqual(value)
  })

  it.each([
    ['0 0 1 1', 1],
    ['0 1 0', 1],
    ['0 2 1', 2],
    ['0 3', 0],
    ['0 1 3', 1],
    ['0 1 9', 1],
    ['0 1 2 2 3', undefined],
    ['1', undefined],
    ['0 2 3 1', undefined],
    ['0 2 3 0 1', 1],
  ])('leaves a segment with the records %s in state %s', (states, expected) => {
    const segments = new PartitionSegments(started)
    for (const state of states.split(' '))
      segments.replay(state === '0' ? start : update(Number(state)))
    expect(segments.get(started.segmentId)?.state).toBe(expected)
    expect(segments.containing(offset(50))).toHaveLength(expected === 1 ? 1 : 0)
  })

  it('names an invalid config key', () => {
    const key = 'rlmm.config.remote.log.metadata.topic.num.partitions'
    expect(() => readTopicSettings(new Map([[key, '0']]))).toThrow(`${key} is "0"`)
    expect(readTopicSettings(new Map())).toMatchObject({ partitions: 50, replicationFactor: 3 })
  })
})

describe('local files and own objects', () => {
  it('restores a snapshot, and rejects it with any flipped or missing byte', async () => {
    const shard = new Shard({ topicId: started.topicId, partitionCount: 1, partition: 0 })
    for (const [at, event] of [mark, start, update(1)].entries())
      shard.replay(at, encodeEvent(event))
    const bytes = Buffer.concat([...encodeSnapshot(shard, shard.bookmark!)])
    const pause = (): Promise<void> => Promise.resolve()
    const restored = (await decodeSnapshot(bytes, pause))!
    expect([restored.position, restored.bookmark]).toEqual([3, shard.bookmark])
    expect(restored.entryOf(started).finished()).toEqual([{ ...started, state: 1 }])
    expect(restored.entryOf(started).deletion).toBe(DeletionState.MARKED)
    for (const [at, byte] of bytes.entries()) {
      expect(await decodeSnapshot(bytes.with(at, byte ^ 1), pause)).toBeUndefined()
      expect(await decodeSnapshot(bytes.subarray(0, at), pause)).toBeUndefined()
    }
  })

  it('detects a changed digit in JSON', () => {
    const text = Buffer.from(encodeCheckedJson({ logStartOffset: 10 })).toString()
    expect(decodeCheckedJson(Buffer.from(text))).toEqual({ content: { logStartOffset: 10 } })
    expect(decodeCheckedJson(Buffer.from(text.replace(':10}', ':90}')))).toBe('corrupt')
  })
})

describe('the segments of a log', () => {
  it.each([
    ['the same epochs', '0@0 2@20', 100, 50],
    ['an epoch without records', '0@0 1@20 2@20', 100, 50],
    ['epochs that were trimmed', '2@30', 100, 50],
    ['an unclean election within its last epoch', '0@0 2@20 3@40', 100, 39],
    ['an epoch that the log lacks', '0@0 3@20', 100, 19],
    ['an earlier epoch that is longer', '0@0 2@30', 100, 19],
    ['a shorter log', '0@0 2@20', 45, 44],
    ['another history', '1@0 2@20', 100, undefined],
    ['a log that starts after it', '2@51', 100, undefined],
  ])('serves a segment with %s only as far as they agree', (_, epochs, end, expected) => {
    const span = spanOf(started, logOf(epochs, 0, 0, end))
    expect(span?.endOffset).toBe(expected)
    expect(span !== undefined && isWhole(span)).toBe(expected === 50)
  })

  it('covers overlapping segments once, and finds the gaps', () => {
    const segments = [segmentOf(5, 50), segmentOf(14, 150), segmentOf(20, 30), segmentOf(160, 170)]
    const chain = chainOf(spansOf(segments, logOf('0@10', 10, 200, 200)), offset(10))
    expect(chain.map((span) => `${span.startOffset}-${span.endOffset}`)).toEqual([
      '10-50',
      '51-150',
      '160-170',
    ])
    expect(gapsIn(chain, { from: offset(10), to: offset(200) })).toEqual([
      { from: 151, to: 160 },
      { from: 171, to: 200 },
    ])
  })

  it('finds a long segment behind shorter ones that start later', () => {
    const segments = new PartitionSegments(started)
    for (const [from, to] of [
      [5, 100],
      [10, 90],
      [101, 200],
    ] as const)
      segments.restore(segmentOf(from, to, undefined, { segmentId: uuid(String(from)) }))
    expect(segments.containing(offset(95))).toMatchObject([{ startOffset: 5 }])
  })
})
