import { startFlatSide } from '../batch-cost/flat-side.ts'
import { startApacheCluster, startSamsaCluster, withCleanUp } from '../cluster/clusters.ts'
import type { LoadSide } from '../loads/load-side.ts'
import { findShape, openNamedLoad } from '../loads/named-loads.ts'
import { measureInterleaved, type RoundsPlan, type SideRounds } from '../loads/rounds.ts'
import {
  openProductionLoad,
  openRealLoad,
  openSustainedClusterLoad,
  SUSTAINED_SETTINGS,
} from '../loads/sustained-load.ts'
import { progress } from '../progress.ts'
import { AUTHORIZER_SETTINGS, createAuthorizedUser } from '../security/authorized-user.ts'
import { type SecuredBroker, withSecuredBrokers } from '../security/secured-brokers.ts'
import { openSendfileLoad, openSinkLoad } from '../sink/sink-load.ts'
import { TOOL_LOADS, TOOL_SETTINGS } from '../tools/tool-loads.ts'
import {
  type Brokers,
  isDecided,
  listSides,
  measureOperation,
  type OperationResult,
} from './operation-rounds.ts'
import { OPERATIONS } from './operations.ts'
import {
  buildTargetRow,
  CLUSTER_LOAD,
  CLUSTER_LOADS,
  hasConverged,
  hasFloorConverged,
  PRODUCTION_LOAD,
  REAL_LOAD,
  SMALL_BATCH_LOAD,
  type TargetRow,
  TARGETS,
  type TargetSides,
  UNPUBLISHED_LOADS,
} from './targets.ts'

/** The names of all loads and operations, in the order in which they run. */
export const MEASUREMENTS: readonly string[] = [
  ...TARGETS.keys(),
  ...OPERATIONS.keys(),
  ...UNPUBLISHED_LOADS,
]

/** Three JVMs that share the machine's cores compile their code this much more slowly than one. */
export const CLUSTER_WARM_UP_FACTOR = 3
/** The minutes that a measurement needs on two cores, including the warm-up of new JVMs. Only their ratios matter. */
const TIME_SHARES: ReadonlyMap<string, number> = new Map([
  ...UNPUBLISHED_LOADS.map((load) => [load, 2] as const),
  [PRODUCTION_LOAD, 10],
  [REAL_LOAD, 10],
  [CLUSTER_LOAD, 10],
  ['partitions', 12],
  ['idle memory', 3],
  ['one more ACL', 1],
  ['cost of TLS', 3],
])
const TIME_SHARE_DEFAULT = 5
/** Enough for an interval of a floor without a target, or of an unpublished load. */
const FEW_ROUNDS = 3
const UNPUBLISHED_WARM_UP_SECONDS_MAX = 10
/** A benchmark's admin connection is idle during all rounds of a consume load, which can exceed the default limit. */
const KEEP_IDLE_CONNECTIONS = 'connections.max.idle.ms=86400000'

export interface ConvergencePlan extends RoundsPlan {
  /** The names of the loads and operations to measure. */
  readonly loads: readonly string[]
  /** The most rounds that this run measures of one load. */
  readonly roundsMax: number
  /** The results of an earlier run with the same builds and options, to whose rounds this run adds its own. */
  readonly earlier?: Readonly<Record<string, MeasurementResult>>
  /** The `performance.now()` by which all loads should be done. It limits only the rounds beyond `rounds`. */
  readonly deadlineMs: number
}

export interface TargetsPlan extends ConvergencePlan {
  readonly brokers: Brokers
  readonly retainedBytes: number
  readonly overrides: readonly string[]
}

export type MeasurementResult =
  | { readonly row: TargetRow; readonly sides: TargetSides }
  | OperationResult

/** Whether a result needs no more rounds. A published load needs steady brokers and ratios that have converged. */
export function isFinished(result: MeasurementResult): boolean {
  if ('operations' in result) return result.operations.every(isDecided)
  const { row, sides } = result
  if (!TARGETS.has(row.load)) return true
  return isSteady(sides) && row.isConverged && hasFloorConverged(row.load, sides.samsa, sides.floor)
}

function isSteady({ apache, samsa }: TargetSides): boolean {
  return apache.warmUp.isSteady && samsa.warmUp.isSteady
}

type Report = (name: string, result: MeasurementResult) => void

/**
 * Measures the plan's loads and operations, and reports each as soon as it has finished. One that fails twice is left
 * out, so that it does not cost the rest of a long run.
 */
export async function measureTargets(plan: TargetsPlan, report: Report): Promise<void> {
  for (const remaining of Map.groupBy(plan.loads, chooseGroup).values()) {
    let failed: string | undefined
    while (remaining.length > 0) {
      try {
        await measureGroup([...remaining], plan, (name, result) => {
          remaining.shift()
          report(name, result)
        })
      } catch (error) {
        // Apache Kafka can fail its log directory if retention deletes a segment during its flush.
        const isRepeated = remaining[0] !== failed
        failed = isRepeated ? remaining[0] : remaining.shift()
        progress(`FAILED: ${failed}: ${String(error)}. ${isRepeated ? 'Repeating' : 'Skipping'} it`)
      }
    }
  }
}

/** The loads of a group run on the same brokers. */
function chooseGroup(name: string): string {
  if (OPERATIONS.has(name) || name === PRODUCTION_LOAD || CLUSTER_LOADS.includes(name)) return name
  return TARGETS.has(name) ? 'published' : 'unpublished'
}

async function measureGroup(
  names: readonly string[],
  whole: TargetsPlan,
  report: Report,
): Promise<void> {
  const first = names[0]!
  const operation = OPERATIONS.get(first)
  if (operation !== undefined) {
    const deadlineMs = computeLoadDeadline(first, whole, performance.now())
    const saved = whole.earlier?.[first]
    const earlier = saved !== undefined && 'samples' in saved ? saved.samples : undefined
    const mayContinue = limitRounds(whole, earlier?.samsa?.length ?? 0, deadlineMs)
    const rounds = { rounds: whole.rounds, allowsRound: mayContinue, earlier }
    return report(first, await measureOperation(operation, whole.brokers, rounds))
  }
  const plan = TARGETS.has(first) ? whole : planUnpublished(whole)
  const { apache } = plan.brokers
  const against = apache === 'apache' ? undefined : apache?.commit
  const measure = CLUSTER_LOADS.includes(first) ? measureClusters : measureBrokers
  await measure(names, plan, (load, sides) => {
    const targets = against === undefined ? TARGETS.get(load) : undefined
    report(load, { row: buildTargetRow(load, targets, sides, against), sides })
  })
}

/** An unpublished load must only be no worse, so an earlier build replaces Apache Kafka and its long warm-up. */
function planUnpublished(plan: TargetsPlan): TargetsPlan {
  const { before, samsa } = plan.brokers
  if (before === undefined) return plan
  const rounds = Math.min(plan.rounds, FEW_ROUNDS)
  const secondsMax = Math.min(plan.warmUp.secondsMax, UNPUBLISHED_WARM_UP_SECONDS_MAX)
  const warmUp = { ...plan.warmUp, secondsMax }
  return { ...plan, brokers: { samsa, apache: before }, rounds, warmUp }
}

type ReportSides = (load: string, sides: TargetSides) => void

function listBrokers({ brokers }: TargetsPlan) {
  return listSides(brokers).map(([side, program]) =>
    program === 'apache'
      ? program
      : { name: side === 'samsa' ? 'Samsa' : `Samsa ${program.commit}`, program },
  )
}

function measureBrokers(
  loads: readonly string[],
  plan: TargetsPlan,
  report: ReportSides,
): Promise<void> {
  const overrides = [
    ...SUSTAINED_SETTINGS,
    ...TOOL_SETTINGS,
    ...(loads.includes(PRODUCTION_LOAD) ? AUTHORIZER_SETTINGS : []),
    KEEP_IDLE_CONNECTIONS,
    ...plan.overrides,
  ]
  return withSecuredBrokers({ sides: listBrokers(plan), overrides }, async (brokers) => {
    for (const load of loads) {
      const sides: LoadSide[] = []
      for (const broker of brokers) sides.push(await openOnBroker(load, broker, plan))
      const floor = await openFloor(load, brokers[0]!, plan.retainedBytes)
      report(load, await measureUntilConverged(load, sides, floor, plan))
    }
  })
}

async function openOnBroker(
  load: string,
  broker: SecuredBroker,
  plan: TargetsPlan,
): Promise<LoadSide> {
  const openToolLoad = TOOL_LOADS.get(load)
  if (openToolLoad !== undefined) return openToolLoad(broker, plan)
  const node = { ...broker, dataDirectories: [broker.dataDirectory], pids: () => [broker.pid] }
  if (load === REAL_LOAD) return openRealLoad(node, plan.retainedBytes)
  if (load === PRODUCTION_LOAD)
    return openProductionLoad(node, await createAuthorizedUser(broker), plan.retainedBytes)
  return (await openNamedLoad(load, [broker], plan.retainedBytes))[0]!
}

/** Starts the server that does the least that a load needs, if there is one. A TLS server has the broker's key. */
async function openFloor(
  load: string,
  broker: SecuredBroker,
  retainedBytes: number,
): Promise<LoadSide | undefined> {
  if (load === 'consume 1KiB p12') return openSendfileLoad(findShape(load))
  if (!load.startsWith('produce ') || !TARGETS.has(load)) return undefined
  const shape = findShape(load.replace(' TLS', ''))
  if (load !== SMALL_BATCH_LOAD)
    return openSinkLoad(shape, retainedBytes, load.endsWith(' TLS') ? broker : undefined)
  const flat = await startFlatSide({ shape, nodes: 1, nodeFlags: [], overrides: [] })
  return {
    name: 'flat server',
    pids: flat.pids,
    warmUp: { secondsMin: 2, secondsMax: 2 },
    // The flat server has no retention, so only a short round keeps its data from being written back.
    run: (seconds, warmUpSeconds) => flat.run({ seconds: Math.min(seconds, 2), warmUpSeconds }),
    close: () => flat.remove(),
  }
}

function measureClusters(
  [load]: readonly string[],
  plan: TargetsPlan,
  report: ReportSides,
): Promise<void> {
  const settings = [...SUSTAINED_SETTINGS, ...plan.overrides]
  const warmUp = {
    secondsMin: CLUSTER_WARM_UP_FACTOR * plan.warmUp.secondsMin,
    secondsMax: CLUSTER_WARM_UP_FACTOR * plan.warmUp.secondsMax,
  }
  return withCleanUp(async (clusters) => {
    for (const broker of listBrokers(plan)) {
      progress(`starting three nodes of ${broker === 'apache' ? 'Apache Kafka' : broker.name}`)
      clusters.push(
        broker === 'apache'
          ? await startApacheCluster(settings)
          : {
              ...(await startSamsaCluster(undefined, settings, broker.program)),
              name: broker.name,
            },
      )
    }
    const open = load === CLUSTER_LOAD ? openSustainedClusterLoad : openRealLoad
    const sides: LoadSide[] = []
    for (const cluster of clusters) sides.push(await open(cluster, plan.retainedBytes))
    report(load!, await measureUntilConverged(load!, sides, undefined, { ...plan, warmUp }))
  })
}

/**
 * Adds rounds until Samsa ÷ Apache Kafka has converged, and Samsa ÷ the floor if it has a target, or until the load has
 * used up its rounds or its time. Only those sides run in the added rounds.
 */
export async function measureUntilConverged(
  load: string,
  [apache, samsa, before]: readonly LoadSide[],
  floor: LoadSide | undefined,
  plan: ConvergencePlan,
): Promise<TargetSides> {
  const hasFloorTarget = TARGETS.get(load)?.floor !== undefined
  const sides = [apache!, samsa!]
  if (before !== undefined) sides.push({ ...before, roundsMax: plan.rounds })
  if (floor !== undefined) sides.push(hasFloorTarget ? floor : { ...floor, roundsMax: FEW_ROUNDS })
  const deadlineMs = computeLoadDeadline(load, plan, performance.now())
  const isConverged = ([base, side, ...others]: readonly SideRounds[]): boolean =>
    hasConverged(load, side!, base!) && hasFloorConverged(load, side!, others.at(-1))
  const earlier = listEarlierRounds(plan.earlier?.[load])
  const mayContinue = limitRounds(plan, earlier[0]?.rounds.length ?? 0, deadlineMs)
  const needsAnotherRound = (results: readonly SideRounds[]): boolean =>
    mayContinue(results[1]!.rounds.length) && !isConverged(results)
  const results = await measureInterleaved(load, sides, { ...plan, needsAnotherRound }, earlier)
  return {
    apache: results[0]!,
    samsa: results[1]!,
    before: before && results[2],
    floor: floor && results.at(-1),
  }
}

/** Returns a saved load's sides in the order of its rounds. Rounds of a broker that was not steady are discarded. */
function listEarlierRounds(saved: MeasurementResult | undefined): readonly SideRounds[] {
  if (saved === undefined || !('sides' in saved) || !isSteady(saved.sides)) return []
  const { apache, before, floor, samsa } = saved.sides
  return [apache, samsa, before, floor].filter((side) => side !== undefined)
}

/** Returns whether another round is allowed. The deadline does not cut the fewest rounds, so no warm-up is in vain. */
function limitRounds(plan: ConvergencePlan, earlierCount: number, deadlineMs: number) {
  return (done: number): boolean =>
    done - earlierCount < plan.rounds ||
    (done - earlierCount < plan.roundsMax && performance.now() < deadlineMs)
}

/** Divides the remaining time among the remaining loads, so a load that converges early leaves its time to the others. */
export function computeLoadDeadline(
  load: string,
  { deadlineMs, loads }: ConvergencePlan,
  nowMs: number,
): number {
  const shares = loads
    .slice(loads.indexOf(load))
    .map((name) => TIME_SHARES.get(name) ?? TIME_SHARE_DEFAULT)
  return nowMs + ((deadlineMs - nowMs) * shares[0]!) / shares.reduce((sum, share) => sum + share, 0)
}
