import { ManualClock, turn } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { BatchQueue } from '../../src/runtime/batch-queue.ts'
import { memoryContext } from '../support/context.ts'

function start() {
  const clock = new ManualClock()
  const batches: string[] = []
  const answers: PromiseWithResolvers<Iterable<string>>[] = []
  const reconcile = (keys: readonly string[]): Promise<Iterable<string>> => {
    batches.push(keys.join(''))
    answers.push(Promise.withResolvers())
    return answers.at(-1)!.promise
  }
  const limits = { concurrency: 2, batchKeysMax: 3, lingerMs: 50 }
  const queue = new BatchQueue({ ...memoryContext(clock), ...limits, reconcile })
  const add = (keys: string): Promise<void> => {
    for (const key of keys) queue.add(key)
    return turn()
  }
  const end = (batch: number, failed = ''): Promise<void> => {
    answers[batch]!.resolve(failed)
    return turn()
  }
  return { clock, queue, batches, answers, add, end }
}

test('a single key starts immediately, and keys that arrive meanwhile linger to form a batch', async () => {
  const { clock, batches, add } = start()
  for (const key of 'abc') await add(key)
  expect(batches).toEqual(['a'])
  await clock.advance(50)
  expect(batches).toEqual(['a', 'bc'])
})

test('batches are limited in size and in number', async () => {
  const { batches, add, end } = start()
  await add('abcdefghi')
  expect(batches).toEqual(['abc', 'def'])
  await end(0)
  expect(batches).toEqual(['abc', 'def', 'ghi'])
})

test('a key added while it is being processed gets one more pass afterwards', async () => {
  const { clock, batches, add, end } = start()
  await add('a')
  await add('aa')
  await clock.advance(1000)
  expect(batches).toEqual(['a'])
  await end(0)
  await end(1)
  expect(batches).toEqual(['a', 'a'])
})

test('failed keys are retried together, with growing backoff', async () => {
  const { clock, batches, answers, add, end } = start()
  await add('abc')
  await end(0, 'ac')
  await clock.advance(100)
  answers[1]!.reject(new Error('away'))
  await turn()
  await clock.advance(100)
  expect(batches).toEqual(['abc', 'ac'])
  await clock.advance(100)
  expect(batches).toEqual(['abc', 'ac', 'ac'])
})

test('stop waits for running batches and leaves no timer', async () => {
  const { clock, queue, batches, add, end } = start()
  await add('abcdefg')
  await end(0, 'a')
  const stopped = queue.stop()
  await end(1, 'd')
  await stopped
  expect([batches, clock.timerCount]).toEqual([['abc', 'def'], 0])
})
