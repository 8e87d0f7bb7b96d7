import { SeededRandom } from '@samsa/testkit/seeded-random'
import { expect, test } from 'vitest'
import { estimateRatio } from '../runner/statistics.ts'

const estimate = (ratios: readonly number[]) => estimateRatio(ratios.map((ratio) => [ratio, 1]))

test('the range is the t-interval of the log ratios', () => {
  // The logarithms to base 2 are 0, 1 and 2, so the range is 2 ** (1 ± 4.303 / √3).
  expect(estimate([1, 2, 4])).toEqual({
    ratio: 2,
    range: [0.3574, 11.19],
    isConverged: false,
    extremes: [1, 4],
  })
})

test('a drift that affects both sides does not widen the range', () => {
  const pairs = [200, 700, 400].map((base) => [1.5 * base, base] as const)
  expect(estimateRatio(pairs)).toEqual({
    ratio: 1.5,
    range: [1.5, 1.5],
    isConverged: true,
    extremes: [1.5, 1.5],
  })
})

test('a ratio converges when its range is within 10 %', () => {
  expect(estimate([1 / 1.038, 1, 1.038]).isConverged).toBe(true)
  expect(estimate([1 / 1.04, 1, 1.04]).isConverged).toBe(false)
})

test.for([[2], [1, 1, 0], [1, 1, Number.NaN]])(
  'a single round, or a round without a figure, gives no range: %#',
  (ratios) => {
    expect(estimate(ratios)).toMatchObject({ range: null, isConverged: false })
  },
)

test.for([2, 5, 12, 20])(
  'the range of %i rounds contains the true ratio in 19 of 20 runs',
  (rounds) => {
    const random = new SeededRandom(rounds)
    const uniform = (): number => (random.integer(1e9) + 1) / 1e9
    const normal = (): number =>
      Math.sqrt(-2 * Math.log(uniform())) * Math.cos(2 * Math.PI * uniform())
    const runs = Array.from({ length: 5000 }, () =>
      estimate(Array.from({ length: rounds }, () => 1.5 * Math.exp(0.2 * normal()))),
    )
    const share =
      runs.filter(({ range }) => range![0] <= 1.5 && range![1] >= 1.5).length / runs.length
    expect(Math.abs(share - 0.95)).toBeLessThan(0.01)
  },
)
