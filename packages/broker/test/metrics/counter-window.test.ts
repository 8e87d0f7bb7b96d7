import { expect, test } from 'vitest'
import { CounterWindow } from '../../src/metrics/counter-window.ts'

test('the increase covers at least 30 seconds, however often it is sampled', () => {
  const recent = new CounterWindow<'count'>(0, { count: 0 }, 30_000)
  const looks = [10_000, 40_000, 50_000, 75_000, 200_000].map((atMs) => {
    const { by, ms } = recent.sample(atMs, { count: atMs / 1000 })
    return [ms, by.count]
  })
  expect(looks).toEqual([
    [10_000, 10],
    [40_000, 40],
    [50_000, 50],
    [35_000, 35],
    [125_000, 125],
  ])
})

test('a new counter counts from zero', () => {
  const recent = new CounterWindow<string>(0, {})
  expect(recent.sample(1000, { late: 7 }).by).toEqual({ late: 7 })
})
