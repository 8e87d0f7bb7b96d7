import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { RawConnection } from '@samsa/test/raw-connection'
import { CLOSED, sendRequestOn } from '@samsa/test/schema-client'
import { cpuSecondsOf } from '../saturate/process-stats.ts'
import type { Figures, JavaTools, ProducerLoad } from './java-tools.ts'

export interface ToolCase {
  readonly name: string
  /** Whether the case sends records, so that the brokers need a warm-up. */
  readonly hasLoad: boolean
  measure(tools: JavaTools): Promise<Figures>
}

interface Suite {
  /** A throughput case ends after about `seconds`, or after `bytesMax`. */
  readonly seconds: number
  readonly bytesMax: number
  readonly roundTrips: number
}

const suites: Readonly<Record<string, Suite>> = {
  quick: { seconds: 3, bytesMax: 1e9, roundTrips: 5000 },
  full: { seconds: 10, bytesMax: 3e9, roundTrips: 10_000 },
}

const leaderOnly = ['acks=1', 'enable.idempotence=false']

const throughputLoads: Readonly<Record<string, ProducerLoad>> = {
  '100B acks=1': { bytes: 100, properties: leaderOnly },
  '1KiB acks=1': { bytes: 1024, properties: leaderOnly },
  '1KiB acks=all plain': { bytes: 1024, properties: ['acks=all', 'enable.idempotence=false'] },
  '1KiB acks=all idempotent': { bytes: 1024, properties: ['acks=all'] },
  '1KiB acks=all idempotent lz4': { bytes: 1024, properties: ['acks=all', 'compression.type=lz4'] },
  '1KiB acks=all idempotent zstd': {
    bytes: 1024,
    properties: ['acks=all', 'compression.type=zstd'],
  },
  '10KiB acks=all idempotent': { bytes: 10_240, properties: ['acks=all'] },
}

const FIXED_RATE = 5000
const CONNECTIONS = 1000
/** Connections are opened this many at a time, which fits into Apache Kafka's accept backlog. */
const CONNECTION_BATCH = 50
/** The time for a broker's memory to settle before it is read. */
const SETTLE_MS = 2000

export function listCases(suiteName: string): readonly ToolCase[] {
  const suite = suites[suiteName]
  if (suite === undefined)
    throw new Error(`--suite: unknown suite '${suiteName}'; choose quick or full`)
  const connections = {
    name: `connections ${CONNECTIONS}`,
    hasLoad: false,
    measure: measureConnections,
  }
  return [
    { name: 'idle', hasLoad: false, measure: (tools) => measureIdle(tools, suite) },
    ...Object.entries(throughputLoads).flatMap(([name, load]) =>
      [1, 12].map((partitions) => defineThroughputCase(name, load, partitions, suite)),
    ),
    ...['1', 'all'].map((acks) => defineFixedRateCase(acks, suite)),
    ...['1', 'all'].map((acks) => ({
      name: `e2e 100B acks=${acks}`,
      hasLoad: true,
      measure: (tools: JavaTools) =>
        tools.withTopic(1, (topic) => tools.measureLatency(topic, acks, 100, suite.roundTrips)),
    })),
    ...(suiteName === 'full' ? [connections] : []),
    { name: 'rss after load', hasLoad: false, measure: measureMemory },
  ]
}

/** Creates `__consumer_offsets`, and lets the broker's JIT compiler see the produce and fetch paths. */
export async function warmUp(tools: JavaTools): Promise<void> {
  await produceAndConsume(tools, { bytes: 1024, properties: leaderOnly }, 4, 50_000)
}

function produceAndConsume(
  tools: JavaTools,
  load: ProducerLoad,
  partitions: number,
  records: number,
): Promise<Figures> {
  return tools.withTopic(partitions, async (topic) => ({
    ...(await tools.produce(topic, load, records)),
    ...(await tools.consume(topic, load.bytes, records)),
  }))
}

function defineThroughputCase(
  name: string,
  load: ProducerLoad,
  partitions: number,
  suite: Suite,
): ToolCase {
  // The tool takes a record count instead of a duration, so a trial run determines each broker's count.
  const recordCounts = new Map<JavaTools, number>()
  const trialRecords = Math.round(Math.min(60e6 / load.bytes, 200_000))
  const measure = async (tools: JavaTools): Promise<Figures> => {
    if (!recordCounts.has(tools)) {
      const rate = await tools.withTopic(partitions, (topic) =>
        tools.estimateRate(topic, load, trialRecords),
      )
      recordCounts.set(
        tools,
        Math.ceil(Math.min(rate * suite.seconds, suite.bytesMax / load.bytes)),
      )
    }
    return produceAndConsume(tools, load, partitions, recordCounts.get(tools)!)
  }
  return { name: `${name} p${partitions}`, hasLoad: true, measure }
}

function defineFixedRateCase(acks: string, suite: Suite): ToolCase {
  const load = {
    bytes: 1024,
    properties: acks === '1' ? leaderOnly : ['acks=all'],
    rate: FIXED_RATE,
  }
  const measure = (tools: JavaTools): Promise<Figures> =>
    tools.withTopic(12, async (topic) => {
      const warmUpSeconds = 2
      await tools.produce(topic, load, FIXED_RATE * warmUpSeconds)
      return tools.produce(topic, load, FIXED_RATE * Math.max(5, suite.seconds))
    })
  return { name: `rate ${FIXED_RATE}/s 1KiB acks=${acks} p12`, hasLoad: true, measure }
}

async function measureIdle({ broker: { pid } }: JavaTools, { seconds }: Suite): Promise<Figures> {
  const [rss, cpuBefore] = [readKibibytes(pid, 'VmRSS'), cpuSecondsOf(pid)]
  await sleep(seconds * 1000)
  return {
    'idle CPU %': ((cpuSecondsOf(pid) - cpuBefore) / seconds) * 100,
    'idle RSS MiB': rss / 1024,
  }
}

async function measureMemory({ broker: { pid } }: JavaTools): Promise<Figures> {
  await sleep(SETTLE_MS)
  return {
    'RSS MiB after load': readKibibytes(pid, 'VmRSS') / 1024,
    'peak RSS MiB': readKibibytes(pid, 'VmHWM') / 1024,
  }
}

async function measureConnections({ address, broker: { pid } }: JavaTools): Promise<Figures> {
  using connections = new DisposableStack()
  const open = async (): Promise<void> => {
    const connection = connections.adopt(await RawConnection.open(address), (one) => one.close())
    if ((await sendRequestOn(connection, 'ApiVersions', 0, {})) === CLOSED)
      throw new Error('the broker closed a new connection')
  }
  const openBatch = () => Promise.all(Array.from({ length: CONNECTION_BATCH }, open))
  // The first batch is a warm-up.
  await openBatch()
  await sleep(SETTLE_MS)
  const [rssBefore, startMs] = [readKibibytes(pid, 'VmRSS'), performance.now()]
  for (let count = 0; count < CONNECTIONS; count += CONNECTION_BATCH) await openBatch()
  const openMs = performance.now() - startMs
  await sleep(SETTLE_MS)
  return {
    'RSS KiB/connection': (readKibibytes(pid, 'VmRSS') - rssBefore) / CONNECTIONS,
    [`open ${CONNECTIONS} connections ms`]: openMs,
  }
}

function readKibibytes(pid: number, field: 'VmRSS' | 'VmHWM'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  return Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1])
}
