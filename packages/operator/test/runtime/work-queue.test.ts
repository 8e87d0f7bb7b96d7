import { ManualClock, turn } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { type PassResult, WorkQueue, type WorkQueueOptions } from '../../src/runtime/work-queue.ts'
import { memoryContext } from '../support/index.ts'

function setUp(options: Partial<WorkQueueOptions> = {}) {
  const clock = new ManualClock()
  const keys: string[] = []
  const passes: PromiseWithResolvers<PassResult>[] = []
  const reconcile = (key: string): Promise<PassResult> => {
    keys.push(key)
    passes.push(Promise.withResolvers())
    return passes.at(-1)!.promise
  }
  const queue = new WorkQueue({ ...memoryContext(clock), concurrency: 2, reconcile, ...options })
  const add = (...all: string[]): Promise<void> => (all.forEach((key) => queue.add(key)), turn())
  const end = (at: number, pass: PassResult = {}): Promise<void> => (
    passes[at]!.resolve(pass),
    turn()
  )
  return { clock, keys, passes, queue, add, end }
}

test('a key is never processed concurrently, and adds during a pass cause one more pass', async () => {
  const { keys, add, end } = setUp()
  await add('a', 'a')
  await add('a', 'a')
  expect(keys).toEqual(['a'])
  await end(0)
  await end(1)
  expect(keys).toEqual(['a', 'a'])
})

test('keys beyond the concurrency limit wait in FIFO order', async () => {
  const { keys, add, end } = setUp()
  await add('a', 'b', 'c')
  await add('a')
  expect(keys).toEqual(['a', 'b'])
  await end(0)
  expect(keys).toEqual(['a', 'b', 'c'])
})

async function withWaitingPeriodicKeys() {
  const setup = setUp({ concurrency: 1 })
  await setup.add('a', 'b', 'c')
  for (const at of [0, 1, 2]) await setup.end(at, { againMs: 120_000 })
  await setup.clock.advance(120_000)
  expect(setup.keys.splice(0)).toEqual(['a', 'b', 'c', 'a'])
  return setup
}

test.for(['c', 'new'])('a change to %s goes before periodic reconciliations', async (key) => {
  const { keys, add, end } = await withWaitingPeriodicKeys()
  await add(key)
  await end(3)
  await end(4)
  expect(keys).toEqual([key, 'b'])
})

test('continuous changes delay a periodic reconciliation only for a while', async () => {
  const { clock, keys, add, end } = await withWaitingPeriodicKeys()
  for (const at of [3, 4, 5]) {
    await add('a')
    await end(at)
    await clock.advance(10_000)
  }
  expect(keys).toEqual(['a', 'a', 'b'])
})

test('a key is requeued after the requested delay, and with backoff after a failure', async () => {
  const { clock, keys, passes, add, end } = setUp()
  await add('a')
  await end(0, { againMs: 500 })
  await clock.advance(499)
  expect(keys).toHaveLength(1)
  await clock.advance(1)
  for (const at of [1, 2]) {
    passes[at]!.reject(new Error('no'))
    await turn()
    await clock.advance(100)
  }
  expect(keys).toHaveLength(3)
  await clock.advance(100)
  expect(keys).toHaveLength(4)
})

test('stop waits for running passes and starts no others', async () => {
  const { clock, keys, queue, add, end } = setUp()
  await add('a', 'b', 'c')
  let isStopped = false
  void queue.stop().then(() => (isStopped = true))
  await end(0, { againMs: 1 })
  expect(isStopped).toBe(false)
  await end(1)
  expect([isStopped, keys, clock.timerCount]).toEqual([true, ['a', 'b'], 0])
})

test.for([
  [120_000, 120_000, 1],
  [120_000, 500, 0],
  [500, 500, 1],
] as const)(
  'with a resync of %i ms, a delay of %i ms counts as %i periodic passes',
  async ([resyncMs, againMs, expected]) => {
    let count = 0
    const { clock, keys, add, end } = setUp({ resyncMs, onPeriodic: () => void count++ })
    await add('a')
    await end(0, { againMs })
    await clock.advance(againMs)
    expect(keys).toHaveLength(2)
    expect(count).toBe(expected)
  },
)
