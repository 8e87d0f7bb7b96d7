import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { estimateRatioOfMeans } from '../loads/ratio.ts'
import {
  formatOperationRows,
  measureOperation,
  type OperationPlan,
  type SideName,
} from '../targets/operation-rounds.ts'
import { SavedRun } from '../targets/saved-run.ts'

const samsa = { variant: 'as installed', entry: '', commit: '', nativePackages: [] } as const

/** Measures one figure with a target of 2, on sides that return the given values and then repeat the last. */
async function measure(values: Partial<Record<SideName, number[]>>, plan: OperationPlan) {
  const sides = Object.entries(values).map(
    ([name, left]) =>
      [name, () => Promise.resolve([left.length > 1 ? left.shift()! : left[0]!])] as const,
  )
  return measureOperation(
    {
      figures: [{ name: 'Start', unit: 's', floorRatioMax: 2 }],
      withSides: (_brokers, use) => use(Object.fromEntries(sides)),
    },
    { samsa },
    plan,
  )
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
  new SavedRun(path, setup).add('failover', { operations: [] })
  expect(new SavedRun(path, setup).results).toEqual({ failover: { operations: [] } })
  for (const other of [{ commit: 'def' }, { seconds: 2 }])
    expect(() => new SavedRun(path, { ...setup, ...other })).toThrow('other packages or options')
})
