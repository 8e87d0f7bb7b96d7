import { runTool } from './apache-tools.ts'
import { expectSame, written, type ToolCheckContext, type ToolCheck } from './tool-check.ts'
import {
  warningsIn,
  apisIn,
  consumerReport,
  eventsIn,
  latencyReport,
  producerReport,
} from './tool-reports.ts'

const RECORD_BYTES = 100
const ROUND_TRIPS = 5_000

async function tool(
  context: ToolCheckContext,
  name: string,
  argv: readonly string[],
): Promise<string> {
  const step = { tool: name, arguments: ['--bootstrap-server', 'BOOTSTRAP', ...argv] }
  const side = { bootstrap: context.bootstrap, directory: context.data }
  const { exitCode, output } = await runTool(step, side, context.signal)
  const [warning] = warningsIn(output)
  if (warning !== undefined) throw new Error(warning)
  if (exitCode !== 0) throw new Error(`exit code ${exitCode}: ${output.slice(-500)}`)
  return output
}

const perSecond = (rate: number): string => `${Math.round(rate).toLocaleString('en')} records/s`

function producing(context: ToolCheckContext, topic: string, codec: string): ToolCheck {
  const records = ['--num-records', String(written.records), '--record-size', String(RECORD_BYTES)]
  const properties = ['--command-property', 'acks=all', `compression.type=${codec}`]
  return {
    tool: 'kafka-producer-perf-test',
    checked: `1,000,000 records of ${RECORD_BYTES} B, acks=all, ${codec}`,
    run: async () => {
      const argv = ['--topic', topic, '--throughput', '-1', ...records, ...properties]
      const report = producerReport(await tool(context, 'kafka-producer-perf-test', argv))
      expectSame('records sent', report.records, written.records)
      return `${perSecond(report.recordsPerSecond)}, ${report.averageMs.toFixed(0)} ms on average`
    },
  }
}

function consuming(context: ToolCheckContext, topic: string): ToolCheck {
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
      const report = consumerReport(await tool(context, 'kafka-consumer-perf-test', argv))
      expectSame('records read', report.records, written.records)
      return perSecond(report.recordsPerSecond)
    },
  }
}

async function produceVerifiably(context: ToolCheckContext): Promise<string> {
  const argv = ['--topic', 'verifiable', '--max-messages', String(written.messages), '--acks', '-1']
  const events = eventsIn(await tool(context, 'kafka-verifiable-producer', argv))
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

async function consumeVerifiably(context: ToolCheckContext): Promise<string> {
  const argv = [
    '--topic',
    'verifiable',
    '--group-id',
    written.group,
    '--max-messages',
    String(written.messages),
  ]
  const events = eventsIn(await tool(context, 'kafka-verifiable-consumer', argv))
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

async function measureLatency(context: ToolCheckContext): Promise<string> {
  const records = ['--num-records', String(ROUND_TRIPS), '--record-size', String(RECORD_BYTES)]
  const argv = ['--topic', 'latency', '--producer-acks', 'all', ...records]
  const { averageMs, p99Ms } = latencyReport(await tool(context, 'kafka-e2e-latency', argv))
  return `${averageMs.toFixed(2)} ms on average, p99 ${p99Ms} ms`
}

async function checkApis(context: ToolCheckContext): Promise<string> {
  const apis = apisIn(await tool(context, 'kafka-broker-api-versions', []))
  const served = [...apis].filter(([, versions]) => versions !== 'UNSUPPORTED')
  const useless = served.filter(([, versions]) => !versions.includes('[usable: '))
  expectSame('APIs supported but not usable', useless.join(), '')
  expectSame('Produce(0)', apis.get('Produce(0)'), '0 to 13 [usable: 13]')
  return `${served.length} APIs`
}

async function createTopics(context: ToolCheckContext): Promise<string> {
  // Create the topics first: with auto-creation, every client would log an unknown-topic warning.
  for (const topic of written.topics)
    await tool(context, 'kafka-topics', ['--create', '--topic', topic])
  return `${written.topics.length} topics`
}

/** Returns the checks that run Apache Kafka's client tools against a live node. They must run in this order. */
export function checksOfClients(context: ToolCheckContext): readonly ToolCheck[] {
  const check = (
    name: string,
    checked: string,
    run: (context: ToolCheckContext) => Promise<string>,
  ) => ({
    tool: name,
    checked,
    run: () => run(context),
  })
  return [
    check('kafka-topics', 'creates the topics for the other tools', createTopics),
    producing(context, 'plain', 'none'),
    producing(context, 'zstd', 'zstd'),
    consuming(context, 'plain'),
    consuming(context, 'zstd'),
    check('kafka-verifiable-producer', '10,000 records sent and acknowledged', produceVerifiably),
    check(
      'kafka-verifiable-consumer',
      '10,000 records consumed and committed in a group',
      consumeVerifiably,
    ),
    check('kafka-e2e-latency', '5,000 round trips, acks=all', measureLatency),
    check('kafka-broker-api-versions', 'every supported API is usable', checkApis),
  ]
}
