import { KAFKA_VERSION, partitionNameOf, type TopicPartition } from '@samsa/base'
import {
  type ActiveProducer,
  type Admin,
  ClientError,
  type ClusterOptions,
  type TransactionToAbort,
  valueOf,
} from '@samsa/client'
import { CommandError } from '../../frame/command-error.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import { bootstrapServerOption, commandConfigOption, withToolAdmin } from '../connect-tool.ts'
import { formatTable } from '../format-table.ts'
import { toJavaException } from '../java-exception.ts'
import { inPartitionHashOrder } from '../partition-lists.ts'
import type { ToolArgs, ToolOption } from '../tool-args.ts'
import type { Tool } from '../tool.ts'

const MINUTE_MS = 60_000

const topicOption: ToolOption = { value: 'TOPIC', about: 'the topic' }
const partitionOption: ToolOption = { value: 'N', about: 'the partition', type: 'Integer' }
const idOption: ToolOption = { value: 'ID', about: 'the transactional ID', isRequired: true }
const partitionOptions = {
  topic: { ...topicOption, isRequired: true },
  partition: { ...partitionOption, isRequired: true },
}

/** Runs a subcommand, and resolves with the table to print, if it has one. */
type Action = (args: ToolArgs, admin: Admin, options: ClusterOptions) => Promise<string | undefined>

const actions: Readonly<Record<string, Action>> = {
  list,
  describe,
  'describe-producers': describeProducers,
  abort,
  'find-hanging': findHanging,
  forceTerminateTransaction: forceTerminate,
}

export const transactionsTool: Tool = {
  about: 'inspect transactions, and abort hanging ones',
  parser: 'argparse4j',
  options: {
    version: { about: 'print the Kafka version', aliases: ['v'] },
    'command-config': commandConfigOption,
    'bootstrap-server': { ...bootstrapServerOption, isRequired: true },
  },
  subcommands: {
    list: {
      about: 'list transactional IDs',
      options: {
        'duration-filter': {
          value: 'MS',
          about: 'list only transactions that began longer ago than this',
          type: 'Long',
        },
        'transactional-id-pattern': {
          value: 'PATTERN',
          about: 'list only IDs that match this regular expression',
        },
      },
    },
    describe: { about: 'describe a transactional ID', options: { 'transactional-id': idOption } },
    'describe-producers': {
      about: 'list the active producers of a partition',
      options: {
        'broker-id': {
          value: 'ID',
          about: 'query this replica instead of the leader',
          type: 'Integer',
        },
        ...partitionOptions,
      },
    },
    abort: {
      about: 'write an abort marker to one partition, bypassing the transaction coordinator',
      options: {
        ...partitionOptions,
        'start-offset': {
          value: 'N',
          about: "the offset of the transaction's first record",
          type: 'Long',
        },
        'producer-id': {
          value: 'ID',
          about: 'the producer ID, instead of --start-offset',
          type: 'Long',
        },
        'producer-epoch': {
          value: 'N',
          about: 'the producer epoch, with --producer-id',
          type: 'Short',
        },
        'coordinator-epoch': {
          value: 'N',
          about: 'the coordinator epoch, with --producer-id',
          type: 'Integer',
        },
      },
    },
    'find-hanging': {
      about: 'find open transactions that no coordinator will end',
      options: {
        'broker-id': {
          value: 'ID',
          about: 'search the partitions that have a replica on this broker',
          type: 'Integer',
        },
        'max-transaction-timeout': {
          value: 'MINUTES',
          about: 'skip transactions with a more recent record',
          type: 'Integer',
          fallback: '15',
        },
        topic: topicOption,
        partition: partitionOption,
      },
    },
    forceTerminateTransaction: {
      about: 'abort the open transaction of a transactional ID, and fence its producer',
      options: { transactionalId: idOption },
    },
  },

  async run(context) {
    const { args, print } = context
    const output = args.has('version')
      ? KAFKA_VERSION
      : await withToolAdmin(context, { call: args.subcommand! }, (admin, options) =>
          actions[args.subcommand!]!(args, admin, options),
        )
    if (output !== undefined) print(output)
    return ExitCode.done
  },
}

/** Reports a failed request as `Failed to WHAT: REASON`. */
async function attempt<Value>(what: string, request: () => Promise<Value>): Promise<Value> {
  try {
    return await request()
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    throw new CommandError(`Failed to ${what}: ${toJavaException(error).message}`, { cause: error })
  }
}

function partitionOf(args: ToolArgs): TopicPartition {
  return { topic: args.text('topic')!, partition: args.number('partition')! }
}

async function list(args: ToolArgs, admin: Admin): Promise<string> {
  const filter = {
    durationMs: args.number('duration-filter'),
    pattern: args.text('transactional-id-pattern'),
  }
  const listings = await attempt('list transactions', () => admin.listTransactions(filter))
  return formatTable(
    ['TransactionalId', 'Coordinator', 'ProducerId', 'TransactionState'],
    listings
      .toSorted((one, other) => one.coordinatorId - other.coordinatorId)
      .map((it) => [it.transactionalId, it.coordinatorId, it.producerId, it.state]),
  )
}

async function describe(args: ToolArgs, admin: Admin): Promise<string> {
  const id = args.text('transactional-id')!
  const found = await attempt(
    `describe transaction state of transactional-id \`${id}\``,
    async () => valueOf((await admin.describeTransactions([id])).get(id)!),
  )
  const coordinatorId = await admin.findTransactionCoordinator(id)
  const { producerId, producerEpoch, state, timeoutMs, startTimeMs } = found
  const times = startTimeMs < 0 ? ['None', 'None'] : [startTimeMs, Date.now() - startTimeMs]
  const partitions = inPartitionHashOrder(found.partitions)
  const headers = `CoordinatorId TransactionalId ProducerId ProducerEpoch TransactionState TransactionTimeoutMs
CurrentTransactionStartTimeMs TransactionDurationMs TopicPartitions`
  return formatTable(headers.split(/\s/), [
    [
      coordinatorId,
      id,
      producerId,
      producerEpoch,
      state,
      timeoutMs,
      ...times,
      partitions.map(partitionNameOf).join(','),
    ],
  ])
}

async function fetchProducers(
  admin: Admin,
  partition: TopicPartition,
  brokerId?: number,
): Promise<readonly ActiveProducer[]> {
  return valueOf((await admin.describeProducers([partition], brokerId))[0]!)
}

async function describeProducers(args: ToolArgs, admin: Admin): Promise<string> {
  const [partition, brokerId] = [partitionOf(args), args.number('broker-id')]
  const where = `${partitionNameOf(partition)} on ${brokerId === undefined ? 'leader' : `broker ${brokerId}`}`
  const producers = await attempt(`describe producers for partition ${where}`, () =>
    fetchProducers(admin, partition, brokerId),
  )
  return formatTable(
    'ProducerId ProducerEpoch LatestCoordinatorEpoch LastSequence LastTimestamp CurrentTransactionStartOffset'.split(
      ' ',
    ),
    producers.map((it) => [
      it.producerId,
      it.producerEpoch,
      it.coordinatorEpoch,
      it.lastSequence,
      it.lastTimestamp,
      it.startOffset < 0 ? 'None' : it.startOffset,
    ]),
  )
}

async function abort(args: ToolArgs, admin: Admin): Promise<undefined> {
  const transaction = await identifyTransaction(args, admin)
  const what = `abort transaction of producer ${transaction.producerId} in ${partitionNameOf(transaction)}`
  await attempt(what, () => admin.abortTransaction(transaction))
}

async function identifyTransaction(args: ToolArgs, admin: Admin): Promise<TransactionToAbort> {
  const partition = partitionOf(args)
  const name = partitionNameOf(partition)
  const startOffset = args.number('start-offset')
  if (startOffset !== undefined) {
    const producers = await attempt(`validate producer state for partition ${name}`, () =>
      fetchProducers(admin, partition),
    )
    const producer = producers.find((it) => it.startOffset >= 0 && it.startOffset === startOffset)
    if (producer !== undefined) return { ...partition, ...producer }
    throw new CommandError(
      `Could not find any open transactions starting at offset ${startOffset} on partition ${name}`,
    )
  }
  if (!args.has('producer-id')) {
    throw new CommandError(
      'The transaction to abort must be identified either with --start-offset, or with --producer-id, --producer-epoch and --coordinator-epoch.',
    )
  }
  const read = (option: string): number => {
    const value = args.number(option)
    if (value === undefined) throw new CommandError(`Missing required argument --${option}`)
    return value
  }
  return {
    ...partition,
    producerId: read('producer-id'),
    producerEpoch: read('producer-epoch'),
    coordinatorEpoch: read('coordinator-epoch'),
  }
}

async function forceTerminate(
  args: ToolArgs,
  admin: Admin,
  { requestMsMax }: ClusterOptions,
): Promise<undefined> {
  const id = args.text('transactionalId')!
  // The Java client sends its request timeout as the transaction timeout.
  const options = requestMsMax === undefined ? {} : { transactionTimeoutMs: requestMsMax }
  await attempt(`force terminate transactionalId \`${id}\``, async () =>
    valueOf((await admin.fenceProducers([id], options)).get(id)!),
  )
}

async function findHanging(args: ToolArgs, admin: Admin): Promise<string> {
  const partitions = await choosePartitions(args, admin)
  const transactionMsMax = Math.max(0, args.number('max-transaction-timeout')!) * MINUTE_MS
  const hanging = await attempt(
    `describe producers for ${partitions.length} partitions`,
    async () => {
      const found = await admin.findHangingTransactions(partitions, { transactionMsMax })
      if (found.failures.length > 0) throw found.failures[0]!.failure
      return found.hanging
    },
  )
  return formatTable(
    'Topic Partition ProducerId ProducerEpoch CoordinatorEpoch StartOffset LastTimestamp Duration(min)'.split(
      ' ',
    ),
    hanging.map((it) => [
      it.topic,
      it.partition,
      it.producerId,
      it.producerEpoch,
      it.coordinatorEpoch,
      it.startOffset,
      it.lastTimestamp,
      Math.trunc((Date.now() - it.lastTimestamp) / MINUTE_MS),
    ]),
  )
}

async function choosePartitions(args: ToolArgs, admin: Admin): Promise<readonly TopicPartition[]> {
  const [topic, brokerId] = [args.text('topic'), args.number('broker-id')]
  if (topic === undefined && brokerId === undefined) {
    throw new CommandError(
      'The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search',
    )
  }
  if (args.has('partition')) {
    if (topic === undefined)
      throw new CommandError('The --partition argument requires --topic to be provided')
    return [partitionOf(args)]
  }
  const topics =
    topic === undefined
      ? await attempt('list topics', () => admin.listTopics())
      : await attempt('describe 1 topics', async () => [
          valueOf((await admin.describeTopics([topic])).get(topic)!),
        ])
  return topics.flatMap(({ name, partitions }) =>
    partitions
      .filter(({ replicas }) => brokerId === undefined || replicas.includes(brokerId))
      .map(({ partition }) => ({ topic: name, partition })),
  )
}
