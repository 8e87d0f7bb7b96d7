import type { FailedRecord, Producer, ProducerRecord } from '@samsa/client'
import { CommandError } from '../../frame/command-error.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import type { StopSignal } from '../../records/stop-signal.ts'
import { bootstrapServerOption, commandConfigOption, commandConfigPathOf } from '../connect-tool.ts'
import {
  buildProducerOptions,
  describeRecordException,
  forbidTogether,
  mergeProperties,
  type Properties,
  validateBootstrapServer,
} from '../record-clients.ts'
import { SendWindow } from '../send-window.ts'
import type { ToolArgs, ToolOptions } from '../tool-args.ts'
import { createToolProducer } from '../tool-producer.ts'
import { runUntilSignal } from '../tool-stop.ts'
import type { Tool, ToolContext } from '../tool.ts'
import { LineParser, readLines } from './console-producer-lines.ts'

const LINE_READER = 'org.apache.kafka.tools.LineMessageReader'
/** Reading stdin pauses while unacknowledged records take this much memory. */
const WINDOW_BYTES = 16_777_216
/** The approximate memory that a pending record takes besides its bytes. */
const RECORD_MEMORY_BYTES = 300

const options: ToolOptions = {
  'bootstrap-server': bootstrapServerOption,
  topic: { value: 'TOPIC', about: 'the topic to produce to' },
  sync: { about: 'wait for each record to be acknowledged, and fail at the first error' },
  'compression-codec': {
    value: 'CODEC',
    arity: 'optional',
    about: 'none, gzip, snappy, lz4 or zstd; gzip if the value is left out',
  },
  'batch-size': { value: 'BYTES', about: 'batch.size', fallback: '16384' },
  timeout: { value: 'MS', about: 'linger.ms', type: 'Long', fallback: '1000' },
  'request-required-acks': { value: 'ACKS', about: 'acks', fallback: '-1' },
  'request-timeout-ms': { value: 'MS', about: 'request.timeout.ms', fallback: '1500' },
  'retry-backoff-ms': { value: 'MS', about: 'retry.backoff.ms', type: 'Long' },
  'metadata-expiry-ms': { value: 'MS', about: 'metadata.max.age.ms', type: 'Long' },
  'max-block-ms': { value: 'MS', about: 'max.block.ms', type: 'Long' },
  'max-memory-bytes': { value: 'BYTES', about: 'buffer.memory', type: 'Long' },
  'line-reader': { value: 'CLASS', about: 'only the default is supported', fallback: LINE_READER },
  'reader-property': {
    value: 'KEY=VALUE',
    about:
      'how to read a line: parse.key, key.separator, parse.headers, headers.delimiter, headers.separator, headers.key.separator, null.marker, ignore.error',
  },
  'reader-config': { value: 'FILE', about: 'a file of reader properties' },
  'command-property': { value: 'KEY=VALUE', about: 'a producer property; may be repeated' },
  'command-config': commandConfigOption,
  property: { value: 'KEY=VALUE', about: 'the old name of --reader-property' },
  'producer-property': { value: 'KEY=VALUE', about: 'the old name of --command-property' },
  'producer.config': { value: 'FILE', about: 'the old name of --command-config' },
  'max-partition-memory-bytes': { value: 'BYTES', about: 'the old name of --batch-size' },
  'message-send-max-retries': {
    value: 'N',
    about: 'retries',
    ignored: 'the producer retries until delivery.timeout.ms has passed',
  },
  'socket-buffer-size': {
    value: 'BYTES',
    about: 'send.buffer.bytes',
    ignored: 'the operating system sizes the socket buffers',
  },
}

const renamedOptions = [
  ['producer-property', 'command-property'],
  ['producer.config', 'command-config'],
  ['property', 'reader-property'],
] as const

/** A flag overrides its producer property, but the flag's default does not. */
const propertiesByOption = {
  timeout: 'linger.ms',
  'request-required-acks': 'acks',
  'request-timeout-ms': 'request.timeout.ms',
  'retry-backoff-ms': 'retry.backoff.ms',
  'max-memory-bytes': 'buffer.memory',
  'batch-size': 'batch.size',
  'max-partition-memory-bytes': 'batch.size',
  'metadata-expiry-ms': 'metadata.max.age.ms',
  'max-block-ms': 'max.block.ms',
}

export const consoleProducerTool: Tool = {
  about: 'produce a record for each line of stdin',
  parser: 'jopt-simple',
  options,

  async run(context) {
    const { args, terminal } = context
    checkArgs(context)
    const pairs = [...args.all('reader-property'), ...args.all('property')]
    const parser = new LineParser(
      await mergeProperties(args.text('reader-config'), [`topic=${args.text('topic')}`, ...pairs]),
    )
    const properties = await readProducerProperties(args)
    const settings = await buildProducerOptions(context, properties, 'console-producer')
    // A record that is sent alone cannot share a batch, so lingering would only delay it.
    const producer = await createToolProducer(
      args.has('sync') ? { ...settings, lingerMs: 0 } : settings,
      properties,
      parser.topic,
    )
    return runUntilSignal(terminal, async (stop) => {
      const window = new SendWindow(producer, WINDOW_BYTES)
      try {
        await produceInput(context, { producer, window, parser, stop })
      } finally {
        await producer.close()
        await window.flush()
      }
      return ExitCode.done
    })
  },
}

function checkArgs({ args, print }: ToolContext): void {
  args.require('topic')
  for (const [old, current] of renamedOptions) forbidTogether(args, current, old)
  for (const [old, current] of renamedOptions) {
    if (!args.has(old)) continue
    print(
      `Warning: --${old} is deprecated and will be removed in a future version. Use --${current} instead.`,
    )
  }
  if (args.has('max-partition-memory-bytes')) {
    print(
      'Warning: --max-partition-memory-bytes is deprecated and will be removed in Apache Kafka 5.0. Use --batch-size instead.',
    )
  }
  validateBootstrapServer(args)
  const reader = args.text('line-reader')
  if (reader === LINE_READER) return
  throw new CommandError(
    `Samsa's kafka-console-producer does not support --line-reader ${reader}: it cannot load Java classes.`,
  )
}

async function readProducerProperties(args: ToolArgs): Promise<Properties> {
  const properties = await mergeProperties(commandConfigPathOf(args), [
    ...args.all('command-property'),
    ...args.all('producer-property'),
  ])
  // Apache Kafka's tool replaces compression.type even without the flag.
  const codec = args.has('compression-codec') ? args.text('compression-codec') || 'gzip' : 'none'
  properties.set('compression.type', codec)
  for (const [name, key] of Object.entries(propertiesByOption)) {
    const value = key === 'acks' ? args.text(name) : args.number(name)
    if (value === undefined || (!args.has(name) && properties.has(key))) continue
    properties.set(key, String(value))
  }
  return properties
}

interface Pipeline {
  readonly producer: Producer
  readonly window: SendWindow
  readonly parser: LineParser
  readonly stop: StopSignal
}

async function produceInput(context: ToolContext, pipeline: Pipeline): Promise<void> {
  const { args, terminal } = context
  const { producer, parser, stop } = pipeline
  const prompt = (count: number): void => {
    if (terminal.isInteractive && terminal.columns !== undefined) {
      void terminal.print('>'.repeat(count))
    }
  }
  const input = terminal.input()
  const chunks = readLines(input)
  try {
    prompt(1)
    while (stop.reason === undefined) {
      const lines = (await stop.race(chunks.next()))?.value
      if (lines === undefined) return
      if (!args.has('sync')) await sendLines(context, pipeline, lines)
      else {
        for (const line of lines) {
          if (stop.reason === undefined) await producer.send(parser.parse(line))
        }
      }
      prompt(lines.length)
    }
  } finally {
    input.destroy()
  }
}

/** As in Apache Kafka's tool, a record that fails is only logged. The lines before an invalid one are sent. */
async function sendLines(
  { warn }: ToolContext,
  { producer, window, parser }: Pipeline,
  lines: readonly string[],
): Promise<void> {
  const records: ProducerRecord[] = []
  let sizeBytes = 0
  try {
    for (const line of lines) {
      records.push(parser.parse(line))
      sizeBytes += line.length + RECORD_MEMORY_BYTES
    }
  } finally {
    window.send(records, sizeBytes, (failed) => {
      for (const failure of failed) warn(describeFailure(records[failure.index]!, failure))
    })
  }
  // No more records arrive while the window is full, so batches must not linger for them.
  if (window.isFull) await producer.flush()
  await window.waitForRoom()
}

function describeFailure({ topic, key, value }: ProducerRecord, { error }: FailedRecord): string {
  const [keySize, valueSize] = [key, value].map((bytes) =>
    bytes === null || bytes === undefined ? 'null' : `${bytes.length} bytes`,
  )
  return `ERROR Error when sending message to topic ${topic} with key: ${keySize}, value: ${valueSize} with error:\n${describeRecordException(error, { topic })}`
}
