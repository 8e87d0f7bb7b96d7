import { BrokerError, partitionNameOf } from '@samsa/base'
import type { Admin } from '@samsa/client'
import { CommandError } from '../../frame/command-error.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import { connectionOptions, readClientProperties, withToolAdmin } from '../connect-tool.ts'
import { describeException } from '../java-exception.ts'
import { parseJavaNumber, splitAsJava } from '../java-text.ts'
import { validateBootstrapServer } from '../record-clients.ts'
import type { ToolArgs } from '../tool-args.ts'
import type { Tool, ToolContext } from '../tool.ts'
import { compileTopicFilter } from '../topic-filter.ts'

/** The timestamps with which ListOffsets requests these offsets. */
const timestampsByName = new Map([
  ['latest', -1n],
  ['earliest', -2n],
  ['max-timestamp', -3n],
  ['earliest-local', -4n],
  ['latest-tiered', -5n],
  ['earliest-pending-upload', -6n],
])
const timeNames = [...timestampsByName.keys()].join(', ')

/** `TOPIC`, `TOPIC:PARTITION` or `TOPIC:FROM-BELOW`, in which every part may be empty. */
const RULE = /^([^:,]*)(?::(?:(\d*)|(\d*)-(\d*)))?$/

type PartitionFilter = (topic: string, partition: number) => boolean

export const getOffsetsTool: Tool = {
  about: 'print an offset of each partition as TOPIC:PARTITION:OFFSET',
  parser: 'jopt-simple',
  options: {
    ...connectionOptions,
    topic: { value: 'REGEX', about: 'the topics; all by default' },
    partitions: { value: 'LIST', about: 'the partitions, comma-separated; all by default' },
    'topic-partitions': {
      value: 'LIST',
      about: 'topics with partitions, such as a,b:1,c:0-3,d:5-; a range excludes its end',
    },
    time: { value: 'TIME', about: `ms since 1970, or one of ${timeNames}`, fallback: 'latest' },
    'exclude-internal-topics': { about: 'leave out internal topics such as __consumer_offsets' },
  },

  async run(context) {
    const { args, warn } = context
    args.require('bootstrap-server')
    validateBootstrapServer(args)
    try {
      const isSelected = parseFilter(args)
      const at = parseTime(args.text('time')!)
      const fromFile = await readClientProperties(args.text('command-config'))
      const properties = new Map([...fromFile, ['client.id', 'GetOffsetShell']])
      await withToolAdmin(context, { call: 'listTopics', properties }, (admin) =>
        printOffsets(context, admin, isSelected, at),
      )
      return ExitCode.done
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error
      warn(`Error occurred: ${describeException(error)}`)
      return ExitCode.failed
    }
  },
}

async function printOffsets(
  { args, print, warn }: ToolContext,
  admin: Admin,
  isSelected: PartitionFilter,
  at: bigint,
): Promise<void> {
  const queries = (await admin.listTopics())
    .filter(({ isInternal }) => !(isInternal && args.has('exclude-internal-topics')))
    .flatMap(({ name, partitions }) =>
      partitions.map(({ partition }) => ({ topic: name, partition, at })),
    )
    .filter(({ topic, partition }) => isSelected(topic, partition))
    // Apache Kafka's tool sorts the names as text, so partition 10 comes before partition 2.
    .sort((one, other) => (partitionNameOf(one) < partitionNameOf(other) ? -1 : 1))
  if (queries.length === 0) {
    throw new CommandError('Could not match any topic-partitions with the specified filters')
  }
  for (const [index, outcome] of (await admin.listOffsets(queries)).entries()) {
    const query = queries[index]!
    if (!outcome.ok) {
      const reason = describeException(outcome.failure)
      warn(
        `Skip getting offsets for topic-partition ${partitionNameOf(query)} due to error: ${reason}`,
      )
    } else if (outcome.value.offset !== -1) {
      print(`${query.topic}:${query.partition}:${outcome.value.offset}`)
    }
  }
}

function parseTime(text: string): bigint {
  if (parseJavaNumber(text, 'Long') !== undefined) return BigInt(text)
  const timestamp = timestampsByName.get(text)
  if (timestamp !== undefined) return timestamp
  throw new CommandError(`Malformed time argument ${text}. Use a timestamp, or one of ${timeNames}`)
}

function parseFilter(args: ToolArgs): PartitionFilter {
  const rules = args.text('topic-partitions')
  if (rules !== undefined) {
    if (args.has('topic') || args.has('partitions')) {
      throw new CommandError('--topic-partitions cannot be used with --topic or --partitions')
    }
    const filters = splitAsJava(rules, ',').map(parseRule)
    return (topic, partition) => filters.some((isSelected) => isSelected(topic, partition))
  }
  const pattern = compileTopicFilter(args.text('topic') ?? '.*')
  const list = args.text('partitions') ?? ''
  const wanted = list === '' ? [] : splitAsJava(list, ',').map((text) => parseJavaNumber(text))
  if (wanted.includes(undefined)) {
    throw new CommandError(
      `--partitions expects a comma separated list of numeric partition ids, but received: ${list}`,
    )
  }
  return (topic, partition) =>
    pattern.test(topic) && (wanted.length === 0 || wanted.includes(partition))
}

function parseRule(rule: string): PartitionFilter {
  const match = RULE.exec(rule)
  if (match === null) throw new CommandError(`Invalid rule specification: ${rule}`)
  const [, topics, only, from, below] = match
  const pattern = compileTopicFilter(topics || '.*')
  const first = Number(only || from || 0)
  const end = only ? first + 1 : Number(below || Infinity)
  return (topic, partition) => pattern.test(topic) && partition >= first && partition < end
}
