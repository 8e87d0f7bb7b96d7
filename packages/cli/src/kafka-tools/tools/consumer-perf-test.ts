import { randomInt } from 'node:crypto'
import { ExitCode } from '../../frame/exit-code.ts'
import { bootstrapServerOption, commandConfigOption, commandConfigPathOf } from '../connect-tool.ts'
import { formatJavaDate } from '../java-date.ts'
import { illegalArgument } from '../java-exception.ts'
import { formatAsJava } from '../java-text.ts'
import { mergeProperties, type Properties, requireOneOf } from '../record-clients.ts'
import type { ToolArgs, ToolOptions } from '../tool-args.ts'
import { ToolConsumer } from '../tool-consumer.ts'
import type { Tool, ToolContext } from '../tool.ts'

const POLL_MS = 100
const MEGABYTE = 1_048_576
const GROUP_NUMBERS = 100_000
const COLUMNS =
  'data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec'

const options: ToolOptions = {
  'bootstrap-server': bootstrapServerOption,
  topic: { value: 'TOPIC', about: 'the topic to consume' },
  include: { value: 'REGEX', about: 'consume all topics that match' },
  'num-records': { value: 'N', about: 'how many records to consume', type: 'Long' },
  group: { value: 'GROUP', about: 'the consumer group; a new one by default' },
  'from-latest': { about: 'start at the end if there is no committed offset' },
  'fetch-size': { value: 'BYTES', about: 'max.partition.fetch.bytes', fallback: '1048576' },
  timeout: {
    value: 'MS',
    arity: 'optional',
    about: 'stop if no record arrives for this long',
    type: 'Long',
    fallback: '10000',
  },
  'show-detailed-stats': { about: 'print a line per reporting interval instead of the total' },
  'reporting-interval': {
    value: 'MS',
    about: 'the time between lines',
    type: 'Long',
    fallback: '5000',
  },
  'date-format': {
    value: 'PATTERN',
    about: "the format of times, as for Java's SimpleDateFormat",
    fallback: 'yyyy-MM-dd HH:mm:ss:SSS',
  },
  'hide-header': { about: 'leave out the names of the columns' },
  'command-property': { value: 'KEY=VALUE', about: 'a consumer property; may be repeated' },
  'command-config': commandConfigOption,
  messages: { value: 'N', about: 'the old name of --num-records', type: 'Long' },
  'consumer.config': { value: 'FILE', about: 'the old name of --command-config' },
  'print-metrics': { about: '', unsupported: "the metrics are those of Kafka's Java client" },
  'socket-buffer-size': {
    value: 'BYTES',
    about: '',
    ignored: 'the operating system sizes the socket buffers',
  },
}

/** What the consumer has done since the start of the test. */
interface Progress {
  atMs: number
  count: number
  bytes: number
  /** The time spent without partitions, in rebalances that have ended. */
  joinMs: number
}

export const consumerPerfTestTool: Tool = {
  about: "measure a consumer's throughput",
  parser: 'jopt-simple',
  options,

  async run(context) {
    const { args, print } = context
    checkArgs(context)
    const isDetailed = args.has('show-detailed-stats')
    if (!args.has('hide-header')) {
      print(`${isDetailed ? 'time, threadId' : 'start.time, end.time'}, ${COLUMNS}`)
    }
    if (args.number('reporting-interval')! <= 0) {
      throw illegalArgument('Reporting interval must be greater than 0.')
    }
    const pattern = args.text('date-format')!
    // Fail for an invalid pattern before the test, not after it.
    formatJavaDate(pattern, 0)
    const properties = await readConsumerProperties(args)
    const consumer = await ToolConsumer.create(context, properties, 'perf-consumer-client')
    try {
      const start = { atMs: Date.now(), count: 0, bytes: 0, joinMs: 0 }
      const end = await consume(context, consumer, start, (from, to) => {
        if (isDetailed) print(`${formatJavaDate(pattern, to.atMs)}, 0, ${formatRates(from, to, 0)}`)
      })
      const times = [start, end].map(({ atMs }) => formatJavaDate(pattern, atMs))
      if (!isDetailed) print([...times, formatRates(start, end)].join(', '))
    } finally {
      await consumer.close()
    }
    return ExitCode.done
  },
}

function checkArgs({ args, print }: ToolContext): void {
  args.require('bootstrap-server')
  requireOneOf(args, 'topic', 'include')
  requireOneOf(args, 'messages', 'num-records')
  args.forbid('consumer.config', ['command-config'])
  if (args.has('messages')) print('Warning: --messages is deprecated. Use --num-records instead.')
  if (args.has('consumer.config')) {
    print('Warning: --consumer.config is deprecated. Use --command-config instead.')
  }
}

function readConsumerProperties(args: ToolArgs): Promise<Properties> {
  return mergeProperties(commandConfigPathOf(args), [
    ...args.all('command-property'),
    `group.id=${args.text('group') ?? `perf-consumer-${randomInt(GROUP_NUMBERS)}`}`,
    `max.partition.fetch.bytes=${args.number('fetch-size')}`,
    `auto.offset.reset=${args.has('from-latest') ? 'latest' : 'earliest'}`,
    // Apache Kafka's tool also measures without checking CRCs.
    'check.crcs=false',
  ])
}

async function consume(
  { args, print }: ToolContext,
  consumer: ToolConsumer,
  start: Progress,
  onInterval: (from: Progress, to: Progress) => void,
): Promise<Progress> {
  const wantedCount = (args.number('num-records') ?? args.number('messages'))!
  const idleMsMax = args.number('timeout')!
  const reportingMs = args.number('reporting-interval')!
  const now = { ...start }
  let reported = start
  let receivedAtMs = start.atMs
  let joinStartMs = start.atMs
  let assignedCount = 0
  consumer.subscribe({
    onRevoked: ({ length }) => {
      assignedCount -= length
      if (assignedCount === 0) joinStartMs = Date.now()
    },
    onAssigned: ({ length }) => {
      if (assignedCount === 0) now.joinMs += Date.now() - joinStartMs
      joinStartMs = Date.now()
      assignedCount += length
    },
  })
  while (now.count < wantedCount && now.atMs - receivedAtMs <= idleMsMax) {
    const records = await consumer.poll(POLL_MS)
    now.atMs = Date.now()
    if (records.length === 0) continue
    receivedAtMs = now.atMs
    now.count += records.length
    for (const { key, value } of records) now.bytes += (key?.length ?? 0) + (value?.length ?? 0)
    if (now.atMs - reported.atMs < reportingMs) continue
    onInterval(reported, now)
    reported = { ...now }
  }
  if (now.count < wantedCount) {
    print(
      `WARNING: Exiting before consuming the expected number of records: timeout (${idleMsMax} ms) exceeded. You can use the --timeout option to increase the timeout.`,
    )
  }
  return now
}

/** The totals so far, and the rates between two moments. `instantRate` replaces a rate over no time. */
function formatRates(from: Progress, to: Progress, instantRate?: number): string {
  const elapsedMs = to.atMs - from.atMs
  const joinMs = to.joinMs - from.joinMs
  const fetchMs = elapsedMs - joinMs
  const megabytes = (to.bytes - from.bytes) / MEGABYTE
  const count = to.count - from.count
  const rate = (amount: number, ms: number): number =>
    ms <= 0 && instantRate !== undefined ? instantRate : (amount * 1000) / ms
  return formatAsJava(
    '%.4f, %.4f, %d, %.4f, %d, %d, %.4f, %.4f',
    to.bytes / MEGABYTE,
    rate(megabytes, elapsedMs),
    to.count,
    rate(count, elapsedMs),
    joinMs,
    fetchMs,
    rate(megabytes, fetchMs),
    rate(count, fetchMs),
  )
}
