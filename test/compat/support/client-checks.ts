import { runTool } from './apache-tools.ts'
import { expectSame, written, type Place, type ToolCheck } from './tool-check.ts'
import {
  alarmsIn,
  apisIn,
  consumerReport,
  eventsIn,
  latencyReport,
  producerReport,
} from './tool-reports.ts'

const RECORD_BYTES = 100
const ROUND_TRIPS = 5_000

async function tool(place: Place, name: string, argv: readonly string[]): Promise<string> {
  const step = { tool: name, arguments: ['--bootstrap-server', 'BOOTSTRAP', ...argv] }
  const side = { bootstrap: place.bootstrap, folder: place.data }
  const { exitCode, output } = await runTool(place.kit, step, side, place.signal)
  const [alarm] = alarmsIn(output)
  if (alarm !== undefined) throw new Error(alarm)
  if (exitCode !== 0) throw new Error(`exit code ${exitCode}: ${output.slice(-500)}`)
  return output
}

const perSecond = (rate: number): string => `${Math.round(rate).toLocaleString('en')} records/s`

function producing(place: Place, topic: string, codec: string): ToolCheck {
  const records = ['--num-records', String(written.records), '--record-size', String(RECORD_BYTES)]
  const properties = ['--command-property', 'acks=all', `compression.type=${codec}`]
  return {
    tool: 'kafka-producer-perf-test',
    checked: `1,000,000 records of ${RECORD_BYTES} B, acks=all, ${codec}`,
    run: async () => {
      const argv = ['--topic', topic, '--throughput', '-1', ...records, ...properties]
      const report = producerReport(await tool(place, 'kafka-producer-perf-test', argv))
      expectSame('records sent', report.records, written.records)
      return `${perSecond(report.recordsPerSecond)}, ${report.averageMs.toFixed(0)} ms on average`
    },
  }
}

function consuming(place: Place, topic: string): ToolCheck {
  return {
    tool: 'kafka-consumer-perf-test',
    checked: `1,000,000 records of ${topic}`,
    run: async () => {
      const argv = [
        '--topic',
        topic,
        '--num-records',
        String(written.records),
        '--group',
        `perf-${topic}`,
      ]
      const report = consumerReport(await tool(place, 'kafka-consumer-perf-test', argv))
      expectSame('records read', report.records, written.records)
      return perSecond(report.recordsPerSecond)
    },
  }
}

async function produceVerifiably(place: Place): Promise<string> {
  const argv = ['--topic', 'verifiable', '--max-messages', String(written.messages), '--acks', '-1']
  const events = eventsIn(await tool(place, 'kafka-verifiable-producer', argv))
  const successes = events.filter(({ name }) => name === 'producer_send_success')
  expectSame(
    'values acknowledged',
    new Set(successes.map(({ value }) => value)).size,
    written.messages,
  )
  expectSame(
    'distinct offsets',
    new Set(successes.map(({ offset }) => offset)).size,
    written.messages,
  )
  const summary = events.find(({ name }) => name === 'tool_data')
  expectSame('sent', summary?.['sent'], written.messages)
  expectSame('acked', summary?.['acked'], written.messages)
  return perSecond(Number(summary?.['avg_throughput']))
}

async function consumeVerifiably(place: Place): Promise<string> {
  const argv = [
    '--topic',
    'verifiable',
    '--group-id',
    written.group,
    '--max-messages',
    String(written.messages),
  ]
  const events = eventsIn(await tool(place, 'kafka-verifiable-consumer', argv))
  const consumed = events.filter(({ name }) => name === 'records_consumed')
  const count = consumed.reduce((sum, event) => sum + Number(event['count']), 0)
  expectSame('records consumed', count, written.messages)
  const commits = events.filter(({ name }) => name === 'offsets_committed')
  const succeeded = commits.filter(({ success }) => success === true)
  expectSame('commits that succeeded', succeeded.length, commits.length)
  const [last] = (commits.at(-1)?.['offsets'] ?? []) as { readonly offset: number }[]
  expectSame('last offset committed', last?.offset, written.messages)
  expectSame('end', events.filter(({ name }) => name === 'shutdown_complete').length, 1)
  return `${commits.length} commits`
}

async function measureLatency(place: Place): Promise<string> {
  const records = ['--num-records', String(ROUND_TRIPS), '--record-size', String(RECORD_BYTES)]
  const argv = ['--topic', 'latency', '--producer-acks', 'all', ...records]
  const { averageMs, p99Ms } = latencyReport(await tool(place, 'kafka-e2e-latency', argv))
  return `${averageMs.toFixed(2)} ms on average, p99 ${p99Ms} ms`
}

async function askApis(place: Place): Promise<string> {
  const apis = apisIn(await tool(place, 'kafka-broker-api-versions', []))
  const served = [...apis].filter(([, said]) => said !== 'UNSUPPORTED')
  const useless = served.filter(([, said]) => !said.includes('[usable: '))
  expectSame('APIs supported but not usable', useless.join(), '')
  expectSame('Produce(0)', apis.get('Produce(0)'), '0 to 13 [usable: 13]')
  return `${served.length} APIs`
}

async function createTopics(place: Place): Promise<string> {
  // Create the topics first: with auto-creation, every client would log an unknown-topic warning.
  for (const topic of written.topics)
    await tool(place, 'kafka-topics', ['--create', '--topic', topic])
  return `${written.topics.length} topics`
}

/** The checks that need a running node. They must run in this order. */
export function checksOfClients(place: Place): readonly ToolCheck[] {
  const check = (name: string, checked: string, run: (place: Place) => Promise<string>) => ({
    tool: name,
    checked,
    run: () => run(place),
  })
  return [
    check('kafka-topics', 'creates the topics for the other tools', createTopics),
    producing(place, 'plain', 'none'),
    producing(place, 'zstd', 'zstd'),
    consuming(place, 'plain'),
    consuming(place, 'zstd'),
    check('kafka-verifiable-producer', '10,000 records sent and acknowledged', produceVerifiably),
    check(
      'kafka-verifiable-consumer',
      '10,000 records consumed and committed in a group',
      consumeVerifiably,
    ),
    check('kafka-e2e-latency', '5,000 round trips, acks=all', measureLatency),
    check('kafka-broker-api-versions', 'every supported API is usable', askApis),
  ]
}
