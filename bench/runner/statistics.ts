/** A ratio has converged if its confidence interval reaches no further than this fraction from the estimate. */
export const RATIO_ERROR_MAX = 0.1

/** The 97.5th percentile of Student's t-distribution, for 1 to 10 degrees of freedom. */
const T_QUANTILES = [12.706, 4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262, 2.228]

export interface RatioEstimate {
  /** The geometric mean of the rounds' ratios. */
  readonly ratio: number
  /** The 95 % confidence interval; null after a single round. */
  readonly range: readonly [number, number] | null
  readonly isConverged: boolean
  /** The lowest and the highest of the rounds' ratios. Absent without an interval, and for differences. */
  readonly extremes?: readonly [number, number]
}

/**
 * Estimates the ratio of two sides from their figures in the same rounds. Pairing cancels a drift of the machine that
 * affects both sides, and logarithms give half and double the same weight.
 */
export function estimateRatio(
  pairs: readonly (readonly [value: number, base: number])[],
): RatioEstimate {
  const logs = pairs.map(([value, base]) => Math.log(value / base))
  const count = logs.length
  const mean = logs.reduce((sum, log) => sum + log, 0) / count
  const toRatio = (log: number): number => Number(Math.exp(log).toPrecision(4))
  if (count < 2 || !Number.isFinite(mean))
    return { ratio: toRatio(mean), range: null, isConverged: false }
  const variance = logs.reduce((sum, log) => sum + (log - mean) ** 2, 0) / (count - 1)
  const margin = tQuantileOf(count - 1) * Math.sqrt(variance / count)
  return {
    ratio: toRatio(mean),
    range: [toRatio(mean - margin), toRatio(mean + margin)],
    isConverged: margin <= Math.log1p(RATIO_ERROR_MAX),
    extremes: [toRatio(Math.min(...logs)), toRatio(Math.max(...logs))],
  }
}

/**
 * Like `estimateRatio`, for figures that are differences and can be near zero or negative in a round. Divides the
 * means, and takes the interval from the rounds' residuals.
 */
export function estimateRatioOfMeans(
  pairs: readonly (readonly [value: number, base: number])[],
): RatioEstimate {
  const count = pairs.length
  const baseMean = pairs.reduce((sum, [, base]) => sum + base, 0) / count
  const ratio = pairs.reduce((sum, [value]) => sum + value, 0) / count / baseMean
  if (count < 2 || !(baseMean > 0)) return { ratio, range: null, isConverged: false }
  const squares = pairs.reduce((sum, [value, base]) => sum + (value - ratio * base) ** 2, 0)
  const margin = (tQuantileOf(count - 1) * Math.sqrt(squares / (count - 1) / count)) / baseMean
  return {
    ratio,
    range: [ratio - margin, ratio + margin],
    isConverged: margin <= RATIO_ERROR_MAX * ratio,
  }
}

/** Beyond the table, the Cornish-Fisher expansion is accurate to 0.1 %. */
function tQuantileOf(degrees: number): number {
  return T_QUANTILES[degrees - 1] ?? 1.96 + 2.372 / degrees + 2.823 / degrees ** 2
}

/** Returns the median, or NaN for an empty list. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((one, other) => one - other)
  const middle = sorted.length >> 1
  const upper = sorted[middle] ?? Number.NaN
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? Number.NaN) + upper) / 2
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}

/** Returns the usual figures of a list of latencies, which are NaN if it is empty. */
export function summarizeLatencies(
  latenciesMs: ArrayLike<number>,
): Record<'p50 ms' | 'p99 ms' | 'p99.9 ms' | 'longest ms', number> {
  const sorted = Float64Array.from(latenciesMs).sort()
  const at = (fraction: number): number =>
    sorted[Math.floor(fraction * (sorted.length - 1))] ?? Number.NaN
  return { 'p50 ms': at(0.5), 'p99 ms': at(0.99), 'p99.9 ms': at(0.999), 'longest ms': at(1) }
}
