import { startApacheCluster, startSamsaCluster, withCleanUp } from '../cluster/clusters.ts'
import type { SamsaProgram } from '../compare/samsa-program.ts'
import type { LoadSide } from '../loads/load-side.ts'
import { openNamedLoad } from '../loads/named-loads.ts'
import { measureInterleaved, type RoundsPlan, type SideRounds } from '../loads/rounds.ts'
import {
  openRealLoad,
  openSustainedClusterLoad,
  openWithEmptyLogs,
  SUSTAINED_SETTINGS,
} from '../loads/sustained-load.ts'
import { progress } from '../progress.ts'
import { SHAPES } from '../saturate/shapes.ts'
import {
  type SamsaSide,
  type SecuredBroker,
  withSecuredBrokers,
} from '../security/secured-brokers.ts'
import { openSinkLoad } from '../sink/sink-load.ts'
import { TOOL_LOADS, TOOL_SETTINGS } from '../tools/tool-loads.ts'
import {
  CLUSTER_LOAD,
  CLUSTER_LOADS,
  hasConverged,
  REAL_CLUSTER_LOAD,
  REAL_LOAD,
  type TargetSides,
} from './targets.ts'

/** Three JVMs that share the machine's cores compile their code this much more slowly than one. */
export const CLUSTER_WARM_UP_FACTOR = 3
/** The time that a load needs, relative to most. The real loads include the warm-up of new JVMs. */
const TIME_SHARES: ReadonlyMap<string, number> = new Map([
  [REAL_LOAD, 3],
  [REAL_CLUSTER_LOAD, 7],
  [CLUSTER_LOAD, 2],
])
const SINK_ROUND_INTERVAL = 2
const WITHOUT_NATIVE_ROUND_INTERVAL = 4
/** A benchmark's admin connection is idle during all rounds of a consume load, which can exceed the default limit. */
const KEEP_IDLE_CONNECTIONS = 'connections.max.idle.ms=86400000'

export interface ConvergencePlan extends RoundsPlan {
  readonly loads: readonly string[]
  readonly roundsMax: number
  /** The `performance.now()` by which all loads should be done. It limits only the rounds beyond `rounds`. */
  readonly deadlineMs: number
  /** An earlier build of Samsa, which is the third side instead of the build without native packages. */
  readonly before?: SamsaProgram | undefined
}

export interface TargetsPlan extends ConvergencePlan {
  /** The build of Samsa to measure, and optionally the same without its native packages. */
  readonly programs: readonly SamsaProgram[]
  /** The build of Samsa that runs instead of Apache Kafka. */
  readonly against: SamsaProgram | undefined
  readonly hasSink: boolean
  readonly fillsLogs: boolean
  readonly retainedBytes: number
  readonly overrides: readonly string[]
}

type Report = (load: string, sides: TargetSides) => void

/** Starts the brokers, measures the plan's loads, and reports each load as soon as it has finished. */
export async function measureTargets(plan: TargetsPlan, report: Report): Promise<void> {
  for (const measure of [measureBrokers, measureClusters]) {
    const remaining = plan.loads.filter(
      (load) => CLUSTER_LOADS.includes(load) === (measure === measureClusters),
    )
    if (remaining.length === 0) continue
    const measureRemaining = (): Promise<void> =>
      measure([...remaining], plan, (load, sides) => {
        remaining.shift()
        report(load, sides)
      })
    // Apache Kafka can fail its log directory if retention deletes a segment during its flush.
    await measureRemaining().catch((error: unknown) => {
      progress(`FAILED: ${String(error)}. Repeating the load once, with new brokers`)
      return measureRemaining()
    })
  }
}

function listBrokers({
  against,
  before,
  programs,
}: TargetsPlan): readonly ('apache' | SamsaSide)[] {
  return [
    against === undefined ? 'apache' : { name: `Samsa ${against.commit}`, program: against },
    ...programs.map((program) => ({ name: `Samsa ${program.variant}`, program })),
    ...(before === undefined ? [] : [{ name: 'Samsa before', program: before }]),
  ]
}

function measureBrokers(
  loads: readonly string[],
  plan: TargetsPlan,
  report: Report,
): Promise<void> {
  const overrides = [
    ...SUSTAINED_SETTINGS,
    ...TOOL_SETTINGS,
    KEEP_IDLE_CONNECTIONS,
    ...plan.overrides,
  ]
  return withSecuredBrokers({ sides: listBrokers(plan), overrides }, async (brokers) => {
    for (const load of loads) {
      const sides = await openSides(brokers, plan, (broker) => openOnBroker(load, broker, plan))
      const plaintextProduce = SHAPES.find(({ kind, name }) => kind === 'produce' && name === load)
      const sink =
        plan.hasSink && plaintextProduce !== undefined
          ? await openSinkLoad(plaintextProduce, plan.retainedBytes)
          : undefined
      report(load, await measureUntilConverged(load, sides, sink, plan))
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
  if (load !== REAL_LOAD) return (await openNamedLoad(load, [broker], plan.retainedBytes))[0]!
  const nodes = { ...broker, dataDirectories: [broker.dataDirectory], pids: () => [broker.pid] }
  return openRealLoad(nodes, plan.retainedBytes)
}

function measureClusters(
  loads: readonly string[],
  plan: TargetsPlan,
  report: Report,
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
    for (const load of loads) {
      const open = load === CLUSTER_LOAD ? openSustainedClusterLoad : openRealLoad
      const sides = await openSides(clusters, plan, (cluster) => open(cluster, plan.retainedBytes))
      report(load, await measureUntilConverged(load, sides, undefined, { ...plan, warmUp }))
    }
  })
}

async function openSides<Target>(
  targets: readonly Target[],
  { fillsLogs }: TargetsPlan,
  open: (target: Target) => Promise<LoadSide>,
): Promise<readonly LoadSide[]> {
  const sides: LoadSide[] = []
  for (const target of targets)
    sides.push(await (fillsLogs ? open(target) : openWithEmptyLogs(() => open(target))))
  return sides
}

/** Adds rounds until Samsa ÷ Apache Kafka has converged, or the load has used up its rounds or its time. */
export async function measureUntilConverged(
  load: string,
  [apache, samsa, third]: readonly LoadSide[],
  sink: LoadSide | undefined,
  plan: ConvergencePlan,
): Promise<TargetSides> {
  const [withoutNative, before] = plan.before === undefined ? [third] : [undefined, third]
  const sides = [apache!, samsa!]
  if (before !== undefined) sides.push(before)
  if (withoutNative !== undefined)
    sides.push({ ...withoutNative, roundInterval: WITHOUT_NATIVE_ROUND_INTERVAL })
  if (sink !== undefined) sides.push({ ...sink, roundInterval: SINK_ROUND_INTERVAL })
  const deadlineMs = computeLoadDeadline(load, plan, performance.now())
  const needsAnotherRound = ([base, side]: readonly SideRounds[]): boolean =>
    side!.rounds.length < plan.roundsMax &&
    performance.now() < deadlineMs &&
    !hasConverged(load, side!, base!)
  const results = await measureInterleaved(load, sides, { ...plan, needsAnotherRound })
  return {
    apache: results[0]!,
    samsa: results[1]!,
    withoutNative: withoutNative && results[2],
    before: before && results[2],
    sink: sink && results.at(-1),
  }
}

/** Divides the remaining time among the remaining loads, so a load that converges early leaves its time to the others. */
export function computeLoadDeadline(
  load: string,
  { deadlineMs, loads }: ConvergencePlan,
  nowMs: number,
): number {
  const shares = loads.slice(loads.indexOf(load)).map((name) => TIME_SHARES.get(name) ?? 1)
  return nowMs + ((deadlineMs - nowMs) * shares[0]!) / shares.reduce((sum, share) => sum + share, 0)
}
