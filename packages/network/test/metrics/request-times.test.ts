import type { Clock } from '@samsa/base'
import { fetchApi, joinGroupApi } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { type ApiMetrics, RequestMetrics } from '../../src/metrics/request-metrics.ts'
import { RequestTimes } from '../../src/metrics/request-times.ts'

function watch() {
  const now = { ms: 100 }
  const metrics = new RequestMetrics({ monotonicMs: () => now.ms } as Clock)
  const pass = (ms: number): number => (now.ms += ms)
  return { metrics, now, pass }
}

const sums = ({ local, send, total, waits }: ApiMetrics): object => ({
  total: total.sum,
  requestQueue: waits.requestQueue.sum,
  local: local.sum,
  remote: waits.remote.sum,
  responseQueue: waits.responseQueue.sum,
  send: send.sum,
})

test("a request's time is split into its wait and processing phases", () => {
  const { metrics, now, pass } = watch()
  pass(1)
  const times = new RequestTimes(metrics, joinGroupApi, 9, 100, true)
  pass(2)
  times.waits()
  pass(40)
  times.waits()
  times.responded()
  pass(8)
  const sentFromMs = now.ms
  pass(16)
  times.sent(sentFromMs, now.ms)
  const api = metrics.of(joinGroupApi)
  expect(sums(api)).toEqual({
    total: 67,
    requestQueue: 1,
    local: 2,
    remote: 40,
    responseQueue: 8,
    send: 16,
  })
  expect(api.requests[9]).toBe(1)
})

test('requests that did not wait count as zeros in the wait quantiles', () => {
  const { metrics, now, pass } = watch()
  for (const waitMs of [0, 0, 0, 500]) {
    const times = new RequestTimes(metrics, fetchApi, 18, now.ms, false)
    pass(1)
    if (waitMs > 0) times.waits()
    pass(waitMs)
    times.responded()
    times.sent(-1, now.ms)
  }
  const api = metrics.of(fetchApi)
  expect([0.5, 0.75, 0.99].map((q) => api.waitQuantile('remote', q))).toEqual([0, 0, 500])
  api.turn()
  api.turn()
  expect(api.waitQuantile('remote', 0.99)).toBe(0)
  expect(api.total.count).toBe(4)
})
