import { expect, test } from 'vitest'
import { parseProgramChoice } from '../compare/samsa-program.ts'
import type { LoadSide } from '../loads/load-side.ts'
import { selectLoads } from '../loads/named-loads.ts'
import { measureInterleaved } from '../loads/rounds.ts'
import type { ShapeResult } from '../saturate/measure-loads.ts'
import {
  computeLoadDeadline,
  isFinished,
  MEASUREMENTS,
  measureUntilConverged,
} from '../targets/measure-targets.ts'
import { formatSummaryRows } from '../targets/summary.ts'
import { formatTargetRows, TABLE_HEAD } from '../targets/table.ts'
import { buildTargetRow, CLUSTER_LOAD, TARGETS, type TargetSides } from '../targets/targets.ts'

/** A side whose rounds have the given rates, in MB/s. A round below 100 MB/s has a stall. */
function scriptedSide(name: string, rates: number[], calls: string[] = []): LoadSide {
  const run = (seconds: number): Promise<ShapeResult> => {
    calls.push(name)
    const rate = rates.shift()!
    const stall = { atMs: 0, tookMs: 70, loopTime: null, sleptIn: undefined, ownPauseMs: 0 }
    return Promise.resolve({
      shape: 'load',
      seconds,
      requests: 1,
      payloadBytes: rate * seconds * 1e6,
      diskBytes: 200e6,
      diskBusyShare: rate / 400,
      megabytesPerSecond: rate,
      recordsPerSecond: rate,
      serverCpuSecondsPerGigabyte: 1000 / rate,
      mainThreadCpuSecondsPerGigabyte: 500 / rate,
      mainThreadUserSecondsPerGigabyte: 200 / rate,
      serverCores: 1,
      clientCores: 0.25,
      latencyP50Ms: 1,
      latencyP99Ms: 4000 / rate,
      serverResidentMegabytes: 100,
      loopTime: null,
      stalls: rate < 100 ? [stall] : [],
      longestWaitMs: rate < 100 ? 70 : 5,
    })
  }
  return { name, pids: [], run, close: () => Promise.resolve() }
}

const plan = {
  loads: ['load'],
  rounds: 3,
  roundsMax: 3,
  deadlineMs: Infinity,
  seconds: 1,
  warmUp: { secondsMin: 0, secondsMax: 0 },
}

test('every second round is reversed, so that neighbors are measured back to back', async () => {
  const calls: string[] = []
  const sides = ['a', 'b', 'c'].map((name) => scriptedSide(name, [1, 1, 1], calls))
  await measureInterleaved('load', sides, plan)
  expect(calls.join('')).toBe('abccbaabc')
})

test('the table has medians, ratios, targets and the stalls of all rounds, without the warm-up', async () => {
  const sides = [scriptedSide('a', [1, 50, 40, 60]), scriptedSide('b', [1, 100, 40, 120])]
  const warmUp = { secondsMin: 0.5, secondsMax: 0.5 }
  const measured = await measureUntilConverged('load', sides, undefined, { ...plan, warmUp })
  const rows = formatTargetRows(
    buildTargetRow(
      'load',
      { megabytesPerSecond: 1.3, cpuSecondsPerGigabyte: 0.75, latencyP99Ms: 0.6 },
      measured,
    ),
  )
  expect(rows.map((cells) => cells.join(' | '))).toEqual([
    'load | Apache Kafka | 50 | 20.00 | 80.0 |  |  |  | 0.05 | 0.20 | 13 % | 3 | 70 | 0.25 | 0.5 s, not steady | 3',
    'load | Samsa | 100 (1.59× [0.59–4.29]; ≥ 1.3 undecided) | 10.00 (0.63× [0.23–1.70]; ≤ 0.75 undecided) | 40.0 (0.63× [0.23–1.70]; ≤ 0.6 undecided) |  | 5.00 | 2.00 | 0.10 | 0.20 | 25 % | 1 | 70 | 0.25 | 0.5 s, not steady | 3, not converged',
  ])
})

test.for([
  ['when the ratios have converged', { roundsMax: 9 }, 5, true],
  ['no earlier than the minimum', { rounds: 7, roundsMax: 9 }, 7, true],
  ['at the maximum', { roundsMax: 4 }, 4, false],
  ['at the minimum if the time is up', { roundsMax: 9, deadlineMs: 0 }, 3, false],
] as const)('the rounds end %s', async ([, limits, rounds, isConverged]) => {
  const repeat = (rate: number): number[] => Array.from({ length: 9 }, () => rate)
  const sides = [scriptedSide('a', repeat(100)), scriptedSide('b', [180, 220, ...repeat(200)])]
  const measured = await measureUntilConverged('load', sides, undefined, { ...plan, ...limits })
  expect(buildTargetRow('load', undefined, measured)).toMatchObject({
    samsa: { rounds },
    isConverged,
  })
})

test('a floor without a target runs in three rounds, and the earlier build in the fewest', async () => {
  const calls: string[] = []
  const sides = ['a', 'b', 'e'].map((name, at) => scriptedSide(name, [1, 1 + at, 1, 1, 1], calls))
  const floor = scriptedSide('f', [1, 1, 1], calls)
  await measureUntilConverged('load', sides, floor, { ...plan, rounds: 4, roundsMax: 5 })
  expect(calls.join('')).toBe('abeffebaabefebaab')
})

test.for([
  ['consume 1KiB p12', 'MB/s ÷ floor', '0.50× [0.46–0.55]; ≥ 0.9 missed'],
  ['produce 1KiB p100', 'its user time s/GB (÷ floor)', '2.00 (2.00× [1.83–2.18]; ≤ 1.8 missed)'],
] as const)(
  '%s: rounds are added until the ratio to the floor has converged',
  async ([load, column, cell]) => {
    const repeat = (rate: number): number[] => Array.from({ length: 9 }, () => rate)
    const sides = ['a', 'b'].map((name) => scriptedSide(name, repeat(100)))
    const floor = scriptedSide('floor', [180, 220, ...repeat(200)])
    const measured = await measureUntilConverged(load, sides, floor, { ...plan, roundsMax: 9 })
    const row = buildTargetRow(load, TARGETS.get(load), measured)
    expect(row.floor?.rounds).toBe(5)
    expect(formatTargetRows(row)[1]![TABLE_HEAD.indexOf(column)]).toBe(cell)
  },
)

test.for([
  ['produce 1KiB p1', ['0.20', '0.20, behind']],
  [CLUSTER_LOAD, ['0.20, behind', '0.20, behind']],
  ['consume 1KiB p12', ['0.20', '0.20']],
] as const)(
  '%s: a side is marked if too little of its data reached the disk',
  async ([load, cells]) => {
    const sides = [scriptedSide('a', [210, 210, 210]), scriptedSide('b', [400, 400, 400])]
    const measured = await measureUntilConverged('load', sides, undefined, plan)
    const rows = formatTargetRows(buildTargetRow(load, undefined, measured))
    expect(rows.map((row) => row[TABLE_HEAD.indexOf('GB to disk')])).toEqual(cells)
  },
)

test('beside an earlier build, the table shows that Samsa has become slower', async () => {
  const sides = [100, 200, 400].map((rate) => scriptedSide('side', [rate, rate, rate]))
  const measured = await measureUntilConverged('load', sides, undefined, plan)
  const rows = formatTargetRows(buildTargetRow('load', undefined, measured))
  expect(rows.slice(2).map((cells) => cells.slice(1, 4).join(' | '))).toEqual([
    'Samsa before | 400 (4.00× [4.00–4.00]) | 2.50 (0.25× [0.25–0.25])',
    'Samsa ÷ before | 0.50× [0.50–0.50]; no worse missed | 2.00× [2.00–2.00]; no worse missed',
  ])
})

test('the summary has each target with its ratio before and after', async () => {
  const load = 'consume 1KiB p12'
  const sides = [100, 200, 50, 250].map((rate) => scriptedSide('floor', [rate, rate, rate]))
  const measured = await measureUntilConverged(load, sides.slice(0, 3), sides[3], plan)
  const rows = formatSummaryRows([buildTargetRow(load, TARGETS.get(load), measured)], [])
  expect(rows.slice(1).map((cells) => cells.join(' | '))).toEqual([
    `${load}: CPU per GB ÷ Apache Kafka | 2.00× [2.00–2.00] | 0.50× [0.50–0.50] | ≤ 1 | met`,
    `${load}: MB/s ÷ floor | 0.20× [0.20–0.20] | 0.80× [0.80–0.80] | ≥ 0.9 | missed`,
  ])
})

test.for([
  ['adds to the rounds of steady brokers', true, 'baab', 5],
  ['discards the rounds of a broker that was not steady', false, 'abeebaabe', 3],
] as const)('a continued load %s', async ([, isSteady, order, rounds]) => {
  const load = 'produce 1KiB p12'
  const toResult = (sides: TargetSides, isWarm: boolean) => {
    for (const { warmUp } of [sides.apache, sides.samsa])
      Object.assign(warmUp, { isSteady: isWarm })
    return { row: buildTargetRow(load, {}, sides), sides }
  }
  const noisy = [
    [100, 100, 100],
    [180, 220, 200],
    [50, 50, 50],
  ].map((rates) => scriptedSide('side', rates))
  const saved = toResult(await measureUntilConverged(load, noisy, undefined, plan), isSteady)
  expect(isFinished(saved)).toBe(false)
  const calls: string[] = []
  const sides = Object.entries({ a: 100, b: 200, e: 50 }).map(([name, rate]) =>
    scriptedSide(name, [rate, rate, rate], calls),
  )
  const earlier = { [load]: saved }
  const continued = await measureUntilConverged(load, sides, undefined, { ...plan, earlier })
  expect(calls.join('')).toBe(order)
  expect(toResult(continued, true).row).toMatchObject({ samsa: { rounds }, before: { rounds: 3 } })
  expect(isFinished(toResult(continued, true))).toBe(true)
  expect(isFinished(toResult(continued, false))).toBe(false)
})

test('the remaining loads share the remaining time, and three nodes get a double share', () => {
  const timed = { ...plan, loads: ['a', 'b', CLUSTER_LOAD], deadlineMs: 400 }
  expect(computeLoadDeadline('a', timed, 0)).toBe(100)
  expect(computeLoadDeadline('b', timed, 40)).toBe(160)
  expect(computeLoadDeadline(CLUSTER_LOAD, timed, 160)).toBe(400)
})

test('--load selects loads by name, and lists them if none matches', () => {
  expect(selectLoads(MEASUREMENTS, 'p1$')).toEqual(['produce 1KiB p1'])
  expect(() => selectLoads(['one', 'two'], 'gzip')).toThrow('--load gzip matches none of: one, two')
})

test("the options that choose Samsa's build are separated from the benchmark's own", () => {
  const args = [
    'load',
    '--rounds',
    '2',
    '--tarball',
    'a.tgz',
    '-o',
    'k=v',
    '--commit=abc',
    '--without-native',
    'topics',
  ]
  expect(parseProgramChoice(args)).toEqual({
    variant: 'without native packages',
    tarball: 'a.tgz',
    commit: 'abc',
    rest: ['load', '--rounds', '2', '-o', 'k=v', 'topics'],
  })
  expect(parseProgramChoice([]).variant).toBe('as installed')
  expect(() => parseProgramChoice(['--sources', '--tarball', 'a.tgz'])).toThrow(
    'cannot be combined',
  )
  expect(() => parseProgramChoice(['--tarball'])).toThrow('argument missing')
})
