import { expect, test } from 'vitest'
import { MemoryAccount, MemoryBudget, offset, producerId, UNKNOWN_CLIENT } from '@samsa/base'
import {
  type BatchFields,
  BatchView,
  buildBatch,
  createChecksum,
  createCompression,
  ErrorCode,
} from '@samsa/protocol'
import { ManualClock, until } from '@samsa/testkit/by-hand'
import { ProducerMemory } from '../src/cache/producer-memory.ts'
import { ENTRY_BYTES, ProducerEntry } from '../src/producer/producer-entry.ts'
import { ProducerState } from '../src/producer/producer-state.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from '../src/producer/snapshot-format.ts'
import { planOf, planState } from './support/plan-state.ts'

const tools = { checksum: createChecksum(), compression: createCompression() }
const TIMESTAMP = 1_000_000
const DAY_MS = 86_400_000

/** Producer 0 is in a transaction. */
function batchOf(id: number, fields: BatchFields = {}, timestamp = TIMESTAMP): Uint8Array {
  const all = {
    baseOffset: id,
    producerId: id,
    producerEpoch: 0,
    baseSequence: 0,
    isTransactional: id === 0,
    ...fields,
  }
  return buildBatch(tools, all, [{ key: null, value: null, timestamp }])
}

function createMemory(entries: number, clock = new ManualClock()): ProducerMemory {
  return new ProducerMemory(new MemoryAccount('producers', entries * ENTRY_BYTES), clock, 60_000)
}

function flood(memory: ProducerMemory, count = 400): ProducerState {
  const state = new ProducerState(offset(0), memory)
  for (let id = 0; id < count; id++) state.replay(new BatchView(batchOf(id)))
  return state
}

function restart(state: ProducerState, memory: ProducerMemory): ProducerState {
  const bytes = encodeProducerSnapshot(state.producers.values(), tools.checksum)
  const restarted = new ProducerState(offset(0), memory)
  restarted.load(decodeProducerSnapshot(bytes, tools.checksum, 'snapshot'))
  return restarted
}

const admits = (state: ProducerState, batch: Uint8Array): boolean =>
  state.admitsAll || state.admit(new BatchView(batch), UNKNOWN_CLIENT, 't')

/** Returns the producers of a flood whose retry is admitted without an entry, or refused despite one. */
function findWrongRetries(state: ProducerState): number[] {
  expect(state.producerCount).toBeLessThan(400)
  return Array.from({ length: 400 }, (_, id) => id).filter(
    (id) => admits(state, batchOf(id)) !== state.producers.has(producerId(id)),
  )
}

test('replay stays bounded, keeps open transactions, and admits no retry that it cannot recognize', async () => {
  const clock = new ManualClock()
  const memory = createMemory(50, clock)
  const { account } = memory
  const quiet = new ProducerState(offset(0), memory)
  quiet.replay(new BatchView(batchOf(1)))
  const flooded = flood(memory)
  expect(account.usedBytes).toBeLessThanOrEqual(1.25 * account.bytesMax)
  expect(quiet.producers.size).toBe(1)
  expect(findWrongRetries(flooded)).toEqual([])
  expect([0, 399].map((id) => flooded.producers.has(producerId(id)))).toEqual([true, true])

  await clock.advance(100_000)
  for (let id = 400; account.hasRoomFor(0); id++) quiet.replay(new BatchView(batchOf(id)))
  admits(flooded, batchOf(1))
  await until(() => !memory.isNearLimit, 'idle producers are evicted')
  expect(flooded.producers.has(producerId(0))).toBe(true)
  expect(findWrongRetries(flooded)).toEqual([])
  for (const state of [quiet, flooded]) state.reset(offset(0))
  expect([account.usedBytes, memory.holders.size]).toEqual([0, 0])
})

test.for([10, 1000])(
  'after a restart with room for %i producers, no retry of an evicted one is admitted',
  (entries) =>
    expect(findWrongRetries(restart(flood(createMemory(50)), createMemory(entries)))).toEqual([]),
)

// After its first restart, a controller numbers producer IDs by the wall clock.
test.for([0, 2 ** 31 - 150, 1_798_000_000_000_000])(
  'with IDs from %i, an evicted producer may write new batches, and so may producers with other IDs',
  (first) => {
    const batchFrom = (id: number, fields?: BatchFields): Uint8Array =>
      batchOf(id, { producerId: first + id, ...fields })
    const state = new ProducerState(offset(0), createMemory(50))
    for (let id = 100; id < 400; id++) state.replay(new BatchView(batchFrom(id)))
    const restarted = restart(state, createMemory(1000))
    const retries = [batchFrom(101), batchFrom(300)]
    expect(retries.map((batch) => admits(restarted, batch))).toEqual([false, false])
    const batches = [
      batchFrom(200, { baseSequence: 1 }),
      batchFrom(100, { producerEpoch: 1 }),
      batchFrom(99),
      batchFrom(500),
    ]
    expect(batches.map((batch) => admits(restarted, batch))).toEqual([true, true, true, true])
    expect(restarted.list().filter((it) => it.producerId < 0)).toEqual([])
    expect(restarted.list()).toHaveLength(restarted.producerCount)
  },
)

test('a follower that evicts a producer between two batches admits no retry of the first', () => {
  const state = restart(flood(createMemory(50)), createMemory(1000))
  state.replay(new BatchView(batchOf(1, { baseOffset: 400, baseSequence: 1 })))
  expect([0, 1, 2].map((baseSequence) => admits(state, batchOf(1, { baseSequence })))).toEqual([
    false,
    true,
    true,
  ])
})

test('the epoch of an evicted transactional producer does not hold up others', () => {
  const state = restart(flood(createMemory(50)), createMemory(1000))
  const entry = Object.assign(new ProducerEntry(producerId(400)), {
    producerEpoch: 300,
    coordinatorEpoch: 0,
  })
  entry.addBatch(0, offset(400), 0, TIMESTAMP)
  state.load([entry])
  state.evict(entry)
  expect(admits(state, batchOf(1, { producerEpoch: 1 }))).toBe(true)
})

test('a retry is refused although it has a new timestamp, as with KafkaJS', () => {
  const state = restart(flood(createMemory(50)), createMemory(1000))
  expect(admits(state, batchOf(1, {}, TIMESTAMP + 600_000))).toBe(false)
})

test('a long-lived producer outlasts a flood of producers that write once, although it is idle', async () => {
  const clock = new ManualClock()
  const memory = createMemory(50, clock)
  const state = new ProducerState(offset(0), memory)
  state.replay(new BatchView(batchOf(1, { baseSequence: 7 })))
  for (let id = 2; id < 400; id++) {
    state.replay(new BatchView(batchOf(id)))
    if (id > 200) await clock.advance(10_000)
  }
  expect([1, 2].map((id) => state.producers.has(producerId(id)))).toEqual([true, false])
})

test("the entries of finished transactions are evicted before another partition's idle producers", async () => {
  const clock = new ManualClock()
  const memory = createMemory(100, clock)
  const quiet = flood(memory, 20)
  const sink = new ProducerState(offset(0), memory)
  const finish = (id: number): void => {
    const entry = Object.assign(new ProducerEntry(producerId(id)), { coordinatorEpoch: 0 })
    entry.addBatch(0, offset(id), 0, TIMESTAMP)
    sink.load([entry])
  }
  for (let id = 100; id < 170; id++) finish(id)
  await clock.advance(100_000)
  for (let id = 170; id <= 180; id++) finish(id)
  await until(() => !memory.isNearLimit, 'idle producers are evicted')
  expect(quiet.producerCount).toBe(20)
  expect(sink.producerCount).toBeLessThan(80)
})

test('evicted producers are forgotten when they would have expired', () => {
  const state = restart(flood(createMemory(50)), createMemory(1000))
  state.removeExpired(TIMESTAMP + DAY_MS - 1, DAY_MS)
  expect(admits(state, batchOf(1))).toBe(false)
  state.removeExpired(TIMESTAMP + DAY_MS, DAY_MS)
  expect(admits(state, batchOf(1))).toBe(true)
})

test('a snapshot from remote storage adds its evicted producers, and no outdated entry', () => {
  const state = restart(flood(createMemory(50), 100), createMemory(1000))
  state.loadEarlier(
    [...flood(createMemory(50)).producers.values()].filter((it) => it.producerId !== 0),
  )
  expect(findWrongRetries(state)).toEqual([])
})

test('a producer whose batch is on its way to the log is not evicted', () => {
  const state = flood(createMemory(50), 50)
  expect(admits(state, batchOf(1))).toBe(true)
  for (let id = 50; id < 400; id++) state.replay(new BatchView(batchOf(id)))
  expect([1, 2].map((id) => state.producers.has(producerId(id)))).toEqual([true, false])
})

test('a retry whose producer is evicted while it waits for the disk is refused, and so is the batch behind it', () => {
  const producerState = flood(createMemory(50), 10)
  const queued = [batchOf(1), batchOf(1, { baseSequence: 1 })]
  expect(producerState.admitsAll).toBe(true)
  for (let id = 10; id < 400; id++) producerState.replay(new BatchView(batchOf(id)))
  const state = { ...planState(), producerState, producers: producerState.producers }
  expect(planOf(state, [...queued, batchOf(500)]).outcomes.map((it) => it.errorCode)).toEqual([
    ErrorCode.NOT_ENOUGH_REPLICAS,
    ErrorCode.NOT_ENOUGH_REPLICAS,
    ErrorCode.NONE,
  ])
})

test('producers give way when a failover fills the heap with groups', async () => {
  const { groups, producers } = new MemoryBudget({ heapBytesMax: 1_000_000 }).accounts
  const state = flood(new ProducerMemory(producers, new ManualClock(), 60_000))
  expect([state.producerCount, producers.refusals]).toEqual([400, 0])
  groups.add(100_000)
  await until(() => state.producerCount < 400, 'producers are evicted')
  expect(findWrongRetries(state)).toEqual([])
})

test('a producer that was evicted between transactions may begin its next one', () => {
  const state = new ProducerState(offset(0), createMemory(50))
  // A marker that raises the epoch leaves an entry without batches, which counts as the oldest.
  state.load([new ProducerEntry(producerId(0))])
  for (let id = 1; id < 400; id++) state.replay(new BatchView(batchOf(id)))
  expect(state.producers.has(producerId(0))).toBe(false)
  expect(admits(restart(state, createMemory(1000)), batchOf(0))).toBe(true)
})
