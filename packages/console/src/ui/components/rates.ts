import { useRef } from 'preact/hooks'
import type { Int64Text } from '../../api/frame/types.ts'
import type { Point } from './charts.tsx'

const POINTS_MAX = 60
/** A shorter interval, as between two keystrokes of a search, would give a noisy rate. */
const INTERVAL_MS_MIN = 1000

interface Counter {
  readonly atMs: number
  readonly total: bigint
  readonly rates: readonly Point[]
}

/** Turns polled counters, such as sums of end offsets, into rates per second since the component appeared. */
export function useRates(
  atMs: number,
  totals: readonly (readonly [key: string, total: Int64Text | null])[],
): (key: string) => readonly Point[] {
  const counters = useRef(new Map<string, Counter>())
  const next = new Map<string, Counter>()
  for (const [key, text] of totals) {
    if (text === null) continue
    const [last, total] = [counters.current.get(key), BigInt(text)]
    if (last !== undefined && atMs - last.atMs < INTERVAL_MS_MIN) next.set(key, last)
    // A counter falls if its topic was created again.
    else if (last === undefined || total < last.total) next.set(key, { atMs, total, rates: [] })
    else {
      const rate = (1000 * Number(total - last.total)) / (atMs - last.atMs)
      next.set(key, { atMs, total, rates: [...last.rates.slice(1 - POINTS_MAX), [atMs, rate]] })
    }
  }
  counters.current = next
  return (key) => next.get(key)?.rates ?? []
}

/** Keeps the polled values of gauges, such as lag, since the component appeared. */
export function useSamples(
  atMs: number,
  values: readonly (readonly [key: string, value: number | null])[],
): (key: string) => readonly Point[] {
  const samples = useRef(new Map<string, readonly Point[]>())
  const next = new Map<string, readonly Point[]>()
  for (const [key, value] of values) {
    const points = samples.current.get(key) ?? []
    const isNew = value !== null && atMs - (points.at(-1)?.[0] ?? 0) >= INTERVAL_MS_MIN
    next.set(key, isNew ? [...points.slice(1 - POINTS_MAX), [atMs, value]] : points)
  }
  samples.current = next
  return (key) => next.get(key) ?? []
}
