/**
 * `pnpm suite chaos-soak [--minutes N] [--launcher FILE]`: runs light mixed traffic on three nodes and prints their
 * resident memory. Every kind of traffic must keep working. In a run of two hours or more, no node may grow in the second
 * half. `--launcher` runs an installed `samsa` instead of the workspace's.
 */
import { randomBytes } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import kafkajs, { type Message, type Producer, type ProducerRecord } from 'kafkajs'
import type { ClusterProcesses } from '../support/cluster-processes.ts'
import { duration, parseCommandLine, print, text } from '../support/command-line.ts'
import { freePorts } from '../support/free-ports.ts'
import { residentBytesOf } from './load/process-figures.ts'
import { runCampaign } from './support/cluster-campaign.ts'

const ROWS = 24
const SAMPLES_PER_ROW = 15
const JUDGED_MINUTES_MIN = 120
const GROWTH_MB_PER_HOUR_MAX = 5
const FAILED_SHARE_MAX = 0.05

type Activity = readonly [name: string, pauseMs: number, step: (round: number) => Promise<unknown>]

const createMessages = (length: number, sizeBytes: number): Message[] =>
  Array.from({ length }, () => ({ key: randomBytes(1), value: randomBytes(sizeBytes) }))

async function prepareTraffic(
  { bootstrap }: ClusterProcesses,
  httpPorts: readonly number[],
  onConsumed: (records: number) => void,
): Promise<readonly Activity[]> {
  const { CompressionTypes, Kafka, logLevel } = kafkajs
  const kafka = new Kafka({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  await admin.connect()
  const create = (topic: string, numPartitions: number, value = 'delete'): Promise<boolean> =>
    admin.createTopics({
      waitForLeaders: false,
      topics: [{ topic, numPartitions, configEntries: [{ name: 'cleanup.policy', value }] }],
    })
  await Promise.all([create('events', 24), create('state', 6, 'compact'), create('payments', 3)])
  const connectProducer = async (): Promise<Producer> => {
    const created = kafka.producer({ idempotent: true })
    await created.connect()
    return created
  }
  let producer = await connectProducer()
  // KafkaJS takes back the sequences of a failed request, even of batches that were written, and never bumps its
  // epoch. After a failover, all later sends of that producer can fail.
  const send = async (record: ProducerRecord): Promise<void> => {
    const used = producer
    try {
      await used.send(record)
    } catch (error) {
      if (producer === used) producer = await connectProducer()
      await used.disconnect()
      throw error
    }
  }
  const consume = async (groupId: string, topics: string[]): Promise<() => Promise<void>> => {
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 })
    await consumer.subscribe({ topics, fromBeginning: true })
    await consumer.run({ eachBatch: async ({ batch }) => onConsumed(batch.messages.length) })
    return () => consumer.disconnect()
  }
  await consume('steady', ['events', 'state', 'payments'])
  const transact = async (round: number): Promise<void> => {
    const shortLived = kafka.producer({ transactionalId: `payer-${round % 10}` })
    await shortLived.connect()
    await using _ = { [Symbol.asyncDispose]: () => shortLived.disconnect() }
    const transaction = await shortLived.transaction()
    await transaction.send({ topic: 'payments', messages: createMessages(10, 200) })
    await (round % 5 === 0 ? transaction.abort() : transaction.commit())
  }
  let leaveGroup = async (): Promise<void> => {}
  const replaceGroup = async (round: number): Promise<void> => {
    await leaveGroup()
    leaveGroup = await consume(`report-${round}`, ['state'])
  }
  const replaceTopic = async (round: number): Promise<void> => {
    await create(`scratch-${round}`, 3)
    if (round > 0) await admin.deleteTopics({ topics: [`scratch-${round - 1}`] })
  }
  const scrape = async (port: number): Promise<string> =>
    (await fetch(`http://localhost:${port}/metrics`)).text()
  const compression = CompressionTypes.GZIP
  return [
    ['produce', 500, () => send({ topic: 'events', messages: createMessages(100, 1000) })],
    [
      'compacted',
      2000,
      () => send({ topic: 'state', compression, messages: createMessages(50, 500) }),
    ],
    ['transaction', 5000, transact],
    ['new group', 20_000, replaceGroup],
    ['new topic', 30_000, replaceTopic],
    ['scrape', 15_000, () => Promise.all(httpPorts.map(scrape))],
  ]
}

/** Repeats an activity until the signal, and returns whether it kept working. */
async function repeat([name, pauseMs, step]: Activity, signal: AbortSignal): Promise<boolean> {
  let rounds = 0
  const errors: unknown[] = []
  while (!signal.aborted) {
    await step(rounds++).catch((error: unknown) => errors.push(error))
    await setTimeout(pauseMs, undefined, { signal }).catch(() => {})
  }
  print(`${name}: ${rounds} rounds, ${errors.length} failed ${errors.slice(-1).join('')}`)
  return errors.length <= rounds * FAILED_SHARE_MAX
}

/** Returns each node's resident megabytes over time. A value is a median, because garbage collection makes them swing. */
async function watchMemory(pids: readonly number[], minutes: number): Promise<number[][]> {
  const series = pids.map((): number[] => [])
  for (let row = 1; row <= ROWS; row++) {
    const samples: number[][] = []
    while (samples.length < SAMPLES_PER_ROW) {
      await setTimeout((minutes * 60_000) / ROWS / SAMPLES_PER_ROW)
      samples.push(pids.map((pid) => residentBytesOf(pid) / 1e6))
    }
    for (const [node, values] of series.entries())
      values.push(samples.map((it) => it[node]!).sort((a, b) => a - b)[SAMPLES_PER_ROW >> 1]!)
    const latest = series.map((values) => values.at(-1)!.toFixed(0))
    print(`minute ${((minutes * row) / ROWS).toFixed(1)}: ${latest.join(', ')} MB`)
  }
  return series
}

/** The slope of the least-squares line through equally spaced values. */
function slopeOf(values: readonly number[]): number {
  const distances = values.map((_, at) => at - (values.length - 1) / 2)
  const sumOfProducts = (other: readonly number[]): number =>
    distances.reduce((sum, distance, at) => sum + distance * other[at]!, 0)
  return sumOfProducts(values) / sumOfProducts(distances)
}

const { minutes, launcher } = parseCommandLine({ minutes: duration(120), launcher: text })
const httpPorts = await freePorts(3)
// Small segments and a short retention make every periodic task of the log run many times.
const properties = [
  'default.replication.factor=3',
  'min.insync.replicas=2',
  'group.initial.rebalance.delay.ms=0',
  'log.segment.bytes=1048576',
  'log.retention.ms=600000',
]
await runCampaign(
  1,
  properties,
  async (cluster) => {
    let consumed = 0
    const activities = await prepareTraffic(cluster, httpPorts, (records) => (consumed += records))
    const end = new AbortController()
    const running = Promise.all(activities.map((activity) => repeat(activity, end.signal)))
    const series = await watchMemory(cluster.pids, minutes).finally(() => end.abort())
    if ((await running).includes(false) || consumed === 0) throw new Error('some traffic failed')
    print(`${consumed} records consumed`)
    if (minutes < JUDGED_MINUTES_MIN) return
    const growths = series.map((values) => (slopeOf(values.slice(ROWS / 2)) * ROWS * 60) / minutes)
    print(`growth in the second half: ${growths.map((it) => it.toFixed(1)).join(', ')} MB per hour`)
    if (Math.max(...growths) > GROWTH_MB_PER_HOUR_MAX) throw new Error('a node keeps growing')
  },
  {
    propertiesOf: ({ id }) => [`samsa.http.address=localhost:${httpPorts[id - 1]}`],
    ...(launcher === undefined ? {} : { launcher }),
  },
)
