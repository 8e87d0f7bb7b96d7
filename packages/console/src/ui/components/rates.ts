/** The points of live charts. They outlast their component, so that a chart continues when its tab is shown again. */
import { effect } from '@preact/signals'
import type { Int64Text } from '../../api/frame/types.ts'
import { session } from '../frame/api.ts'
import type { Point } from './charts.tsx'

const POINTS_MAX = 60
/** A shorter interval, as between two keystrokes of a search, would give a noisy rate. */
const INTERVAL_MS_MIN = 1000
/** After a longer gap a chart begins again, because one straight line would fill it. */
const GAP_MS_MAX = 300_000

interface Series {
  readonly atMs: number
  readonly total?: bigint
  readonly points: readonly Point[]
}

const allSeries = new Map<string, Series>()

// The next user of this tab must not see the previous user's figures.
effect(() => {
  if (!session.value?.access) allSeries.clear()
})

function track<Value>(
  scope: string,
  atMs: number,
  values: readonly (readonly [key: string, value: Value | null])[],
  advance: (last: Series | undefined, value: Value) => Series,
): (key: string) => readonly Point[] {
  const idOf = (key: string): string => JSON.stringify([scope, key])
  for (const [id, last] of allSeries) if (atMs - last.atMs > GAP_MS_MAX) allSeries.delete(id)
  for (const [key, value] of values) {
    const last = allSeries.get(idOf(key))
    if (value !== null && atMs - (last?.atMs ?? 0) >= INTERVAL_MS_MIN)
      allSeries.set(idOf(key), advance(last, value))
  }
  // The last rate before an outage would look like the current one.
  const unknown = new Set(values.flatMap(([key, value]) => (value === null ? key : [])))
  return (key) => (unknown.has(key) ? [] : (allSeries.get(idOf(key))?.points ?? []))
}

/** Turns polled counters, such as sums of end offsets, into rates per second. `scope` names what the keys belong to. */
export function trackRates(
  scope: string,
  atMs: number,
  totals: readonly (readonly [key: string, total: Int64Text | null])[],
): (key: string) => readonly Point[] {
  return track(scope, atMs, totals, (last, text) => {
    const total = BigInt(text)
    // A counter falls if its topic was created again.
    if (last?.total === undefined || total < last.total) return { atMs, total, points: [] }
    const rate = (1000 * Number(total - last.total)) / (atMs - last.atMs)
    return { atMs, total, points: [...last.points.slice(1 - POINTS_MAX), [atMs, rate]] }
  })
}

/** Keeps the polled values of gauges, such as lag. `scope` names what the keys belong to. */
export function trackSamples(
  scope: string,
  atMs: number,
  values: readonly (readonly [key: string, value: number | null])[],
): (key: string) => readonly Point[] {
  return track(scope, atMs, values, (last, value) => ({
    atMs,
    points: [...(last?.points.slice(1 - POINTS_MAX) ?? []), [atMs, value]],
  }))
}
