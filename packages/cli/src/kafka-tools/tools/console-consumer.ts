import { randomInt } from 'node:crypto'
import { BrokerError } from '@samsa/base'
import type { ConsumedRecord } from '@samsa/client'
import { CommandError } from '../../frame/command-error.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import { UsageError } from '../../frame/usage-error.ts'
import { OutputBuffer } from '../../records/output-buffer.ts'
import type { StopSignal } from '../../records/stop-signal.ts'
import { bootstrapServerOption, commandConfigOption, commandConfigPathOf } from '../connect-tool.ts'
import { JavaException } from '../java-exception.ts'
import { parseJavaNumber } from '../java-text.ts'
import {
  describeRecordException,
  forbidTogether,
  mergeProperties,
  type Properties,
  requireOneOf,
} from '../record-clients.ts'
import type { ToolArgs, ToolOptions } from '../tool-args.ts'
import { ToolConsumer } from '../tool-consumer.ts'
import { runUntilSignal } from '../tool-stop.ts'
import type { Tool, ToolContext } from '../tool.ts'
import { createFormatter, DEFAULT_FORMATTER, type Formatter } from './console-consumer-format.ts'

/** A poll is never abandoned, because it could still advance the positions. This bounds the delay after Ctrl-C. */
const POLL_MS = 200
const GROUP_NUMBERS = 100_000

const options: ToolOptions = {
  'bootstrap-server': bootstrapServerOption,
  topic: { value: 'TOPIC', about: 'the topic to consume' },
  include: { value: 'REGEX', about: 'consume all topics that match' },
  partition: { value: 'N', about: 'consume only this partition, without a group' },
  offset: { value: 'OFFSET', about: 'where to start in --partition: earliest, latest or a number' },
  'from-beginning': { about: 'start at the earliest record if there is no committed offset' },
  group: { value: 'GROUP', about: 'the consumer group, which commits the printed records' },
  'max-messages': { value: 'N', about: 'exit after this many records' },
  'timeout-ms': { value: 'MS', about: 'exit if no record arrives for this long', type: 'Long' },
  'isolation-level': { value: 'LEVEL', about: 'read_uncommitted (default) or read_committed' },
  formatter: { value: 'CLASS', about: 'the message formatter', fallback: DEFAULT_FORMATTER },
  'formatter-property': {
    value: 'KEY=VALUE',
    about:
      'how to print a record: print.timestamp, print.partition, print.offset, print.headers, print.key, print.value, key.separator, line.separator, headers.separator, null.literal',
  },
  'formatter-config': { value: 'FILE', about: 'a file of formatter properties' },
  'key-deserializer': { value: 'CLASS', about: "one of Kafka's deserializers, for keys" },
  'value-deserializer': { value: 'CLASS', about: "one of Kafka's deserializers, for values" },
  'skip-message-on-error': { about: 'skip a record that cannot be deserialized' },
  'enable-systest-events': { about: 'print shutdown_complete at the end' },
  'command-property': { value: 'KEY=VALUE', about: 'a consumer property; may be repeated' },
  'command-config': commandConfigOption,
  property: { value: 'KEY=VALUE', about: 'the old name of --formatter-property' },
  'consumer-property': { value: 'KEY=VALUE', about: 'the old name of --command-property' },
  'consumer.config': { value: 'FILE', about: 'the old name of --command-config' },
}

type StartOffset = 'earliest' | 'latest' | number

export const consoleConsumerTool: Tool = {
  about: 'print the records of topics to stdout',
  parser: 'jopt-simple',
  options,

  async run(context) {
    const { args, terminal, print, warn } = context
    checkArgs(context)
    const properties = await readConsumerProperties(args)
    const offset = parseOffset(args)
    const printer = new RecordLoop(context, await readFormatter(context))
    const consumer = await ToolConsumer.create(context, properties, 'console-consumer')
    return runUntilSignal(terminal, async (stop) => {
      try {
        if (args.has('partition')) await stop.race(assignPartition(args, consumer, offset))
        else consumer.subscribe()
        await printer.run(consumer, stop)
        return ExitCode.done
      } finally {
        await consumer.close()
        warn(`Processed a total of ${printer.processedCount} messages`)
        if (args.has('enable-systest-events')) print('shutdown_complete')
      }
    })
  },
}

function checkArgs(context: ToolContext): void {
  const { args } = context
  requireOneOf(args, 'topic', 'include')
  if (args.number('partition') === undefined) {
    if (args.has('offset')) {
      throw new UsageError('The partition is required when offset is specified.')
    }
  } else if (!args.has('topic')) {
    throw new UsageError('The topic is required when partition is specified.')
  } else if (args.has('from-beginning') && args.has('offset')) {
    throw new UsageError('Options from-beginning and offset cannot be specified together.')
  }
  args.require('bootstrap-server')
  forbidTogether(args, 'consumer-property', 'command-property')
  forbidTogether(args, 'consumer.config', 'command-config')
  warnIfRenamed(context, 'consumer-property', 'command-property')
  warnIfRenamed(context, 'consumer.config', 'command-config')
}

/** Apache Kafka's tool prints these warnings to stdout, before the records. */
function warnIfRenamed({ args, print }: ToolContext, old: string, current: string): void {
  if (!args.has(old)) return
  print(
    `Option --${old} is deprecated and will be removed in a future version. Use --${current} instead.`,
  )
}

async function readConsumerProperties(args: ToolArgs): Promise<Properties> {
  const path = commandConfigPathOf(args)
  const pairs = [...args.all('command-property'), ...args.all('consumer-property')]
  const fromFile = await mergeProperties(path, [])
  const properties = new Map([...fromFile, ...(await mergeProperties(undefined, pairs))])
  const named = [args.text('group'), fromFile.get('group.id'), properties.get('group.id')]
  const groups = [...new Set(named.filter((group) => group !== undefined))]
  if (groups.length > 1) {
    const list = groups.map((group) => `'${group}'`).join(', ')
    throw new UsageError(
      `The group ids provided in different places do not match. Detected group ids: ${list}`,
    )
  }
  const [group] = groups
  if (group !== undefined && args.has('partition')) {
    throw new UsageError('Options group and partition cannot be specified together.')
  }
  if (!args.has('partition')) {
    properties.set('group.id', group ?? `console-consumer-${randomInt(GROUP_NUMBERS)}`)
  }
  if (group === undefined && !properties.has('enable.auto.commit')) {
    properties.set('enable.auto.commit', 'false')
  }
  if (args.has('from-beginning')) {
    const reset = properties.get('auto.offset.reset') ?? 'earliest'
    if (reset !== 'earliest') {
      throw new CommandError(
        `Can't simultaneously specify --from-beginning and 'auto.offset.reset=${reset}', please remove one option`,
      )
    }
    properties.set('auto.offset.reset', reset)
  }
  if (args.has('isolation-level')) properties.set('isolation.level', args.text('isolation-level')!)
  return properties
}

function parseOffset(args: ToolArgs): StartOffset {
  const text = args.text('offset') ?? (args.has('from-beginning') ? 'earliest' : 'latest')
  const word = text.toLowerCase()
  if (word === 'earliest' || word === 'latest') return word
  const offset = parseJavaNumber(text, 'Long')
  if (offset !== undefined && offset >= 0) return Math.min(offset, Number.MAX_SAFE_INTEGER)
  throw new UsageError(
    `The provided offset value '${text}' is incorrect. Use earliest, latest or a non-negative number.`,
  )
}

async function readFormatter(context: ToolContext): Promise<Formatter> {
  const { args } = context
  forbidTogether(args, 'property', 'formatter-property')
  warnIfRenamed(context, 'property', 'formatter-property')
  const deserializers = ['key', 'value'].flatMap((field) => {
    const className = args.text(`${field}-deserializer`) ?? ''
    return className === '' ? [] : [`${field}.deserializer=${className}`]
  })
  const pairs = [...deserializers, ...args.all('formatter-property'), ...args.all('property')]
  const properties = await mergeProperties(args.text('formatter-config'), pairs)
  return createFormatter(args.text('formatter')!, properties)
}

async function assignPartition(
  args: ToolArgs,
  { client }: ToolConsumer,
  offset: StartOffset,
): Promise<void> {
  const partition = { topic: args.text('topic')!, partition: args.number('partition')! }
  await client.changeAssignment([partition])
  if (offset === 'earliest') client.seekToBeginning(partition)
  else if (offset === 'latest') client.seekToEnd(partition)
  else client.seek(partition, offset)
}

/** Prints each poll's records before the next poll, and puts back those that it does not print. */
class RecordLoop {
  processedCount = 0
  readonly #context: ToolContext
  readonly #format: Formatter
  readonly #countMax: number
  readonly #idleMsMax: number
  readonly #output = new OutputBuffer()

  constructor(context: ToolContext, format: Formatter) {
    const countMax = context.args.number('max-messages') ?? -1
    const idleMsMax = context.args.number('timeout-ms') ?? -1
    this.#context = context
    this.#format = format
    this.#countMax = countMax === -1 ? Infinity : countMax
    this.#idleMsMax = idleMsMax < 0 ? Infinity : idleMsMax
  }

  async run(consumer: ToolConsumer, stop: StopSignal): Promise<void> {
    while (this.processedCount < this.#countMax && stop.reason === undefined) {
      const records = await this.#receive(consumer, stop)
      if (records.length === 0) return
      const { count, error } = this.#formatAll(records)
      const isWritten = await this.#write()
      const printedCount = isWritten ? count : 0
      consumer.client.putBack(records.slice(printedCount))
      this.processedCount += printedCount
      if (error !== undefined) throw error
      if (!isWritten) {
        return this.#context.warn('Unable to write to standard out, closing consumer.')
      }
    }
  }

  /** Returns no records if the tool should end. Apache Kafka's tool exits with 0 after a timeout or a failed poll. */
  async #receive(consumer: ToolConsumer, stop: StopSignal): Promise<readonly ConsumedRecord[]> {
    const deadlineMs = performance.now() + this.#idleMsMax
    try {
      while (stop.reason === undefined) {
        const leftMs = Math.max(0, deadlineMs - performance.now())
        const records = await consumer.poll(Math.min(POLL_MS, leftMs))
        if (records.length > 0) return records
        if (performance.now() < deadlineMs) continue
        throw new JavaException('TimeoutException', `no record for ${this.#idleMsMax} ms`)
      }
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      const resources = { topic: this.#context.args.text('topic'), groupId: consumer.groupId }
      this.#context.warn(
        `ERROR Error processing message, terminating consumer process:\n${describeRecordException(error, resources)}`,
      )
    }
    return []
  }

  /** Formats records up to `--max-messages` or the first error, and counts them. */
  #formatAll(records: readonly ConsumedRecord[]): { count: number; error?: Error } {
    const { args, warn } = this.#context
    const wanted = Math.min(records.length, this.#countMax - this.processedCount)
    for (let count = 0; count < wanted; count++) {
      try {
        this.#format(records[count]!, this.#output)
      } catch (error) {
        if (!(error instanceof JavaException) || !args.has('skip-message-on-error')) {
          return { count, error: error as Error }
        }
        warn(`ERROR Error processing message, skipping this message:\n${error.toString()}`)
      }
    }
    return { count: wanted }
  }

  async #write(): Promise<boolean> {
    const { terminal } = this.#context
    if (this.#output.sizeBytes === 0) return true
    const bytes = this.#output.take()
    if (terminal.printConfirmed !== undefined) return terminal.printConfirmed(bytes)
    await terminal.print(bytes)
    return true
  }
}
