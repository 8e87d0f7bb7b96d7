import { parseArgs } from 'node:util'
import { type Admin, allOf, valueOf } from '@samsa/client'
import { eventually } from '@samsa/test/eventually'
import { spawnExporter } from '@samsa/test/exporter-process'
import type { ServiceProcess } from '@samsa/test/service-process'
import { newProducer, OPERATION_MS_MAX, withAdmin } from '../cluster/clients.ts'
import { type BenchCluster, startSamsaCluster, withCleanUp } from '../cluster/clusters.ts'
import { describeSetup } from '../compare/markdown.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import { median } from '../median.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { cpuSecondsOf, cpuSecondsOfAll, residentMegabytesOf } from '../saturate/process-stats.ts'

const USAGE = `usage: pnpm bench exporter
Measures the scrapes of samsa exporter on a three-node cluster. Every group lags in all 10 partitions of one topic.
  --partitions N   partitions in the cluster (10000)
  --groups N       consumer groups (5000)
  --scrapes N      scrapes after the first (10)`

const TOPIC_PARTITIONS = 10
const RECORDS_PER_PARTITION = 3
const GOAL_MS = 2000
/** The number of topics that are created or written to, or of groups that commit, at a time. */
const STEP = 100

interface Measured {
  readonly wallMs: number
  readonly exporterCpuMs: number
  readonly brokersCpuMs: number
  readonly text: string
}

/** `pnpm bench exporter`: prints the time and CPU cost of a scrape. */
export async function measureExporter(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      partitions: { type: 'string', default: '10000' },
      groups: { type: 'string', default: '5000' },
      scrapes: { type: 'string', default: '10' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const partitions = parseNumberOption('--partitions', values.partitions, TOPIC_PARTITIONS)
  const groups = parseNumberOption('--groups', values.groups, 1)
  const scrapes = parseNumberOption('--scrapes', values.scrapes, 1)
  const topics = Array.from(
    { length: partitions / TOPIC_PARTITIONS },
    (_, index) => `topic-${index}`,
  )
  await withCleanUp(async (clusters) => {
    const cluster = await startSamsaCluster()
    clusters.push(cluster)
    progress(`creating ${partitions} partitions and ${groups} groups`)
    await withAdmin(cluster.bootstrap, async (admin) => {
      await createTopics(admin, cluster.bootstrap, topics)
      await createGroups(admin, topics, groups)
    })
    const { entry } = await samsaProgram()
    await using exporter = await spawnExporter([`--kafka.server=${cluster.bootstrap}`], entry)
    const all: Measured[] = []
    while (all.length <= scrapes) all.push(await measureScrape(exporter, cluster, groups))
    process.stdout.write(
      `${formatResults(all, residentMegabytesOf(exporter.pid))}\n\n${await describeSetup()}.\n`,
    )
  })
}

async function createTopics(
  admin: Admin,
  bootstrap: string,
  topics: readonly string[],
): Promise<void> {
  await using producer = newProducer(bootstrap)
  for (let first = 0; first < topics.length; first += STEP) {
    const names = topics.slice(first, first + STEP)
    allOf(
      await admin.createTopics(
        names.map((name) => ({ name, partitions: TOPIC_PARTITIONS, replicationFactor: 1 })),
      ),
    )
    const areKnown = async (): Promise<true | undefined> =>
      [...(await admin.describeTopics(names)).values()].every(({ ok }) => ok) || undefined
    await eventually('the topics exist', areKnown, OPERATION_MS_MAX)
    // Old records make the exporter look up their timestamps, which is its most expensive case.
    const records = names.flatMap((topic) =>
      Array.from({ length: TOPIC_PARTITIONS * RECORDS_PER_PARTITION }, (_, index) => ({
        topic,
        partition: index % TOPIC_PARTITIONS,
        timestamp: Date.now() - 3_600_000 + index * 60_000,
        value: 'value',
      })),
    )
    await producer.sendAll(records)
  }
}

async function createGroups(admin: Admin, topics: readonly string[], count: number): Promise<void> {
  const commit = async (group: number): Promise<void> => {
    const topic = topics[group % topics.length]!
    const offsets = Array.from({ length: TOPIC_PARTITIONS }, (_, partition) => ({
      topic,
      partition,
      offset: 1,
    }))
    for (const outcome of await admin.alterGroupOffsets(`group-${group}`, offsets)) valueOf(outcome)
  }
  for (let first = 0; first < count; first += STEP) {
    await Promise.all(
      Array.from({ length: Math.min(STEP, count - first) }, (_, index) => commit(first + index)),
    )
  }
}

/** Throws if the page is incomplete, because such a scrape would be faster than a real one. */
async function measureScrape(
  exporter: ServiceProcess,
  cluster: BenchCluster,
  groups: number,
): Promise<Measured> {
  const [exporterBefore, brokersBefore] = [
    cpuSecondsOf(exporter.pid),
    cpuSecondsOfAll(cluster.pids()),
  ]
  const fromMs = performance.now()
  const text = await exporter.scrape()
  const measured = {
    wallMs: performance.now() - fromMs,
    exporterCpuMs: (cpuSecondsOf(exporter.pid) - exporterBefore) * 1000,
    brokersCpuMs: (cpuSecondsOfAll(cluster.pids()) - brokersBefore) * 1000,
    text,
  }
  const lags = text.match(/^kafka_consumergroup_lag\{.* 2$/gm)?.length ?? 0
  if (lags !== groups * TOPIC_PARTITIONS || /^samsa_exporter_stale_\w+ [^0]/m.test(text)) {
    throw new Error(
      `an incomplete scrape, with ${lags} of ${groups * TOPIC_PARTITIONS} lags:\n${exporter.output}`,
    )
  }
  return measured
}

function formatResults(all: readonly Measured[], residentMegabytes: number): string {
  const row = (title: string, read: (measured: Measured) => number, goal: string = ''): string => {
    const [first = 0, ...later] = all.map(read)
    const cells = [first, median(later), Math.max(...later)].map((ms) => `${Math.round(ms)} ms`)
    return `| ${[title, ...cells, goal].join(' | ')} |`
  }
  const { text } = all.at(-1)!
  return [
    '| Measurement | First scrape | Later, median | Later, maximum | Goal |',
    '| --- | --- | --- | --- | --- |',
    row('Scrape time', ({ wallMs }) => wallMs, `≤ ${GOAL_MS} ms`),
    row("Exporter's CPU time", ({ exporterCpuMs }) => exporterCpuMs),
    row("Brokers' CPU time", ({ brokersCpuMs }) => brokersCpuMs),
    '',
    `A page has ${text.match(/^[a-z]/gm)?.length} series in ${(text.length / 1e6).toFixed(1)} MB. ` +
      `The exporter uses ${Math.round(residentMegabytes)} MB of memory.`,
  ].join('\n')
}
