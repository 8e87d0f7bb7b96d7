/** Rounds a benchmark's ratio and its confidence interval for the manual. */

/** A ratio and its 95 % confidence interval, both from the same estimator: see bench/runner/statistics.ts. */
export interface Ratio {
  readonly ratio: number
  readonly low: number
  readonly high: number
  /** The lowest and the highest of the rounds' ratios, if they were recorded. */
  readonly extremes?: readonly [number, number] | undefined
}

const DIGITS_MAX = 3
/** The limit of bench/runner/statistics.ts, with room for the rounding of recorded intervals. */
const CONVERGED_FACTOR_MAX = 1.101
/** Keeps a value such as 0.07, which is stored as 0.07000000000000001, from being rounded up to the next digit. */
const TOLERANCE = 1e-9

const exponentOf = (value: number): number => Math.floor(Math.log10(value) + TOLERANCE)

function roundAt(value: number, exponent: number, round: (units: number) => number): string {
  const step = 10 ** exponent
  return (round(value / step) * step).toFixed(Math.max(0, -exponent))
}

/**
 * Rounds a ratio at its first uncertain digit. The interval is rounded outward, so the printed one is never narrower
 * than the measured one.
 */
function roundRatio({ high, low, ratio }: Ratio): Record<'ratio' | 'low' | 'high', string> {
  const exponent = Math.max(exponentOf(ratio - low), exponentOf(ratio) - DIGITS_MAX + 1)
  // A small lower bound keeps one digit instead of becoming 0.
  const lowExponent = low > 0 ? Math.min(exponent, exponentOf(low)) : exponent
  return {
    ratio: roundAt(ratio, exponent, Math.round),
    low: roundAt(low, lowExponent, (units) => Math.floor(units + TOLERANCE)),
    high: roundAt(high, exponent, (units) => Math.ceil(units - TOLERANCE)),
  }
}

/** A ratio that has not converged is given with the range of its rounds instead of its interval, if that is known. */
export function formatRatio(measured: Ratio): string {
  if (measured.extremes !== undefined && !hasConverged(measured)) {
    const [lowest, highest] = measured.extremes
    const roundToTwoDigits = (value: number, round: (units: number) => number): string =>
      roundAt(value, exponentOf(value) - 1, round)
    const range = [
      roundToTwoDigits(lowest, (units) => Math.floor(units + TOLERANCE)),
      roundToTwoDigits(highest, (units) => Math.ceil(units - TOLERANCE)),
    ]
    return `${roundToTwoDigits(measured.ratio, Math.round)} (rounds: ${range.join('–')})`
  }
  const { high, low, ratio } = roundRatio(measured)
  return `${ratio} (${low}–${high})`
}

/** Whether the interval is within 10 % of the ratio. The chart shows no other ratio. */
export function hasConverged({ high, ratio }: Ratio): boolean {
  return high <= CONVERGED_FACTOR_MAX * ratio
}

/** Whether the printed interval includes 1, so that the benchmark shows no clear difference. */
export function includesOne(measured: Ratio): boolean {
  const { high, low } = roundRatio(measured)
  return Number(low) <= 1 && Number(high) >= 1
}

/** Reads a recorded table's cell such as `3.76 (3.11–4.55) [2.9–5]`. Returns undefined if it has no interval. */
export function parseRatio(cell = ''): Ratio | undefined {
  const match = /^([\d.]+) \(([\d.]+)–([\d.]+)\)(?: \[([\d.]+)–([\d.]+)\])?$/.exec(cell)
  if (match === null) return undefined
  const extremes =
    match[4] === undefined ? undefined : ([Number(match[4]), Number(match[5])] as const)
  return { ratio: Number(match[1]), low: Number(match[2]), high: Number(match[3]), extremes }
}
