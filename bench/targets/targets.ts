import { estimateRatio, type RatioEstimate } from '../loads/ratio.ts'
import { type SideRounds, type SideSummary, summarize } from '../loads/rounds.ts'
import type { ShapeResult } from '../saturate/measure-loads.ts'
import { CONSUMER_TOOL_LOAD, PRODUCER_TOOL_LOAD } from '../tools/tool-loads.ts'

export type Figure = 'megabytesPerSecond' | 'cpuSecondsPerGigabyte' | 'latencyP99Ms'
export type Ratios = Readonly<Record<Figure, RatioEstimate>>

/** Bounds for Samsa ÷ Apache Kafka: a minimum for throughput, and a maximum for CPU per GB and for p99 latency. */
export interface Targets extends Readonly<Partial<Record<Figure, number>>> {
  /** This fraction of the bare sink's throughput also meets the throughput target. */
  readonly sinkShare?: number
}

/** The rounds of one load. With `--against`, `apache` is the other build of Samsa. */
export interface TargetSides {
  readonly apache: SideRounds
  readonly samsa: SideRounds
  readonly withoutNative?: SideRounds | undefined
  /** An earlier build of Samsa. */
  readonly before?: SideRounds | undefined
  readonly sink?: SideRounds | undefined
}

/** A side's medians, and its ratios from paired rounds, which can differ from the ratios of the medians. */
export interface ComparedSummary extends SideSummary {
  /** This side ÷ Apache Kafka. */
  readonly ratios: Ratios
  /** This side ÷ the bare sink. */
  readonly sinkRatios: Ratios | undefined
}

/** One load of `pnpm bench compare-targets`, as stored in bench/results.json. */
export interface TargetRow {
  readonly load: string
  readonly targets: Targets | undefined
  readonly apache: SideSummary
  readonly samsa: ComparedSummary
  readonly withoutNative: ComparedSummary | undefined
  readonly before: ComparedSummary | undefined
  /** Samsa ÷ its earlier build. */
  readonly change: Ratios | undefined
  readonly sink: SideSummary | undefined
  readonly isConverged: boolean
  /** Whether the disk limited the bare sink's throughput. */
  readonly isSinkDiskLimited: boolean | undefined
}

export const CLUSTER_LOAD = '3 nodes acks=all'
export const REAL_LOAD = 'real load'
export const REAL_CLUSTER_LOAD = '3 nodes real load'
export const CLUSTER_LOADS: readonly string[] = [REAL_CLUSTER_LOAD, CLUSTER_LOAD]
const END_TO_END_LOAD = 'end-to-end 200B p100'
/** The disk counts as the limit if it has requests in flight for this fraction of a round. */
export const DISK_LIMITED_BUSY_SHARE = 0.9
/** Flushes come in bursts, so even a side that keeps up may write only this fraction of a round's data in the round. */
const WRITTEN_SHARE_MIN = 0.75

const bounds = (throughput: number, cpu: number, p99?: number): Targets => ({
  megabytesPerSecond: throughput,
  cpuSecondsPerGigabyte: cpu,
  ...(p99 !== undefined && { latencyP99Ms: p99 }),
})

/** The loads in the order in which they run. The real load is first, because it warms up most of a JVM's code. */
export const TARGETS: ReadonlyMap<string, Targets | undefined> = new Map<
  string,
  Targets | undefined
>([
  [REAL_LOAD, bounds(2, 0.35)],
  ['produce 1KiB p12', { ...bounds(1.5, 0.55, 0.6), sinkShare: 0.9 }],
  ['produce 100B p12', { ...bounds(1.5, 0.55, 0.6), sinkShare: 0.9 }],
  ['produce 1KiB c1 p12', { ...bounds(1.5, 0.55), sinkShare: 0.9 }],
  ['produce 100B c1 p12', { ...bounds(1.5, 0.55), sinkShare: 0.9 }],
  ['produce 1KiB p1', bounds(2.5, 0.35, 0.5)],
  ['produce 1KiB p100', bounds(2, 0.35)],
  ['produce 1KiB lz4 p12', bounds(1.3, 0.75, 0.6)],
  ['produce 1KiB zstd p12', bounds(1.3, 0.75, 0.6)],
  ['consume 1KiB p12', bounds(1.3, 0.75, 0.5)],
  [END_TO_END_LOAD, { cpuSecondsPerGigabyte: 0.4, latencyP99Ms: 0.5 }],
  [PRODUCER_TOOL_LOAD, bounds(1, 0.6)],
  [CONSUMER_TOOL_LOAD, bounds(1, 0.6)],
  ['produce 1KiB p12 TLS', undefined],
  ['consume 1KiB p12 TLS', undefined],
  [REAL_CLUSTER_LOAD, bounds(2, 0.35)],
  [CLUSTER_LOAD, bounds(2, 0.4, 0.5)],
])

export function buildTargetRow(
  load: string,
  targets: Targets | undefined,
  { apache, before, samsa, sink, withoutNative }: TargetSides,
): TargetRow {
  const compare = (side: SideRounds): ComparedSummary => ({
    ...summarize(side),
    ratios: estimateRatios(side, apache),
    sinkRatios: sink && estimateRatios(side, sink),
  })
  const sinkSummary = sink && summarize(sink)
  return {
    load,
    targets,
    apache: summarize(apache),
    samsa: compare(samsa),
    withoutNative: withoutNative && compare(withoutNative),
    before: before && compare(before),
    change: before && estimateRatios(samsa, before),
    sink: sinkSummary,
    isConverged: hasConverged(load, samsa, apache),
    isSinkDiskLimited: sinkSummary && sinkSummary.diskBusyShare >= DISK_LIMITED_BUSY_SHARE,
  }
}

/** Whether the ratios of CPU time and of throughput have converged. At a fixed rate, p99 latency replaces throughput. */
export function hasConverged(load: string, side: SideRounds, base: SideRounds): boolean {
  const ratios = estimateRatios(side, base)
  const speed = load === END_TO_END_LOAD ? ratios.latencyP99Ms : ratios.megabytesPerSecond
  return speed.isConverged && ratios.cpuSecondsPerGigabyte.isConverged
}

/** Whether a side of a load with retention left so much data in the page cache that its figures are too good. */
export function isWriteBackBehind(load: string, side: SideSummary): boolean {
  const replicas = CLUSTER_LOADS.includes(load) ? 3 : 1
  if (replicas === 1 && load !== REAL_LOAD && !load.startsWith('produce')) return false
  return side.diskGigabytes < WRITTEN_SHARE_MIN * replicas * side.payloadGigabytes
}

function estimateRatios(side: SideRounds, base: SideRounds): Ratios {
  const estimate = (read: (result: ShapeResult) => number): RatioEstimate =>
    estimateRatio(
      side.rounds.flatMap((result) => {
        const paired = base.rounds.find(({ round }) => round === result.round)
        return paired === undefined ? [] : [[read(result), read(paired)] as const]
      }),
    )
  return {
    megabytesPerSecond: estimate((result) => result.megabytesPerSecond),
    cpuSecondsPerGigabyte: estimate((result) => result.serverCpuSecondsPerGigabyte ?? Number.NaN),
    latencyP99Ms: estimate((result) => result.latencyP99Ms),
  }
}
