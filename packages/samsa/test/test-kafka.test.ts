import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import kafkajs, { Kafka, logLevel, type PartitionAssigner } from 'kafkajs'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { startKafka } from '../src/testing.ts'
import type { KafkaRecord, TestKafka } from '../types/testing.d.ts'
import { repeatUntilAnswered } from './support/repeat-until-answered.ts'

let kafka: TestKafka

beforeAll(async () => {
  kafka = await startKafka({
    topics: { orders: 3, prices: { configs: { 'retention.ms': -1 } } },
    timeoutMs: 60_000,
  })
})

afterEach(() => kafka.clearFaults())

afterAll(() => kafka.stop())

/** Creates a client for the test. Any library would do; kafkajs is the most common one. */
function clientOf({ brokers }: TestKafka, clientId = 'app'): Kafka {
  return new Kafka({
    brokers,
    clientId,
    logLevel: logLevel.NOTHING,
    retry: { initialRetryTime: 5 },
  })
}

function valuesOf(records: readonly KafkaRecord[]): readonly (string | null)[] {
  return records.map(({ value }) => value)
}

/** Starts a kafkajs consumer that commits each record it reads. Returns a function that stops it. */
async function consume(groupId: string, topic: string): Promise<() => Promise<void>> {
  const consumer = clientOf(kafka, 'reader').consumer({ groupId, maxWaitTimeInMs: 100 })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ autoCommitThreshold: 1, eachMessage: () => Promise.resolve() })
  return () => consumer.disconnect()
}

test('kafkajs subscribes to an auto-created topic at the first attempt', async () => {
  const consumer = clientOf(kafka).consumer({ groupId: 'first' })
  await consumer.connect()
  await expect(consumer.subscribe({ topic: 'auto-created' })).resolves.toBeUndefined()
  await consumer.disconnect()
})

test('produced records are read back with keys, headers, bytes and positions', async () => {
  await kafka.createTopic('kinds', 2)
  const bytes = Uint8Array.of(0xff, 0)
  const positions = await kafka.produce('kinds', [
    { value: 'plain', partition: 1, timestamp: 5 },
    { key: 'k', value: null, partition: 1, headers: { trace: '7' } },
    { key: bytes, value: bytes, partition: 0 },
  ])
  expect(positions).toEqual([
    { partition: 1, offset: 0 },
    { partition: 1, offset: 1 },
    { partition: 0, offset: 0 },
  ])
  const [binary, plain, tombstone] = await kafka.read('kinds')
  expect(binary?.bytes).toEqual({ key: bytes, value: bytes })
  expect(plain).toMatchObject({ partition: 1, key: null, value: 'plain', timestamp: 5 })
  expect(tombstone).toMatchObject({ offset: 1, key: 'k', value: null, headers: { trace: '7' } })
  expect(valuesOf(await kafka.read('kinds', { partition: 1 }))).toEqual(['plain', null])
})

test('read waits for count records, or times out with the number it saw', async () => {
  await kafka.createTopic('awaited')
  const reading = kafka.read('awaited', { count: 2 })
  await kafka.produce('awaited', 'one')
  await kafka.produce('awaited', 'two')
  expect(valuesOf(await reading)).toEqual(['one', 'two'])
  await expect(
    repeatUntilAnswered(() => kafka.read('awaited', { count: 3, timeoutMs: 500 })),
  ).rejects.toThrow(
    'timed out after 500 ms waiting for 3 records in awaited. Last seen: 2 of 3 records, the last one "two" at 0/1.',
  )
})

test('read fails immediately for an unknown topic or partition, unless it waits for records', async () => {
  await expect(kafka.read('absent')).rejects.toThrow('Topic absent does not exist. Found: ')
  await expect(kafka.read('orders', { partition: 7 })).rejects.toThrow('partitions 0 to 2, not 7')
  const reading = kafka.read('late', { count: 1 })
  await kafka.produce('late', 'one')
  expect(valuesOf(await reading)).toEqual(['one'])
})

test('produce uses the current partitions of a recreated topic', async () => {
  await kafka.createTopic('recreated', 9)
  await kafka.produce('recreated', 'old')
  await kafka.deleteTopic('recreated')
  await kafka.createTopic('recreated')
  await kafka.produce('recreated', 'new')
  expect(valuesOf(await kafka.read('recreated'))).toEqual(['new'])
})

test('a pending call rejects when the node stops', async () => {
  const own = await startKafka({ topics: { quiet: 1 }, storage: 'memory' })
  const reading = own.read('quiet', { count: 1 })
  await Promise.all([expect(reading).rejects.toThrow('was stopped during the call'), own.stop()])
})

test('waitForGroup, waitForOffset and waitForNoLag wait for a group', async () => {
  await kafka.produce('orders', [
    { value: 'a', partition: 0 },
    { value: 'b', partition: 0 },
    { value: 'c', partition: 2 },
  ])
  const leave = await consume('readers', 'orders')
  try {
    expect(await kafka.waitForGroup('readers', { members: 1 })).toEqual([
      { clientId: 'reader', assignment: { orders: [0, 1, 2] } },
    ])
    await kafka.waitForOffset('readers', 'orders', 1, { partition: 2 })
    await kafka.waitForNoLag('readers')
    const two = repeatUntilAnswered(() =>
      kafka.waitForGroup('readers', { members: 2, timeoutMs: 500 }),
    )
    await expect(two).rejects.toThrow('Last seen: Stable, 1 member (reader).')
    const far = repeatUntilAnswered(() =>
      kafka.waitForOffset('readers', 'orders', 9, { timeoutMs: 500 }),
    )
    await expect(far).rejects.toThrow(
      'timed out after 500 ms waiting for group readers to commit offset 9 in orders-0. Last seen: offset 2.',
    )
  } finally {
    await leave()
  }
  await kafka.produce('orders', { value: 'd', partition: 2 })
  await expect(
    repeatUntilAnswered(() => kafka.waitForNoLag('readers', { timeoutMs: 500 })),
  ).rejects.toThrow('lag in orders-2: 1')
  await expect(
    repeatUntilAnswered(() => kafka.waitForNoLag('raeders', { timeoutMs: 500 })),
  ).rejects.toThrow('no such group')
})

test('injected errors reach the client, and the failed requests write nothing', async () => {
  const producer = clientOf(kafka).producer()
  await producer.connect()
  const fault = kafka.fail('Produce', 'NOT_LEADER_OR_FOLLOWER', { topic: 'prices', times: 2 })
  await producer.send({ topic: 'prices', messages: [{ value: '1' }] })
  expect(fault.hits).toBe(2)
  expect(valuesOf(await kafka.read('prices'))).toEqual(['1'])
  using refused = kafka.fail('Produce', 'TOPIC_AUTHORIZATION_FAILED', { clientId: 'app' })
  const denied = producer.send({ topic: 'prices', messages: [{ value: '2' }] })
  await expect(denied).rejects.toThrow('Not authorized')
  expect(refused.hits).toBe(1)
  await producer.disconnect()
})

test('a failed produce with acks=0 closes the connection without a response', async () => {
  await kafka.createTopic('unheard')
  const producer = clientOf(kafka).producer()
  await producer.connect()
  const fault = kafka.fail('Produce', 'NOT_LEADER_OR_FOLLOWER', { times: 1 })
  await producer.send({ topic: 'unheard', acks: 0, messages: [{ value: 'gone' }] })
  await vi.waitUntil(() => fault.hits === 1, 20_000)
  await producer.send({ topic: 'unheard', messages: [{ value: 'there' }] })
  expect(valuesOf(await kafka.read('unheard'))).toEqual(['there'])
  await producer.disconnect()
})

test('a lost response causes a duplicate, and a lost request does not', async () => {
  await kafka.createTopic('lost')
  const producer = clientOf(kafka).producer()
  await producer.connect()
  kafka.disconnect('Produce', { times: 1 })
  await producer.send({ topic: 'lost', messages: [{ value: 'once' }] })
  kafka.disconnect('Produce', { times: 1, lost: 'answer' })
  await producer.send({ topic: 'lost', messages: [{ value: 'twice' }] })
  expect(valuesOf(await kafka.read('lost'))).toEqual(['once', 'twice', 'twice'])
  await producer.disconnect()
})

test('delay postpones a response', async () => {
  const admin = clientOf(kafka).admin()
  await admin.connect()
  kafka.delay('ListGroups', 100)
  const startedMs = performance.now()
  await admin.listGroups()
  expect(performance.now() - startedMs).toBeGreaterThanOrEqual(100)
  await admin.disconnect()
})

test('a stopped or killed node restarts with its data, and leaves no files while stopped', async () => {
  for (const storage of ['disk', 'memory'] as const) {
    const own = await startKafka({ topics: { kept: 1 }, storage })
    await own.produce('kept', 'one')
    await own.stop()
    await expect(own.produce('kept', 'lost')).rejects.toThrow('Call start() to restart it')
    await own.start()
    await own.produce('kept', 'two')
    await own.kill()
    await own.start()
    expect([storage, valuesOf(await own.read('kept'))]).toEqual([storage, ['one', 'two']])
    await own.stop()
  }
})

test('a given directory keeps its data after a stop', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-kept-'))
  try {
    const first = await startKafka({ directory, topics: { kept: 1 } })
    await first.produce('kept', 'one')
    await first.stop()
    expect(readdirSync(directory)).toContain('kept-0')
    const second = await startKafka({ directory })
    expect(second.clusterId).toBe(first.clusterId)
    expect(valuesOf(await second.read('kept'))).toEqual(['one'])
    await second.stop()
  } finally {
    rmSync(directory, { recursive: true })
  }
})

test('many nodes run side by side independently', async () => {
  const nodes = await Promise.all(
    Array.from({ length: 8 }, () => startKafka({ topics: { own: 1 }, storage: 'memory' })),
  )
  await Promise.all(nodes.map((node, index) => node.produce('own', `${index}`)))
  for (const [index, node] of nodes.entries()) {
    expect(valuesOf(await node.read('own'))).toEqual([`${index}`])
  }
  await Promise.all(nodes.map((node) => node.stop()))
})

test('the same seed generates the same IDs', async () => {
  const ids: string[] = []
  for (const seed of [7, 7, 8]) {
    const node = await startKafka({ seed, storage: 'memory' })
    ids.push(node.clusterId)
    await node.stop()
  }
  expect(ids[0]).toBe(ids[1])
  expect(ids[2]).not.toBe(ids[0])
})

test.each([
  [
    { configs: { 'num.partition': 1 } },
    'unknown config key num.partition. Did you mean num.partitions?',
  ],
  [{ topic: {} }, 'startKafka: unknown option "topic". Did you mean topics?'],
  [{ topics: ['t'] }, 'topics must be an object such as { orders: 3 }, not an array'],
  [{ topics: { t: { partition: 2 } } }, 'topic t: unknown option "partition"'],
  [{ topics: { t: { configs: { 'retention.msec': 1 } } } }, 'retention.msec'],
  [{ topics: { 'a b': 1 } }, 'a b'],
  [{ storage: 'tape' }, "storage must be 'disk' or 'memory', not tape"],
  [{ storage: 'memory', directory: 'x' }, "directory cannot be used with storage 'memory'"],
  [{ logger: 'loud' }, 'the level must be one of trace, debug, info'],
  [{ configs: { 'log.dirs': 'x' } }, 'use the directory option instead of log.dirs'],
  [{ directory: '' }, 'directory must be a non-empty string, not ""'],
  [{ timeoutMs: '1s' }, 'timeoutMs must be a positive number of milliseconds, not "1s"'],
  [{ topics: 'orders' }, 'topics must be an object such as { orders: 3 }'],
  [{ topics: { t: { partitions: '3' } } }, 'partitions must be an integer of at least 1, not "3"'],
])('%j is rejected with the reason', async (options, reason) => {
  await expect(startKafka(options as object)).rejects.toThrow(reason)
  expect(existsSync('x')).toBe(false)
})

test.each<[string, (it: TestKafka) => unknown, string]>([
  [
    'a wait without end',
    (it) => it.waitForGroup('g', { timeoutMs: -1 }),
    'positive number of milliseconds, not -1',
  ],
  [
    'no topic',
    (it) => it.createTopic(undefined!),
    'createTopic: the name must be a non-empty string, not undefined',
  ],
  [
    'a topic as kafkajs has it',
    (it) => it.produce({ topic: 'orders' } as never, []),
    'produce: the topic must be a non-empty string, not an object',
  ],
  [
    'a partition as text',
    (it) => it.produce('orders', { value: '1', partition: '1' as never }),
    'partition must be an integer of at least 0, not "1"',
  ],
  ['half a count', (it) => it.read('orders', { count: 0.5 }), 'count must be an integer'],
  [
    'no offset',
    (it) => it.waitForOffset('g', 'orders', undefined!),
    'the offset must be an integer',
  ],
  ['no delay', async (it) => it.delay('Fetch', undefined!), 'delayMs must be an integer'],
  ['no error', async (it) => it.fail('Fetch', undefined!), 'Unknown error "undefined"'],
  [
    'another loss',
    async (it) => it.disconnect('Fetch', { lost: 'response' as never }),
    "lost must be 'request' or 'answer', not response",
  ],
])('%s is rejected immediately with the reason', async (_what, call, reason) => {
  await expect(call(kafka)).rejects.toThrow(reason)
})

test('a group that all members have left is stable with zero members', async () => {
  const leave = await consume('leavers', 'prices')
  await kafka.waitForGroup('leavers', { members: 1, timeoutMs: Infinity })
  await leave()
  expect(await kafka.waitForGroup('leavers', { members: 0 })).toEqual([])
})

test('unknown API and error names in faults are rejected with a suggestion', () => {
  expect(() => kafka.fail('produce', 'NOT_LEADER_OR_FOLLOWER')).toThrow('Did you mean Produce?')
  expect(() => kafka.fail('Produce', 'NOT_LEADER')).toThrow(
    'Unknown error "NOT_LEADER". Did you mean NOT_LEADER_OR_FOLLOWER?',
  )
})

test('fake timers in a test do not stop the node', async () => {
  vi.useFakeTimers()
  try {
    await using own = await startKafka({ topics: { orders: 1 } })
    await own.produce('orders', 'one')
    expect(valuesOf(await own.read('orders', { count: 1 }))).toEqual(['one'])
    await expect(own.waitForGroup('none', { timeoutMs: 50 })).rejects.toThrow(
      'timed out after 50 ms',
    )
  } finally {
    vi.useRealTimers()
  }
})

test('waitForNoLag waits while a group with older offsets is joining with a new topic', async () => {
  await kafka.produce('old-topic', { value: 'a' })
  await kafka.produce('new-topic', { value: 'b' })
  const leave = await consume('movers', 'old-topic')
  await kafka.waitForOffset('movers', 'old-topic', 1)
  await leave()
  const assigning = Promise.withResolvers<void>()
  const checked = Promise.withResolvers<void>()
  const slowAssigner: PartitionAssigner = (context) => {
    const assigner = kafkajs.PartitionAssigners.roundRobin(context)
    return {
      ...assigner,
      assign: async (group) => (assigning.resolve(), await checked.promise, assigner.assign(group)),
    }
  }
  const consumer = clientOf(kafka).consumer({
    groupId: 'movers',
    partitionAssigners: [slowAssigner],
    maxWaitTimeInMs: 100,
  })
  await consumer.subscribe({ topic: 'new-topic', fromBeginning: true })
  const running = consumer.run({ eachMessage: () => Promise.resolve() })
  try {
    await assigning.promise
    await expect(
      repeatUntilAnswered(() => kafka.waitForNoLag('movers', { timeoutMs: 200 })),
    ).rejects.toThrow('the group is rebalancing')
  } finally {
    checked.resolve()
    await running
    await consumer.disconnect()
  }
})
