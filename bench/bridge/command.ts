import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { startSamsa } from '../compare/compared-brokers.ts'
import { describeSetup } from '../compare/markdown.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import { orderOfRound, type RoundsPlan } from '../loads/rounds.ts'
import { warmUntilSteady } from '../loads/warm-up.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { RECORD_HELP, recordTable } from '../record.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import { residentMegabytesOf } from '../saturate/process-stats.ts'
import { type BridgeProgram, findStrimziBridge, samsaBridge, startBridge } from './bridges.ts'
import { PostLoad, VALUE_BYTES } from './post-load.ts'
import {
  formatLoads,
  formatStarts,
  summarizeResults,
  type LoadResult,
  type Pair,
  type StartSide,
} from './tables.ts'

const USAGE = `usage: pnpm bench compare-bridge   (needs SAMSA_STRIMZI_BRIDGE, and Java 21 or later in JAVA_HOME or PATH)
Measures Samsa's HTTP Bridge and a warm Strimzi bridge with single-record POSTs to one Samsa broker, and checks the
results against Samsa's targets. SAMSA_STRIMZI_BRIDGE is an unpacked release, with bin/ and libs/. Takes 3 to 4 minutes.
  --connections N,N     numbers of keep-alive connections, each with one request in flight (32,1)
  --linger MS,MS        values of the producers' linger.ms; "default" leaves it unset (default,0)
  --rounds N            starts, and interleaved rounds (3)
  --seconds N           measured time in each round (2)
  --warm-seconds N      shortest warm-up of each bridge, with the most connections (6)
  --warm-seconds-max N  longest warm-up, if the rate keeps rising (50)
  -o KEY=VALUE          a property for both bridges; repeatable
  --record              ${RECORD_HELP}
  --out FILE            write every round to FILE as JSON`

/** Time between a bridge's first record and the reading of its idle memory. */
const IDLE_MS = 3000

interface BridgePlan extends RoundsPlan {
  /** In descending order. */
  readonly connections: readonly number[]
  readonly lingers: readonly string[]
  readonly overrides: readonly string[]
  readonly out: string | undefined
  readonly isRecorded: boolean
}

interface Testbed {
  readonly directory: string
  readonly bootstrap: string
  readonly topics: BenchTopics
  readonly plan: BridgePlan
}

interface LoadedBridge {
  readonly name: string
  readonly pid: number
  readonly readyMs: number
  readonly load: PostLoad
}

/** `pnpm bench compare-bridge` */
export async function compareBridge(args: readonly string[]): Promise<void> {
  const plan = parsePlan(args)
  if (plan === undefined) return void process.stdout.write(`${USAGE}\n`)
  const directory = mkdtempSync(join(tmpdir(), 'samsa-bridge-'))
  process.once('exit', () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }))
  const strimzi = findStrimziBridge(directory)
  const program = await samsaProgram()
  const programs = [strimzi, samsaBridge(program)] as const
  const data = join(directory, 'broker')
  const broker = await startSamsa(['dev', '--port', '0', '--data', data], data, { program })
  const interrupted = (): void => void broker.stop().finally(() => process.exit(130))
  process.once('SIGINT', interrupted).once('SIGTERM', interrupted)
  let topics: BenchTopics | undefined
  try {
    const { hostname: host, port } = new URL(`tcp://${broker.bootstrap}`)
    topics = await BenchTopics.open({ host, port: Number(port) })
    await measureAndPrint(programs, { directory, bootstrap: broker.bootstrap, topics, plan })
  } finally {
    topics?.close()
    await broker.stop()
  }
}

async function measureAndPrint(programs: Pair<BridgeProgram>, testbed: Testbed): Promise<void> {
  const { plan } = testbed
  const starts = [
    await measureStarts(programs[0], testbed),
    await measureStarts(programs[1], testbed),
  ] as const
  const loads: LoadResult[] = []
  for (const linger of plan.lingers) loads.push(...(await measureLoads(programs, linger, testbed)))
  const about = `Medians of ${plan.rounds} starts, and of ${plan.rounds} interleaved rounds of ${plan.seconds} s, with Samsa ÷ Strimzi and its target. Each POST has one JSON record of ${VALUE_BYTES} bytes. By default, Strimzi's producers wait for a linger.ms of 5. Strimzi's request log is off. Idle memory is read ${IDLE_MS / 1000} s after the first record.`
  const tables = `${formatStarts(starts)}\n\n${formatLoads(loads)}`
  process.stdout.write(`${about} ${await describeSetup()}.\n\n${tables}\n`)
  if (plan.out !== undefined) writeFileSync(plan.out, JSON.stringify({ starts, loads }, null, 2))
  if (plan.isRecorded) await recordTable('bridge', summarizeResults(starts, loads))
}

/** Returns undefined for `--help`. */
function parsePlan(args: readonly string[]): BridgePlan | undefined {
  const { values } = parseArgs({
    args: [...args],
    options: {
      connections: { type: 'string', default: '32,1' },
      linger: { type: 'string', default: 'default,0' },
      rounds: { type: 'string', default: '3' },
      seconds: { type: 'string', default: '2' },
      'warm-seconds': { type: 'string', default: '6' },
      'warm-seconds-max': { type: 'string', default: '50' },
      override: { type: 'string', short: 'o', multiple: true, default: [] },
      out: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return undefined
  const secondsMin = parseNumberOption('--warm-seconds', values['warm-seconds'], 0)
  const secondsMax = parseNumberOption('--warm-seconds-max', values['warm-seconds-max'], secondsMin)
  const connections = values.connections
    .split(',')
    .map((count) => Math.floor(parseNumberOption('--connections', count, 1)))
  return {
    connections: connections.toSorted((one, other) => other - one),
    lingers: values.linger.split(','),
    rounds: parseNumberOption('--rounds', values.rounds, 1),
    seconds: parseNumberOption('--seconds', values.seconds, 0.1),
    warmUp: { secondsMin, secondsMax },
    overrides: values.override,
    out: values.out,
    isRecorded: values.record,
  }
}

async function measureStarts(program: BridgeProgram, testbed: Testbed): Promise<StartSide> {
  const readyMs: number[] = []
  let idleMegabytes = Number.NaN
  while (readyMs.length < testbed.plan.rounds) {
    await withBridge(program, 'default', testbed, async (bridge) => {
      readyMs.push(bridge.readyMs)
      progress(`${program.name}: ready in ${bridge.readyMs.toFixed(0)} ms`)
      await bridge.load.run(1, 0)
      if (readyMs.length < testbed.plan.rounds) return
      await sleep(IDLE_MS)
      idleMegabytes = residentMegabytesOf(bridge.pid)
    })
  }
  return { name: program.name, readyMs, idleMegabytes }
}

function measureLoads(
  [strimzi, samsa]: Pair<BridgeProgram>,
  linger: string,
  testbed: Testbed,
): Promise<readonly LoadResult[]> {
  return withBridge(strimzi, linger, testbed, (first) =>
    withBridge(samsa, linger, testbed, (second) =>
      measureInterleaved([first, second], linger, testbed.plan),
    ),
  )
}

async function measureInterleaved(
  bridges: Pair<LoadedBridge>,
  linger: string,
  plan: BridgePlan,
): Promise<readonly LoadResult[]> {
  const warm = async ({ load, name, pid }: LoadedBridge) => {
    const runWindow = async (seconds: number): Promise<number> =>
      (await load.run(plan.connections[0]!, seconds)).requestsPerSecond
    const label = `linger.ms ${linger}: ${name}`
    return { name, warmUp: await warmUntilSteady(label, [pid], plan.warmUp, runWindow) }
  }
  const [strimzi, samsa] = [await warm(bridges[0]), await warm(bridges[1])]
  const results: LoadResult[] = []
  for (const connections of plan.connections) {
    const sides: LoadResult['sides'] = [
      { ...strimzi, rounds: [] },
      { ...samsa, rounds: [] },
    ]
    // Surplus connections, and Strimzi's producers for them, are closed outside the measured rounds.
    for (const { load } of bridges) await load.run(connections, plan.seconds / 4)
    for (let round = 0; round < plan.rounds; round++) {
      for (const at of orderOfRound(round, bridges.length)) {
        const result = await bridges[at]!.load.run(connections, plan.seconds)
        sides[at]!.rounds.push(result)
        const label = `linger.ms ${linger}, ${connections} connections: ${sides[at]!.name}`
        progress(`${label}: ${result.requestsPerSecond.toFixed(0)} requests/s`)
      }
    }
    results.push({ linger, connections, sides })
  }
  return results
}

/** Runs `use` with a new bridge and a new topic, and then checks that the topic has exactly the acknowledged records. */
async function withBridge<Result>(
  program: BridgeProgram,
  linger: string,
  { bootstrap, directory, plan, topics }: Testbed,
  use: (bridge: LoadedBridge) => Promise<Result>,
): Promise<Result> {
  const properties = [
    `kafka.bootstrap.servers=${bootstrap}`,
    ...(linger === 'default' ? [] : [`kafka.producer.linger.ms=${linger}`]),
    ...plan.overrides,
  ]
  const bridge = await startBridge(program, properties, directory)
  const topic = `posts-${bridge.port}`
  const load = new PostLoad(bridge, topic)
  try {
    await topics.create(topic, 1)
    const result = await use({ name: program.name, pid: bridge.pid, readyMs: bridge.readyMs, load })
    load.checkLogEndOffset(Number((await topics.endOffsets(topic, 1))?.[0]))
    await topics.drop(topic)
    return result
  } finally {
    load.close()
    await bridge.stop()
  }
}
