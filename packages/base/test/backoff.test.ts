import { expect, test, vi } from 'vitest'
import { backoffMs, type Random } from '../src/index.ts'

test('the delay doubles with each failure, up to its limit', () => {
  const delays = [1, 2, 3, 4, 5000].map((failures) => backoffMs(failures, 100, 500))
  expect(delays).toEqual([100, 200, 400, 500, 500])
  expect(backoffMs(1, 100, 30)).toBe(30)
})

test('a first delay of zero stays zero', () => {
  expect(backoffMs(5000, 0, 500)).toBe(0)
})

test.for([
  [0, 400],
  [0.5, 500],
  [0.75, 550],
] as const)('one random draw of %d turns a limit of 500 ms into %d ms', ([drawn, delayMs]) => {
  const fraction = vi.fn<() => number>(() => drawn)
  expect(backoffMs(9, 100, 500, { fraction } as unknown as Random)).toBeCloseTo(delayMs)
  expect(fraction).toHaveBeenCalledOnce()
})
