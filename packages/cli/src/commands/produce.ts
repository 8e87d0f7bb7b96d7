import type { Acks, ProducerOptions, SentRange } from '@samsa/client'
import { brokerOptions } from '../connection/broker-options.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { wrapText } from '../frame/help.ts'
import {
  flag,
  integer,
  oneOf,
  optionalWord,
  optionalWords,
  text,
  texts,
  valued,
  type ValuesOf,
} from '../frame/option.ts'
import { outputOption } from '../frame/output.ts'
import { number, object, string } from '../frame/shape.ts'
import type { Terminal } from '../frame/terminal.ts'
import { time } from '../frame/time.ts'
import { UsageError } from '../frame/usage-error.ts'
import type { InputBatch } from '../records/inputs.ts'
import { openInput } from '../records/produce-input.ts'
import { encodeInput, listParts, schemaFileOptions, schemaOptions } from '../records/schemas.ts'
import { StopSignal } from '../records/stop-signal.ts'
import { createStallReporter } from '../connection/stall-reporter.ts'
import { adviceOf, throwUnwritten } from '../records/unwritten.ts'
import { RecordSender } from '../records/record-sender.ts'

const UNKNOWN_TOPIC_OR_PARTITION = 3
/** How long to wait for a broker to auto-create a missing topic. */
const TOPIC_MS_MAX = 3000
/**
 * The batch size is large to save requests when records are small. The producer splits batches that exceed a
 * topic's limit.
 */
const BATCH_BYTES_MAX = 200_000
/** Lets the slices of one read share a batch. */
const LINGER_MS = 1
const INTERRUPTED = 130
/** How long records may still be acknowledged after Ctrl-C or SIGTERM. */
const STOP_MS_MAX = 3000

const input = 'Input format'
const records = 'Fields for every record'

const inputOptions = {
  'key-delimiter': text({
    short: 'K',
    value: 'TEXT',
    about: 'split each line into key and value at this delimiter, such as "\\t"',
    section: input,
    elsewhere: ['property', 'reader-property'],
  }),
  delimiter: text({
    short: 'D',
    value: 'TEXT',
    about: 'record delimiter; use "\\r\\n" for Windows files',
    fallback: '\\n',
    section: input,
  }),
  format: text({
    short: 'f',
    value: 'TEXT',
    about:
      'input format: json for the output of samsa consume -o json, or a format string (see the tokens below)',
    section: input,
  }),
  'empty-as-null': flag({
    short: 'Z',
    about: 'send empty keys and values as null (a null value is a tombstone)',
    section: input,
    elsewhere: ['tombstone'],
  }),
  'null-marker': text({
    value: 'TEXT',
    about: 'send keys and values that equal this text as null',
    section: input,
  }),
  lines: flag({
    short: 'l',
    about: 'read records from each FILE as from stdin, instead of sending it as one value',
    section: input,
  }),
  count: integer(
    { short: 'c', value: 'N', about: 'exit after sending this many records', section: input },
    1,
  ),
}

const recordOptions = {
  key: text({
    short: 'k',
    value: 'TEXT',
    about: 'key for records that have none in the input',
    section: records,
  }),
  header: texts({
    short: 'H',
    value: 'NAME=VALUE',
    about: 'add a header to every record',
    section: records,
  }),
  partition: valued(
    {
      short: 'p',
      value: 'N',
      about: 'partition number, or "any" to partition by key (randomly if there is no key)',
      without: "any, or the record's partition with -f json",
      section: records,
    },
    parsePartition,
  ),
  timestamp: time({ value: 'TIME', about: 'record timestamp', without: 'now', section: records }),
}

const sendingOptions = {
  compression: oneOf(['none', 'gzip', 'snappy', 'lz4', 'zstd'], {
    short: 'z',
    value: 'CODEC',
    about: 'compression codec',
    fallback: 'none',
    elsewhere: ['compression-codec'],
  }),
  acks: oneOf(['all', '1', '0'], {
    value: 'ACKS',
    about: 'acknowledgements to wait for (all in-sync replicas, only the leader, or none)',
    fallback: 'all',
    elsewhere: ['request-required-acks'],
  }),
  ...outputOption,
}

const options = {
  ...sendingOptions,
  ...inputOptions,
  ...recordOptions,
  ...schemaOptions,
  ...schemaFileOptions,
  ...brokerOptions,
}
type ProduceArgs = ValuesOf<typeof options>

export const produceCommand: Command = command({
  words: {
    topic: optionalWord(
      'TOPIC',
      'the topic to write to; auto-created if it does not exist and the broker allows it',
      {
        option: { name: 'topic', short: 't' },
        completes: 'topic',
      },
    ),
    files: optionalWords(
      'FILE',
      'files to send, each as one value; without FILE, records are read from stdin',
      {
        completes: 'file',
      },
    ),
  },
  options,
  notes: wrapText(
    'Tokens for -f: %k key, %v or %s value, %h headers as n=v,n=v, %p partition, %T timestamp, %t topic. A ' +
      'field ends at the literal text that follows its token, or after the length given by a preceding %K ' +
      '(key), %S or %R (value). Output of samsa consume -f can be read with the same format.',
    100,
  ).join('\n'),
  examples: [
    { line: 'echo hello | samsa produce greetings' },
    { line: "printf 'k1\\tv1\\n' | samsa produce orders -K '\\t' -H source=shell" },
    { line: 'samsa produce pictures cat.png dog.png -z zstd' },
    { line: 'samsa consume orders -o json -e | samsa produce copies -f json' },
  ],
  json: object('one line per written record', {
    topic: string('', 'orders'),
    partition: number('', 0),
    offset: number("the record's offset; -1 with --acks 0", 42),
  }),

  async run({ words: { topic, files }, options: given, terminal }) {
    const batches = openInput(topic, files, given, terminal, listParts(given).includes('value'))
    const stop = new StopSignal(terminal)
    try {
      return await produce(await encodeInput(batches, given), given, terminal, stop)
    } finally {
      stop.end()
      if (files.length === 0) terminal.input().destroy()
    }
  },
})

function parsePartition(value: string, label: string): number | 'any' {
  if (value === 'any' || value === '-1') return 'any'
  if (/^\d{1,9}$/.test(value)) return Number(value)
  throw new UsageError(`${label} expects a partition number or "any", got "${value}".`)
}

async function produce(
  batches: AsyncGenerator<InputBatch, void>,
  given: ProduceArgs,
  terminal: Terminal,
  stop: StopSignal,
): Promise<number> {
  // Loaded lazily, so that `--help` and usage errors stay fast.
  const [{ Admin, Producer, splitRanges, UnconfirmedWriteError }, { buildClientOptions }] =
    await Promise.all([import('@samsa/client'), import('../connection/connect.ts')])
  const client = await buildClientOptions(given)
  let advice = ''
  const reportStall = createStallReporter((line) =>
    terminal.printMessage(`samsa produce: ${line}${advice}`),
  )
  let isTopicMissing = false
  const producer = new Producer({
    ...client,
    ...sendingSettings(given),
    onStall: (stall) => {
      advice = adviceOf(stall.error)
      const isMissing = stall.error?.errorCode === UNKNOWN_TOPIC_OR_PARTITION
      isTopicMissing ||= isMissing && stall.forMs > TOPIC_MS_MAX
      // If the topic is still missing after the timeout, the broker is not going to auto-create it, so stop
      // retrying.
      if (isTopicMissing) producer.abort()
      else if (!isMissing) reportStall(stall)
    },
  })
  const writing = new RecordSender({
    producer,
    countMax: given.count ?? Number.POSITIVE_INFINITY,
    stop,
    onSent:
      given.output === 'text'
        ? undefined
        : (ranges) => terminal.print(splitRanges(ranges).map(formatPosition).join('')),
    mayBeWritten: (error) => error instanceof UnconfirmedWriteError,
  })
  const admin = new Admin(client)
  let stopTimer: NodeJS.Timeout | undefined
  stop.onInterrupt = () => void (stopTimer ??= setTimeout(() => producer.abort(), STOP_MS_MAX))
  try {
    await writing.run(batches)
    await producer.close()
    await throwUnwritten(writing, isTopicMissing, admin)
  } finally {
    clearTimeout(stopTimer)
    producer.abort()
    admin.close()
  }
  return stop.reason === 'interrupted' ? INTERRUPTED : ExitCode.done
}

/** Returns the line of JSON for one record, or nothing if it failed. */
function formatPosition({ topic, partition, baseOffset: offset, error }: SentRange): string {
  return error === undefined ? `${JSON.stringify({ topic, partition, offset })}\n` : ''
}

function sendingSettings(given: ProduceArgs): Partial<ProducerOptions> {
  const acks: Acks = given.acks === 'all' ? -1 : given.acks === '1' ? 1 : 0
  return {
    acks,
    codec: given.compression,
    batchBytesMax: BATCH_BYTES_MAX,
    lingerMs: LINGER_MS,
    deliveryMsMax: given.timeout,
  }
}
