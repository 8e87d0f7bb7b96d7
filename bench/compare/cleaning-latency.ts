import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as after } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { CODEC_NONE } from '@samsa/protocol'
import { median } from '../median.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import { waitUntilServing } from '../starts/served-topic.ts'
import { type BrokerName, type Cleaning, parseCleanings, withNode } from './cleaning-broker.ts'
import { copyDirectory, fillDirectory } from './compacted-directory.ts'
import { describeSetup, markdownTable, writeSection } from './markdown.ts'
import { type Arrival, SteadyFlow } from './steady-flow.ts'

const USAGE = `usage: pnpm bench cleaning-latency
Measures end-to-end latency from producer to consumer while the log cleaner is running and while it is idle.
  --rounds N         rounds after one warm-up round, alternating between the brokers (3)
  --megabytes N      data cleaned in each round (512)
  --quiet-seconds N  measured time without cleaning in each round (5)
  --port N           first of four consecutive free ports (19492)
  --folder DIR       directory for temporary data (the system's temporary directory)
  --samsa-only       do not measure Apache Kafka
  --markdown FILE    write the table between its markers in FILE, or create FILE`

const FLOW = 'flow'
const KEYS = 500_000
const VALUE_BYTES = 100
const RATIO = 'min.cleanable.dirty.ratio'

/** Results of one benchmark round on one broker. */
interface Round {
  readonly quiet: readonly Arrival[]
  readonly cleaning: readonly Arrival[]
  readonly megabytesPerSecond: number
}

/**
 * A running broker with one compacted topic per benchmark round. The round starts compaction by lowering its
 * topic's `min.cleanable.dirty.ratio`.
 */
interface Side {
  readonly name: BrokerName
  readonly topics: BenchTopics
  readonly flow: SteadyFlow
  readonly nextCleaning: () => Promise<Cleaning>
  readonly rounds: Round[]
}

/** `pnpm bench cleaning-latency`: measures the effect of the log cleaner on end-to-end latency. */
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
      'samsa-only': { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const [rounds, port] = [Number(values.rounds), Number(values.port)]
  const quietMs = Number(values['quiet-seconds']) * 1000
  const names: readonly BrokerName[] = values['samsa-only'] ? ['Samsa'] : ['Apache Kafka', 'Samsa']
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
    const text = `${what}. ${await describeSetup()}.\n\n${tableOf(sides)}`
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

/** Starts the brokers one after another, runs the callback, then stops them all. */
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
    const nextCleaning = readAhead(parseCleanings(lines))
    const topics = await BenchTopics.openOnceStarted({ host: '127.0.0.1', port })
    await waitUntilServing(port, FLOW, 1, () => true)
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

/** Keeps reading the broker's log output in the background, because a broker blocks once the pipe is full. */
function readAhead(cleaningIterator: AsyncIterator<Cleaning, never>): () => Promise<Cleaning> {
  const read = (): Promise<Cleaning> => {
    const next = cleaningIterator.next().then(({ value }) => value)
    // Avoid an unhandled rejection when the broker exits. A caller that awaits this promise still gets the error.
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

/**
 * Measures latency without and with log cleaning. For the latter, the producer starts before the cleaner run and
 * stops after it, and only records sent during the run count.
 */
async function runRound(side: Side, round: number, quietMs: number): Promise<Round> {
  const { topics, flow, nextCleaning } = side
  // Flush the previous round's dirty pages, so that their writeback does not disturb this round.
  execFileSync('sync')
  const { arrivals: quiet } = await flow.while(() => after(quietMs))
  const { result, arrivals } = await flow.while(async () => {
    await topics.configure(topicOf(round), RATIO, '0.01')
    const cleaning = await nextCleaning()
    return { ...cleaning, endedMs: performance.now() }
  })
  if (result.partition !== `${topicOf(round)}-0`)
    throw new Error(`the cleaner cleaned an unexpected partition: ${result.partition}`)
  const startedMs = result.endedMs - result.seconds * 1000
  const cleaning = arrivals.filter(({ sentMs }) => sentMs >= startedMs && sentMs < result.endedMs)
  const megabytesPerSecond = result.megabytes / result.seconds
  const [before, during] = [quiet, cleaning].map((all) => quantile(all, 0.99).toFixed(2))
  const rate = `${megabytesPerSecond.toFixed(0)} MB/s cleaned`
  progress(
    `${round}  ${side.name}: p99 ${before} ms quiet, ${during} ms while cleaning (${cleaning.length} records), ${rate}`,
  )
  return { quiet, cleaning, megabytesPerSecond }
}

function quantile(arrivals: readonly Arrival[], fraction: number): number {
  const sorted = arrivals.map(({ tookMs }) => tookMs).toSorted((one, other) => one - other)
  return sorted[Math.floor(fraction * (sorted.length - 1))] ?? Number.NaN
}

function tableOf(sides: readonly Side[]): string {
  const head = ['end-to-end latency, ms', 'quiet', 'while cleaning', 'ratio']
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
