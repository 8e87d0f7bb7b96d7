import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { range } from '../kafka/clients.ts'
import { SERIAL_CPU, splitByThread } from '../kafka/measure-loads.ts'
import {
  computeDeadline,
  FLOOR,
  isLoadFinished,
  measureTargetLoad,
  PUBLISHED_LOADS,
  type TargetLoad,
  UNPUBLISHED_LOADS,
} from '../loads/targets/published.ts'
import { recordLoad } from '../loads/targets/recorded.ts'
import { type Load, type Plan, session } from '../runner/measure.ts'
import { BEFORE, type Result } from '../runner/results.ts'
import { inRepository } from '../runner/scope.ts'
import { tabulateResult, tabulateTargets } from '../runner/tables.ts'
import { APACHE, SAMSA, THREADED } from '../sides/brokers.ts'
import { joinCells, resetSession, script } from './scripted.ts'

resetSession()

const findLoad = (name: string): TargetLoad =>
  [...PUBLISHED_LOADS, ...UNPUBLISHED_LOADS].find((load) => load.name === name)!

/** Measures sides whose rounds have the given rates, in MB/s. A round below 100 MB/s has a stall. */
function measureRates(
  load: TargetLoad,
  rates: Readonly<Record<string, readonly number[]>>,
  { deadlineMs = Infinity, ...plan }: Partial<Plan> & { deadlineMs?: number } = {},
  calls: string[] = [],
): Promise<Result> {
  session.plan = { ...session.plan, ...plan }
  const sides = Object.entries(rates).map(([name, values]) => {
    const next = script(values)
    const run: Load = async (seconds, isWarmUp) => {
      const rate = next()
      if (!isWarmUp)
        calls.push({ [APACHE]: 'a', [SAMSA]: 'b', [THREADED]: 't', [BEFORE]: 'e' }[name] ?? 'f')
      const stalls = {
        stalls: rate < 100 ? 1 : 0,
        "another client's longest wait ms": rate < 100 ? 70 : 5,
      }
      return {
        'MB/s': rate,
        'CPU s/GB': 1000 / rate,
        'p99 ms': 4000 / rate,
        'main thread user s/GB': 200 / rate,
        [SERIAL_CPU]: 250 / rate,
        GB: (rate * seconds) / 1000,
        'GB to disk': 0.2,
        ...stalls,
      }
    }
    return { name, open: () => run }
  })
  return measureTargetLoad(load, sides, { deadlineMs })
}

const listOutcomes = (result: Result, pattern: RegExp): string[] =>
  joinCells(
    tabulateTargets([result]).map((cells) => cells.with(0, cells[0]!.split(', ')[1]!)),
  ).filter((line) => pattern.test(line))

test('the results have medians, ratios, targets and the stalls of all rounds, without the warm-up', async () => {
  const load: TargetLoad = {
    name: 'load',
    targets: { 'MB/s': '≥ 1.3×', 'CPU s/GB': '≤ 0.75×', 'p99 ms': '≤ 0.6×' },
  }
  const result = await measureRates(
    load,
    { [APACHE]: [1, 50, 40, 60], [SAMSA]: [1, 100, 40, 120] },
    { warmSeconds: 0.5, warmSecondsMax: 0.5 },
  )
  expect(joinCells(tabulateResult(result))).toEqual(
    expect.arrayContaining([
      'MB/s | 50 [40–60] | 100 [40–120] | 1.587 (0.5874–4.29)',
      'warm-up | 0.5 s, not steady | 0.5 s, not steady',
      'rounds | 3 | 3',
    ]),
  )
  expect(listOutcomes(result, /×/)).toEqual([
    'MB/s | Samsa ÷ Apache Kafka | 1.587 (0.5874–4.29) | ≥ 1.3× | undecided',
    'CPU s/GB | Samsa ÷ Apache Kafka | 0.63 (0.2331–1.703) | ≤ 0.75× | undecided',
    'p99 ms | Samsa ÷ Apache Kafka | 0.63 (0.2331–1.703) | ≤ 0.6× | undecided',
  ])
  expect(recordLoad(load, result)).toMatchObject({
    targets: { megabytesPerSecond: 1.3, cpuSecondsPerGigabyte: 0.75, latencyP99Ms: 0.6 },
    apache: {
      megabytesPerSecond: 50,
      cpuSecondsPerGigabyte: 20,
      latencyP99Ms: 80,
      payloadGigabytes: 0.05,
      diskGigabytes: 0.2,
      stalls: 3,
      longestWaitMs: 70,
    },
    samsa: {
      megabytesPerSecond: 100,
      stalls: 1,
      warmSeconds: 0.5,
      isSteady: false,
      ratios: { megabytesPerSecond: { ratio: 1.587 } },
    },
    isConverged: false,
  })
})

test('a recorded load has the fields of those in results.json', async () => {
  const load = findLoad('produce 1KiB p100')
  const result = await measureRates(load, {
    [APACHE]: [100],
    [SAMSA]: [200],
    [THREADED]: [180],
    [BEFORE]: [150],
    [FLOOR]: [400],
  })
  const { broker } = JSON.parse(readFileSync(inRepository('bench/results.json'), 'utf8')) as {
    broker: { rows: { load: string }[] }
  }
  const listFields = (row: unknown): string[] =>
    JSON.stringify(row)
      .match(/"\w+":/g)!
      .toSorted()
  expect(new Set(listFields(recordLoad(load, result)))).toEqual(
    new Set(listFields(broker.rows.find((row) => row.load === load.name))),
  )
})

test.for([
  ['when the ratios have converged', { roundsMax: 9 }, 5, true],
  ['no earlier than the minimum', { rounds: 7, roundsMax: 9 }, 7, true],
  ['at the maximum', { roundsMax: 4 }, 4, false],
  ['at the minimum if the time is up', { roundsMax: 9, deadlineMs: 0 }, 3, false],
] as const)('the rounds end %s', async ([, limits, rounds, isConverged]) => {
  const result = await measureRates(
    { name: 'load' },
    { [APACHE]: [100], [SAMSA]: [180, 220, 200] },
    limits,
  )
  expect(recordLoad({ name: 'load' }, result)).toMatchObject({ samsa: { rounds }, isConverged })
})

test('a floor without a target runs in three rounds, and the earlier build in the fewest', async () => {
  const calls: string[] = []
  await measureRates(
    { name: 'load' },
    { [APACHE]: [1], [SAMSA]: [1, 2, 1], [BEFORE]: [1], [FLOOR]: [1] },
    { rounds: 4, roundsMax: 5 },
    calls,
  )
  expect(calls.join('')).toBe('abeffebaabefebaab')
})

test.for([
  ['consume 1KiB p12', /^MB\/s .* 0.501 \(0.45\d+–0.54\d+\) \| ≥ 0.9× \| missed$/],
  ['produce 1KiB p100', /^main thread user s\/GB .* 1.996 \(1.8\d+–2.18\d*\) \| ≤ 1.8× \| missed$/],
] as const)(
  '%s: rounds are added until the ratio to the floor has converged',
  async ([name, outcome]) => {
    const result = await measureRates(
      findLoad(name),
      { [APACHE]: [100], [SAMSA]: [100], [FLOOR]: [180, 220, 200] },
      { roundsMax: 9 },
    )
    expect(result.sides[FLOOR]!.rounds).toHaveLength(5)
    expect(listOutcomes(result, /÷ floor/)).toEqual([expect.stringMatching(outcome)])
  },
)

test.for([
  ['produce 1KiB p1', ['met', 'missed']],
  ['3 nodes acks=all', ['missed', 'missed']],
  ['consume 1KiB p12', []],
] as const)(
  '%s: a side is marked if too little of its data reached the disk',
  async ([name, outcomes]) => {
    const result = await measureRates(findLoad(name), { [APACHE]: [210], [SAMSA]: [400] })
    expect(listOutcomes(result, /written to disk/).map((line) => line.split(' ').at(-1))).toEqual(
      outcomes,
    )
  },
)

test('beside an earlier build, the table shows that Samsa has become slower', async () => {
  const result = await measureRates(
    { name: 'load' },
    { [APACHE]: [100], [SAMSA]: [200], [BEFORE]: [400] },
  )
  expect(joinCells(tabulateResult(result))[1]).toBe(
    'MB/s | 100 | 200 | 400 | 2 (2–2) | 4 (4–4) | 0.5 (0.5–0.5)',
  )
  expect(listOutcomes(result, /^(MB|CPU)/)).toEqual([
    'MB/s | Samsa ÷ Samsa before | 0.5 (0.5–0.5) | ≥ 1× | missed',
    'CPU s/GB | Samsa ÷ Samsa before | 2 (2–2) | ≤ 1× | missed',
  ])
})

test('the table of targets has each target with its ratio before and after', async () => {
  const result = await measureRates(findLoad('consume 1KiB p12'), {
    [APACHE]: [100],
    [SAMSA]: [200],
    [BEFORE]: [50],
    [FLOOR]: [250],
  })
  expect(listOutcomes(result, /÷ (Apache|floor)/)).toEqual([
    'CPU s/GB | Samsa ÷ Apache Kafka | 0.5 (0.5–0.5) | ≤ 1× | met',
    'CPU s/GB | Samsa before ÷ Apache Kafka | 2 (2–2) | ≤ 1× | missed',
    'MB/s | Samsa ÷ floor | 0.8 (0.8–0.8) | ≥ 0.9× | missed',
    'MB/s | Samsa before ÷ floor | 0.2 (0.2–0.2) | ≥ 0.9× | missed',
  ])
})

test.for([
  ['adds to the rounds of steady brokers', 6, 'baab', 5],
  ['discards the rounds of a broker that was not steady', 0, 'abeebaabe', 3],
] as const)('a continued load %s', async ([, warmSeconds, order, rounds]) => {
  const load = findLoad('produce 1KiB p12 TLS')
  const warmUp = range(warmSeconds).fill(200)
  const saved = await measureRates(
    load,
    { [APACHE]: [100], [SAMSA]: [...warmUp, 180, 220, 200], [BEFORE]: [50] },
    { warmSeconds, warmSecondsMax: 60 },
  )
  expect(isLoadFinished(load, saved)).toBe(false)
  const calls: string[] = []
  const continued = await measureRates(
    load,
    { [APACHE]: [100], [SAMSA]: [200], [BEFORE]: [50] },
    { warmSeconds: 6 },
    calls,
  )
  expect(calls.join('')).toBe(order)
  expect(recordLoad({ name: load.name }, continued)).toMatchObject({
    samsa: { rounds },
    before: { rounds: 3 },
  })
  expect(isLoadFinished(load, continued)).toBe(true)
  Object.assign(continued.sides[APACHE]!.warmUp!, { isSteady: false })
  expect(isLoadFinished(load, continued)).toBe(false)
})

test("equivalent cores divide Apache Kafka's CPU time by that of the serial thread with network threads", async () => {
  const load = findLoad('one record per request')
  const result = await measureRates(load, { [APACHE]: [100], [SAMSA]: [250], [THREADED]: [200] })
  expect(listOutcomes(result, /^(equivalent|CPU per GB)/)).toEqual([
    'equivalent cores | Apache Kafka ÷ Samsa with threads | 8 (8–8) | ≥ 8 | met',
    'CPU per GB with threads ÷ without | Samsa with threads ÷ Samsa | 1.25 (1.25–1.25) | ≤ 1.1× | missed',
  ])
  expect(recordLoad(load, result)).toMatchObject({
    threaded: { equivalentCores: { ratio: 8 }, cpuRatioToWithout: { ratio: 1.25 } },
  })
})

test.for([
  ['one record per request', 5],
  ['produce 1KiB p1', 3],
] as const)('%s: noisy network threads run in %d rounds', async ([name, rounds]) => {
  const rates = { [APACHE]: [100], [SAMSA]: [200], [THREADED]: [180, 220, 200] }
  const result = await measureRates(findLoad(name), rates, { roundsMax: 9 })
  expect(result.sides[THREADED]!.rounds).toHaveLength(rounds)
})

test("a node's serial thread is its main thread or its busiest writer, and never a network thread", () => {
  const toThreads = (...threads: [string, number][]) =>
    threads.map(([name, cpuSeconds], id) => ({ id, name, cpuSeconds }))
  const nodes = [
    toThreads(['main', 4], ['writer', 2], ['network', 10], ['network', 8], ['V8Worker', 2]),
    toThreads(['main', 2], ['writer', 6], ['writer', 4], ['network', 2]),
  ]
  expect(splitByThread(nodes, 42, 2)).toEqual({
    'main thread s/GB': 3,
    'writer threads s/GB': 6,
    'network thread 1 s/GB': 6,
    'network thread 2 s/GB': 4,
    'other threads s/GB': 2,
    [SERIAL_CPU]: 5,
  })
  expect(splitByThread([toThreads(['main', 0], ['java', 9])], 9, 1)).toEqual({})
})

test('at a fixed rate, a broker whose CPU time still falls is not steady', async () => {
  const next = script(range(20).map((at) => 100 / 1.2 ** at))
  const run: Load = async () => ({ 'MB/s': 2, 'CPU s/GB': next() })
  session.plan = { ...session.plan, warmSeconds: 6, warmSecondsMax: 8 }
  const sides = [{ name: SAMSA, open: () => run }]
  const result = await measureTargetLoad(findLoad('end-to-end 200B p100'), sides, {})
  expect(result.sides[SAMSA]!.warmUp!.isSteady).toBe(false)
})

test('the remaining loads share the remaining time, and three nodes get a double share', () => {
  const loads = [{ name: 'a' }, { name: 'b' }, findLoad('3 nodes acks=all')]
  expect(computeDeadline(loads, 400, 0)).toBe(100)
  expect(computeDeadline(loads.slice(1), 400, 40)).toBe(160)
  expect(computeDeadline(loads.slice(2), 400, 160)).toBe(400)
})
