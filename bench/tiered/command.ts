import { parseArgs } from 'node:util'
import { withCleanUp } from '../cluster/clusters.ts'
import { describeSetup, markdownRow, markdownTable } from '../compare/markdown.ts'
import type { Row } from '../connect/rows.ts'
import { checkFreeSpace, checkRoomForRound } from '../loads/rounds.ts'
import { parseWarmUpLimits } from '../loads/warm-up.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { RECORD_HELP, recordTable } from '../record.ts'
import { measureConsumer } from './consume.ts'
import { measureJoin } from './join.ts'
import type { TieredPlan } from './plan.ts'
import { measureCopying, measureSaturation } from './produce.ts'
import { measureReaders } from './readers.ts'
import { createRemoteTopic } from './remote-topic.ts'
import { type Removable, startNode, STORE_NAMES } from './stores.ts'

const PARTS: readonly string[] = ['produce', 'copy', 'readers', 'consume', 'join']
const HEAD: Row = ['Measurement', 'With tiered storage', 'Baseline', 'Ratio', 'Target']

const USAGE = `usage: pnpm bench tiered [${PARTS.join('] [')}]
Measures tiered storage with a folder and with local S3 servers, which share the cores and the disk. Needs curl.
The store S3 is SeaweedFS, to which Samsa must send MD5. MinIO takes CRC-32, as Amazon S3 does.
  produce    the highest throughput while segments are uploaded, against a node without tiered storage
  copy       produce latency at a fixed rate against such a node, and the CPU time of copying
  readers    many consumers of different remote records, and the broker's memory
  consume    one consumer of remote records, against curl for S3 and against Apache Kafka for a folder
  join       time until an empty broker is in the ISR, against the same topic before it was tiered to a folder

  --store NAME          measure only folder, S3 or MinIO
  --rounds N            number of rounds (3)
  --seconds N           measured time in each round of produce; copy takes twice and consume half of it (4)
  --warm-seconds N      shortest warm-up of a broker for consume; 0 also skips that for produce and copy (3)
  --warm-seconds-max N  longest warm-up, if the rate keeps rising (24)
  --rate N              MB/s of the load for copy (40)
  --segment-mib N       segment size for produce and copy (16)
  --roll-together       let all partitions roll at once, instead of one after the other
  --read-gigabytes N    remote data for readers and consume; it must exceed the broker's cache (1)
  --partitions N        partitions of that data (1)
  --readers N           number of readers (100)
  --no-apache           do not start Apache Kafka
  --gigabytes N         size of the topic for join, which needs twice as much free disk space (20)
  --profile DIR         Samsa writes one .cpuprofile per thread to DIR on shutdown
  --record              ${RECORD_HELP}`

/** `pnpm bench tiered`: prints each part's rows as progress, and one table at the end. */
export async function measureTiered(args: readonly string[]): Promise<void> {
  const { positionals, values } = parseOptions(args)
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const parts = new Set(positionals.length === 0 ? PARTS : positionals)
  const plan = buildPlan(values)
  if (plan.stores.length === 0 || positionals.some((name) => !PARTS.includes(name)))
    throw new Error(USAGE)
  if (values.record && (parts.size < PARTS.length || values.store || !plan.comparesApache))
    throw new Error('--record needs every part, every store and Apache Kafka')
  if (parts.has('produce')) checkRoomForRound(2 * plan.seconds)
  if (parts.has('join')) checkFreeSpace(2.1 * plan.joinBytes, '--gigabytes')
  const rows = [HEAD]
  const add = (more: readonly Row[]): void => {
    rows.push(...more)
    progress(more.map(markdownRow).join('\n'))
  }
  if (parts.has('produce')) add(await measureSaturation(plan))
  if (parts.has('copy')) add(await measureCopying(plan))
  for (const store of parts.has('readers') || parts.has('consume') ? plan.stores : []) {
    await withCleanUp<Removable>(async (started) => {
      const node = await startNode(store, plan.profileDirectory)
      started.push(node)
      const topic = await createRemoteTopic(node.broker, plan)
      if (parts.has('readers'))
        add(await measureReaders(`${plan.readers} readers, ${store}`, node, topic, plan))
      if (parts.has('consume')) add(await measureConsumer(node, topic, plan, started))
    })
  }
  if (parts.has('join')) add(await measureJoin(plan))
  process.stdout.write(`${markdownTable(rows)}\n\n${await describeSetup()}.\n`)
  if (values.record) await recordTable('tiered', rows)
}

function parseOptions(args: readonly string[]) {
  return parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      store: { type: 'string' },
      rounds: { type: 'string', default: '3' },
      seconds: { type: 'string', default: '4' },
      'warm-seconds': { type: 'string', default: '3' },
      'warm-seconds-max': { type: 'string', default: '24' },
      rate: { type: 'string', default: '40' },
      'segment-mib': { type: 'string', default: '16' },
      'roll-together': { type: 'boolean', default: false },
      'read-gigabytes': { type: 'string', default: '1' },
      partitions: { type: 'string', default: '1' },
      readers: { type: 'string', default: '100' },
      'no-apache': { type: 'boolean', default: false },
      gigabytes: { type: 'string', default: '20' },
      profile: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
}

function buildPlan(values: ReturnType<typeof parseOptions>['values']): TieredPlan {
  const store = values.store?.toLowerCase()
  return {
    stores: STORE_NAMES.filter((name) => store === undefined || store === name.toLowerCase()),
    rounds: parseNumberOption('--rounds', values.rounds, 1),
    seconds: parseNumberOption('--seconds', values.seconds, 1),
    warmUp: parseWarmUpLimits(values, 1),
    produceBytesPerSecond: 1e6 * parseNumberOption('--rate', values.rate, 1),
    segmentBytes: 2 ** 20 * parseNumberOption('--segment-mib', values['segment-mib'], 1),
    rollsTogether: values['roll-together'],
    readBytes: 1e9 * parseNumberOption('--read-gigabytes', values['read-gigabytes'], 0.2),
    readPartitions: parseNumberOption('--partitions', values.partitions, 1),
    readers: parseNumberOption('--readers', values.readers, 1),
    joinBytes: 1e9 * parseNumberOption('--gigabytes', values.gigabytes, 0.2),
    comparesApache: !values['no-apache'],
    profileDirectory: values.profile,
  }
}
