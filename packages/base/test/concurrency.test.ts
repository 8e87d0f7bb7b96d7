import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { forEachLimited, SerialQueue } from '../src/index.ts'

test('a serial queue runs one task at a time, and continues after a failure', async () => {
  const queue = new SerialQueue()
  const events: string[] = []
  const run = (name: string): Promise<string> =>
    queue.run(async () => {
      events.push(`${name} starts`)
      await nextTurn()
      events.push(`${name} ends`)
      if (name === 'a') throw new Error('a failed')
      return name
    })
  const [first, second] = [run('a'), run('b')]
  await queue.idle()
  expect(events).toEqual(['a starts', 'a ends', 'b starts', 'b ends'])
  await expect(first).rejects.toThrow('a failed')
  expect(await second).toBe('b')
})

test('every item is started once, in order', async () => {
  const started: number[] = []
  await forEachLimited([1, 2, 3, 4, 5], 2, async (item) => void started.push(item))
  expect(started).toEqual([1, 2, 3, 4, 5])
})

test('concurrency is limited, and the first failure is thrown once all running work has ended', async () => {
  let running = 0
  let most = 0
  const ended: number[] = []
  const work = async (item: number): Promise<void> => {
    running += 1
    most = Math.max(most, running)
    await nextTurn()
    running -= 1
    ended.push(item)
    if (item === 5) throw new Error('five')
  }
  const items = Array.from({ length: 20 }, (_, index) => index)
  await expect(forEachLimited(items, 3, work)).rejects.toThrow('five')
  expect([most, running]).toEqual([3, 0])
  expect(ended.length).toBeLessThan(12)
})
