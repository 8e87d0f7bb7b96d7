/** Tests a mirror source task between two simulated clusters. */
import { offset, sleep, ZERO_UUID } from '@samsa/base'
import { BatchReader, type ConsumedRecord, Producer } from '@samsa/client'
import type { Properties } from '@samsa/connect/api'
import {
  type BatchView,
  ErrorCode,
  fetchApi,
  type FetchResponse,
  metadataApi,
  type MetadataRequest,
  type MetadataResponse,
  produceApi,
} from '@samsa/protocol'
import { describe, expect, test } from 'vitest'
import { TamperingNet } from '../support/tampering-net.ts'
import {
  type CopyWorld,
  EXACTLY_ONCE,
  inCopyWorld,
  metricOf,
  type MirrorTask,
  type Side,
  SYNCS_TOPIC,
} from './copy-world.ts'

const TOLERANT = { 'errors.tolerance': 'all' }
const MERGING = { 'samsa.merge.topics': 't' }
const WITH_TRANSFORM = {
  transforms: 'drop',
  'transforms.drop.type': 'org.apache.kafka.connect.transforms.Filter',
  'transforms.drop.predicate': 'tombstone',
  predicates: 'tombstone',
  'predicates.tombstone.type': 'org.apache.kafka.connect.transforms.predicates.RecordIsTombstone',
}
const numbers = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, index) => String(from + index))
const contentOf = ({ key, value, headers, timestamp }: ConsumedRecord): unknown => ({
  key,
  value,
  headers,
  timestamp,
})

async function readBatches(side: Side, topic: string): Promise<readonly BatchView[]> {
  const { topicId } = await side.admin.describeTopic(topic)
  const reader = new BatchReader(side.options)
  await reader.seek([{ topic, partition: 0, topicId, offset: 0, lastEpoch: -1 }])
  const [fetched] = await reader.poll(10_000)
  reader.close()
  return fetched!.batches
}

async function recreate(side: Side, topic: string, configs: Properties = {}): Promise<void> {
  await side.admin.deleteTopic(topic)
  await side.create(topic, 1, configs)
}

/** Imitates a source of Kafka 2.7, which has no topic IDs, but whose Fetch reports a diverging epoch. */
function hideTopicIds({ options }: Side): TamperingNet {
  return new TamperingNet(options, {
    onResponse({ api }, response) {
      if (api !== metadataApi) return
      for (const topic of (response as MetadataResponse).topics)
        if (topic.name === 't') topic.topicId = ZERO_UUID
    },
  })
}

/** Runs a task until `a.t-0` has this end offset, and stops it. */
async function copyUpTo(
  world: CopyWorld,
  count: number,
  config: Properties = {},
): Promise<MirrorTask> {
  const task = world.mirror(config)
  await world.untilCopied(count)
  await task.stop()
  expect(task.seen.trace).toBeUndefined()
  return task
}

describe('a source task', () => {
  test('passes compressed batches through, and stores offsets, syncs and metrics as Apache does', () =>
    inCopyWorld(async (world) => {
      const { a, b } = world
      const headers = [
        { key: 'h', value: 'x' },
        { key: 'h', value: null },
      ]
      await a.write([[{ key: 'k', value: 'v', headers, timestamp: 7 }, { key: 'gone' }], ['2']], {
        codec: 'gzip',
      })
      const task = world.mirror()
      await world.waitFor(() => metricOf(task, 'record_count') === 3)
      await task.stop()
      expect((await b.read('a.t')).map(contentOf)).toEqual((await a.read('t')).map(contentOf))
      const [originals, copies] = [await readBatches(a, 't'), await readBatches(b, 'a.t')]
      expect(copies.map(({ payload }) => payload)).toEqual(originals.map(({ payload }) => payload))
      expect(metricOf(task, 'reencoded_records_total')).toBe(0)
      expect(task.seen.metrics!.rows[0]!.labels).toEqual(['a', 'b', 'a.t', '0'])
      expect(world.offsets.get(0)).toMatchObject({ offset: 2 })
      const sync = Buffer.from((await a.read(SYNCS_TOPIC)).at(-1)!.value!)
      expect([sync.readBigInt64BE(0), sync.readBigInt64BE(8)]).toEqual([2n, 2n])
    }))

  test("resumes inside a batch after Apache's offset, and keeps LogAppendTime as CreateTime", () =>
    inCopyWorld(async (world) => {
      await recreate(world.a, 't', { 'message.timestamp.type': 'LogAppendTime' })
      await world.a.write([numbers(0, 4), [{ value: '4', timestamp: 1 }]])
      world.offsets.set(0, { offset: 1 })
      await copyUpTo(world, 3)
      const originals = (await world.a.read('t')).slice(2)
      expect((await world.b.read('a.t')).map(contentOf)).toEqual(originals.map(contentOf))
      expect((await world.readMap()).runs).toEqual([[2, 0, 3]])
    }))

  test('with exactly-once, leaves out aborted records and maps offsets across the markers of both clusters', () =>
    inCopyWorld(async (world) => {
      await using producer = new Producer({ ...world.a.options, transactionalId: 'x' })
      await producer.initTransactions()
      const transact = async (value: string, end: 'commit' | 'abort'): Promise<void> => {
        producer.beginTransaction()
        await producer.send({ topic: 't', value })
        await producer[`${end}Transaction`]()
      }
      await transact('0', 'commit')
      await transact('aborted', 'abort')
      await transact('1', 'commit')
      for (const count of [3, 5]) {
        const task = world.mirror({}, EXACTLY_ONCE)
        await world.untilCopied(count)
        await task.stop()
        await transact(String(count), 'commit')
      }
      expect(await world.copied()).toEqual(['0', '1', '3'])
      expect((await world.readMap()).runs).toEqual([
        [0, 0, 1],
        [4, 1, 1],
        [6, 3, 1],
      ])
    }))

  test('maps offsets around the records that a transform drops', () =>
    inCopyWorld(async (world) => {
      await world.a.write([['0', { key: 'gone' }, '2', '3']])
      await copyUpTo(world, 3, WITH_TRANSFORM)
      expect(await world.copied()).toEqual(['0', '2', '3'])
      expect((await world.readMap()).runs).toEqual([
        [0, 0, 1],
        [2, 1, 2],
      ])
    }))

  test('reuses no buffer whose batch may still have to be sent again', () =>
    inCopyWorld(
      async (world) => {
        const values = numbers(0, 4).map((digit) => digit.repeat(140_000))
        const task = world.mirror({ 'source.consumer.fetch.max.bytes': '1' })
        await world.a.write([[values[0]!]])
        await world.untilCopied(1)
        world.b.host.kill()
        await world.a.write(values.slice(1).map((value) => [value]))
        await world.waitFor(() => task.seen.retrying)
        await world.b.cluster.node.boot()
        await world.untilCopied(4)
        expect(await world.copied()).toEqual(values)
      },
      { tinyDeliveryChance: 0 },
    ))

  test('merges a backlog of tiny batches, and splits what is too large for the target', () =>
    inCopyWorld(async (world) => {
      await recreate(world.b, 'a.t', { 'max.message.bytes': '200' })
      await world.a.write(numbers(0, 40).map((value) => [value]))
      await copyUpTo(world, 40)
      expect(await world.copied()).toEqual(numbers(0, 40))
      expect((await readBatches(world.b, 'a.t')).length).toBeLessThan(8)
      expect((await world.readMap()).runs).toEqual([[0, 0, 40]])
    }))
})

test.each([
  ['at least once', {}],
  ['exactly once', EXACTLY_ONCE],
])('a restart copies the records of a batch that the producer could not encode, %s', (_, worker) =>
  inCopyWorld(async (world) => {
    await world.a.write([['0', { value: '1', timestamp: 1 }, '2'], ['3']])
    const config = { transforms: 'faulty', 'transforms.faulty.type': 'BreakTimestamp' }
    const task = world.mirror({ ...config, 'source.consumer.fetch.max.bytes': '1' }, worker)
    await world.waitFor(() => task.seen.trace)
    expect(task.seen.trace).toMatch(/timestamp must be/)
    expect(task.seen.blocker).toBe('repeats-records')
    await task.stop()
    await world.a.write([['4']])
    world.mirror({}, worker)
    await world.waitFor(async () => (await world.copied()).includes('4'))
    const copied = await world.copied()
    expect(worker === EXACTLY_ONCE ? copied : copied.slice(-5)).toEqual(numbers(0, 5))
  }),
)

describe('a change on the source', () => {
  test('a named topic that is recreated is copied from its start, even if it is already longer', () =>
    inCopyWorld(async (world) => {
      await world.a.write([numbers(0, 2)])
      await copyUpTo(world, 2)
      await recreate(world.a, 't')
      await world.a.write([numbers(2, 5)])
      const task = world.mirror(MERGING)
      await world.untilCopied(5)
      expect(task.seen.warnings).toEqual([expect.stringMatching(/recreated.* from offset 2 on/)])
      await recreate(world.a, 't')
      await world.a.write([numbers(5, 9)])
      await world.untilCopied(9)
      await task.stop()
      expect(task.seen.trace).toBeUndefined()
      expect(await world.copied()).toEqual(numbers(0, 9))
      expect((await world.readMap()).lost).toEqual([
        [2, null],
        [3, null],
      ])
    }))

  test('a named, recreated topic without an ID is copied from its start, not from where its log diverges', () =>
    inCopyWorld(async (world) => {
      const net = hideTopicIds(world.a)
      await world.a.write([numbers(0, 5)])
      const first = world.mirror({}, {}, net)
      await world.untilCopied(5)
      await first.stop()
      await recreate(world.a, 't')
      await world.a.write([numbers(5, 7)])
      const task = world.mirror(MERGING, {}, net)
      await world.waitFor(() => task.seen.warnings.length > 0)
      expect(task.seen.warnings).toEqual([expect.stringMatching(/recreated.* at offset 0\./)])
      await world.untilCopied(7)
      await task.stop()
      expect(await world.copied()).toEqual(numbers(0, 7))
    }))

  test.for([
    ['longer', true, 30],
    ['shorter', true, 2],
    ['longer', false, 30],
    ['shorter', false, 2],
  ] as const)(
    'a recreated, %s topic without an ID stops (after a restart: %s)',
    ([, restarts, count]) =>
      inCopyWorld(async (world) => {
        const net = hideTopicIds(world.a)
        await world.a.write([numbers(0, 3), numbers(3, 5)])
        let task = world.mirror({}, {}, net)
        await world.untilCopied(5)
        await world.sleep(3000)
        if (restarts) await task.stop()
        await recreate(world.a, 't')
        await world.a.write([numbers(100, 100 + count)])
        if (restarts) task = world.mirror({}, {}, net)
        await world.waitFor(() =>
          task.seen.retrying?.includes('t is not copied, because it was recr'),
        )
        expect(await world.copied()).toEqual(numbers(0, 5))
        await recreate(world.b, 'a.t')
        await world.untilCopied(count)
        expect(await world.copied()).toEqual(numbers(100, 100 + count))
      }),
  )

  test('a topic without an ID resumes, also if the fingerprinted record has expired', () =>
    inCopyWorld(async (world) => {
      for (const end of [2, 4, 6]) {
        await world.a.write([numbers(end - 2, end)], { codec: 'gzip' })
        if (end === 6)
          await world.a.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 4 }])
        const task = world.mirror({}, {}, hideTopicIds(world.a))
        await world.untilCopied(end)
        await task.stop()
        expect(task.seen.warnings).toEqual([])
      }
      expect(await world.copied()).toEqual(numbers(0, 6))
    }))

  test('an empty partition without a topic ID resumes at offset 0, even with auto.offset.reset=latest', () =>
    inCopyWorld(async (world) => {
      const config = { 'source.consumer.auto.offset.reset': 'latest' }
      const first = world.mirror(config, {}, hideTopicIds(world.a))
      await world.waitFor(() => world.offsets.get(0)?.['offset'] === -1)
      await first.stop()
      await world.a.write([numbers(0, 2)])
      const task = world.mirror(config, {}, hideTopicIds(world.a))
      await world.untilCopied(2)
      await task.stop()
      expect(await world.copied()).toEqual(numbers(0, 2))
    }))

  test('records of a topic that is deleted before they are copied are reported', () =>
    inCopyWorld(async (world) => {
      const { a } = world
      await a.write([['0']])
      // The source claims records that it never delivers.
      const net = new TamperingNet(a.options, {
        onResponse({ api }, response) {
          const result = api === fetchApi && (response as FetchResponse).responses[0]?.partitions[0]
          if (result) result.highWatermark = result.lastStableOffset = offset(5)
        },
      })
      const task = world.mirror({}, {}, net)
      await world.untilCopied(1)
      await a.admin.deleteTopic('t')
      await world.waitFor(() => task.seen.warnings.length > 0)
      await task.stop()
      expect(task.seen.warnings).toEqual([
        expect.stringMatching(/t-0 offsets 1 to 4 .* was deleted/),
      ])
      expect((await world.readMap()).lost).toEqual([[1, null]])
    }))

  test('a source that knows no topics just after its start has not deleted them', () =>
    inCopyWorld(async (world) => {
      const { a } = world
      await a.write([['0']])
      let isStarting = false
      const net = new TamperingNet(a.options, {
        onResponse({ api, request }, response) {
          const result = api === fetchApi && (response as FetchResponse).responses[0]?.partitions[0]
          if (result) result.highWatermark = result.lastStableOffset = offset(5)
          if (api !== metadataApi || !isStarting) return
          const metadata = response as MetadataResponse
          if ((request as MetadataRequest).topics === null) metadata.topics = []
          for (const topic of metadata.topics)
            Object.assign(topic, {
              errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
              partitions: [],
            })
        },
      })
      const task = world.mirror({}, {}, net)
      await world.untilCopied(1)
      // The task checks its topics every five seconds.
      for (const state of [true, false, false]) {
        isStarting = state
        await sleep(a.options.clock, 5000)
      }
      await task.stop()
      expect(task.seen.warnings).toEqual([])
    }))

  test('records that DeleteRecords removed before they were copied are reported', () =>
    inCopyWorld(async (world) => {
      await world.a.write([['0']])
      await copyUpTo(world, 1)
      await world.a.write([numbers(1, 3), numbers(3, 6)])
      await world.a.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 4 }])
      const task = world.mirror()
      await world.waitFor(() => metricOf(task, 'lost_offsets_total') === 3)
      await task.stop()
      expect(await world.copied()).toEqual(['0', '4', '5'])
      expect(task.seen.warnings).toEqual([expect.stringContaining('t-0 offsets 1 to 3, deleted')])
      expect((await world.readMap()).lost).toEqual([[1, 4]])
    }))

  test('a truncated log is copied from where it differs, even if it has grown again', () =>
    inCopyWorld(async (world) => {
      const { a } = world
      await a.write([numbers(0, 2)])
      await copyUpTo(world, 2)
      // The stored offset now claims two more records of the first epoch than the source has.
      world.offsets.set(0, { ...world.offsets.get(0), offset: 3 })
      a.host.kill()
      await a.cluster.node.boot()
      await a.write([numbers(2, 6)])
      const task = await copyUpTo(world, 6)
      expect(await world.copied()).toEqual(numbers(0, 6))
      expect(task.seen.warnings).toEqual([
        expect.stringMatching(/truncated.* offset 4, and continues at offset 2/),
      ])
    }))

  test('a log without the stored leader epoch, as after a restore, is reported even if it is long enough', () =>
    inCopyWorld(async (world) => {
      await world.a.write([numbers(0, 4)])
      world.offsets.set(0, { offset: 1, samsa_leader_epoch: 9 })
      const task = await copyUpTo(world, 2)
      expect(await world.copied()).toEqual(['2', '3'])
      expect(task.seen.warnings).toEqual([expect.stringMatching(/t-0 on a .*restore.* offset 2/)])
    }))

  test("a log that ends before Apache's offset is copied from its start", () =>
    inCopyWorld(async (world) => {
      await world.a.write([numbers(0, 2)])
      world.offsets.set(0, { offset: 9 })
      const task = await copyUpTo(world, 2)
      expect(task.seen.warnings).toEqual([expect.stringContaining('ends at offset 2')])
    }))

  test('a partition that may not be read waits, and the others do not', () =>
    inCopyWorld(async (world) => {
      await world.a.admin.createPartitions([{ name: 't', partitions: 2 }])
      await world.b.admin.createPartitions([{ name: 'a.t', partitions: 2 }])
      await world.a.write([['0', { partition: 1, value: '1' }]])
      let isDenied = true
      const net = new TamperingNet(world.a.options, {
        onResponse({ api }, response) {
          if (api !== fetchApi || !isDenied) return
          for (const result of (response as FetchResponse).responses[0]?.partitions ?? []) {
            if (result.partitionIndex === 0) result.errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED
          }
        },
      })
      const task = world.mirror({ 'task.assigned.partitions': 't-0,t-1' }, {}, net)
      await world.untilCopied(1, 1)
      await world.waitFor(() => task.seen.retrying?.includes('t-0 is waiting: not authorized'))
      isDenied = false
      await world.untilCopied(1)
      expect([await world.copied(), task.seen.trace]).toEqual([['0'], undefined])
    }))

  test('a corrupt batch stops copying, and is skipped only with errors.tolerance=all', () =>
    inCopyWorld(async (world) => {
      await world.a.write([['0'], ['damaged'], ['2']])
      const net = new TamperingNet(world.a.options, {
        onResponse({ api }, response) {
          if (api !== fetchApi) return
          const bytes = (response as FetchResponse).responses[0]?.partitions[0]?.records?.pieces[0]
          const at = Buffer.from(bytes ?? []).indexOf('damaged')
          if (at >= 0) bytes![at] = 0
        },
      })
      const strict = world.mirror({}, {}, net)
      await world.waitFor(() => strict.seen.trace)
      expect(strict.seen.trace).toMatch(/batch at t-0 offset 1 on a cannot be read.*CRC/)
      expect(await world.copied()).toEqual(['0'])
      const tolerant = world.mirror(TOLERANT, {}, net)
      await world.untilCopied(2)
      await tolerant.stop()
      expect(await world.copied()).toEqual(['0', '2'])
      expect((await world.readMap()).lost).toEqual([[1, 2]])
    }))
})

describe('a problem on the target', () => {
  const LARGE = 'x'.repeat(3000)
  const TOO_LARGE =
    /t-0 offset 2 has 3000 bytes, which is too large for a\.t on b\. Raise max\.message\.bytes/

  async function prepareLargeRecord(world: CopyWorld): Promise<void> {
    await recreate(world.b, 'a.t', { 'max.message.bytes': '1000' })
    await world.a.write([['0'], ['1', LARGE, '3'], ['4']])
  }

  test.each([
    ['batches', {}],
    ['decoded records', WITH_TRANSFORM],
  ])('a record that is too large leaves no hole and no duplicate, with %s', (_, config) =>
    inCopyWorld(async (world) => {
      await prepareLargeRecord(world)
      for (let restarts = 0; restarts < 2; restarts++) {
        const task = world.mirror(config)
        await world.waitFor(() => task.seen.trace)
        expect(task.seen.trace).toMatch(TOO_LARGE)
        expect(await world.copied()).toEqual(['0', '1'])
      }
      const task = await copyUpTo(world, 4, { ...config, ...TOLERANT })
      expect(await world.copied()).toEqual(['0', '1', '3', '4'])
      expect(task.seen.warnings).toEqual([expect.stringMatching(TOO_LARGE)])
      expect((await world.readMap()).lost).toEqual([[2, 3]])
    }),
  )

  test('a batch whose first response was lost is still split, so that only the large record is skipped', () =>
    inCopyWorld(async (world) => {
      await recreate(world.b, 'a.t', { 'max.message.bytes': '1000' })
      await world.a.write([['0', '1', LARGE, '3'], ['4']])
      let producesCount = 0
      const net = new TamperingNet(world.b.options, {
        onRequest: ({ api }) =>
          api === produceApi && producesCount++ === 0 ? 'loseResponse' : 'pass',
      })
      world.mirror({ ...TOLERANT, 'emit.offset-syncs.enabled': 'false' }, {}, net)
      await world.waitFor(async () => (await world.copied()).includes('4'))
      expect(await world.copied()).toEqual(['0', '1', '3', '4'])
    }))

  test("a record above the producer's max.request.size is copied if the target accepts it", () =>
    inCopyWorld(async (world) => {
      await world.a.write([['0'], [LARGE], ['2']])
      await copyUpTo(world, 3, { 'producer.override.max.request.size': '1000' })
      expect(await world.copied()).toEqual(['0', LARGE, '2'])
    }))

  test('with exactly-once, a record that is too large is named, and nothing is committed', () =>
    inCopyWorld(async (world) => {
      await prepareLargeRecord(world)
      const task = world.mirror({}, EXACTLY_ONCE)
      await world.waitFor(() => task.seen.trace)
      expect(task.seen.trace).toMatch(TOO_LARGE)
      expect([await world.copied(), await world.b.read('offsets')]).toEqual([[], []])
    }))

  test('only the invalid record of a batch is skipped with errors.tolerance=all', () =>
    inCopyWorld(async (world) => {
      await recreate(world.b, 'a.t', { 'cleanup.policy': 'compact' })
      await world.a.write([
        numbers(0, 4).map((value) => ({ key: value === '1' ? null : value, value })),
      ])
      const task = await copyUpTo(world, 3, TOLERANT)
      expect(await world.copied()).toEqual(['0', '2', '3'])
      expect(task.seen.warnings).toEqual([expect.stringMatching(/t-0 offset 1: .*INVALID_RECORD/)])
    }))

  test('the task stops reading while the target is down', { tags: 'slow' }, () => {
    return inCopyWorld(
      async (world) => {
        // Each of these records is encoded again, so the metric counts those that the task has read.
        await recreate(world.a, 't', { 'message.timestamp.type': 'LogAppendTime' })
        await world.a.write([['0']])
        const task = world.mirror()
        await world.untilCopied(1)
        world.b.host.kill()
        await world.a.write(numbers(0, 80).map(() => ['x'.repeat(500_000)]))
        await world.sleep(10_000)
        expect(metricOf(task, 'reencoded_records_total')).toSatisfy(
          (count: number) => count > 40 && count < 70,
        )
      },
      { tinyDeliveryChance: 0 },
    )
  })

  test(
    'fetched bytes count toward the limit even if little is left of them to send',
    { tags: 'slow' },
    () => {
      return inCopyWorld(
        async (world) => {
          await recreate(world.a, 't', { 'message.timestamp.type': 'LogAppendTime' })
          await world.a.write([['0']])
          const task = world.mirror({ 'source.consumer.isolation.level': 'read_committed' })
          await world.untilCopied(1)
          world.b.host.kill()
          await using producer = new Producer({ ...world.a.options, transactionalId: 'x' })
          await producer.initTransactions()
          for (let round = 0; round < 50; round++) {
            producer.beginTransaction()
            await producer.send({ topic: 't', value: 'x'.repeat(1_000_000) })
            await world.a.write([['kept']])
            await producer.abortTransaction()
          }
          await world.sleep(10_000)
          expect(metricOf(task, 'reencoded_records_total')).toSatisfy(
            (count: number) => count > 10 && count < 40,
          )
        },
        { tinyDeliveryChance: 0 },
      )
    },
  )

  test('a reader whose buffer is full stops fetching', () =>
    inCopyWorld(async ({ a, clock }) => {
      await a.write(numbers(0, 9).map(() => ['x'.repeat(1000)]))
      const { topicId } = await a.admin.describeTopic('t')
      const reader = new BatchReader({ ...a.options, fetchBytesMax: 1, bufferedBytesMax: 2000 })
      await reader.seek([{ topic: 't', partition: 0, topicId, offset: 0, lastEpoch: -1 }])
      await sleep(clock, 2000)
      expect((await reader.poll(0)).map(({ nextOffset }) => nextOffset)).toEqual([1, 2])
    }))

  test('a reader divides a Fetch among the partitions that have a backlog', () =>
    inCopyWorld(
      async ({ a }) => {
        const partitions = [0, 1, 2]
        await a.admin.createPartitions([{ name: 't', partitions: partitions.length }])
        const value = 'x'.repeat(16_000)
        await a.write(
          numbers(0, 100).map(() => partitions.map((partition) => ({ partition, value }))),
        )
        const { topicId } = await a.admin.describeTopic('t')
        const sizes = { fetchBytesMax: 800_000, partitionFetchBytesMax: 800_000 }
        const reader = new BatchReader({ ...a.options, ...sizes, bufferedBytesMax: 1 })
        await reader.seek(
          partitions.map((partition) => ({ topic: 't', partition, topicId, offset: 0 })),
        )
        // The first responses show the size of each partition's batches.
        for (const _ of partitions) await reader.poll(10_000)
        const fetched = await reader.poll(10_000)
        reader.close()
        expect(fetched.map(({ batches }) => batches.length)).toEqual([16, 16, 16])
      },
      { tinyDeliveryChance: 0 },
    ))

  test('a partition that the target lacks waits, and the others do not', () =>
    inCopyWorld(async (world) => {
      await world.a.admin.createPartitions([{ name: 't', partitions: 2 }])
      await world.a.write([['0', { partition: 1, value: '1' }]])
      const task = world.mirror({ 'task.assigned.partitions': 't-0,t-1' })
      await world.untilCopied(1)
      expect(task.seen.retrying).toBe('Copying t-1 is waiting: a.t-1 on b does not exist.')
      await world.b.admin.createPartitions([{ name: 'a.t', partitions: 2 }])
      await world.untilCopied(1, 1)
      await world.waitFor(() => task.seen.retrying === undefined)
      expect(await world.copied(1)).toEqual(['1'])
    }))

  test('a remote topic that is recreated gets all records again, in order', () =>
    inCopyWorld(async (world) => {
      await world.a.write([numbers(0, 2)])
      const first = world.mirror()
      await world.untilCopied(2)
      await recreate(world.b, 'a.t')
      await world.a.write([['2']])
      await world.waitFor(() => first.seen.trace)
      expect(first.seen.trace).toContain('Topic a.t on b was deleted')
      const second = world.mirror()
      await world.untilCopied(3)
      expect(await world.copied()).toEqual(numbers(0, 3))
      expect(second.seen.warnings).toEqual([
        expect.stringContaining('a.t on b was deleted and recreated'),
      ])
      // Without a write in flight, the task does not even fail.
      await world.b.admin.deleteTopic('a.t')
      await world.waitFor(() => second.seen.retrying?.includes('a.t'))
      await world.b.create('a.t')
      await world.untilCopied(3)
      expect([await world.copied(), second.seen.trace]).toEqual([numbers(0, 3), undefined])
    }))

  test('a remote topic that is recreated with other records gets none', () =>
    inCopyWorld(async (world) => {
      await world.a.write([['0']])
      await copyUpTo(world, 1)
      await recreate(world.b, 'a.t')
      await world.b.write([[{ topic: 'a.t', value: 'own' }]])
      const task = world.mirror()
      await world.waitFor(() => task.seen.retrying?.includes('that this mirror has not written'))
      expect(await world.copied()).toEqual(['own'])
    }))

  for (const { outageMs, tags } of [
    { outageMs: 70_000, tags: [] },
    { outageMs: 3_600_000, tags: ['slow'] },
  ]) {
    test(
      `copying continues in order after the target was down for ${outageMs / 1000} s`,
      { tags },
      () =>
        inCopyWorld(async (world) => {
          const task = world.mirror()
          await world.a.write([['0']])
          await world.untilCopied(1)
          world.b.host.kill()
          await world.a.write(numbers(1, 9).map((value) => [value]))
          await world.sleep(outageMs)
          expect(task.seen.retrying).toContain('is waiting')
          await world.b.cluster.node.boot()
          await world.untilCopied(9)
          expect([await world.copied(), task.seen.trace]).toEqual([numbers(0, 9), undefined])
        }),
    )
  }
})
