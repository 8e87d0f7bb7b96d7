/** What `compare-targets` compares, and when it has measured enough. */
import { SERIAL_CPU } from '../../kafka/measure-loads.ts'
import { type Load, measure, type Measurement, session, type Side } from '../../runner/measure.ts'
import {
  BEFORE,
  type Comparison,
  type Quotient,
  quotientOf,
  ratioOf,
  type Result,
  type Target,
  type Targets,
} from '../../runner/results.ts'
import { sum } from '../../runner/statistics.ts'
import { APACHE, type Product, SAMSA, THREADED } from '../../sides/brokers.ts'
import { FRANZ_GO_LOAD } from '../franz-go/latency.ts'
import { TOOL_LOADS } from '../java-tools/tool-loads.ts'

export const OTHER_BUILD = 'other build'
/** A server or script that does the least that a load needs. */
export const FLOOR = 'floor'
/** The earlier build's floor, if each build has its own. */
export const FLOOR_BEFORE = 'floor before'

/** The sides that run a broker, by name. Samsa is next to its base, so that the two are measured back to back. */
export type Builds = Readonly<Record<string, Product>>

export interface TargetLoad {
  readonly name: string
  /** The minutes that it needs on two cores, including the warm-up of new JVMs. Only their ratios matter. */
  readonly minutes?: number
  /** Bounds for Samsa ÷ Apache Kafka. Every load must also be no worse than on the earlier build. */
  readonly targets?: Targets
  readonly floor?: 'flat server' | 'bare sink' | 'bare TLS sink' | 'bare sendfile server'
  readonly floorTargets?: Targets
  /** A bound for the equivalent cores. With it, the side with network threads runs until its ratios have converged. */
  readonly coresTarget?: Target
}

/** The loads that the manual shows, in their order. The real load warms up most of a JVM's code for the later ones. */
export const PUBLISHED_LOADS: readonly TargetLoad[] = [
  {
    name: 'production load',
    minutes: 10,
    targets: { 'MB/s': '≥ 2×', 'CPU s/GB': '≤ 0.4×' },
    coresTarget: '≥ 10',
  },
  { name: 'real load', minutes: 10 },
  {
    name: 'produce 1KiB p100',
    targets: { 'MB/s': '≥ 2×' },
    floor: 'flat server',
    floorTargets: { 'main thread user s/GB': '≤ 1.8×' },
    coresTarget: '≥ 10',
  },
  { name: 'one record per request', coresTarget: '≥ 8' },
  { name: 'produce 1KiB p12', floor: 'bare sink' },
  { name: 'produce 1KiB p12 TLS', targets: { 'MB/s': '≥ 1.5×' }, floor: 'bare TLS sink' },
  { name: 'produce 100B p12', floor: 'bare sink' },
  { name: 'produce 1KiB lz4 p12', floor: 'bare sink' },
  { name: 'produce 1KiB zstd p12', floor: 'bare sink' },
  {
    name: 'consume 1KiB p12',
    targets: { 'CPU s/GB': '≤ 1×' },
    floor: 'bare sendfile server',
    floorTargets: { 'MB/s': '≥ 0.9×' },
  },
  { name: 'consume 1KiB p12 TLS' },
  { name: 'end-to-end 200B p100' },
  { name: FRANZ_GO_LOAD, targets: { 'p99 ms': '≤ 0.5×' } },
  { name: '3 nodes acks=all', minutes: 10 },
]

/** The manual does not show these loads, so their ratios need not converge. */
export const UNPUBLISHED_LOADS: readonly TargetLoad[] = [
  'produce 1KiB c1 p12',
  'produce 100B c1 p12',
  'produce 1KiB p1',
  ...Object.keys(TOOL_LOADS),
  '3 nodes real load',
].map((name) => ({ name, minutes: 2 }))

/** Enough for an interval of a floor without a target, or of an unpublished load. */
export const FEW_ROUNDS = 3
const MINUTES_DEFAULT = 5
const WRITTEN = 'share written to disk'
/** Flushes come in bursts, so even a side that keeps up may write only this fraction of a round's data in the round. */
const KEEPS_UP: Targets = { [WRITTEN]: '≥ 0.75' }
const NO_WORSE: Targets = { 'MB/s': '≥ 1×', 'CPU s/GB': '≤ 1×', 'p99 ms': '≤ 1×' }

/**
 * The cores on which Apache Kafka would match one Samsa node with network threads, if it scaled perfectly and Samsa
 * were limited only by its busiest thread whose work cannot be spread.
 */
export const EQUIVALENT_CORES: Quotient = {
  name: 'equivalent cores',
  side: APACHE,
  figure: 'CPU s/GB',
  base: THREADED,
  baseFigure: SERIAL_CPU,
}

export const THREADS_COST: Quotient = {
  name: 'CPU per GB with threads ÷ without',
  side: THREADED,
  figure: 'CPU s/GB',
  base: SAMSA,
  baseFigure: 'CPU s/GB',
  target: '≤ 1.1×',
}

export const isClusterLoad = (name: string): boolean => name.startsWith('3 nodes')

const hasFixedRate = (name: string): boolean => name.startsWith('end-to-end')

/** The earlier build has the same targets, so that the table of targets shows each ratio before and after. */
export function listTargetComparisons(
  { floorTargets, targets }: Pick<TargetLoad, 'floorTargets' | 'targets'>,
  floorBefore: string = FLOOR,
): Comparison[] {
  return [
    { side: SAMSA, base: APACHE, targets },
    { side: THREADED, base: APACHE },
    { side: BEFORE, base: APACHE, targets },
    { side: SAMSA, base: OTHER_BUILD },
    { side: SAMSA, base: FLOOR, targets: floorTargets },
    { side: BEFORE, base: floorBefore, targets: floorTargets },
    { side: SAMSA, base: BEFORE, targets: NO_WORSE },
    ...[APACHE, SAMSA, THREADED].map((side) => ({ side, base: '', targets: KEEPS_UP })),
  ]
}

/** Returns the side that Samsa is mainly compared with. */
export function findBase({ sides }: Result): string {
  return [APACHE, OTHER_BUILD].find((name) => name in sides) ?? BEFORE
}

/** Whether the ratios of CPU time and of throughput have converged. At a fixed rate, p99 latency replaces throughput. */
export function hasConverged(result: Result): boolean {
  const figures = [hasFixedRate(result.name) ? 'p99 ms' : 'MB/s', 'CPU s/GB']
  return figures.every(
    (figure) =>
      ratioOf(result, { side: SAMSA, base: findBase(result) }, figure)?.isConverged !== false,
  )
}

function hasEnoughRounds({ coresTarget, floorTargets = {} }: TargetLoad, result: Result): boolean {
  const quotients = coresTarget === undefined ? [] : [EQUIVALENT_CORES, THREADS_COST]
  return (
    hasConverged(result) &&
    quotients.every((quotient) => quotientOf(result, quotient)?.isConverged !== false) &&
    Object.keys(floorTargets).every(
      (figure) => ratioOf(result, { side: SAMSA, base: FLOOR }, figure)?.isConverged !== false,
    )
  )
}

function areSteady({ coresTarget }: TargetLoad, result: Result): boolean {
  const threaded = coresTarget !== undefined && THREADED in result.sides ? [THREADED] : []
  return [SAMSA, findBase(result), ...threaded].every(
    (side) => result.sides[side]?.warmUp?.isSteady === true,
  )
}

/** Whether a load needs no more rounds. A published one needs steady brokers and ratios that have converged. */
export function isLoadFinished(load: TargetLoad, result: Result): boolean {
  return (
    !PUBLISHED_LOADS.includes(load) || (areSteady(load, result) && hasEnoughRounds(load, result))
  )
}

/**
 * Adds rounds until the ratio to the base has converged, and those of the floor and of network threads if they have a
 * target. Only those sides run in the added rounds. An earlier run's rounds are discarded if one of its brokers was not steady.
 */
export function measureTargetLoad(
  load: TargetLoad,
  sides: readonly (Side & { readonly open: () => Load | Promise<Load> })[],
  limits: Pick<Measurement<Side>, 'deadlineMs' | 'plan'>,
): Promise<Result> {
  const { name } = load
  const earlier = session.results.byName.get(name)
  if (earlier !== undefined && !areSteady(load, earlier)) session.results.byName.delete(name)
  const lastRounds: Record<string, number> = {
    ...(sides[0]!.name !== BEFORE && { [BEFORE]: session.plan.rounds }),
    ...(load.coresTarget === undefined && { [THREADED]: session.plan.rounds }),
    ...(load.floorTargets === undefined && { [FLOOR]: FEW_ROUNDS }),
  }
  // A side that leaves much of its data in the page cache has figures that are too good.
  const replicas = /consume|end-to-end|perf-test/.test(name)
    ? Number.NaN
    : isClusterLoad(name)
      ? 3
      : 1
  return measure({
    ...limits,
    name,
    sides: sides.map((side) => ({ ...side, lastRound: lastRounds[side.name] ?? Infinity })),
    async load({ open }) {
      const run = await open()
      return async (...round) => {
        const figures = await run(...round)
        return { ...figures, [WRITTEN]: figures['GB to disk']! / figures['GB']! / replicas }
      }
    },
    // At a fixed rate, only the falling CPU time shows that a broker is still warming up.
    speedOf: (figures) => (hasFixedRate(name) ? 1e6 / figures['CPU s/GB']! : figures['MB/s']!),
    comparisons: listTargetComparisons(load),
    quotients: [{ ...EQUIVALENT_CORES, target: load.coresTarget }, THREADS_COST],
    isEnough: (result) => hasEnoughRounds(load, result),
  })
}

/** Divides the remaining time among the remaining loads, so a load that converges early leaves its time to the others. */
export function computeDeadline(
  remaining: readonly TargetLoad[],
  deadlineMs: number,
  nowMs: number,
): number {
  const shares = remaining.map(({ minutes = MINUTES_DEFAULT }) => minutes)
  return nowMs + ((deadlineMs - nowMs) * shares[0]!) / sum(shares)
}
