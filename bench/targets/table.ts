import type { RatioEstimate } from '../loads/ratio.ts'
import type { SideSummary } from '../loads/rounds.ts'
import {
  type Bounds,
  type ComparedSummary,
  DISK_LIMITED_BUSY_SHARE,
  type Figure,
  isWriteBackBehind,
  type Ratios,
  type TargetRow,
} from './targets.ts'

export const TABLE_HEAD: readonly string[] = [
  'load',
  'broker',
  'MB/s',
  'CPU s/GB',
  'p99 ms',
  'MB/s ÷ floor',
  'main thread s/GB',
  'its user time s/GB (÷ floor)',
  'GB per round',
  'GB to disk',
  'disk busy',
  'stalls',
  'longest wait ms',
  'client cores',
  'warm-up',
  'rounds',
]

const FIGURES = [
  ['megabytesPerSecond', 0],
  ['cpuSecondsPerGigabyte', 2],
  ['latencyP99Ms', 1],
] as const

/** Formats one table row per side. Samsa's figures come with their ratios and targets. */
export function formatTargetRows(row: TargetRow): readonly (readonly string[])[] {
  const { against, targets } = row
  const cells = (name: string, side: SideSummary | ComparedSummary): readonly string[] => [
    row.load,
    name,
    ...FIGURES.map(([key, digits]) => {
      const value = formatNumber(side[key], digits)
      if (!('ratios' in side) || !Number.isFinite(side[key])) return value
      return `${value} (${formatBounded(side.ratios, key, targets)})`
    }),
    ...formatFloorCells(side, side === row.apache && against === undefined, targets?.floor),
    formatNumber(side.payloadGigabytes, 2),
    `${formatNumber(side.diskGigabytes, 2)}${isWriteBackBehind(row.load, side) ? ', behind' : ''}`,
    `${formatNumber(100 * side.diskBusyShare, 0)} %${side.diskBusyShare >= DISK_LIMITED_BUSY_SHARE ? ', saturated' : ''}`,
    Number.isFinite(side.longestWaitMs) ? String(side.stalls) : '–',
    formatNumber(side.longestWaitMs, 0),
    formatNumber(side.clientCores, 2),
    side === row.floor ? '' : `${side.warmSeconds} s, ${side.isSteady ? 'steady' : 'not steady'}`,
    `${side.rounds}${side === row.samsa && !row.isConverged ? ', not converged' : ''}`,
  ]
  return [
    cells(against === undefined ? 'Apache Kafka' : `Samsa ${against}`, row.apache),
    cells('Samsa', row.samsa),
    ...(row.before === undefined ? [] : [cells('Samsa before', row.before)]),
    ...(row.change === undefined ? [] : [formatChange(row.load, row.change)]),
    ...(row.floor === undefined ? [] : [cells(row.floor.name, row.floor)]),
  ]
}

/** The ratio of throughput to the floor, and the main thread's times, which are meaningless for a JVM. */
function formatFloorCells(
  side: SideSummary | ComparedSummary,
  isJvm: boolean,
  bounds: Bounds | undefined,
): readonly string[] {
  if (isJvm) return ['', '', '']
  const ratios = 'ratios' in side ? side.floorRatios : undefined
  const total = formatNumber(side.mainThreadCpuSecondsPerGigabyte, 2)
  const user = formatNumber(side.mainThreadUserSecondsPerGigabyte, 2)
  if (ratios === undefined) return ['', total, user]
  return [
    formatBounded(ratios, 'megabytesPerSecond', bounds),
    total,
    `${user} (${formatBounded(ratios, 'mainThreadUserSecondsPerGigabyte', bounds)})`,
  ]
}

function formatChange(load: string, change: Ratios): readonly string[] {
  const figures = FIGURES.map(([key]) => {
    const result = checkTarget(change[key], (ratio) =>
      key === 'megabytesPerSecond' ? ratio >= 1 : ratio <= 1,
    )
    return `${formatRatio(change[key])}; no worse ${result}`
  })
  const cells = [load, 'Samsa ÷ before', ...figures]
  return TABLE_HEAD.map((_, column) => cells[column] ?? '')
}

function formatNumber(value: number, digits: number): string {
  return Number.isFinite(value) ? value.toFixed(digits) : '–'
}

export function formatRatio({ range, ratio }: RatioEstimate): string {
  const ends = range === null ? '' : ` [${range.map((end) => end.toFixed(2)).join('–')}]`
  return `${formatNumber(ratio, 2)}×${ends}`
}

function formatBounded(ratios: Ratios, key: Figure, bounds: Bounds = {}): string {
  const bound = bounds[key]
  if (bound === undefined) return formatRatio(ratios[key])
  const isMin = key === 'megabytesPerSecond'
  const result = checkTarget(ratios[key], (ratio) => (isMin ? ratio >= bound : ratio <= bound))
  return `${formatRatio(ratios[key])}; ${isMin ? '≥' : '≤'} ${bound} ${result}`
}

/** A target is undecided if it lies within the ratio's confidence interval. */
export function checkTarget(
  { range }: RatioEstimate,
  isMet: (ratio: number) => boolean,
): 'met' | 'missed' | 'undecided' {
  if (range === null || isMet(range[0]) !== isMet(range[1])) return 'undecided'
  return isMet(range[0]) ? 'met' : 'missed'
}
