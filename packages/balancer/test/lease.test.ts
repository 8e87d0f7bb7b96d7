import type { Clock } from '@samsa/base'
import { expect, test, vi } from 'vitest'
import { Lease, type LeaseOptions } from '../src/core/lease.ts'

async function acquire() {
  const time = { wallMs: 0, monotonicMs: 0 }
  const timers = new Map<number, () => void>()
  const entries = new Map<string, unknown>()
  const clock = {
    wallMs: () => time.wallMs,
    monotonicMs: () => time.monotonicMs,
    setTimer(delayMs: number, run: () => void) {
      timers.set(delayMs, run)
      return { cancel: () => timers.delete(delayMs) }
    },
  } as unknown as Clock
  const state = {
    list: () => entries,
    write: () => Promise.resolve(),
    reset() {},
  } as LeaseOptions['state']
  const lease = await Lease.acquire({ state, clock, holderId: 'one', leaseMs: 4000 })
  lease!.check()
  return { lease: lease!, time, entries, renew: () => timers.get(1000)!() }
}

test('a lease ends if the machine was suspended for longer than it lasts', async () => {
  const { lease, time } = await acquire()
  time.wallMs += 4000
  expect(() => lease.check()).toThrow('could not renew the lease')
})

test('a lease is not renewed once another balancer has one', async () => {
  const { lease, entries, renew } = await acquire()
  entries.set('two', { value: 4000, readAtMs: 0 })
  renew()
  await vi.waitFor(() => expect(lease.signal.aborted).toBe(true))
})
