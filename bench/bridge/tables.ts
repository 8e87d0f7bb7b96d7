import { markdownTable } from '../compare/markdown.ts'
import { formatRow, type Row } from '../connect/rows.ts'
import { describeWarmUp, type WarmUp } from '../loads/warm-up.ts'
import { median } from '../median.ts'
import type { PostRound } from './post-load.ts'

/** Bounds for Samsa ÷ Strimzi, with the number of decimals to print. */
const RATIO_TARGETS = [
  ['requestsPerSecond', '≥', 3, 0],
  ['cpuMicrosecondsPerRequest', '≤', 0.3, 0],
  ['latencyP99Ms', '≤', 0.5, 2],
] as const
const READY_MS_MAX = 500
const IDLE_MEGABYTES_MAX = 90

/** Strimzi's bridge first, then Samsa's. */
export type Pair<Side> = readonly [Side, Side]

export interface StartSide {
  readonly name: string
  readonly readyMs: readonly number[]
  readonly idleMegabytes: number
}

export interface BridgeRounds {
  readonly name: string
  readonly warmUp: WarmUp
  readonly rounds: PostRound[]
}

export interface LoadResult {
  readonly linger: string
  readonly connections: number
  readonly sides: Pair<BridgeRounds>
}

export function formatStarts([strimzi, samsa]: Pair<StartSide>): string {
  const cells = (side: StartSide): readonly string[] => {
    const format = (value: number, max: number): string =>
      value.toFixed(0) + (side === samsa ? ` (${formatTarget(value, '≤', max)})` : '')
    return [
      side.name,
      format(median(side.readyMs), READY_MS_MAX),
      side.readyMs[0]!.toFixed(0),
      format(side.idleMegabytes, IDLE_MEGABYTES_MAX),
    ]
  }
  const head = ['bridge', 'ready ms', 'first start ms', 'idle RSS MB']
  return markdownTable([head, cells(strimzi), cells(samsa)])
}

export function formatLoads(results: readonly LoadResult[]): string {
  const figures = ['requests/s', 'CPU µs/request', 'p99 ms', 'longest wait ms', 'client cores']
  const head = ['linger.ms', 'connections', 'bridge', ...figures, 'warm-up']
  return markdownTable([head, ...results.flatMap(formatLoad)])
}

function formatLoad({ connections, linger, sides }: LoadResult): readonly (readonly string[])[] {
  const [strimzi] = sides
  return sides.map((side) => [
    linger,
    String(connections),
    side.name,
    ...RATIO_TARGETS.map(([key, sign, target, digits]) => {
      const value = medianOf(side, key)
      if (side === strimzi) return value.toFixed(digits)
      const ratio = value / medianOf(strimzi, key)
      return `${value.toFixed(digits)} (${ratio.toFixed(2)}×; ${formatTarget(ratio, sign, target)})`
    }),
    Math.max(...side.rounds.map(({ longestWaitMs }) => longestWaitMs)).toFixed(0),
    medianOf(side, 'clientCores').toFixed(2),
    describeWarmUp(side.warmUp),
  ])
}

/** Returns the table of the performance page, which has one figure of each bridge in a row. */
export function summarizeResults(
  starts: Pair<StartSide>,
  loads: readonly LoadResult[],
): readonly Row[] {
  const compare = <Side>(
    name: string,
    [strimzi, samsa]: Pair<Side>,
    read: (side: Side) => number,
  ): Row => formatRow(name, { samsa: read(samsa), apache: read(strimzi) })
  return [
    ['Measurement', 'Samsa', 'Strimzi', 'Ratio'],
    compare('Ready, ms', starts, (side) => median(side.readyMs)),
    compare('Idle memory (RSS), MB', starts, (side) => side.idleMegabytes),
    ...loads.flatMap(({ connections, linger, sides }) => {
      const load = `${connections} in flight, \`linger.ms\` ${linger}`
      return [
        compare(`${load}, requests/s`, sides, (side) => medianOf(side, 'requestsPerSecond')),
        compare(`${load}, CPU µs per request`, sides, (side) =>
          medianOf(side, 'cpuMicrosecondsPerRequest'),
        ),
        compare(`${load}, p99 ms`, sides, (side) => medianOf(side, 'latencyP99Ms')),
      ]
    }),
  ]
}

function medianOf({ rounds }: BridgeRounds, key: keyof PostRound): number {
  return median(rounds.map((round) => round[key]))
}

function formatTarget(value: number, sign: '≥' | '≤', target: number): string {
  const isMet = sign === '≥' ? value >= target : value <= target
  return `${sign} ${target} ${isMet ? 'met' : 'missed'}`
}
