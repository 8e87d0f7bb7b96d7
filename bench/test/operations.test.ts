import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { estimateRatioOfMeans } from '../loads/ratio.ts'
import { isFinished } from '../targets/measure-targets.ts'
import {
  formatOperationRows,
  measureOperation,
  type OperationPlan,
  type SideName,
} from '../targets/operation-rounds.ts'
import { SavedRun } from '../targets/saved-run.ts'
import { formatSummaryRows } from '../targets/summary.ts'

const samsa = { variant: 'as installed', entry: '', commit: '', nativePackages: [] } as const

/** Measures one figure with a target of 2, on sides that return the given values and then repeat the last. */
async function measure(values: Partial<Record<SideName, number[]>>, plan: OperationPlan) {
  const sides = Object.entries(values).map(
    ([name, left]) =>
      [name, () => Promise.resolve([left.length > 1 ? left.shift()! : left[0]!])] as const,
  )
  const { operations } = await measureOperation(
    {
      figures: [{ name: 'Start', unit: 's', floorRatioMax: 2 }],
      withSides: (_brokers, use) => use(Object.fromEntries(sides)),
    },
    { samsa },
    plan,
  )
  return operations
}

test('each build is compared with its own floor, with Apache Kafka and with the other build', async () => {
  const values = { samsa: [3], floor: [2], before: [30], floorBefore: [3], apache: [12] }
  expect(formatOperationRows(await measure(values, { rounds: 2 }))[1]!.join(' | ')).toBe(
    'Start, s | 3 | 30 | 12 | 2 | 1.50× [1.50–1.50]; ≤ 2 met | 10.00× [10.00–10.00] | 0.25× [0.25–0.25] | 0.10× [0.10–0.10] | 2',
  )
})

test.for([
  ['the ratio to Apache Kafka has converged', { samsa: [1.8, 2.2, 2], apache: [10] }, 5],
  ['the ratio to the floor has converged', { samsa: [1.8, 2.2, 2], floor: [1] }, 5],
  ['the ratio to the floor is clear of its target', { samsa: [1.8, 2.2, 2], floor: [10] }, 3],
  ['no more are allowed', { samsa: [1, 9, 2], apache: [10] }, 7],
])('rounds are added until %s', async ([, values, rounds]) => {
  const plan = { rounds: 3, allowsRound: (done: number) => done < 7 }
  expect(await measure(values as object, plan)).toMatchObject([{ rounds }])
})

test('a continued operation adds its rounds to the earlier ones, and is then finished', async () => {
  const earlier = { samsa: [[1.8], [2.2]], apache: [[10], [10]], before: [[4], [4]] }
  const values = () => ({ samsa: [2], apache: [10], before: [400] })
  const stopped = await measure(values(), { rounds: 2, earlier })
  expect(isFinished({ operations: stopped, samples: earlier })).toBe(false)
  const operations = await measure(values(), { rounds: 2, earlier, allowsRound: () => true })
  expect(operations).toMatchObject([{ rounds: 5, before: 4 }])
  expect(isFinished({ operations, samples: earlier })).toBe(true)
})

test('the summary has the ratio to the floor before and after', async () => {
  const operations = await measure({ samsa: [3], floor: [2], before: [30] }, { rounds: 2 })
  expect(formatSummaryRows([], operations)[1]!.join(' | ')).toBe(
    'Start ÷ floor | 15.00× [15.00–15.00] | 1.50× [1.50–1.50] | ≤ 2 | met',
  )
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

test('a run continues from its file only with the same package and options', () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-saved-run-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'run.json')
  const setup = { commit: 'abc', before: undefined, seconds: 6 }
  const result = { operations: [], samples: { samsa: [[1]] } }
  new SavedRun(path, setup).add('failover', result)
  expect(new SavedRun(path, setup).results).toEqual({ failover: result })
  for (const other of [{ commit: 'def' }, { seconds: 2 }])
    expect(() => new SavedRun(path, { ...setup, ...other })).toThrow('other packages or options')
})
