/** The form in which results.json has the results of `compare-targets`. A figure that a load lacks is null there. */
import { SERIAL_CPU } from '../../kafka/measure-loads.ts'
import {
  BEFORE,
  listFigures,
  listValues,
  medianOf,
  quotientOf,
  ratioOf,
  type Result,
  type Targets,
} from '../../runner/results.ts'
import { sum } from '../../runner/statistics.ts'
import { APACHE, SAMSA, THREADED } from '../../sides/brokers.ts'
import {
  EQUIVALENT_CORES,
  findBase,
  FLOOR,
  FLOOR_BEFORE,
  hasConverged,
  type TargetLoad,
  THREADS_COST,
} from './published.ts'

const RATIO_KEYS = {
  megabytesPerSecond: 'MB/s',
  cpuSecondsPerGigabyte: 'CPU s/GB',
  latencyP99Ms: 'p99 ms',
  mainThreadUserSecondsPerGigabyte: 'main thread user s/GB',
}
const MEDIAN_KEYS = {
  ...RATIO_KEYS,
  mainThreadCpuSecondsPerGigabyte: 'main thread s/GB',
  writerCpuSecondsPerGigabyte: 'writer threads s/GB',
  otherThreadsCpuSecondsPerGigabyte: 'other threads s/GB',
  serialThreadCpuSecondsPerGigabyte: SERIAL_CPU,
  clientCores: 'client cores',
  payloadGigabytes: 'GB',
  diskGigabytes: 'GB to disk',
  diskBusyShare: 'share of time with a busy disk',
}

function mapValues(
  keys: Readonly<Record<string, string>>,
  read: (value: string) => unknown,
): Record<string, unknown> {
  return Object.fromEntries(Object.entries(keys).map(([key, value]) => [key, read(value)]))
}

const boundOf = (target: Targets[string] | undefined): number | undefined =>
  typeof target === 'string' ? Number.parseFloat(target.slice(2)) : undefined

/** `beforeCommit` names the base of a load on which the earlier build ran instead of Apache Kafka. */
export function recordLoad(
  { floor, floorTargets, name, targets = {} }: TargetLoad,
  result: Result,
  beforeCommit?: string,
): object {
  const base = findBase(result)
  const readMedian = (side: string, figure: string): number =>
    Number(medianOf(result, side, figure).toPrecision(6))
  const summarize = (side: string): object => {
    const { rounds, warmUp } = result.sides[side]!
    const rates = listValues(result, side, 'MB/s').map(Math.round)
    return {
      ...mapValues(MEDIAN_KEYS, (figure) => readMedian(side, figure)),
      megabytesPerSecondRange: [Math.min(...rates), Math.max(...rates)],
      rounds: rounds.length,
      stalls: sum(listValues(result, side, 'stalls')),
      longestWaitMs: Math.round(
        Math.max(...listValues(result, side, "another client's longest wait ms")),
      ),
      warmSeconds: warmUp?.seconds ?? 0,
      isSteady: warmUp?.isSteady ?? false,
    }
  }
  const ratios = (side: string, other: string): object =>
    mapValues(
      RATIO_KEYS,
      (figure) =>
        ratioOf(result, { side, base: other }, figure) ?? {
          ratio: null,
          range: null,
          isConverged: false,
        },
    )
  const compare = (side: string): object => ({
    ...summarize(side),
    ratios: ratios(side, base),
    floorRatios: floor && ratios(side, FLOOR),
  })
  const bounds = (given: Targets): object =>
    mapValues(RATIO_KEYS, (figure) => boundOf(given[figure]))
  return {
    load: name,
    ...(base === APACHE
      ? { targets: { ...bounds(targets), floor: floorTargets && bounds(floorTargets) } }
      : { against: beforeCommit }),
    apache: summarize(base),
    samsa: compare(SAMSA),
    ...(THREADED in result.sides && {
      threaded: {
        ...compare(THREADED),
        networkThreadsCpuSecondsPerGigabyte: listFigures(result)
          .filter((figure) => figure.startsWith('network thread'))
          .map((figure) => readMedian(THREADED, figure)),
        equivalentCores: quotientOf(result, EQUIVALENT_CORES),
        cpuRatioToWithout: quotientOf(result, THREADS_COST),
      },
    }),
    ...(base !== BEFORE &&
      BEFORE in result.sides && { before: compare(BEFORE), change: ratios(SAMSA, BEFORE) }),
    floor: floor && { name: floor, ...summarize(FLOOR) },
    isConverged: hasConverged(result),
  }
}

export function recordOperation({ floorTargets = {} }: TargetLoad, result: Result): object[] {
  return listFigures(result).map((figure) => {
    const ratio = (side: string, base: string) => ratioOf(result, { side, base }, figure)
    const comma = figure.lastIndexOf(', ')
    return {
      name: figure.slice(0, comma),
      unit: figure.slice(comma + 2),
      isDifference: result.differences?.includes(figure),
      floorRatioMax: boundOf(floorTargets[figure]),
      ...mapValues(
        { samsa: SAMSA, apache: APACHE, before: BEFORE, floor: FLOOR, floorBefore: FLOOR_BEFORE },
        (side) => Number(medianOf(result, side, figure).toPrecision(4)) || undefined,
      ),
      rounds: listValues(result, SAMSA, figure).length,
      ratio: ratio(SAMSA, APACHE),
      floorRatio: ratio(SAMSA, FLOOR),
      beforeFloorRatio: ratio(BEFORE, FLOOR_BEFORE) ?? ratio(BEFORE, FLOOR),
      change: ratio(SAMSA, BEFORE),
    }
  })
}
