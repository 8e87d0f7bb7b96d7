import { estimateRatio, type RatioEstimate } from '../loads/ratio.ts'
import { type SideRounds, type SideSummary, summarize } from '../loads/rounds.ts'
import type { ShapeResult } from '../saturate/measure-loads.ts'
import { CONSUMER_TOOL_LOAD, PRODUCER_TOOL_LOAD } from '../tools/tool-loads.ts'

export type Figure =
  | 'megabytesPerSecond'
  | 'cpuSecondsPerGigabyte'
  | 'latencyP99Ms'
  | 'mainThreadUserSecondsPerGigabyte'
export type Ratios = Readonly<Record<Figure, RatioEstimate>>
/** Bounds for ratios: a minimum for throughput, and a maximum for the other figures. */
export type Bounds = Readonly<Partial<Record<Figure, number>>>

/** Bounds for Samsa ÷ Apache Kafka. Every load must also be no worse than on the earlier build. */
export interface Targets extends Bounds {
  /** Bounds for Samsa ÷ the load's floor. */
  readonly floor?: Bounds
}

/** The rounds of one load. `apache` is another build of Samsa if the load is compared with that instead. */
export interface TargetSides {
  readonly apache: SideRounds
  readonly samsa: SideRounds
  /** An earlier build of Samsa. */
  readonly before?: SideRounds | undefined
  /** A server that does the least that the load needs. */
  readonly floor?: SideRounds | undefined
}

/** A side's medians, and its ratios from paired rounds, which can differ from the ratios of the medians. */
export interface ComparedSummary extends SideSummary {
  /** This side ÷ Apache Kafka. */
  readonly ratios: Ratios
  /** This side ÷ the floor. */
  readonly floorRatios: Ratios | undefined
}

/** One load of `pnpm bench compare-targets`, as stored in bench/results.json. */
export interface TargetRow {
  readonly load: string
  readonly targets: Targets | undefined
  /** The build of Samsa that ran instead of Apache Kafka. */
  readonly against: string | undefined
  readonly apache: SideSummary
  readonly samsa: ComparedSummary
  readonly before: ComparedSummary | undefined
  /** Samsa ÷ its earlier build. */
  readonly change: Ratios | undefined
  readonly floor: (SideSummary & { readonly name: string }) | undefined
  readonly isConverged: boolean
}

export const PRODUCTION_LOAD = 'production load'
export const REAL_LOAD = 'real load'
export const SMALL_BATCH_LOAD = 'produce 1KiB p100'
export const CLUSTER_LOAD = '3 nodes acks=all'
const REAL_CLUSTER_LOAD = '3 nodes real load'
export const CLUSTER_LOADS: readonly string[] = [CLUSTER_LOAD, REAL_CLUSTER_LOAD]
const END_TO_END_LOAD = 'end-to-end 200B p100'
/** The disk counts as the limit if it has requests in flight for this fraction of a round. */
export const DISK_LIMITED_BUSY_SHARE = 0.9
/** Flushes come in bursts, so even a side that keeps up may write only this fraction of a round's data in the round. */
const WRITTEN_SHARE_MIN = 0.75

/** The loads that the manual shows, in their order. The real load warms up most of a JVM's code for the later ones. */
export const TARGETS: ReadonlyMap<string, Targets> = new Map<string, Targets>([
  [PRODUCTION_LOAD, { megabytesPerSecond: 2, cpuSecondsPerGigabyte: 0.4 }],
  [REAL_LOAD, {}],
  [SMALL_BATCH_LOAD, { megabytesPerSecond: 2, floor: { mainThreadUserSecondsPerGigabyte: 1.8 } }],
  ['produce 1KiB p12', {}],
  ['produce 1KiB p12 TLS', { megabytesPerSecond: 1.5 }],
  ['produce 100B p12', {}],
  ['produce 1KiB lz4 p12', {}],
  ['produce 1KiB zstd p12', {}],
  ['consume 1KiB p12', { cpuSecondsPerGigabyte: 1, floor: { megabytesPerSecond: 0.9 } }],
  ['consume 1KiB p12 TLS', {}],
  [END_TO_END_LOAD, {}],
  [CLUSTER_LOAD, {}],
])

/** The manual does not show these loads, so their ratios need not converge. */
export const UNPUBLISHED_LOADS: readonly string[] = [
  'produce 1KiB c1 p12',
  'produce 100B c1 p12',
  'produce 1KiB p1',
  PRODUCER_TOOL_LOAD,
  CONSUMER_TOOL_LOAD,
  REAL_CLUSTER_LOAD,
]

export function buildTargetRow(
  load: string,
  targets: Targets | undefined,
  { apache, before, floor, samsa }: TargetSides,
  against?: string,
): TargetRow {
  const compare = (side: SideRounds): ComparedSummary => ({
    ...summarize(side),
    ratios: estimateRatios(side, apache),
    floorRatios: floor && estimateRatios(side, floor),
  })
  return {
    load,
    targets,
    against,
    apache: summarize(apache),
    samsa: compare(samsa),
    before: before && compare(before),
    change: before && estimateRatios(samsa, before),
    floor: floor && { name: floor.name, ...summarize(floor) },
    isConverged: hasConverged(load, samsa, apache),
  }
}

/** Whether the ratios of CPU time and of throughput have converged. At a fixed rate, p99 latency replaces throughput. */
export function hasConverged(load: string, side: SideRounds, base: SideRounds): boolean {
  const ratios = estimateRatios(side, base)
  const speed = load === END_TO_END_LOAD ? ratios.latencyP99Ms : ratios.megabytesPerSecond
  return speed.isConverged && ratios.cpuSecondsPerGigabyte.isConverged
}

/** Whether the ratios to the floor that have a target have converged. */
export function hasFloorConverged(
  load: string,
  side: SideRounds,
  floor: SideRounds | undefined,
): boolean {
  const figures = Object.keys(TARGETS.get(load)?.floor ?? {}) as Figure[]
  return figures.every((figure) => floor && estimateRatios(side, floor)[figure].isConverged)
}

/** Whether a side of a load with retention left so much data in the page cache that its figures are too good. */
export function isWriteBackBehind(load: string, side: SideSummary): boolean {
  const replicas = CLUSTER_LOADS.includes(load) ? 3 : 1
  if (load === END_TO_END_LOAD || load.includes('consume') || load.includes('perf-test'))
    return false
  return side.diskGigabytes < WRITTEN_SHARE_MIN * replicas * side.payloadGigabytes
}

export function estimateRatios(side: SideRounds, base: SideRounds): Ratios {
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
    mainThreadUserSecondsPerGigabyte: estimate(
      (result) => result.mainThreadUserSecondsPerGigabyte ?? Number.NaN,
    ),
  }
}
