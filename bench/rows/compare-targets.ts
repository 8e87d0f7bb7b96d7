import { cpus, release } from 'node:os'
import { computeSegmentBytes, diskBytesMax } from '../kafka/retention.ts'
import { runShape } from '../kafka/run-shape.ts'
import {
  CONSUMED_BYTES,
  findShape,
  PRODUCTION_SHAPE,
  REAL_SHAPE,
  REPLICATED_SHAPE,
} from '../kafka/shapes.ts'
import { flushDisk } from '../kafka/topics.ts'
import { FRANZ_GO_LOAD, openFranzGoLoad } from '../loads/franz-go/latency.ts'
import { planToolWarmUp, TOOL_LOADS, TOOL_SETTINGS } from '../loads/java-tools/tool-loads.ts'
import { checkFreeSpace, chooseListener, openLoad, timingOf } from '../loads/kafka-load.ts'
import { openSustainedLoad, sustain, SUSTAINED_SETTINGS } from '../loads/sustained-load.ts'
import {
  isDecided,
  measureOperation,
  type Operation,
  OPERATIONS,
} from '../loads/targets/operations.ts'
import {
  type Builds,
  computeDeadline,
  FEW_ROUNDS,
  FLOOR,
  isClusterLoad,
  isLoadFinished,
  measureTargetLoad,
  OTHER_BUILD,
  PUBLISHED_LOADS,
  type TargetLoad,
  UNPUBLISHED_LOADS,
} from '../loads/targets/published.ts'
import { recordLoad, recordOperation } from '../loads/targets/recorded.ts'
import { type Load, type Plan, session, startSides } from '../runner/measure.ts'
import { defineOptions, resolveArgument, selectByName } from '../runner/options.ts'
import { BEFORE, type Result } from '../runner/results.ts'
import { type Benchmark, runOptions } from '../runner/run.ts'
import { inRepository, progress, withScope } from '../runner/scope.ts'
import { RATIO_ERROR_MAX } from '../runner/statistics.ts'
import { formatTable, tabulateResult } from '../runner/tables.ts'
import {
  runOnFlatServer,
  startFlatServer,
  startSendfileServer,
  startSink,
} from '../sides/bare-servers.ts'
import {
  APACHE,
  apacheRelease,
  type Cluster,
  NODE_IDS,
  type Product,
  SAMSA,
  startCluster,
  THREADED,
  WITH_THREADS,
  WITHOUT_THREADS,
} from '../sides/brokers.ts'
import {
  beforeOptions,
  BUILD_HELP,
  earlierProgram,
  findProgram,
  samsaOptions,
  type SamsaProgram,
  samsaProgram,
} from '../sides/samsa-program.ts'
import {
  AUTHORIZER_SETTINGS,
  createAuthorizedUser,
  type SecuredBroker,
  startSecured,
} from '../sides/secured-brokers.ts'

/** Apache Kafka, three sides of Samsa and the floor each keep their logs during a load. */
const SIDES_MAX = 5
/** Three JVMs that share the machine's cores compile their code this much more slowly than one. */
const CLUSTER_WARM_UP_FACTOR = 3
const UNPUBLISHED_WARM_UP_SECONDS_MAX = 10
/** A benchmark's admin connection is idle during all rounds of a consume load, which can exceed the default limit. */
const KEEP_IDLE_CONNECTIONS = 'connections.max.idle.ms=86400000'
const MEASUREMENTS: readonly (TargetLoad | Operation)[] = [
  ...PUBLISHED_LOADS,
  ...OPERATIONS,
  ...UNPUBLISHED_LOADS,
]

const options = defineOptions({
  load: [
    '',
    'run only the measurements whose name matches this regular expression, and replace their results in --out',
  ],
  against: ['', `compare with this build instead of Apache Kafka: ${BUILD_HELP}`],
  minutes: [120, 'time for the whole run; a load that has used its share gets no extra rounds', 0],
  gigabytes: [
    2,
    'data that retention keeps on each side; a round is extended until it produces half of it',
    0.1,
  ],
})

let setup: Awaited<ReturnType<typeof describeRun>>

export const benchmark: Benchmark = {
  about: `Measures Samsa, a warm Apache Kafka and each load's floor, which is a server or script that does the least that the load
needs. Rounds repeat until the ratios are known within ${100 * RATIO_ERROR_MAX} %. As root, a JVM warms up sooner. Three nodes warm up ${CLUSTER_WARM_UP_FACTOR} times as long.
Under each load, Samsa runs without network threads and with ${WITH_THREADS}. Equivalent cores are Apache Kafka's CPU
time per GB, divided by that of Samsa's busiest serial thread with network threads: the main thread, or a log directory's writer.
The build of --before has no network threads, runs in the first --rounds rounds, and replaces Apache Kafka
under the loads that the manual does not show.
If the file of --out exists (bench/run.json with --record), a run with the same builds and options measures what it lacks,
and adds rounds to ratios that have not converged. The measurements are:
${MEASUREMENTS.map(({ name }) => name).join(', ')}`,
  options: [options, beforeOptions, samsaOptions],
  plan: { rounds: 4, roundsMax: 30, seconds: 4, warmSeconds: 6, warmSecondsMax: 300 },
  async run() {
    const selected = selectByName('--load', options.load, MEASUREMENTS)
    const builds = await installBuilds()
    setup = await describeRun(builds)
    const out = runOptions.out && resolveArgument(runOptions.out)
    session.results.continueFrom(
      out || (runOptions.record ? inRepository('bench/run.json') : ''),
      setup,
    )
    for (const { name } of options.load === '' ? [] : selected) session.results.byName.delete(name)
    await measureAll(selected.filter(isOpen), builds)
    const missing = (runOptions.record ? MEASUREMENTS : selected).filter(
      ({ name }) => !session.results.byName.has(name),
    )
    if (missing.length > 0)
      throw new Error(`no result for: ${missing.map(({ name }) => name).join(', ')}`)
  },
  record() {
    const open = MEASUREMENTS.filter(isOpen).map(({ name }) => name)
    if (open.length > 0) {
      progress(`not converged or not steady: ${open.join(', ')}. Repeat the command to add rounds`)
      process.exitCode = 1
    }
    const resultOf = ({ name }: TargetLoad): Result => session.results.byName.get(name)!
    const rows = [...PUBLISHED_LOADS, ...UNPUBLISHED_LOADS].map((load) =>
      recordLoad(load, resultOf(load), setup.before),
    )
    const operations = OPERATIONS.flatMap((operation) =>
      recordOperation(operation, resultOf(operation)),
    )
    return {
      broker: {
        command: 'pnpm bench compare-targets --record',
        date: new Date().toISOString().slice(0, 10),
        ...setup,
        rows,
        operations,
      },
    }
  },
}

function isOpen(measurement: TargetLoad | Operation): boolean {
  const result = session.results.byName.get(measurement.name)
  return (
    result === undefined ||
    !('listSides' in measurement ? isDecided : isLoadFinished)(measurement, result)
  )
}

async function installBuilds(): Promise<Builds> {
  const { against } = options
  if (runOptions.record && against !== '')
    throw new Error('--record needs Apache Kafka, with which the manual compares: remove --against')
  checkFreeSpace(diskBytesMax(SIDES_MAX * options.gigabytes * 1e9), '--gigabytes')
  const samsa = await samsaProgram()
  if (runOptions.record && samsa.commit.endsWith('-dirty'))
    throw new Error(
      '--record needs a commit, so that the run can be continued: commit your changes',
    )
  return {
    ...(against === '' ? { [APACHE]: 'apache' } : { [OTHER_BUILD]: await findProgram(against) }),
    [SAMSA]: samsa,
    ...(beforeOptions.before !== '' && { [BEFORE]: await earlierProgram()! }),
  }
}

async function describeRun(builds: Builds) {
  const { commit, nativePackages, variant } = await samsaProgram()
  const [against, before] = [OTHER_BUILD, BEFORE].map(
    (name) => (builds[name] as SamsaProgram | undefined)?.commit,
  )
  const apacheVersion =
    APACHE in builds ? (await apacheRelease().catch(() => undefined))?.version : undefined
  const machine = {
    cpu: cpus()[0]?.model.trim() ?? 'unknown',
    cores: cpus().length,
    kernel: release(),
    node: process.version,
  }
  return {
    commit,
    variant,
    nativePackages,
    apacheVersion,
    against,
    before,
    ...machine,
    seconds: session.plan.seconds,
    retainedGigabytes: options.gigabytes,
    overrides: samsaOptions.override,
  }
}

/** The loads of a group run on the same brokers. */
function chooseGroup(load: TargetLoad): string {
  if ('listSides' in load || load.name === PRODUCTION_SHAPE.name || isClusterLoad(load.name))
    return load.name
  return PUBLISHED_LOADS.includes(load) ? 'published' : 'unpublished'
}

/** A measurement that fails twice is left out, so that it does not cost the rest of a long run. */
async function measureAll(
  measurements: readonly (TargetLoad | Operation)[],
  builds: Builds,
): Promise<void> {
  const remaining = [...measurements]
  const endMs = performance.now() + options.minutes * 60_000
  const measureGroup = async (): Promise<void> => {
    const first = remaining[0]!
    const measureOne =
      'listSides' in first
        ? (_: TargetLoad, deadlineMs: number) => measureOperation(first, builds, deadlineMs)
        : await startGroup(first, builds)
    while (remaining.length > 0 && chooseGroup(remaining[0]!) === chooseGroup(first)) {
      const load = remaining[0]!
      const result = await withScope(() =>
        measureOne(load, computeDeadline(remaining, endMs, performance.now())),
      )
      remaining.shift()
      const state = isOpen(load) ? 'not converged or not steady' : 'finished'
      progress(
        `\n${formatTable(tabulateResult(result))}\n\n[${remaining.length} left after ${Math.round(performance.now() / 60_000)} min] ${load.name}: ${state}\n`,
      )
    }
  }
  for (let failed: TargetLoad | undefined; remaining.length > 0;) {
    await withScope(measureGroup).catch((error: unknown) => {
      // Apache Kafka can fail its log directory if retention deletes a segment during its flush.
      const isRepeated = remaining[0] !== failed
      failed = isRepeated ? remaining[0] : remaining.shift()
      progress(
        `FAILED: ${failed?.name}: ${String(error)}. ${isRepeated ? 'Repeating' : 'Skipping'} it`,
      )
    })
  }
}

/** Starts the brokers of a load's group, and returns a function that measures a load on them. */
async function startGroup(
  first: TargetLoad,
  all: Builds,
): Promise<(load: TargetLoad, deadlineMs: number) => Promise<Result>> {
  let [builds, plan] = [all, session.plan]
  if (UNPUBLISHED_LOADS.includes(first) && BEFORE in all) {
    // An unpublished load must only be no worse, so the earlier build replaces Apache Kafka and its long warm-up.
    builds = { [BEFORE]: all[BEFORE]!, [SAMSA]: all[SAMSA]! }
    plan = {
      ...plan,
      rounds: Math.min(plan.rounds, FEW_ROUNDS),
      warmSecondsMax: Math.min(plan.warmSecondsMax, UNPUBLISHED_WARM_UP_SECONDS_MAX),
    }
  }
  const isCluster = isClusterLoad(first.name)
  if (isCluster)
    plan = {
      ...plan,
      warmSeconds: CLUSTER_WARM_UP_FACTOR * plan.warmSeconds,
      warmSecondsMax: CLUSTER_WARM_UP_FACTOR * plan.warmSecondsMax,
    }
  const settings = [
    ...SUSTAINED_SETTINGS,
    ...TOOL_SETTINGS,
    ...(first.name === PRODUCTION_SHAPE.name ? AUTHORIZER_SETTINGS : []),
    KEEP_IDLE_CONNECTIONS,
  ]
  const start = (product: Product, ...more: string[]): Promise<Cluster | SecuredBroker> =>
    isCluster
      ? startCluster(product, { settings: [...SUSTAINED_SETTINGS, ...more] })
      : startSecured(product, { settings: [...settings, ...more] })
  const starts: Record<string, () => ReturnType<typeof start>> = {}
  for (const [name, product] of Object.entries(builds)) {
    starts[name] = () => (product === 'apache' ? start(product) : start(product, WITHOUT_THREADS))
    if (name === SAMSA) starts[THREADED] = () => start(product, WITH_THREADS)
  }
  const brokers = await startSides(starts)
  return async (load, deadlineMs) => {
    const sides = brokers.map((broker) => ({
      name: broker.name,
      pids: broker.pids,
      open: () => openOnBroker(load.name, broker),
    }))
    const floor =
      load.floor === undefined ? [] : await startSides({ [FLOOR]: () => startFloor(load) })
    return measureTargetLoad(load, [...sides, ...floor], {
      deadlineMs,
      plan: planLoad(load.name, plan),
    })
  }
}

/** A program's start is part of its CPU figure, so only warm-up windows of the same length can be compared. */
function planLoad(name: string, plan: Plan): Plan {
  if (name in TOOL_LOADS) return planToolWarmUp(plan)
  return name === FRANZ_GO_LOAD ? { ...plan, windowSeconds: 2 } : plan
}

async function openOnBroker(name: string, broker: Cluster | SecuredBroker): Promise<Load> {
  const retainedBytes = options.gigabytes * 1e9
  if (name === REPLICATED_SHAPE.name)
    return openSustainedLoad(broker, REPLICATED_SHAPE, retainedBytes / NODE_IDS.length)
  if (!('listeners' in broker)) return openSustainedLoad(broker, REAL_SHAPE, retainedBytes)
  if (name in TOOL_LOADS) return TOOL_LOADS[name]!(broker)
  if (name === FRANZ_GO_LOAD) return openFranzGoLoad(broker)
  const shape = findShape(name)
  const servers =
    shape === PRODUCTION_SHAPE
      ? { ...broker, listener: await createAuthorizedUser(broker) }
      : chooseListener(broker, name)
  return shape.kind === 'produce' || shape.kind === 'clients'
    ? openSustainedLoad(servers, shape, retainedBytes)
    : openLoad(servers, shape)
}

async function startFloor({
  floor,
  name,
}: TargetLoad): Promise<{ plan: Partial<Plan>; open: () => Load }> {
  const [shape, retainedBytes] = [findShape(name), options.gigabytes * 1e9]
  const warmedUpFor = (warmSeconds: number, load: Load) => ({
    plan: { warmSeconds, warmSecondsMax: 0 },
    open: () => load,
  })
  if (floor === 'flat server') {
    const server = await startFlatServer(shape)
    // The flat server has no retention, so only a short round keeps its data from being written back.
    return warmedUpFor(2, (seconds, isWarmUp) =>
      runOnFlatServer(shape, server, timingOf(Math.min(seconds, 2), isWarmUp)),
    )
  }
  if (floor === 'bare sendfile server') {
    const server = await startSendfileServer(shape, CONSUMED_BYTES)
    await flushDisk()
    return warmedUpFor(1, (...round) => runShape(shape, server, timingOf(...round)))
  }
  const sink = await startSink(
    shape.partitions,
    computeSegmentBytes(retainedBytes, shape.partitions),
    floor === 'bare TLS sink',
  )
  // Filling the logs is enough of a warm-up for so little code.
  return warmedUpFor(
    0,
    sustain([sink.directory], retainedBytes, (timing) => runShape(shape, sink, timing)),
  )
}
