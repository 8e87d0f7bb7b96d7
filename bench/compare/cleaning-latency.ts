import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as after } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { CODEC_NONE } from '@samsa/protocol'
import { median } from '../median.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import { whenServing } from '../starts/served-topic.ts'
import { type BrokerName, type Cleaning, cleanings, withNode } from './cleaning-broker.ts'
import { copyDirectory, fillDirectory } from './compacted-directory.ts'
import { machineText, markdownTable, writeSection } from './markdown.ts'
import { type Arrival, SteadyFlow } from './steady-flow.ts'

const USAGE = `usage: pnpm bench cleaning-latency   (Apache Kafka beside it: SAMSA_PEERS_KIT)
How long records take from a producer to a consumer while the log cleaner works, and while it does not.
  --rounds N         quiet and cleaning, brokers in turns, after one to warm up (3)
  --megabytes N      cleaned in each round (512)
  --quiet-seconds N  in each round (5)
  --port N           and the next three have to be free (19492)
  --folder DIR       where the data goes meanwhile (the system's temporary folder)
  --markdown FILE    where the table goes: between its markers, or as a new file`

const FLOW = 'flow'
const KEYS = 500_000
const VALUE_BYTES = 100
const RATIO = 'min.cleanable.dirty.ratio'

/** One round on one broker. */
interface Round {
  readonly quiet: readonly Arrival[]
  readonly cleaning: readonly Arrival[]
  readonly megabytesPerSecond: number
}

/** A broker that runs, with a topic for each round that it does not clean until it is told to. */
interface Side {
  readonly name: BrokerName
  readonly topics: BenchTopics
  readonly flow: SteadyFlow
  readonly nextCleaning: () => Promise<Cleaning>
  readonly rounds: Round[]
}

/** `pnpm bench cleaning-latency`. */
export async function compareCleaningLatency(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      rounds: { type: 'string', default: '3' },
      megabytes: { type: 'string', default: '512' },
      'quiet-seconds': { type: 'string', default: '5' },
      port: { type: 'string', default: '19492' },
      folder: { type: 'string', default: tmpdir() },
      markdown: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const [rounds, port] = [Number(values.rounds), Number(values.port)]
  const quietMs = Number(values['quiet-seconds']) * 1000
  const names: readonly BrokerName[] =
    process.env['SAMSA_PEERS_KIT'] === undefined ? ['Samsa'] : ['Apache Kafka', 'Samsa']
  const folder = mkdtempSync(join(values.folder, 'samsa-cleaning-latency-'))
  try {
    const filled = join(folder, 'filled')
    await fill(filled, port, rounds + 1, Number(values.megabytes) * 1_048_576)
    for (const name of names) await copyDirectory(filled, directoryOf(folder, name))
    rmSync(filled, { recursive: true })
    progress('starting')
    const sides = await withSides(folder, names, port, async (started) => {
      for (let round = 0; round <= rounds; round++) {
        for (const side of round % 2 === 0 ? started : started.toReversed()) {
          side.rounds.push(await runRound(side, round, quietMs))
        }
      }
      return started
    })
    const what = `Medians of ${rounds} rounds, ${values.megabytes} MB cleaned in each`
    const text = `${what}. ${machineText()}.\n\n${tableOf(sides)}`
    process.stdout.write(`${text}\n`)
    if (values.markdown !== undefined) writeSection(values.markdown, 'cleaning-latency', text)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

const topicOf = (round: number): string => `compacted-${round}`
const directoryOf = (folder: string, name: BrokerName): string =>
  join(folder, name.replace(' ', '-'))

async function fill(directory: string, port: number, count: number, bytes: number): Promise<void> {
  progress(`writing ${count} × ${Math.round(bytes / 1_048_576)} MB`)
  const names = Array.from({ length: count }, (_, round) => topicOf(round))
  await withNode({ name: 'Samsa', directory, port, overrides: [] }, async () => {
    const topics = await BenchTopics.openOnceStarted({ host: '127.0.0.1', port })
    const configs = { 'cleanup.policy': 'compact', 'segment.bytes': '104857600', [RATIO]: '1' }
    for (const name of names) await topics.create(name, 1, configs)
    await topics.create(FLOW, 1)
    topics.close()
  })
  const records = { partitions: 1, bytes, keys: KEYS, valueBytes: VALUE_BYTES, codec: CODEC_NONE }
  for (const topic of names) await fillDirectory(directory, { topic, ...records })
}

/** Starts them one inside the other, and has them all end after `use`. */
async function withSides<Result>(
  folder: string,
  [name, ...others]: readonly BrokerName[],
  port: number,
  use: (sides: readonly Side[]) => Promise<Result>,
): Promise<Result> {
  if (name === undefined) return use([])
  const overrides = ['log.cleaner.backoff.ms=100']
  const node = { name, directory: directoryOf(folder, name), port, overrides }
  return withNode(node, async (lines) => {
    const nextCleaning = readAhead(cleanings(lines))
    const topics = await BenchTopics.openOnceStarted({ host: '127.0.0.1', port })
    await whenServing(port, FLOW, 1, () => true)
    const flow = await SteadyFlow.open(port, FLOW)
    const side: Side = { name, topics, flow, nextCleaning, rounds: [] }
    try {
      return await withSides(folder, others, port + 2, (sides) => use([side, ...sides]))
    } finally {
      flow.close()
      topics.close()
    }
  })
}

/** A broker whose log nobody reads stands still once the pipe is full. */
function readAhead(told: AsyncIterator<Cleaning, never>): () => Promise<Cleaning> {
  const read = (): Promise<Cleaning> => {
    const next = told.next().then(({ value }) => value)
    // At the end it ends; whoever waits for one is told.
    next.catch(() => undefined)
    return next
  }
  let next = read()
  return async () => {
    const cleaning = await next
    next = read()
    return cleaning
  }
}

/** The same flow goes on from before the cleaning until after it; what was sent during it counts. */
async function runRound(side: Side, round: number, quietMs: number): Promise<Round> {
  const { topics, flow, nextCleaning } = side
  // What the round before has written would else be written back now.
  execFileSync('sync')
  const { arrivals: quiet } = await flow.while(() => after(quietMs))
  const { result, arrivals } = await flow.while(async () => {
    await topics.configure(topicOf(round), RATIO, '0.01')
    const cleaning = await nextCleaning()
    return { ...cleaning, endedMs: performance.now() }
  })
  if (result.partition !== `${topicOf(round)}-0`) throw new Error(`${result.partition} was cleaned`)
  const startedMs = result.endedMs - result.seconds * 1000
  const cleaning = arrivals.filter(({ sentMs }) => sentMs >= startedMs && sentMs < result.endedMs)
  const megabytesPerSecond = result.megabytes / result.seconds
  const [before, during] = [quiet, cleaning].map((all) => quantile(all, 0.99).toFixed(2))
  const rate = `${megabytesPerSecond.toFixed(0)} MB/s cleaned`
  progress(`${round}  ${side.name}: p99 ${before} ms, ${during} ms of ${cleaning.length}, ${rate}`)
  return { quiet, cleaning, megabytesPerSecond }
}

function quantile(arrivals: readonly Arrival[], fraction: number): number {
  const sorted = arrivals.map(({ tookMs }) => tookMs).toSorted((one, other) => one - other)
  return sorted[Math.floor(fraction * (sorted.length - 1))] ?? Number.NaN
}

function tableOf(sides: readonly Side[]): string {
  const head = ['from producer to consumer, ms', 'quiet', 'while cleaning', 'ratio']
  const rows = sides.flatMap(({ name, rounds }) => {
    const warm = rounds.slice(1)
    return [0.5, 0.99, 0.999].map((fraction) => {
      const [quiet, cleaning] = [
        median(warm.map((round) => quantile(round.quiet, fraction))),
        median(warm.map((round) => quantile(round.cleaning, fraction))),
      ]
      const figures = [quiet.toFixed(2), cleaning.toFixed(2), (cleaning / quiet).toFixed(2)]
      return [`${name}, p${fraction * 100}`, ...figures]
    })
  })
  return markdownTable([head, ...rows])
}

function progress(text: string): void {
  process.stderr.write(`${text}\n`)
}
