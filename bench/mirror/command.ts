import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { freePorts } from '@samsa/test/free-ports'
import { apacheRelease } from '../compare/apache-release.ts'
import { startSamsa } from '../compare/compared-brokers.ts'
import { describeSetup, markdownTable, writeSection } from '../compare/markdown.ts'
import { type SamsaProgram, samsaProgram } from '../compare/samsa-program.ts'
import { formatDelays, formatRow, mapSides, type Row, type Target } from '../connect/rows.ts'
import type { Side } from '../connect/workers.ts'
import { median } from '../median.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { RECORD_HELP, recordTable } from '../record.ts'
import { residentMegabytesOf } from '../saturate/process-stats.ts'
import { MirroredTopic, RECORDS_PER_SECOND, type Round, TOPIC } from './mirrored-topic.ts'
import { startApacheMirror, startSamsaMirror } from './mirrors.ts'
import { openSlowLink } from './slow-link.ts'

const USAGE = `usage: pnpm bench compare-mirror
Runs the same mm2.properties with samsa mirror and with Apache Kafka's MirrorMaker 2, in turns, between two Samsa
nodes. Reports medians. Takes about twelve minutes, and needs 7 GB of disk space.
  --loads LIST       some of compressed, large-batches, uncompressed, far-source and far-target (all)
  --megabytes N      size of a round before compression (500); the far loads take 40 % of it
  --rounds N         measured rounds of each load (3)
  --warm-rounds N    rounds before those (3)
  --untuned          leave batch and buffer sizes at their defaults
  --only SIDE        run only samsa or apache, and print only the rounds
  --record           ${RECORD_HELP}
  --markdown FILE    write the table between its markers in FILE, or create FILE`

const MIRROR_VERSION_DEFAULT = '4.3.1'
const ROUND_TRIP_MS = 50
const FAR_SHARE = 0.4
const STARTED_MS = 5000
/** By then V8 has given back the memory that it needed for the start. */
const IDLE_MS = 30_000
const DELAY_SECONDS = 6
const DELAY_WARM_UP_SECONDS = 2

interface Load {
  readonly title: string
  readonly codec: 'none' | 'lz4'
  /** The cluster that the mirror reaches over a slow link. */
  readonly far?: 'source' | 'target'
  /** The `batch.size` of the producer that writes to the source, if it is not the Java client's default. */
  readonly batchBytes?: number
  readonly rate?: Target
  readonly cpu?: Target
}

const loads: Readonly<Record<string, Load>> = {
  compressed: { title: 'LZ4', codec: 'lz4', rate: ['≥', 3], cpu: ['≤', 0.25] },
  'large-batches': { title: 'LZ4 in batches of 256 KB', codec: 'lz4', batchBytes: 262_144 },
  uncompressed: { title: 'Uncompressed', codec: 'none', rate: ['≥', 1.5], cpu: ['≤', 0.5] },
  'far-source': { title: 'LZ4, source 50 ms away', codec: 'lz4', far: 'source', rate: ['≥', 1] },
  'far-target': { title: 'LZ4, target 50 ms away', codec: 'lz4', far: 'target', rate: ['≥', 1] },
}

interface Plan {
  readonly program: SamsaProgram
  readonly megabytes: number
  readonly rounds: number
  readonly warmRounds: number
  readonly isUntuned: boolean
}

interface Result {
  readonly startedMegabytes: number
  readonly idleMegabytes: number
  readonly rounds: readonly Round[]
  readonly delaysMs: readonly number[]
}

/** `pnpm bench compare-mirror`: compares `samsa mirror` with Apache Kafka's MirrorMaker 2. */
export async function compareMirror(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      loads: { type: 'string', default: Object.keys(loads).join() },
      megabytes: { type: 'string', default: '500' },
      rounds: { type: 'string', default: '3' },
      'warm-rounds': { type: 'string', default: '3' },
      untuned: { type: 'boolean', default: false },
      only: { type: 'string' },
      markdown: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const chosen = values.loads.split(',').map((name) => {
    if (Object.hasOwn(loads, name)) return loads[name]!
    throw new Error(`--loads: unknown name '${name}'; choose from ${Object.keys(loads).join(', ')}`)
  })
  const { only } = values
  if (only !== undefined && only !== 'samsa' && only !== 'apache')
    throw new Error(`--only: unknown side '${only}'; choose samsa or apache`)
  process.env['KAFKA_VERSION'] ??= MIRROR_VERSION_DEFAULT
  await apacheRelease()
  const plan = {
    megabytes: parseNumberOption('--megabytes', values.megabytes, 10),
    rounds: parseNumberOption('--rounds', values.rounds, 1),
    warmRounds: parseNumberOption('--warm-rounds', values['warm-rounds'], 0),
    isUntuned: values.untuned,
    program: await samsaProgram(),
  }
  if (only !== undefined) {
    for (const load of chosen) await measure(plan, load, only, false)
    return
  }
  const rows: Row[] = [['Measurement', 'Samsa', 'MirrorMaker 2', 'Ratio', 'Target']]
  for (const load of chosen) rows.push(...(await compareLoad(plan, load, load === chosen[0])))
  const setup = `Rounds of ${plan.megabytes} MB. ${await describeSetup()}.`
  const text = `${markdownTable(rows)}\n\n${setup}`
  process.stdout.write(`${text}\n`)
  if (values.markdown !== undefined) writeSection(values.markdown, 'compare-mirror', text)
  if (values.record) await recordTable('mirror', rows)
}

async function compareLoad(plan: Plan, load: Load, isFirst: boolean): Promise<readonly Row[]> {
  const results = {
    samsa: await measure(plan, load, 'samsa', isFirst),
    apache: await measure(plan, load, 'apache', isFirst),
  }
  const mediansOf = (key: keyof Round) =>
    mapSides(results, ({ rounds }) => median(rounds.map((round) => round[key])))
  const rows = [
    formatRow(`${load.title}, MB/s`, mediansOf('megabytesPerSecond'), load.rate),
    formatRow(`${load.title}, CPU seconds per GB`, mediansOf('cpuSecondsPerGigabyte'), load.cpu),
  ]
  if (load.cpu !== undefined) {
    rows.push(
      formatRow(
        `${load.title}, the source broker's CPU seconds per GB`,
        mediansOf('sourceSecondsPerGigabyte'),
      ),
      formatRow(
        `${load.title}, the target broker's CPU seconds per GB`,
        mediansOf('targetSecondsPerGigabyte'),
      ),
    )
  }
  if (!isFirst) return rows
  const idle = mapSides(results, ({ idleMegabytes }) => idleMegabytes)
  return [
    formatRow(
      'Memory (RSS) after the first start, MB',
      mapSides(results, (each) => each.startedMegabytes),
    ),
    formatRow('Idle memory (RSS), MB', idle, ['≤', 120, 'MB']),
    ...formatDelays(
      `${load.title}, source to target`,
      mapSides(results, (each) => each.delaysMs),
    ),
    ...rows,
  ]
}

/** Each side gets new clusters, because the mirrors would otherwise share their offsets. */
async function measure(plan: Plan, load: Load, side: Side, isFirst: boolean): Promise<Result> {
  await using stack = new AsyncDisposableStack()
  const interrupted = (): void => void stack.disposeAsync().finally(() => process.exit(130))
  process.once('SIGINT', interrupted).once('SIGTERM', interrupted)
  stack.defer(() => void process.off('SIGINT', interrupted).off('SIGTERM', interrupted))
  const directory = mkdtempSync(join(tmpdir(), 'samsa-compare-mirror-'))
  stack.defer(() => rmSync(directory, { recursive: true, force: true }))
  const source = await startCluster(stack, plan.program, join(directory, 'source'))
  const target = await startCluster(stack, plan.program, join(directory, 'target'))
  const topic = new MirroredTopic(source.near, target.near, load.codec, load.batchBytes)
  stack.defer(() => topic.close())
  await topic.create()
  const setup = {
    source: load.far === 'source' ? source.far : source.near,
    target: load.far === 'target' ? target.far : target.near,
    topic: TOPIC,
    codec: load.codec,
    isUntuned: plan.isUntuned,
  }
  const mirror =
    side === 'samsa'
      ? startSamsaMirror(setup, plan.program, directory)
      : await startApacheMirror(setup)
  stack.defer(() => mirror.stop())
  await topic.awaitMirror(mirror)
  if (isFirst) await sleep(STARTED_MS)
  const startedMegabytes = residentMegabytesOf(mirror.pid)
  if (isFirst) await sleep(IDLE_MS - STARTED_MS)
  const idleMegabytes = residentMegabytesOf(mirror.pid)
  const megabytes = Math.round(plan.megabytes * (load.far === undefined ? 1 : FAR_SHARE))
  const rounds: Round[] = []
  for (let index = -plan.warmRounds; index < plan.rounds; index++) {
    const round = await topic.measureBacklog(mirror, { source, target }, megabytes)
    if (index >= 0) rounds.push(round)
    const cpu = `${round.cpuSecondsPerGigabyte.toFixed(2)} CPU s per GB, ${round.jitSecondsPerGigabyte.toFixed(2)} for the JVM's JIT`
    const brokers = `${round.sourceSecondsPerGigabyte.toFixed(2)} for the source, ${round.targetSecondsPerGigabyte.toFixed(2)} for the target`
    progress(
      `${load.title} (${side}${index < 0 ? ', warm-up' : ''}): ${round.megabytesPerSecond.toFixed(0)} MB/s, ${cpu}, ${brokers}`,
    )
  }
  const delaysMs = isFirst ? await topic.measureDelays(DELAY_WARM_UP_SECONDS + DELAY_SECONDS) : []
  return {
    startedMegabytes,
    idleMegabytes,
    rounds,
    delaysMs: delaysMs.slice(DELAY_WARM_UP_SECONDS * RECORDS_PER_SECOND),
  }
}

/** Starts a node that has a second listener behind a slow link, and returns both addresses. */
async function startCluster(
  stack: AsyncDisposableStack,
  program: SamsaProgram,
  data: string,
): Promise<{ readonly pid: number; readonly near: string; readonly far: string }> {
  const [nearPort = 0, farPort = 0] = await freePorts(2)
  const [near, controller, behind, far] = [nearPort, nearPort + 1, farPort + 1, farPort].map(
    (port) => `127.0.0.1:${port}`,
  )
  const overrides = [
    `listeners=PLAINTEXT://${near},FAR://${behind},CONTROLLER://${controller}`,
    `advertised.listeners=PLAINTEXT://${near},FAR://${far}`,
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,FAR:PLAINTEXT,CONTROLLER:PLAINTEXT',
  ].flatMap((one) => ['-o', one])
  const node = await startSamsa(['dev', '--port', '0', '--data', data, ...overrides], data, {
    program,
  })
  stack.defer(() => node.stop())
  const link = await openSlowLink(farPort, farPort + 1, ROUND_TRIP_MS)
  stack.defer(() => void link.close())
  return { pid: node.pid, near: near!, far: far! }
}
