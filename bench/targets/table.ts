import type { RatioEstimate } from '../loads/ratio.ts'
import type { SideSummary } from '../loads/rounds.ts'
import {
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
  'MB/s ÷ sink',
  'main thread s/GB',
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

/**
 * Formats one table row per side. Samsa's figures come with their ratio to Apache Kafka's and with the target.
 * `against` is the commit of Samsa that ran instead of Apache Kafka.
 */
export function formatTargetRows(row: TargetRow, against?: string): readonly (readonly string[])[] {
  const cells = (name: string, side: SideSummary | ComparedSummary): readonly string[] => [
    row.load,
    name,
    ...FIGURES.map(([key, digits]) => {
      const value = formatNumber(side[key], digits)
      if (!('ratios' in side) || Number.isNaN(side[key])) return value
      return `${value} (${formatRatio(side.ratios[key])}${formatTarget(key, side, row)})`
    }),
    'ratios' in side && side.sinkRatios !== undefined
      ? formatRatio(side.sinkRatios.megabytesPerSecond)
      : '',
    side === row.apache && against === undefined
      ? ''
      : formatNumber(side.mainThreadCpuSecondsPerGigabyte, 2),
    formatNumber(side.payloadGigabytes, 2),
    `${formatNumber(side.diskGigabytes, 2)}${isWriteBackBehind(row.load, side) ? ', behind' : ''}`,
    `${formatNumber(100 * side.diskBusyShare, 0)} %${side.diskBusyShare >= DISK_LIMITED_BUSY_SHARE ? ', saturated' : ''}`,
    Number.isNaN(side.longestWaitMs) ? '–' : String(side.stalls),
    formatNumber(side.longestWaitMs, 0),
    formatNumber(side.clientCores, 2),
    side === row.sink ? '' : `${side.warmSeconds} s, ${side.isSteady ? 'steady' : 'not steady'}`,
    `${side.rounds}${side === row.samsa && !row.isConverged ? ', not converged' : ''}`,
  ]
  return [
    cells(against === undefined ? 'Apache Kafka' : `Samsa ${against}`, row.apache),
    cells('Samsa', row.samsa),
    ...(row.withoutNative === undefined ? [] : [cells('Samsa, no native', row.withoutNative)]),
    ...(row.before === undefined ? [] : [cells('Samsa before', row.before)]),
    ...(row.change === undefined ? [] : [formatChange(row.load, row.change)]),
    ...(row.sink === undefined ? [] : [cells('bare sink', row.sink)]),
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

function formatTarget(
  key: Figure,
  side: ComparedSummary,
  { load, targets = {} }: TargetRow,
): string {
  const { [key]: target, sinkShare } = targets
  if (target === undefined) return ''
  if (key !== 'megabytesPerSecond')
    return `; ≤ ${target} ${checkTarget(side.ratios[key], (ratio) => ratio <= target)}`
  const result = checkTarget(side.ratios[key], (ratio) => ratio >= target)
  // The sink waits for the disk, so a broker that left its data in the page cache cannot be compared with it.
  if (result !== 'met' && sinkShare !== undefined && !isWriteBackBehind(load, side)) {
    const sinkResult =
      side.sinkRatios && checkTarget(side.sinkRatios[key], (ratio) => ratio >= sinkShare)
    if (sinkResult === 'met' || sinkResult === 'undecided')
      return `; ≥ ${sinkShare} of the sink ${sinkResult}`
  }
  return `; ≥ ${target} ${result}`
}

/** A target is undecided if it lies within the ratio's confidence interval. */
export function checkTarget(
  { range }: RatioEstimate,
  isMet: (ratio: number) => boolean,
): 'met' | 'missed' | 'undecided' {
  if (range === null || isMet(range[0]) !== isMet(range[1])) return 'undecided'
  return isMet(range[0]) ? 'met' : 'missed'
}
