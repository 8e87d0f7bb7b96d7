import {
  BEFORE,
  checkTarget,
  listComparisons,
  listFigures,
  listValues,
  medianOf,
  quotientOf,
  ratioOf,
  type Result,
} from './results.ts'
import { median, type RatioEstimate } from './statistics.ts'
import { describeWarmUp } from './warm-up.ts'

export type Table = readonly (readonly string[])[]

export function formatNumber(value: number): string {
  if (!Number.isFinite(value)) return ''
  return value.toLocaleString(
    'en-US',
    Math.abs(value) < 100 ? { maximumSignificantDigits: 3 } : { maximumFractionDigits: 0 },
  )
}

export function formatRatio(estimate: RatioEstimate | undefined): string {
  if (estimate === undefined || !Number.isFinite(estimate.ratio)) return ''
  const format = (value: number): string => String(Number(value.toPrecision(4)))
  return (
    format(estimate.ratio) + (estimate.range ? ` (${estimate.range.map(format).join('–')})` : '')
  )
}

/** A ratio that has not converged is followed by its rounds' range. scripts/docs/performance-ratio.ts reads this form. */
function formatRecordedRatio(estimate: RatioEstimate | undefined): string {
  const extremes = estimate?.isConverged === false && estimate.extremes
  return formatRatio(estimate) + (extremes ? ` [${extremes.join('–')}]` : '')
}

/** Formats a Markdown table whose columns also line up in a terminal. */
export function formatTable([head = [], ...rows]: Table): string {
  const widths = head.map((cell, at) =>
    Math.max(3, cell.length, ...rows.map((row) => row[at]?.length ?? 0)),
  )
  const rule = widths.map((width, at) => (at === 0 ? '-' : ':').padStart(width, '-'))
  const pad = (width: number, at: number, cell = ''): string =>
    at === 0 ? cell.padEnd(width) : cell.padStart(width)
  return [head, rule, ...rows]
    .map((row) => `| ${widths.map((width, at) => pad(width, at, row[at])).join(' | ')} |`)
    .join('\n')
}

/** Returns a table with a column for each side and ratio. A side's cell has the median and the range of its rounds. */
export function tabulateResult(result: Result): Table {
  const sides = Object.keys(result.sides)
  const comparisons = listComparisons(result).filter(({ base }) => base !== '')
  const formatCell = (values: readonly number[]): string => {
    const range = [Math.min(...values), Math.max(...values)].map(formatNumber)
    return formatNumber(median(values)) + (range[0] === range[1] ? '' : ` [${range.join('–')}]`)
  }
  const warmUps = describeWarmUps(result, sides)
  return [
    [result.name, ...sides, ...comparisons.map(({ base, side }) => `${side} ÷ ${base}`)],
    ...listFigures(result).map((figure) => [
      figure,
      ...sides.map((side) => formatCell(listValues(result, side, figure))),
      ...comparisons.map((comparison) => formatRatio(ratioOf(result, comparison, figure))),
    ]),
    ...(warmUps.some(Boolean) ? [['warm-up', ...warmUps]] : []),
    ['rounds', ...sides.map((side) => String(result.sides[side]!.rounds.length))],
  ]
}

function describeWarmUps(result: Result, sides: readonly string[]): string[] {
  return sides
    .map((side) => result.sides[side]?.warmUp)
    .map((warmUp) => (warmUp ? describeWarmUp(warmUp) : ''))
}

/** Returns a table of all targets. A ratio is judged by its interval, and a side's own figure by its median. */
export function tabulateTargets(results: readonly Result[]): Table {
  const rows = results.flatMap((result) =>
    listComparisons(result).flatMap((comparison) =>
      Object.entries(comparison.targets ?? {}).flatMap(([figure, targets]) =>
        [targets].flat().flatMap((target) => {
          const { base, side } = comparison
          const isRatio = target.endsWith('×')
          const estimate = isRatio
            ? ratioOf(result, comparison, figure)
            : { ratio: medianOf(result, side, figure), range: null, isConverged: false }
          if (estimate === undefined || !Number.isFinite(estimate.ratio)) return []
          const outcome = checkTarget(target, estimate.range ?? [estimate.ratio])
          return [
            [
              `${result.name}, ${figure}`,
              isRatio ? `${side} ÷ ${base}` : side,
              formatRatio(estimate),
              target,
              outcome,
            ],
          ]
        }),
      ),
    ),
  )
  return [
    ['Measurement', 'Side', 'Result', 'Target', 'Outcome'],
    ...rows,
    ...results.flatMap(tabulateQuotients),
  ]
}

function tabulateQuotients(result: Result): Table {
  return (result.quotients ?? []).flatMap((quotient) => {
    const { base, name, side, target } = quotient
    const estimate = quotientOf(result, quotient)
    if (estimate === undefined) return []
    const outcome = target && [target, checkTarget(target, estimate.range ?? [estimate.ratio])]
    const cells = [`${result.name}, ${name}`, `${side} ÷ ${base}`, formatRatio(estimate)]
    return [[...cells, ...(outcome ?? ['', ''])]]
  })
}

/** Returns a table in the form of results.json: a figure, a side's median, and with a base its median and the ratio. */
export function tabulateForManual(
  results: readonly Result[],
  sideHead: string,
  baseHead?: string,
): Table {
  const head = ['Measurement', sideHead, ...(baseHead === undefined ? [] : [baseHead, 'Ratio'])]
  const rows = results.flatMap((result) =>
    listComparisons(result).flatMap((comparison) => {
      const sides = [comparison.side, comparison.base]
      // The manual finds a row by its label, and must not take the earlier build's.
      const prefix = sides.includes(BEFORE) ? `${sides.filter(Boolean).join(' ÷ ')}: ` : ''
      const labelOf = (figure: string): string =>
        prefix +
        (result.label ?? `${result.name}, {figure}`)
          .replace('{figure}', figure)
          .replace('{side}', comparison.side)
      const warmUps = describeWarmUps(result, sides)
      return [
        ...(warmUps.some(Boolean) ? [[labelOf('warm-up'), ...warmUps, '']] : []),
        ...listFigures(result).map((figure) => [
          labelOf(figure),
          ...sides.map((side) => formatNumber(medianOf(result, side, figure))),
          formatRecordedRatio(ratioOf(result, comparison, figure)),
        ]),
      ]
    }),
  )
  return [head, ...rows.map((row) => row.slice(0, head.length))]
}
