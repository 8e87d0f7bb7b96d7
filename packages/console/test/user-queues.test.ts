import { createNodeDoors } from '@samsa/base/node'
import type { ProducerOptions } from '@samsa/client'
import { ManualClock } from '@samsa/testkit/by-hand'
import { expect, test, vi } from 'vitest'
import { UserQueues } from '../src/api/queues/user-queues.ts'

const HOUR_MS = 3_600_000

test("a user's index of failed jobs is dropped when idle, but not during a task", async () => {
  const clock = new ManualClock()
  // No task sends a request, so the address is never used.
  const options = { ...createNodeDoors(), clock, bootstrap: [{ host: 'unused', port: 9092 }] }
  const queues = new UserQueues(options as unknown as ProducerOptions)
  const getAdmin = () => queues.run(async (admin) => admin)
  const first = await getAdmin()
  const close = vi.spyOn(first, 'close')
  await queues.run(async () => {
    expect(await getAdmin()).toBe(first)
    await clock.advance(HOUR_MS)
  })
  expect(close).not.toHaveBeenCalled()
  await clock.advance(HOUR_MS)
  expect(close).toHaveBeenCalledOnce()
  expect(await getAdmin()).not.toBe(first)
  queues.close()
  expect(clock.timerCount).toBe(0)
})
