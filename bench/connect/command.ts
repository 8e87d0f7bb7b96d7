import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { DELETE_SOON, startSamsa } from '../compare/compared-brokers.ts'
import { describeSetup, markdownTable, writeSection } from '../compare/markdown.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { RECORD_HELP, recordTable } from '../record.ts'
import { residentMegabytesOf } from '../saturate/process-stats.ts'
import { BenchDatabase, type DatabaseKind } from './databases.ts'
import { COMMITS_PER_SECOND, FULL_TABLE, type Round, WorkerLoads } from './loads.ts'
import {
  type BySide,
  formatDelays,
  formatRounds,
  formatRow,
  HEAD,
  mapSides,
  type Row,
} from './rows.ts'
import { type RunningWorker, type Side, startApacheWorker, startSamsaWorker } from './workers.ts'

const USAGE = `usage: pnpm bench compare-connect
Runs the same connector configs on Samsa's worker and on Apache Kafka's with Debezium, in turns, with one Samsa
node and the same databases. Reports medians. Takes about six minutes, and needs 4 GB of disk space.
  --parts LIST       some of start, snapshot, streaming, delay and sink (all)
  --databases LIST   some of postgres and mariadb (both); the sink writes to PostgreSQL
  --rows N           rows in each round (80000)
  --rounds N         measured rounds of each load (2)
  --warm-rounds N    rounds before those (3); the JVM's first load has twice as many
  --seconds N        duration of each delay measurement (6)
  --record           ${RECORD_HELP}
  --markdown FILE    write the table between its markers in FILE, or create FILE`

const PARTS = ['start', 'snapshot', 'streaming', 'delay', 'sink'] as const
const DATABASES: readonly DatabaseKind[] = ['postgres', 'mariadb']
const SIDES: readonly Side[] = ['samsa', 'apache']
const IDLE_MS = 5000
const DELAY_WARM_UP_SECONDS = 2

interface Plan {
  readonly parts: readonly (typeof PARTS)[number][]
  readonly databases: readonly DatabaseKind[]
  readonly rows: number
  readonly rounds: number
  readonly warmRounds: number
  readonly seconds: number
}

/** `pnpm bench compare-connect`: compares Samsa's Kafka Connect worker with Apache Kafka's and Debezium. */
export async function compareConnect(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      parts: { type: 'string', default: PARTS.join() },
      databases: { type: 'string', default: DATABASES.join() },
      rows: { type: 'string', default: '80000' },
      rounds: { type: 'string', default: '2' },
      'warm-rounds': { type: 'string', default: '3' },
      seconds: { type: 'string', default: '6' },
      markdown: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const comparison = new Comparison({
    parts: parseList('--parts', values.parts, PARTS),
    databases: parseList('--databases', values.databases, DATABASES),
    rows: Math.round(parseNumberOption('--rows', values.rows, 10_000)),
    rounds: parseNumberOption('--rounds', values.rounds, 1),
    warmRounds: parseNumberOption('--warm-rounds', values['warm-rounds'], 0),
    seconds: Math.round(parseNumberOption('--seconds', values.seconds, 1)),
  })
  const interrupted = (): void => void comparison.stop().finally(() => process.exit(130))
  process.once('SIGINT', interrupted).once('SIGTERM', interrupted)
  try {
    const text = await comparison.run()
    process.stdout.write(`${text}\n`)
    if (values.markdown !== undefined) writeSection(values.markdown, 'compare-connect', text)
    if (values.record) await recordTable('connect', comparison.rows)
  } finally {
    await comparison.stop()
  }
}

function parseList<Name extends string>(
  option: string,
  text: string,
  names: readonly Name[],
): readonly Name[] {
  const chosen = text.split(',')
  const unknown = chosen.find((each) => !names.includes(each as Name))
  if (unknown !== undefined)
    throw new Error(`${option}: unknown name '${unknown}'; choose from ${names.join(', ')}`)
  return names.filter((name) => chosen.includes(name))
}

/** Measures one side after the other, so that they do not compete for the CPU. */
async function measureSides<Value>(
  measure: (side: Side) => Promise<Value>,
): Promise<BySide<Value>> {
  return { samsa: await measure('samsa'), apache: await measure('apache') }
}

class Comparison {
  readonly #plan: Plan
  readonly #rows: Row[] = [HEAD]
  /** Stops what is running, in the order in which it was started. */
  readonly #stops: (() => Promise<void> | void)[] = []
  #stopping: Promise<void> | undefined
  #isCold = true

  constructor(plan: Plan) {
    this.#plan = plan
  }

  get rows(): readonly Row[] {
    return this.#rows
  }

  async run(): Promise<string> {
    const program = await samsaProgram()
    const directory = mkdtempSync(join(tmpdir(), 'samsa-compare-connect-'))
    this.#stops.push(() => rmSync(directory, { recursive: true, force: true }))
    const data = join(directory, 'samsa')
    const overrides = DELETE_SOON.flatMap((one) => ['-o', one])
    const command = ['dev', '--port', '0', '--data', data, ...overrides]
    const node = await startSamsa(command, data, { program })
    this.#stops.push(() => node.stop())
    const { bootstrap } = node
    const workers = await this.#startWorkers((side) =>
      side === 'samsa'
        ? startSamsaWorker(bootstrap, { program, directory })
        : startApacheWorker(bootstrap),
    )
    const { version } = (await (await fetch(workers.apache.url)).json()) as { version: string }
    const loads = {
      samsa: new WorkerLoads('samsa', workers.samsa, bootstrap),
      apache: new WorkerLoads('apache', workers.apache, bootstrap),
    }
    this.#stops.push(() => SIDES.forEach((side) => loads[side].close()))
    const { databases, parts, rows } = this.#plan
    if (parts.some((part) => part !== 'start'))
      for (const kind of databases) await this.#measureDatabase(kind, loads)
    const setup = `Rounds of ${rows.toLocaleString('en-US')} rows. Apache Kafka ${version}`
    return `${markdownTable(this.#rows)}\n\n${setup}; ${await describeSetup()}.`
  }

  stop(): Promise<void> {
    const stopAll = async (): Promise<void> => {
      for (const stop of this.#stops.toReversed()) {
        try {
          await stop()
        } catch (error) {
          progress(`failed to clean up: ${(error as Error).message}`)
        }
      }
    }
    return (this.#stopping ??= stopAll())
  }

  async #startWorkers(
    start: (side: Side) => Promise<RunningWorker>,
  ): Promise<BySide<RunningWorker>> {
    const isMeasured = this.#plan.parts.includes('start')
    if (isMeasured) {
      const firstMs = await measureSides(async (side) => {
        progress(`first start (${side})`)
        const worker = await start(side)
        await worker.stop()
        return worker.readyMs
      })
      this.#rows.push(formatRow('Worker ready, first start, ms', firstMs))
    }
    const workers = await measureSides(async (side) => {
      progress(`start (${side})`)
      const worker = await start(side)
      this.#stops.push(() => worker.kill())
      return worker
    })
    if (!isMeasured) return workers
    await sleep(IDLE_MS)
    const readyMs = mapSides(workers, (worker) => worker.readyMs)
    const megabytes = mapSides(workers, ({ pid }) => residentMegabytesOf(pid))
    this.#rows.push(
      formatRow('Worker ready, restart, ms', readyMs, ['≤', 1000, 'ms']),
      formatRow('Idle memory (RSS), MB', megabytes, ['≤', 100, 'MB']),
    )
    return workers
  }

  async #measureDatabase(kind: DatabaseKind, loads: BySide<WorkerLoads>): Promise<void> {
    const { parts, rows } = this.#plan
    const database = await BenchDatabase.start(kind)
    this.#stops.push(() => database.stop())
    await database.createTable(FULL_TABLE)
    await database.insert(FULL_TABLE, 1, rows)
    if (parts.includes('snapshot')) {
      const name = `${database.title} snapshot`
      const rounds = await this.#runRounds(name, (side) =>
        loads[side].measureSnapshot(database, rows),
      )
      this.#rows.push(...formatRounds(name, rounds, ['≥', 1.5], ['≤', 0.6]))
    }
    if (parts.includes('streaming') || parts.includes('delay'))
      await this.#measureStreams(database, loads)
    if (parts.includes('sink') && kind === 'postgres') {
      const name = `${database.title} sink`
      const { topic } = await loads.samsa.takeSnapshot(database, rows)
      const rounds = await this.#runRounds(name, (side) =>
        loads[side].measureSink(database, topic, rows),
      )
      this.#rows.push(...formatRounds(name, rounds, ['≥', 1]))
    }
    await this.#stops.pop()!()
  }

  /** Only one stream runs at a time, because each connector would read the other's changes from the log too. */
  async #measureStreams(database: BenchDatabase, loads: BySide<WorkerLoads>): Promise<void> {
    const { parts, rows, seconds } = this.#plan
    const name = `${database.title} streaming`
    const results = await measureSides(async (side) => {
      const load = loads[side]
      const stream = await load.startStream(database)
      const rounds = parts.includes('streaming')
        ? await this.#repeat(name, side, () => load.measureBacklog(stream, rows))
        : []
      const delaysMs = parts.includes('delay')
        ? await load.measureDelays(stream, DELAY_WARM_UP_SECONDS + seconds)
        : []
      await load.endStream(stream)
      return { rounds, delaysMs: delaysMs.slice(DELAY_WARM_UP_SECONDS * COMMITS_PER_SECOND) }
    })
    if (parts.includes('streaming')) {
      const rounds = mapSides(results, (result) => result.rounds)
      this.#rows.push(...formatRounds(name, rounds, ['≥', 1.5], ['≤', 0.6]))
    }
    if (parts.includes('delay')) {
      const delaysMs = mapSides(results, (result) => result.delaysMs)
      this.#rows.push(...formatDelays(`${database.title} commit to topic`, delaysMs))
    }
  }

  #runRounds(name: string, measure: (side: Side) => Promise<Round>): Promise<BySide<Round[]>> {
    return measureSides((side) => this.#repeat(name, side, () => measure(side)))
  }

  async #repeat(name: string, side: Side, measure: () => Promise<Round>): Promise<Round[]> {
    let { warmRounds } = this.#plan
    if (side === 'apache' && this.#isCold) {
      // The first load also compiles the code that all loads share: the converter and the producer.
      warmRounds *= 2
      this.#isCold = false
    }
    const rounds: Round[] = []
    for (let index = -warmRounds; index < this.#plan.rounds; index++) {
      const round = await measure()
      if (index >= 0) rounds.push(round)
      const cpu = `${round.cpuUsPerRow.toFixed(1)} µs per row, and ${round.jitUsPerRow.toFixed(1)} for the JVM's JIT`
      const label = `${name} (${side}${index < 0 ? ', warm-up' : ''})`
      progress(`${label}: ${round.rowsPerSecond.toFixed(0)} rows/s, ${cpu}`)
    }
    return rounds
  }
}
