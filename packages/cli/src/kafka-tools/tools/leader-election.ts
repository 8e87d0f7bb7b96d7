import { BrokerError, partitionNameOf, type TopicPartition } from '@samsa/base'
import type { ElectionResult, ElectionType } from '@samsa/client'
import { ExitCode } from '../../frame/exit-code.ts'
import {
  commandConfigPathOf,
  connectionOptions,
  readClientProperties,
  withToolAdmin,
} from '../connect-tool.ts'
import { exceptionForCode, JavaException, toJavaException } from '../java-exception.ts'
import { adminCommandFailed, adminOperationFailed, asObjects, readJsonFile } from '../java-json.ts'
import { findDuplicatePartitions, inPartitionHashOrder, readPartition } from '../partition-lists.ts'
import type { ToolArgs } from '../tool-args.ts'
import type { Tool, ToolContext } from '../tool.ts'

const ELECTION_NOT_NEEDED = 84

/** Apache Kafka's tool uses half of the admin client's default timeouts. */
const defaultProperties = [
  ['default.api.timeout.ms', '30000'],
  ['request.timeout.ms', '15000'],
] as const

/** What is printed to stdout if the whole request fails, by exception. */
const failureMessages: Readonly<Record<string, string>> = {
  'org.apache.kafka.common.errors.TimeoutException': 'Timeout waiting for election results',
  'org.apache.kafka.common.errors.ClusterAuthorizationException':
    'Not authorized to perform leader election',
}

export const leaderElectionTool: Tool = {
  about: 'run preferred or unclean leader elections',
  parser: 'jopt-simple',
  options: {
    ...connectionOptions,
    'admin.config': { value: 'FILE', about: 'the deprecated name of --command-config' },
    'election-type': {
      value: 'TYPE',
      about: 'preferred, or unclean for partitions without a leader, which can lose records',
    },
    topic: { value: 'TOPIC', about: 'the topic of --partition' },
    partition: { value: 'N', about: 'one partition of --topic' },
    'all-topic-partitions': { about: 'all partitions that need an election' },
    'path-to-json-file': {
      value: 'FILE',
      about: 'the partitions, as {"partitions": [{"topic": "a", "partition": 0}]}',
    },
  },

  async run(context) {
    const { args, print } = context
    checkArgs(args)
    const type = parseElectionType(args.text('election-type')!)
    const partitions = await selectPartitions(args)
    if (args.has('admin.config')) {
      print(
        'Option --admin.config has been deprecated and will be removed in a future version. Use --command-config instead.',
      )
    }
    const path = commandConfigPathOf(args)
    const properties = new Map([...defaultProperties, ...(await readClientProperties(path))])
    const results = await withToolAdmin(context, { call: 'electLeaders', properties }, (admin) =>
      admin.electLeaders(type, partitions),
    ).catch((error: unknown) => {
      if (!(error instanceof BrokerError)) throw error
      const message = failureMessages[toJavaException(error).className]
      if (message === undefined) throw error
      print(message)
      throw adminCommandFailed(message)
    })
    report(context, type, inPartitionHashOrder(results))
    return ExitCode.done
  },
}

function checkArgs(args: ToolArgs): void {
  const missing = ['bootstrap-server', 'election-type'].filter((name) => !args.has(name))
  if (missing.length > 0) {
    throw adminCommandFailed(`Missing required option(s): ${missing.join(', ')}`)
  }
  args.forbid('admin.config', ['command-config'])
  const selectors = ['topic', 'all-topic-partitions', 'path-to-json-file']
  if (selectors.filter((name) => args.has(name)).length !== 1) {
    throw adminCommandFailed(
      `One and only one of the following options is required: ${selectors.join(', ')}`,
    )
  }
  if (args.has('topic') === args.has('partition')) return
  throw adminCommandFailed(
    args.has('topic')
      ? 'Missing required option(s): partition'
      : 'Option partition is only allowed if topic is used',
  )
}

function parseElectionType(text: string): ElectionType {
  const type = text.toLowerCase()
  if (type === 'preferred' || type === 'unclean') return type
  throw new JavaException(
    'joptsimple.OptionArgumentConversionException',
    `Cannot parse argument '${text}' of option election-type: use preferred or unclean`,
  )
}

async function selectPartitions(args: ToolArgs): Promise<readonly TopicPartition[] | 'all'> {
  if (args.has('all-topic-partitions')) return 'all'
  const topic = args.text('topic')
  if (topic !== undefined) return [{ topic, partition: args.number('partition')! }]
  const file = await readJsonFile(args.text('path-to-json-file')!, 'Replica election data is empty')
  if (!('partitions' in file)) {
    throw adminOperationFailed('Replica election data is missing "partitions" field')
  }
  const partitions = asObjects(file['partitions']).map(readPartition)
  const repeated = findDuplicatePartitions(partitions)
  if (repeated.length === 0) return inPartitionHashOrder(partitions)
  throw adminOperationFailed(
    `Replica election data contains duplicate partitions: [${repeated.join(', ')}]`,
  )
}

/** Prints the results, and throws if an election failed. */
function report(
  { print }: ToolContext,
  type: ElectionType,
  results: readonly ElectionResult[],
): void {
  const election = `leader election (${type.toUpperCase()})`
  const headings = new Map<number, string>([
    [0, `Successfully completed ${election}`],
    [ELECTION_NOT_NEEDED, 'Valid replica already elected'],
  ])
  for (const [code, heading] of headings) {
    const partitions = inPartitionHashOrder(results.filter(({ errorCode }) => errorCode === code))
    if (partitions.length === 0) continue
    print(`${heading} for partitions ${partitions.map(partitionNameOf).join(', ')}`)
  }
  const failed = inPartitionHashOrder(results.filter(({ errorCode }) => !headings.has(errorCode)))
  for (const result of failed) {
    const exception = exceptionForCode(result.errorCode, result.errorMessage).toString()
    print(`Error completing ${election} for partition: ${partitionNameOf(result)}: ${exception}`)
  }
  if (failed.length > 0) {
    throw adminCommandFailed(`${failed.length} replica(s) could not be elected`)
  }
}
