import type { SideSummary } from '../loads/rounds.ts'

/** Bounds for Samsa ÷ Apache Kafka: a minimum for throughput, and a maximum for CPU per GB and for p99 latency. */
export interface Targets {
  readonly megabytesPerSecond: number
  readonly cpuSecondsPerGigabyte: number
  readonly latencyP99Ms: number
}

/** One load of `pnpm bench compare-targets`, as stored in bench/results.json. */
export interface TargetRow {
  readonly load: string
  readonly targets: Targets | undefined
  readonly apache: SideSummary
  readonly samsa: SideSummary
  readonly withoutNative: SideSummary | undefined
}

export const CLUSTER_LOAD = '3 nodes acks=all'

const bounds = (throughput: number, cpu: number, p99: number): Targets => ({
  megabytesPerSecond: throughput,
  cpuSecondsPerGigabyte: cpu,
  latencyP99Ms: p99,
})

/** The loads in the order in which they run. */
export const TARGETS: ReadonlyMap<string, Targets | undefined> = new Map([
  ['produce 1KiB p12', bounds(1.5, 0.55, 0.6)],
  ['produce 100B p12', bounds(1.5, 0.55, 0.6)],
  ['produce 1KiB p1', bounds(2.5, 0.35, 0.5)],
  ['produce 1KiB lz4 p12', bounds(1.3, 0.8, 0.6)],
  ['produce 1KiB zstd p12', bounds(1.3, 0.8, 0.6)],
  ['consume 1KiB p12', bounds(1.3, 0.8, 0.5)],
  ['produce 1KiB p12 TLS', undefined],
  ['consume 1KiB p12 TLS', undefined],
  [CLUSTER_LOAD, bounds(2, 0.4, 0.5)],
])

export const TABLE_HEAD: readonly string[] = [
  'load',
  'broker',
  'MB/s',
  'CPU s/GB',
  'p99 ms',
  'main thread s/GB',
  'stalls',
  'longest wait ms',
  'client cores',
  'warm-up',
]

const FIGURES = [
  ['megabytesPerSecond', 0],
  ['cpuSecondsPerGigabyte', 2],
  ['latencyP99Ms', 1],
] as const

/** Formats one table row per broker. Samsa's figures come with their ratio to Apache Kafka's and with the target. */
export function formatTargetRows(row: TargetRow): readonly (readonly string[])[] {
  const cells = (name: string, side: SideSummary): readonly string[] => [
    row.load,
    name,
    ...FIGURES.map(([key, digits]) => {
      const value = side[key].toFixed(digits)
      return side === row.apache ? value : `${value} (${formatRatio(key, side, row)})`
    }),
    side === row.apache ? '' : side.mainThreadCpuSecondsPerGigabyte.toFixed(2),
    String(side.stalls),
    String(side.longestWaitMs),
    side.clientCores.toFixed(2),
    `${side.warmSeconds} s, ${side.isSteady ? 'steady' : 'not steady'}`,
  ]
  return [
    cells('Apache Kafka', row.apache),
    cells('Samsa', row.samsa),
    ...(row.withoutNative === undefined ? [] : [cells('Samsa, no native', row.withoutNative)]),
  ]
}

function formatRatio(key: keyof Targets, side: SideSummary, row: TargetRow): string {
  const ratio = side[key] / row.apache[key]
  const target = row.targets?.[key]
  if (target === undefined) return `${ratio.toFixed(2)}×`
  const [sign, isMet] =
    key === 'megabytesPerSecond' ? ['≥', ratio >= target] : ['≤', ratio <= target]
  return `${ratio.toFixed(2)}×; ${sign} ${target} ${isMet ? 'met' : 'missed'}`
}
