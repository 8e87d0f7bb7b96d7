/** The short table at the end of `compare-targets`: only the ratios that have a target, before and after. */
import type { RatioEstimate } from '../loads/ratio.ts'
import type { OperationRow } from './operation-rounds.ts'
import { checkTarget, formatRatio } from './table.ts'
import type { Bounds, Figure, TargetRow } from './targets.ts'

const FIGURE_NAMES: Readonly<Record<Figure, string>> = {
  megabytesPerSecond: 'MB/s',
  cpuSecondsPerGigabyte: 'CPU per GB',
  latencyP99Ms: 'p99',
  mainThreadUserSecondsPerGigabyte: "main thread's user time",
}

interface BoundedRatio {
  readonly name: string
  readonly bound: number
  readonly isMin: boolean
  readonly before: RatioEstimate | undefined
  readonly after: RatioEstimate | undefined
}

/** Formats the rows with their head. */
export function formatSummaryRows(
  rows: readonly TargetRow[],
  operations: readonly OperationRow[],
): readonly (readonly string[])[] {
  const ratios = [...rows.flatMap(listLoadRatios), ...operations.flatMap(listOperationRatios)]
  return [['ratio', 'before', 'after', 'target', 'result'], ...ratios.flatMap(formatRow)]
}

function formatRow({ after, before, bound, isMin, name }: BoundedRatio): string[][] {
  if (after === undefined) return []
  const result = checkTarget(after, (ratio) => (isMin ? ratio >= bound : ratio <= bound))
  const target = `${isMin ? '≥' : '≤'} ${bound}`
  return [[name, before ? formatRatio(before) : '', formatRatio(after), target, result]]
}

function listLoadRatios({ before, floor, load, samsa, targets = {} }: TargetRow): BoundedRatio[] {
  const list = (bounds: Bounds, base: string, ratios: 'ratios' | 'floorRatios') =>
    (Object.keys(FIGURE_NAMES) as Figure[])
      .filter((figure) => figure in bounds)
      .map((figure) => ({
        name: `${load}: ${FIGURE_NAMES[figure]} ÷ ${base}`,
        bound: bounds[figure]!,
        isMin: figure === 'megabytesPerSecond',
        before: before?.[ratios]?.[figure],
        after: samsa[ratios]?.[figure],
      }))
  return [
    ...list(targets, 'Apache Kafka', 'ratios'),
    ...list(targets.floor ?? {}, floor?.name ?? 'floor', 'floorRatios'),
  ]
}

function listOperationRatios(row: OperationRow): BoundedRatio[] {
  const { beforeFloorRatio: before, floorRatio: after, floorRatioMax: bound } = row
  if (bound === undefined) return []
  return [{ name: `${row.name} ÷ floor`, bound, isMin: false, before, after }]
}
