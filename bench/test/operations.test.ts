import { expect, test } from 'vitest'
import { isDecided, measureOperation } from '../loads/targets/operations.ts'
import { FLOOR, FLOOR_BEFORE } from '../loads/targets/published.ts'
import { recordOperation } from '../loads/targets/recorded.ts'
import { type Plan, session } from '../runner/measure.ts'
import { BEFORE, type Result } from '../runner/results.ts'
import { estimateRatioOfMeans } from '../runner/statistics.ts'
import { tabulateTargets } from '../runner/tables.ts'
import { APACHE, SAMSA } from '../sides/brokers.ts'
import { joinCells, resetSession, script } from './scripted.ts'

resetSession()

const START = { name: 'start', floorTargets: { 'Start, s': '≤ 2×' } } as const

/** Measures one figure with a target of 2, on sides that return the given values. */
function measureStart(
  values: Readonly<Record<string, readonly number[]>>,
  plan: Partial<Plan>,
): Promise<Result> {
  session.plan = { ...session.plan, ...plan }
  const starts = Object.entries(values).map(([name, given]) => {
    const next = script(given)
    return [name, async () => ({ run: async () => ({ 'Start, s': next() }) })] as const
  })
  return measureOperation({ ...START, listSides: () => Object.fromEntries(starts) }, {})
}

test('each build is compared with its own floor, with Apache Kafka and with the other build', async () => {
  const result = await measureStart(
    { [SAMSA]: [3], [FLOOR]: [2], [BEFORE]: [30], [FLOOR_BEFORE]: [3], [APACHE]: [12] },
    { rounds: 2 },
  )
  const exactly = (ratio: number) => ({
    ratio,
    range: [ratio, ratio],
    extremes: [ratio, ratio],
    isConverged: true,
  })
  expect(recordOperation(START, result)).toEqual([
    {
      ...{
        name: 'Start',
        unit: 's',
        floorRatioMax: 2,
        samsa: 3,
        before: 30,
        apache: 12,
        floor: 2,
        floorBefore: 3,
        rounds: 2,
      },
      ...{
        floorRatio: exactly(1.5),
        beforeFloorRatio: exactly(10),
        ratio: exactly(0.25),
        change: exactly(0.1),
      },
    },
  ])
})

test.for([
  ['the ratio to Apache Kafka has converged', [1.8, 2.2, 2], APACHE, 10, 5],
  ['the ratio to the floor has converged', [1.8, 2.2, 2], FLOOR, 1, 5],
  ['the ratio to the floor is clear of its target', [1.8, 2.2, 2], FLOOR, 10, 3],
  ['no more are allowed', [1, 9, 2], APACHE, 10, 7],
] as const)('rounds are added until %s', async ([, values, base, baseValue, rounds]) => {
  const result = await measureStart({ [SAMSA]: values, [base]: [baseValue] }, { roundsMax: 7 })
  expect(recordOperation(START, result)).toMatchObject([{ rounds }])
})

test('a continued operation adds its rounds to the earlier ones, and is then finished', async () => {
  const stopped = await measureStart(
    { [SAMSA]: [1.8, 2.2], [APACHE]: [10], [BEFORE]: [4] },
    { rounds: 2 },
  )
  expect(isDecided(START, stopped)).toBe(false)
  const continued = await measureStart(
    { [SAMSA]: [2], [APACHE]: [10], [BEFORE]: [400] },
    { roundsMax: 30 },
  )
  expect(recordOperation(START, continued)).toMatchObject([{ rounds: 5, before: 4 }])
  expect(isDecided(START, continued)).toBe(true)
})

test('the table of targets has the ratio to the floor before and after', async () => {
  const result = await measureStart({ [SAMSA]: [3], [FLOOR]: [2], [BEFORE]: [30] }, { rounds: 2 })
  expect(joinCells(tabulateTargets([result])).slice(1)).toEqual([
    'start, Start, s | Samsa ÷ floor | 1.5 (1.5–1.5) | ≤ 2× | met',
    'start, Start, s | Samsa before ÷ floor | 15 (15–15) | ≤ 2× | missed',
  ])
})

test('the ratio of two differences has an interval even if one round is negative', () => {
  const { range, ratio } = estimateRatioOfMeans([
    [-1, 2],
    [3, 2],
    [7, 2],
  ])
  expect(ratio).toBe(1.5)
  expect(range![1] - ratio).toBeCloseTo((4.303 * 4) / Math.sqrt(3) / 2)
})
