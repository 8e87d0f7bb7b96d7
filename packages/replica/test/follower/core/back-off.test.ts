import { expect, test } from 'vitest'
import { dialTiming, retryPauseMs } from '../../../src/follower/core/back-off.ts'

test('retry delays double from 25 ms up to replica.fetch.backoff.ms', () => {
  const pauses = [1, 2, 3, 4, 5, 6, 7, 1000].map((failures) => retryPauseMs(failures, 1000))
  expect(pauses).toEqual([25, 50, 100, 200, 400, 800, 1000, 1000])
  expect(retryPauseMs(1, 0)).toBe(10)
})

test('a leader is dialed immediately, then less and less often, with longer timeouts', () => {
  const away = [0, 1, 10_000, 20_000, 100_000, 1_000_000]
  const terms = away.map((ms) => dialTiming(ms, 1000))
  expect(terms.map(({ pauseMs }) => pauseMs)).toEqual([0, 50, 50, 100, 500, 1000])
  expect(terms.map(({ attemptMsMax }) => attemptMsMax)).toEqual([250, 250, 5000, 5000, 5000, 5000])
  expect(dialTiming(1000, 0).pauseMs).toBe(10)
})
