import { expect, test } from 'vitest'
import { TurnQueue, type TurnJob } from '@samsa/base'

const job = (run: () => void): TurnJob => ({ runTurn: run })

test('jobs run after the current turn, in order, in one go', async () => {
  const queue = new TurnQueue()
  const seen: string[] = []
  queue.add(job(() => seen.push('a')))
  queue.add(job(() => seen.push('b')))
  seen.push('now')
  expect(queue.length).toBe(2)
  await Promise.resolve()
  expect(seen).toEqual(['now', 'a', 'b'])
  expect(queue.length).toBe(0)
})

test('a job added by a job runs in the next turn', () => {
  const turns: (() => void)[] = []
  const queue = new TurnQueue((run) => turns.push(run))
  const seen: string[] = []
  queue.add(
    job(() => {
      seen.push('a')
      queue.add(job(() => seen.push('b')))
    }),
  )
  turns.shift()!()
  expect(seen).toEqual(['a'])
  turns.shift()!()
  expect(seen).toEqual(['a', 'b'])
  expect(turns).toEqual([])
})

test('a job that throws does not prevent the others from running', () => {
  const turns: (() => void)[] = []
  const queue = new TurnQueue((run) => turns.push(run))
  const seen: string[] = []
  queue.add(
    job(() => {
      throw new Error('broken')
    }),
  )
  queue.add(job(() => seen.push('b')))
  expect(turns.shift()!).toThrow('broken')
  turns.shift()!()
  expect(seen).toEqual(['b'])
})

test('hurry runs the jobs once, before the turn ends', async () => {
  const turns: (() => void)[] = []
  const queue = new TurnQueue((run) => turns.push(run))
  const seen: string[] = []
  queue.add(job(() => seen.push('a')))
  queue.hurry()
  seen.push('now')
  await Promise.resolve()
  expect(seen).toEqual(['now', 'a'])
  turns.shift()!()
  expect(seen).toEqual(['now', 'a'])
})
