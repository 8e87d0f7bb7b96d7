import { randomUUID } from 'node:crypto'
import { setImmediate, setTimeout } from 'node:timers/promises'
import {
  type FailedRecord,
  type Producer,
  type ProducerOptions,
  type ProducerRecord,
} from '@samsa/client'
import { ExitCode } from '../../frame/exit-code.ts'
import { UsageError } from '../../frame/usage-error.ts'
import { bootstrapServerOption, commandConfigOption, commandConfigPathOf } from '../connect-tool.ts'
import { describeException, illegalArgument } from '../java-exception.ts'
import { splitAsJava } from '../java-text.ts'
import {
  BATCH_BYTES_DEFAULT,
  buildProducerOptions,
  mergeProperties,
  type Properties,
} from '../record-clients.ts'
import { SendWindow } from '../send-window.ts'
import type { ToolArgs, ToolOptions } from '../tool-args.ts'
import { createToolProducer } from '../tool-producer.ts'
import type { Tool, ToolContext } from '../tool.ts'
import {
  addKeys,
  createRandom,
  createRandomSource,
  readPayloadFile,
  RECORD_OVERHEAD_BYTES,
  type RecordSource,
} from './producer-perf-payloads.ts'
import { ProducerStats } from './producer-perf-stats.ts'

const TRANSACTION_MS_DEFAULT = 3000
const BUFFER_BYTES_DEFAULT = 33_554_432
/** Records are sent and timed in groups of at most this size, because a promise per record would limit the rate. */
const GROUP_BYTES_MAX = 16_384
/** Counts a small record as this large, so that the objects of pending records fit in memory. */
const PENDING_RECORD_BYTES_MIN = 64

const payloadGroup = { group: 'payload', isRequired: true }

const options: ToolOptions = {
  'bootstrap-server': bootstrapServerOption,
  topic: { value: 'TOPIC', about: 'the topic to produce to', isRequired: true },
  'num-records': { value: 'N', about: 'how many records to send', type: 'Long', isRequired: true },
  throughput: {
    value: 'N',
    about: 'the most records per second; -1 for no limit',
    type: 'Double',
    isRequired: true,
  },
  'record-size': {
    ...payloadGroup,
    value: 'BYTES',
    about: 'send random letters of this size',
    type: 'Integer',
  },
  'payload-file': {
    ...payloadGroup,
    value: 'FILE',
    about: 'send payloads chosen at random from a UTF-8 file',
  },
  'payload-delimiter': { value: 'REGEX', about: 'what separates the payloads', fallback: '\\n' },
  'payload-monotonic': { ...payloadGroup, about: 'send the numbers 0, 1, 2 and so on' },
  'key-distribution': {
    value: 'KIND',
    about: 'none for null keys, range for keys in turn, or random',
    choices: ['none', 'range', 'random'],
    fallback: 'none',
  },
  'record-key-range': { value: 'N', about: 'use the keys 0 to N-1', type: 'Integer' },
  'random-seed': {
    value: 'N',
    about: 'the seed of random keys and payloads',
    type: 'Long',
    fallback: '0',
  },
  'command-property': { value: 'KEY=VALUE', arity: 'several', about: 'producer properties' },
  'command-config': commandConfigOption,
  'transactional-id': { value: 'ID', about: 'send in transactions with this ID' },
  'transaction-duration-ms': {
    value: 'MS',
    about: `send in transactions of this length, by default ${TRANSACTION_MS_DEFAULT}`,
    type: 'Long',
  },
  'warmup-records': {
    value: 'N',
    about: 'also report the steady state after this many records',
    type: 'Long',
    fallback: '0',
  },
  'reporting-interval': {
    value: 'MS',
    about: 'the time between progress lines',
    type: 'Long',
    fallback: '5000',
  },
  'producer-props': {
    value: 'KEY=VALUE',
    arity: 'several',
    about: 'the old name of --command-property',
  },
  'producer.config': { value: 'FILE', about: 'the old name of --command-config' },
  'print-metrics': { about: '', unsupported: "the metrics are those of Kafka's Java client" },
}

const renamedOptions = [
  ['producer-props', 'command-property'],
  ['producer.config', 'command-config'],
] as const

export const producerPerfTestTool: Tool = {
  about: "measure a producer's throughput and latency",
  parser: 'argparse4j',
  options,

  async run(context) {
    const { args } = context
    checkArgs(args)
    const random = createRandom(args.text('random-seed')!)
    const fromFile = args.has('payload-file') ? await readPayloadFile(context, random) : undefined
    const properties = await readProducerProperties(context)
    const settings = await buildProducerOptions(context, properties, 'perf-producer-client')
    const source = addKeys(fromFile ?? createSource(args, settings, random), args, random)
    const producer = await createToolProducer(settings, properties, args.text('topic')!)
    try {
      if (settings.transactionalId !== undefined) await producer.initTransactions()
      await new ProducerTest(context, producer, settings, source).run()
    } finally {
      await producer.close()
    }
    return ExitCode.done
  },
}

function checkArgs(args: ToolArgs): void {
  const counts = [
    'num-records',
    'record-size',
    'transaction-duration-ms',
    'reporting-interval',
    'record-key-range',
  ]
  const invalid = counts.find((name) => (args.number(name) ?? 1) <= 0)
  if (invalid !== undefined) throw new UsageError(`--${invalid} should be greater than zero.`)
  if (args.number('warmup-records')! >= args.number('num-records')!) {
    throw new UsageError(
      'The value for --warmup-records must be strictly fewer than --num-records.',
    )
  }
  if (args.number('throughput') === 0) {
    throw new UsageError('--throughput 0 would never finish. Use -1 for no limit.')
  }
  const hasKeys = args.text('key-distribution') !== 'none'
  if (hasKeys !== args.has('record-key-range')) {
    throw new UsageError(
      hasKeys
        ? "--record-key-range is required when --key-distribution is 'range' or 'random'."
        : "--key-distribution must be 'range' or 'random' when --record-key-range is specified.",
    )
  }
  const sources = ['bootstrap-server', ...renamedOptions.flat()]
  if (!sources.some((name) => args.has(name))) {
    throw new UsageError(`At least one of --${sources.join(', --')} must be specified.`)
  }
  for (const [old, current] of renamedOptions) {
    if (!args.has(old) || !args.has(current)) continue
    throw new UsageError(`--${current} and --${old} cannot be specified together.`)
  }
}

async function readProducerProperties({ args, print }: ToolContext): Promise<Properties> {
  for (const [old, current] of renamedOptions) {
    if (!args.has(old)) continue
    print(
      `Option --${old} has been deprecated and will be removed in a future version. Use --${current} instead.`,
    )
  }
  // As in Apache Kafka's tool, a repeated flag replaces its earlier values.
  const pairs = args.inOrder('command-property', 'producer-props').at(-1)?.values ?? []
  const invalid = pairs.find((pair) => splitAsJava(pair, '=').length !== 2)
  if (invalid !== undefined) throw illegalArgument(`Invalid property: ${invalid}`)
  const path = commandConfigPathOf(args)
  const properties = await mergeProperties(path, pairs)
  const id = args.text('transactional-id') ?? properties.get('transactional.id')
  if (id !== undefined || args.has('transaction-duration-ms')) {
    properties.set('transactional.id', id ?? `performance-producer-${randomUUID()}`)
  }
  return properties
}

function createSource(
  args: ToolArgs,
  settings: ProducerOptions,
  random: () => number,
): RecordSource {
  const topic = args.text('topic')!
  const sizeBytes = args.number('record-size')
  if (sizeBytes === undefined) return (index) => ({ topic, value: String(index) })
  const batchBytes = settings.batchBytesMax ?? BATCH_BYTES_DEFAULT
  return createRandomSource(topic, sizeBytes, args.number('num-records')!, batchBytes, random)
}

/** One run of the test. Only acknowledged records count, and their latency includes the wait for buffer space. */
class ProducerTest {
  readonly #context: ToolContext
  readonly #producer: Producer
  readonly #settings: ProducerOptions
  readonly #source: RecordSource
  readonly #window: SendWindow
  readonly #reportingMs: number
  readonly #startMs = performance.now()
  readonly #stats = new ProducerStats(this.#startMs)
  #steadyStats: ProducerStats | undefined
  #sentCount = 0

  constructor(
    context: ToolContext,
    producer: Producer,
    settings: ProducerOptions,
    source: RecordSource,
  ) {
    this.#context = context
    this.#producer = producer
    this.#settings = settings
    this.#source = source
    this.#window = new SendWindow(producer, settings.bufferedBytesMax ?? BUFFER_BYTES_DEFAULT)
    this.#reportingMs = context.args.number('reporting-interval')!
  }

  async run(): Promise<void> {
    const { args, print } = this.#context
    const warmupCount = args.number('warmup-records')!
    if (warmupCount > 0) {
      print(
        `Warmup first ${warmupCount} records. Steady state results will print after the complete test summary.`,
      )
    }
    await this.#sendAll(args.number('num-records')!, warmupCount)
    await this.#window.flush()
    const endMs = performance.now()
    print(this.#stats.formatTotal('records', endMs))
    if (this.#steadyStats !== undefined) {
      print(this.#steadyStats.formatTotal('steady state records', endMs))
    }
  }

  async #sendAll(recordsCount: number, warmupCount: number): Promise<void> {
    const { args } = this.#context
    const recordsPerMs = args.number('throughput')! / 1000
    const transactionMs = args.number('transaction-duration-ms') ?? TRANSACTION_MS_DEFAULT
    let commitAtMs: number | undefined
    while (this.#sentCount < recordsCount) {
      const nowMs = performance.now()
      const dueCount =
        recordsPerMs < 0 ? Infinity : Math.floor((nowMs - this.#startMs) * recordsPerMs) + 1
      if (dueCount <= this.#sentCount) {
        await setTimeout(Math.ceil(this.#startMs + this.#sentCount / recordsPerMs - nowMs))
        continue
      }
      if (this.#settings.transactionalId !== undefined && commitAtMs === undefined) {
        this.#producer.beginTransaction()
        commitAtMs = nowMs + transactionMs
      }
      if (warmupCount > 0 && this.#sentCount === warmupCount) {
        this.#steadyStats = new ProducerStats(nowMs)
      }
      const phaseEnd = this.#sentCount < warmupCount ? warmupCount : recordsCount
      await this.#window.waitForRoom()
      this.#sendGroup(Math.min(dueCount, phaseEnd), nowMs)
      if (commitAtMs !== undefined && (nowMs >= commitAtMs || this.#sentCount === recordsCount)) {
        await this.#producer.commitTransaction()
        commitAtMs = undefined
      }
      // Let the event loop read responses, or their latency would include the time to fill the whole buffer.
      await setImmediate()
    }
  }

  #sendGroup(endIndex: number, sentAtMs: number): void {
    const bytesMax = Math.min(GROUP_BYTES_MAX, this.#settings.batchBytesMax ?? GROUP_BYTES_MAX)
    const records: ProducerRecord[] = []
    let valueBytes = 0
    do {
      const record = this.#source(this.#sentCount++)
      records.push(record)
      valueBytes += record.value!.length
    } while (
      this.#sentCount < endIndex &&
      valueBytes + records.length * RECORD_OVERHEAD_BYTES < bytesMax
    )
    const steadyStats = this.#steadyStats
    const pendingBytes = Math.max(valueBytes, records.length * PENDING_RECORD_BYTES_MIN)
    this.#window.send(records, pendingBytes, (failed) => {
      const count = records.length - failed.length
      const bytes = valueBytes - this.#reportFailures(records, failed)
      if (count === 0) return
      const nowMs = performance.now()
      this.#stats.add(count, bytes, nowMs - sentAtMs)
      steadyStats?.add(count, bytes, nowMs - sentAtMs)
      if (steadyStats === this.#steadyStats) this.#reportProgress(nowMs)
    })
  }

  /** Returns the size of the failed records' values. */
  #reportFailures(records: readonly ProducerRecord[], failed: readonly FailedRecord[]): number {
    let bytes = 0
    for (const { index, error } of failed) {
      this.#context.warn(describeException(error))
      bytes += records[index]!.value!.length
    }
    return bytes
  }

  #reportProgress(nowMs: number): void {
    const { print } = this.#context
    const stats = this.#steadyStats ?? this.#stats
    if (nowMs - stats.windowStartMs < this.#reportingMs) return
    if (stats === this.#steadyStats && stats.isFirstWindow) print('In steady state.')
    print(stats.endWindow(nowMs))
  }
}
