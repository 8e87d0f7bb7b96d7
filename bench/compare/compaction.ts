import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { codecOfName } from '@samsa/protocol'
import { type BrokerName, type Cleaning, waitForCleanings, withNode } from './cleaning-broker.ts'
import { copyDirectory, fillDirectory } from './compacted-directory.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import { describeSetup, markdownTable, writeSection } from './markdown.ts'

const USAGE = `usage: pnpm bench compaction
  --partitions N     partitions, cleaned one at a time; the first is a warm-up (3)
  --megabytes N      size of each partition (1024)
  --keys N           distinct keys per partition, chosen at random (1000000)
  --value-bytes N    size of each record's value (100)
  --codec NAME       none, gzip, snappy, lz4 or zstd (none)
  --port N           first of two consecutive free ports (19392)
  --samsa-only       do not measure Apache Kafka
  --markdown FILE    write the table between its markers in FILE, or create FILE`

const TOPIC = 'compacted'

/** `pnpm bench compaction`: compares the log cleaners' read throughput on identical files. */
export async function compareCompaction(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      partitions: { type: 'string', default: '3' },
      megabytes: { type: 'string', default: '1024' },
      keys: { type: 'string', default: '1000000' },
      'value-bytes': { type: 'string', default: '100' },
      codec: { type: 'string', default: 'none' },
      port: { type: 'string', default: '19392' },
      markdown: { type: 'string' },
      'samsa-only': { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const codec = codecOfName(values.codec)
  if (codec === undefined) throw new Error(`unknown compression codec: ${values.codec}`)
  const partitions = Number(values.partitions)
  const port = Number(values.port)
  const folder = mkdtempSync(join(tmpdir(), 'samsa-compaction-'))
  try {
    const filled = join(folder, 'filled')
    await createTopic(filled, port, partitions)
    progress(`writing ${partitions} × ${values.megabytes} MB`)
    await fillDirectory(filled, {
      topic: TOPIC,
      partitions,
      bytes: Number(values.megabytes) * 1_048_576,
      keys: Number(values.keys),
      valueBytes: Number(values['value-bytes']),
      codec,
    })
    const results = new Map<BrokerName, readonly Cleaning[]>()
    const names: readonly BrokerName[] = values['samsa-only']
      ? ['Samsa']
      : ['Apache Kafka', 'Samsa']
    for (const name of names) {
      const directory = join(folder, name.replace(' ', '-'))
      await copyDirectory(filled, directory)
      results.set(name, await cleanAll(name, directory, port, partitions))
      rmSync(directory, { recursive: true })
    }
    const { megabytes, keys, 'value-bytes': valueBytes } = values
    const what = `${megabytes} MB, ${keys} keys, values of ${valueBytes} bytes, codec ${values.codec}`
    const text = `${what}. ${await describeSetup()}.\n\n${tableOf(results)}`
    process.stdout.write(`${text}\n`)
    if (values.markdown !== undefined) writeSection(values.markdown, 'compaction', text)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

async function createTopic(directory: string, port: number, partitions: number): Promise<void> {
  const overrides = ['log.cleaner.enable=false']
  await withNode({ name: 'Samsa', directory, port, overrides }, async () => {
    const topics = await BenchTopics.openOnceStarted({ host: '127.0.0.1', port })
    await topics.create(TOPIC, partitions, {
      'cleanup.policy': 'compact',
      'segment.bytes': '104857600',
      'min.cleanable.dirty.ratio': '0.01',
    })
    topics.close()
  })
}

function cleanAll(
  name: BrokerName,
  directory: string,
  port: number,
  partitions: number,
): Promise<readonly Cleaning[]> {
  const overrides = ['log.cleaner.backoff.ms=1000']
  return withNode({ name, directory, port, overrides }, async (lines) => {
    const cleanings = await waitForCleanings(lines, TOPIC, partitions)
    for (const { partition, megabytes, seconds } of cleanings) {
      progress(`${name}: ${partition}, ${(megabytes / seconds).toFixed(0)} MB/s`)
    }
    return cleanings
  })
}

/**
 * Returns the log cleaner's throughput in MB/s. If there are several cleanings, the first is left out as JIT
 * warm-up.
 */
function rateOf(cleanings: readonly Cleaning[]): number {
  const warm = cleanings.length > 1 ? cleanings.slice(1) : cleanings
  const sum = (of: (cleaning: Cleaning) => number): number =>
    warm.reduce((total, cleaning) => total + of(cleaning), 0)
  return sum(({ megabytes }) => megabytes) / sum(({ seconds }) => seconds)
}

function tableOf(results: ReadonlyMap<BrokerName, readonly Cleaning[]>): string {
  const apache = results.get('Apache Kafka')
  const rows = [['', 'MB/s, first', 'MB/s, warm', 'ratio']]
  for (const [name, cleanings] of results) {
    const first = cleanings[0]!
    const ratio = apache === undefined ? '' : (rateOf(cleanings) / rateOf(apache)).toFixed(2)
    const firstRate = (first.megabytes / first.seconds).toFixed(0)
    rows.push([name, firstRate, rateOf(cleanings).toFixed(0), ratio])
  }
  return markdownTable(rows)
}

function progress(text: string): void {
  process.stderr.write(`${text}\n`)
}
