import { expect, test } from 'vitest'
import { WAIT_SLACK_MS_MAX, waitEndMs } from '../src/fetch/fetch-limits.ts'

test('no wait ends early, and none is late by more than 1/32 of it or 16 ms', () => {
  for (const waitMs of [1, 7, 100, 500, 512, 5_000, 600_000]) {
    for (let nowMs = 1_000; nowMs < 1_100; nowMs += 0.37) {
      const lateMs = waitEndMs(nowMs, waitMs) - nowMs - waitMs
      // Allow for floating-point rounding.
      expect(lateMs).toBeGreaterThan(-1e-6)
      expect(lateMs).toBeLessThanOrEqual(Math.min(waitMs / 32, WAIT_SLACK_MS_MAX) + 1e-6)
    }
  }
})

test('a thousand waits that start within half a second end at only a few distinct times', () => {
  const ends = Array.from({ length: 1_000 }, (_, index) => waitEndMs(index / 2, 500))
  expect(new Set(ends).size).toBeLessThanOrEqual(33)
})
