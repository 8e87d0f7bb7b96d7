import { useState } from 'preact/hooks'
import { formatCompact, formatTime } from './format.ts'

export type Point = readonly [timeMs: number, value: number]

export interface Series {
  readonly label: string
  /** In order of time. */
  readonly points: readonly Point[]
}

/** The charts are drawn in a box of 100 by 100, which CSS stretches. */
function drawLine(
  points: readonly Point[],
  [fromMs, toMs]: readonly [number, number],
  top: number,
) {
  const xOf = (ms: number): string => ((100 * (ms - fromMs)) / (toMs - fromMs || 1)).toFixed(2)
  const line = `M${points.map(([ms, value]) => `${xOf(ms)} ${(100 - (100 * value) / top).toFixed(2)}`).join('L')}`
  return (
    <>
      <path class="area" d={`${line}V100H${xOf(points[0]![0])}z`} />
      <path class="line" d={line} />
    </>
  )
}

/** A trend from zero, without axes. Put the current figure beside it. */
export function Sparkline({ points }: { points: readonly Point[] }) {
  const values = points.map(([, value]) => value)
  // A steady value runs through the middle, beside its figure, rather than along the top.
  const top = Math.max(...values, 2 * Math.min(...values))
  return (
    <svg
      class={top > 0 ? 'sparkline' : 'sparkline idle'}
      viewBox="0 0 100 100"
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      {points.length > 1 && drawLine(points, [points[0]![0], points.at(-1)![0]], top || 1)}
    </svg>
  )
}

/** Rounds up to an axis limit whose half is a round number too. */
function roundUp(value: number): number {
  if (value <= 0) return 2
  const power = 10 ** Math.floor(Math.log10(value))
  return [1, 2, 4, 6, 8, 10].find((step) => step * power >= value)! * power
}

const HALF_DAY_MS = 12 * 3_600_000

interface LineChartProps {
  label: string
  /** Up to four series, with values from zero. */
  series: readonly Series[]
  format?: (value: number) => string
  /** Makes the axis round in units of 1,024, for sizes. */
  isBinary?: boolean
}

/** The legend shows the latest values, or those under the pointer. */
export function LineChart({ label, series, format = formatCompact, isBinary }: LineChartProps) {
  const [pointer, setPointer] = useState<number>()
  const drawn = series.filter(({ points }) => points.length > 1)
  if (drawn.length === 0)
    return <p class="chart-empty">Measuring. The chart begins in a few seconds.</p>
  const fromMs = Math.min(...drawn.map(({ points }) => points[0]![0]))
  const toMs = Math.max(...drawn.map(({ points }) => points.at(-1)![0]))
  const highest = Math.max(...drawn.flatMap(({ points }) => points.map(([, value]) => value)))
  const unit = isBinary ? 1024 ** Math.floor(Math.log2(Math.max(1, highest)) / 10) : 1
  const top = unit * roundUp(highest / unit)
  const formatClock = (ms: number): string =>
    toMs - fromMs > HALF_DAY_MS ? formatTime(ms).slice(5, 16) : formatTime(ms).slice(11, 19)
  const atMs = fromMs + (pointer ?? 1) * (toMs - fromMs)
  const nearest = (points: readonly Point[]): Point =>
    points.reduce((best, point) =>
      Math.abs(point[0] - atMs) < Math.abs(best[0] - atMs) ? point : best,
    )
  const onPointerMove = ({ clientX, currentTarget }: PointerEvent): void => {
    const { left, width } = (currentTarget as Element).getBoundingClientRect()
    setPointer((clientX - left) / width)
  }
  return (
    <figure class="chart" aria-label={label}>
      <figcaption>
        {drawn.map((each, index) => (
          <span key={each.label} class={`legend series-${index}`}>
            {each.label} <strong>{format(nearest(each.points)[1])}</strong>
          </span>
        ))}
        {pointer !== undefined && <span>at {formatClock(nearest(drawn[0]!.points)[0])}</span>}
      </figcaption>
      <div class="chart-values" aria-hidden="true">
        {[top, top / 2, 0].map((value) => (
          <span key={value}>{format(value)}</span>
        ))}
      </div>
      <svg
        viewBox="0 0 100 100"
        preserveAspectRatio="none"
        aria-hidden="true"
        onPointerMove={onPointerMove}
        onPointerLeave={() => setPointer(undefined)}
      >
        <path
          class="grid-line"
          d={`M0 0H100M0 50H100M0 100H100${pointer === undefined ? '' : `M${100 * pointer} 0V100`}`}
        />
        {drawn.map((each, index) => (
          <g key={each.label} class={`series-${index}`}>
            {drawLine(each.points, [fromMs, toMs], top)}
          </g>
        ))}
      </svg>
      <div class="chart-times" aria-hidden="true">
        <span>{formatClock(fromMs)}</span>
        <span>{formatClock(toMs)}</span>
      </div>
    </figure>
  )
}
