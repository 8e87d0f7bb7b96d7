import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { median } from '../median.ts'
import { describeSetup, markdownTable, writeSection } from '../compare/markdown.ts'
import { createTopic, fill } from './served-topic.ts'
import {
  type BrokerName,
  type DataDirectory,
  formatDirectory,
  StartedBroker,
} from './started-broker.ts'

const USAGE = `usage: pnpm bench starts
Measures the time from process start until all partitions are online, and the memory per idle partition.
Samsa and Apache Kafka run alternately on the same data directory.
  --rounds N          number of rounds (3)
  --gigabytes N       size of the logs that are recovered after a kill (10)
  --partitions N      partitions that are recovered after a kill (100)
  --idle N            partitions for the start after a clean shutdown (2000)
  --folder DIR        directory for temporary data (the system's temporary directory)
  --markdown FILE     write the table between its markers in FILE, or create FILE`

const TOPIC = 'starts'
const BATCH_RECORDS = 16
const RECORD_BYTES = 1000
/** How long to wait after a broker's startup for its background work to finish. */
const SETTLE_MS = 10_000
const SIDES: readonly BrokerName[] = ['apache', 'samsa']

type Figures = Record<BrokerName, number[]>

const none = (): Figures => ({ samsa: [], apache: [] })

/** Startup and log loading times in milliseconds. */
interface StartFigures {
  readonly start: Figures
  readonly load: Figures
}

/** `pnpm bench starts`: compares startup times and the memory per idle partition. */
export async function starts(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      rounds: { type: 'string', default: '3' },
      gigabytes: { type: 'string', default: '10' },
      partitions: { type: 'string', default: '100' },
      idle: { type: 'string', default: '2000' },
      folder: { type: 'string', default: tmpdir() },
      markdown: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const [rounds, gigabytes] = [Number(values.rounds), Number(values.gigabytes)]
  const [partitions, idle] = [Number(values.partitions), Number(values.idle)]
  const folder = mkdtempSync(join(values.folder, 'samsa-starts-'))
  const remove = (): void => rmSync(folder, { recursive: true, force: true })
  process.once('SIGINT', () => process.exit(130))
  process.once('exit', remove)
  try {
    const killed = await afterKills(folder, rounds, gigabytes, partitions)
    const { clean, resident, held } = await measureCleanStarts(folder, rounds, idle)
    const seconds = (ms: number): string => (ms / 1000).toFixed(2)
    const kilobytes = (megabytes: number): string => ((megabytes * 1000) / idle).toFixed(1)
    const rows = [
      ['', 'Apache Kafka', 'Samsa', 'ratio'],
      row(
        `start after a kill, ${gigabytes} GB in ${partitions} partitions, s`,
        killed.start,
        seconds,
      ),
      row('of which loading logs, s', killed.load, seconds),
      row(`start after a clean stop, ${idle} partitions, s`, clean.start, seconds),
      row('of which loading logs, s', clean.load, seconds),
      row('resident memory per idle partition, KB', resident, kilobytes),
      ['heap and buffers per idle partition, KB', '', kilobytes(held), ''],
    ]
    const text = `Medians of ${rounds} rounds. ${await describeSetup()}.\n\n${markdownTable(rows)}`
    process.stdout.write(`${text}\n`)
    if (values.markdown !== undefined) writeSection(values.markdown, 'starts', text)
  } finally {
    remove()
  }
}

/** Measures startup after a kill. There is no recovery point, so Samsa and Apache Kafka must both read all batches. */
async function afterKills(
  folder: string,
  rounds: number,
  gigabytes: number,
  partitions: number,
): Promise<StartFigures> {
  const directory = await formatDirectory(folder)
  const writer = await startWithTopic(directory, partitions)
  const bytesEach = (gigabytes * 1e9) / partitions
  const batchesEach = Math.ceil(bytesEach / (BATCH_RECORDS * RECORD_BYTES))
  await fill(directory.port, TOPIC, partitions, batchesEach, RECORD_BYTES)
  await writer.kill()
  const [start, load] = [none(), none()]
  for (let round = 0; round < rounds; round++) {
    for (const side of round % 2 === 0 ? SIDES : SIDES.toReversed()) {
      rmSync(join(directory.path, 'recovery-point-offset-checkpoint'), { force: true })
      const broker = await StartedBroker.start(side, directory, TOPIC, partitions)
      await broker.kill()
      start[side].push(broker.startMs)
      load[side].push(broker.loadMs)
      reportProgress(`after a kill, ${round + 1}/${rounds}`, side, broker)
    }
  }
  rmSync(directory.path, { recursive: true, force: true })
  return { start, load }
}

interface CleanFigures {
  readonly clean: StartFigures
  /** Additional memory in MB that the idle partitions use. */
  readonly resident: Figures
  readonly held: number
}

/** Measures startup after a clean shutdown, and memory, with `idle` partitions and with one. */
async function measureCleanStarts(
  folder: string,
  rounds: number,
  idle: number,
): Promise<CleanFigures> {
  const [full, small] = [await formatDirectory(folder), await formatDirectory(folder)]
  const writer = await startWithTopic(full, idle)
  await fill(full.port, TOPIC, idle, 1, 10)
  await writer.stop()
  await (await startWithTopic(small, 1)).stop()
  const [start, load, resident] = [none(), none(), none()]
  const held: number[] = []
  for (let round = 0; round < rounds; round++) {
    for (const side of round % 2 === 0 ? SIDES : SIDES.toReversed()) {
      const before = await idleMemory(side, small, 1)
      const after = await idleMemory(side, full, idle)
      start[side].push(after.startMs)
      load[side].push(after.loadMs)
      resident[side].push(after.resident - before.resident)
      if (side === 'samsa') held.push(after.held - before.held)
      reportProgress(`after a stop, ${round + 1}/${rounds}`, side, after)
    }
  }
  return { clean: { start, load }, resident, held: median(held) }
}

interface IdleMemory {
  readonly startMs: number
  readonly loadMs: number
  readonly resident: number
  readonly held: number
}

async function idleMemory(
  side: BrokerName,
  directory: DataDirectory,
  partitions: number,
): Promise<IdleMemory> {
  const broker = await StartedBroker.start(side, directory, TOPIC, partitions)
  await new Promise((resolve) => setTimeout(resolve, SETTLE_MS))
  const resident = broker.residentMegabytes
  const held = side === 'samsa' ? await broker.heldMegabytes() : 0
  await broker.stop()
  const { startMs, loadMs } = broker
  return { startMs, loadMs, resident, held }
}

/** Starts Samsa on a new directory and creates the empty topic. */
async function startWithTopic(
  directory: DataDirectory,
  partitions: number,
): Promise<StartedBroker> {
  const broker = await StartedBroker.start('samsa', directory, TOPIC, 0)
  await createTopic(directory.port, TOPIC, partitions)
  return broker
}

function row(what: string, figures: Figures, show: (value: number) => string): string[] {
  const [theirs, ours] = [median(figures.apache), median(figures.samsa)]
  return [what, show(theirs), show(ours), (ours / theirs).toFixed(2)]
}

function reportProgress(
  what: string,
  side: BrokerName,
  { startMs, loadMs }: Pick<StartedBroker, 'startMs' | 'loadMs'>,
): void {
  process.stderr.write(
    `${what}: ${side} ${Math.round(startMs)} ms, of which ${loadMs} ms loading logs\n`,
  )
}
