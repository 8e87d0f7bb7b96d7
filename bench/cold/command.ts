import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { loneNodeConfig } from '@samsa/broker'
import { formatStorage } from '@samsa/broker/server'
import { freePortPair } from '@samsa/test/free-ports'
import { median } from '../median.ts'
import { describeSetup, markdownTable, writeSection } from '../compare/markdown.ts'
import { createTopic, fill } from '../starts/served-topic.ts'
import { type BrokerName, type DataDirectory, StartedBroker } from '../starts/started-broker.ts'
import { readAll } from './cold-reader.ts'

const USAGE = `usage: pnpm bench cold
One consumer reads a whole topic, first with a cold page cache and then with a warm one. Samsa and
Apache Kafka run alternately on the same data directory.
  --rounds N          number of rounds (3)
  --gigabytes N       size of the topic (2)
  --partitions N      number of partitions (4)
  --folder DIR        directory for temporary data (the system's temporary directory)
  --markdown FILE     write the table between its markers in FILE, or create FILE`

const TOPIC = 'cold'
const BATCH_RECORDS = 16
const RECORD_BYTES = 1000
const SIDES: readonly BrokerName[] = ['apache', 'samsa']

/** Throughput of each broker in MB/s, one value per round. */
type Figures = Record<BrokerName, number[]>

/** `pnpm bench cold`: compares read throughput with a cold and a warm page cache. */
export async function cold(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      rounds: { type: 'string', default: '3' },
      gigabytes: { type: 'string', default: '2' },
      partitions: { type: 'string', default: '4' },
      folder: { type: 'string', default: tmpdir() },
      markdown: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const [rounds, partitions] = [Number(values.rounds), Number(values.partitions)]
  const bytesEach = (Number(values.gigabytes) * 1e9) / partitions
  const batchesEach = Math.ceil(bytesEach / (BATCH_RECORDS * RECORD_BYTES))
  const folder = mkdtempSync(join(values.folder, 'samsa-cold-'))
  const remove = (): void => rmSync(folder, { recursive: true, force: true })
  process.once('SIGINT', () => process.exit(130))
  process.once('exit', remove)
  const [first, again]: [Figures, Figures] = [
    { samsa: [], apache: [] },
    { samsa: [], apache: [] },
  ]
  const directory = await write(folder, partitions, batchesEach)
  const ends = Array.from({ length: partitions }, () => batchesEach * BATCH_RECORDS)
  for (let round = 0; round < rounds; round++) {
    for (const side of round % 2 === 0 ? SIDES : SIDES.toReversed()) {
      const broker = await StartedBroker.start(side, directory, TOPIC, partitions)
      try {
        dropFromCache(directory.path)
        first[side].push(await rateOf(() => readAll(directory.port, TOPIC, ends)))
        again[side].push(await rateOf(() => readAll(directory.port, TOPIC, ends)))
      } finally {
        await broker.stop()
      }
      const [cold, warm] = [first, again].map((it) => Math.round(it[side].at(-1)!))
      process.stderr.write(`${round + 1}/${rounds}: ${side} cold ${cold} MB/s, warm ${warm} MB/s\n`)
    }
  }
  remove()
  const rows = [
    ['one consumer, MB/s', 'Apache Kafka', 'Samsa', 'ratio'],
    row('cold, from disk', first),
    row('warm, from the page cache', again),
  ]
  const what = `${values.gigabytes} GB in ${partitions} partitions`
  const text = `${what}, medians of ${rounds} rounds. ${await describeSetup()}.\n\n${markdownTable(rows)}`
  process.stdout.write(`${text}\n`)
  if (values.markdown !== undefined) writeSection(values.markdown, 'cold', text)
}

/**
 * Creates a data directory that contains the benchmark topic and its records, using a Samsa broker that is then
 * shut down cleanly.
 */
async function write(
  folder: string,
  partitions: number,
  batchesEach: number,
): Promise<DataDirectory> {
  const path = join(folder, 'data')
  mkdirSync(path)
  await formatStorage({ config: loneNodeConfig({ logDir: path }) })
  const directory = { path, port: await freePortPair() }
  const writer = await StartedBroker.start('samsa', directory, TOPIC, 0)
  await createTopic(directory.port, TOPIC, partitions)
  await fill(directory.port, TOPIC, partitions, batchesEach, RECORD_BYTES)
  await writer.stop()
  return directory
}

/** Evicts the topic's segments from the page cache. Syncs them first, because dirty pages cannot be evicted. */
function dropFromCache(path: string): void {
  for (const partition of readdirSync(path).filter((name) => name.startsWith(`${TOPIC}-`))) {
    for (const name of readdirSync(join(path, partition)).filter((it) => it.endsWith('.log'))) {
      const file = join(path, partition, name)
      execFileSync('sync', [file])
      execFileSync('dd', [`if=${file}`, 'iflag=nocache', 'count=0', 'status=none'])
    }
  }
}

async function rateOf(read: () => Promise<number>): Promise<number> {
  const startMs = performance.now()
  const bytes = await read()
  return bytes / 1000 / (performance.now() - startMs)
}

function row(what: string, { apache, samsa }: Figures): string[] {
  const [theirs, ours] = [median(apache), median(samsa)]
  return [what, theirs.toFixed(0), ours.toFixed(0), (ours / theirs).toFixed(2)]
}
