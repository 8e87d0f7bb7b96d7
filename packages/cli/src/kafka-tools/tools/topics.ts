import { BrokerError } from '@samsa/base'
import { type Admin, allOf, type TopicDescription } from '@samsa/client'
import { failedWith } from '@samsa/client/checks'
import { ExitCode } from '../../frame/exit-code.ts'
import { UsageError } from '../../frame/usage-error.ts'
import { connectionOptions, readClientProperties, withToolAdmin } from '../connect-tool.ts'
import { illegalArgument, JavaException, toJavaException } from '../java-exception.ts'
import { adminCommandFailed, adminOperationFailed } from '../java-json.ts'
import { splitAsJava } from '../java-text.ts'
import { parseBrokerId } from '../partition-lists.ts'
import type { ToolArgs, ToolOptions } from '../tool-args.ts'
import type { Tool, ToolContext } from '../tool.ts'
import { waitUntilVisible } from '../wait-until-visible.ts'
import { describeTopics, partitionReports } from './topics-describe.ts'
import { findExistingTopics, findTopics } from './topics-find.ts'

const REPLICATION_FACTOR_MAX = 32_767

const options: ToolOptions = {
  ...connectionOptions,
  list: { about: 'list topics' },
  describe: { about: 'show the configs and partitions of topics' },
  create: { about: 'create a topic' },
  alter: { about: 'add partitions to topics' },
  delete: { about: 'delete topics' },
  topic: { value: 'TOPIC', about: 'the topic; a regular expression, except with --create' },
  'topic-id': { value: 'ID', about: 'the ID of the topic to describe' },
  config: { value: 'KEY=VALUE', about: 'a config of the new topic; may be repeated' },
  'delete-config': { value: 'KEY', about: 'has no effect; use kafka-configs' },
  partitions: { value: 'N', about: 'the total number of partitions' },
  'replication-factor': { value: 'N', about: 'the number of replicas of each new partition' },
  'replica-assignment': { value: 'LIST', about: 'the brokers of each partition, such as 1:2,2:3' },
  'under-replicated-partitions': {
    about: 'describe only partitions with a replica not in the ISR',
  },
  'unavailable-partitions': { about: 'describe only partitions without a leader' },
  'under-min-isr-partitions': { about: 'describe only partitions below min.insync.replicas' },
  'at-min-isr-partitions': { about: 'describe only partitions exactly at min.insync.replicas' },
  'topics-with-overrides': { about: 'describe only topics with configs, without their partitions' },
  'if-exists': { about: 'succeed if there is no topic to alter, delete or describe' },
  'if-not-exists': { about: 'succeed if the topic to create already exists' },
  'exclude-internal': { about: 'leave out internal topics such as __consumer_offsets' },
  'partition-size-limit-per-response': {
    value: 'N',
    about: 'the most partitions to describe in one response',
    fallback: '2000',
  },
}

const actions: Readonly<Record<string, (context: ToolContext, admin: Admin) => Promise<void>>> = {
  create: createTopic,
  alter: addPartitions,
  list: listTopics,
  describe: describeTopics,
  delete: deleteTopics,
}

/** The actions with which an option may be used. */
const actionsByOption: Readonly<Record<string, readonly string[]>> = {
  config: ['alter', 'create'],
  partitions: ['alter', 'create'],
  'replication-factor': ['create'],
  'replica-assignment': ['alter', 'create'],
  ...Object.fromEntries(Object.keys(partitionReports).map((name) => [name, ['describe']])),
  'topics-with-overrides': ['describe'],
  'if-exists': ['alter', 'delete', 'describe'],
  'if-not-exists': ['create'],
  'exclude-internal': ['list', 'describe'],
}

export const topicsTool: Tool = {
  about: 'list, describe, create, alter or delete topics',
  parser: 'jopt-simple',
  options,

  async run(context) {
    const action = checkArgs(context)
    const properties = await readClientProperties(context.args.text('command-config'))
    const call = action === 'create' ? 'createTopics' : 'listTopics'
    try {
      await withToolAdmin(context, { call, properties }, (admin) =>
        actions[action]!(context, admin),
      )
      return ExitCode.done
    } catch (error) {
      if (!(error instanceof BrokerError) || error instanceof UsageError) throw error
      const exception = toJavaException(error)
      // Apache Kafka's tool fails on an invalid client config before it starts the action that prints this line.
      if (!exception.className.endsWith('.ConfigException')) {
        context.print(`Error while executing topic command : ${exception.message}`)
      }
      throw exception
    }
  },
}

/** Checks the combination of options, and returns the name of the action. */
function checkArgs({ args, print, warn }: ToolContext): string {
  const [action, ...others] = Object.keys(actions).filter((name) => args.has(name))
  if (action === undefined || others.length > 0) {
    throw new UsageError(
      'Command must include exactly one action: --list, --describe, --create, --alter or --delete',
    )
  }
  if (args.has('delete-config')) {
    warn('delete-config option is no longer supported and has no effect. Use kafka-configs.')
  }
  if (!args.has('bootstrap-server')) throw illegalArgument('--bootstrap-server must be specified')
  if (action === 'describe' && args.has('if-exists')) {
    if (!args.has('topic') && !args.has('topic-id')) {
      throw new UsageError('--topic or --topic-id is required to describe a topic')
    }
    if (args.has('topic') && args.has('topic-id')) {
      print(
        'Only topic id will be used when both --topic and --topic-id are specified and topicId is not Uuid.ZERO_UUID',
      )
    }
  }
  if (action !== 'list' && action !== 'describe') args.require('topic')
  if (action === 'alter' && args.has('config')) {
    throw new UsageError(
      `Option combination "[[bootstrap-server], [config]]" can't be used with option "[alter]" (use kafka-configs)`,
    )
  }
  if (action === 'alter') args.require('partitions')
  for (const [name, allowed] of Object.entries(actionsByOption)) {
    if (!allowed.includes(action)) args.forbid(name, [action])
  }
  if (action === 'create') args.forbid('replica-assignment', ['partitions', 'replication-factor'])
  for (const name of Object.keys(partitionReports)) args.forbid(name, ['topics-with-overrides'])
  return action
}

async function listTopics({ args, print }: ToolContext, admin: Admin): Promise<void> {
  print((await findTopics(args, admin)).map(({ name }) => name).join('\n'))
}

async function createTopic({ args, print }: ToolContext, admin: Admin): Promise<void> {
  const name = args.text('topic')!
  const partitions = args.number('partitions')
  const replicationFactor = args.number('replication-factor')
  const assignment = parseAssignment(args)
  const configs = parseConfigs(args)
  if (/[._]/.test(name)) {
    print(
      "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. " +
        'To avoid issues it is best to use either, but not both.',
    )
  }
  const replicas = replicationFactor ?? 1
  if (replicas < 1 || replicas > REPLICATION_FACTOR_MAX) {
    throw illegalArgument(
      `The replication factor must be between 1 and ${REPLICATION_FACTOR_MAX} inclusive`,
    )
  }
  if ((partitions ?? 1) < 1) throw illegalArgument('The partitions must be greater than 0')
  if (name === '') {
    const message = "The given topic name '' cannot be represented in a request."
    throw new JavaException('InvalidTopicException', message)
  }
  const created = await admin.createTopics([
    {
      name,
      configs,
      ...(partitions !== undefined && { partitions }),
      ...(replicationFactor !== undefined && { replicationFactor }),
      ...(assignment !== undefined && { assignment }),
    },
  ])
  if (args.has('if-not-exists') && failedWith('TOPIC_ALREADY_EXISTS', created.get(name)!)) return
  allOf(created)
  await waitForMetadata(admin, [name], (topic) => topic !== undefined)
  print(`Created topic ${name}.`)
}

async function addPartitions({ args }: ToolContext, admin: Admin): Promise<void> {
  const partitions = args.number('partitions')!
  const assignment = parseAssignment(args)
  const topics = await findExistingTopics(args, admin)
  const changes = topics.map(({ name, partitions: existing }) => ({
    name,
    partitions,
    ...(assignment !== undefined && { assignment: assignment.slice(existing.length) }),
  }))
  allOf(await admin.createPartitions(changes))
  const names = topics.map(({ name }) => name)
  await waitForMetadata(admin, names, (topic) => (topic?.partitions.length ?? 0) >= partitions)
}

async function deleteTopics({ args }: ToolContext, admin: Admin): Promise<void> {
  const names = (await findExistingTopics(args, admin)).map(({ name }) => name)
  allOf(await admin.deleteTopics(names))
  await waitForMetadata(admin, names, (topic) => topic === undefined)
}

async function waitForMetadata(
  admin: Admin,
  names: readonly string[],
  isChanged: (topic: TopicDescription | undefined) => boolean,
): Promise<void> {
  if (names.length === 0) return
  await waitUntilVisible(async () =>
    [...(await admin.describeTopics(names)).values()].every((outcome) =>
      outcome.ok
        ? isChanged(outcome.value)
        : !failedWith('UNKNOWN_TOPIC_OR_PARTITION', outcome) || isChanged(undefined),
    ),
  )
}

function parseAssignment(args: ToolArgs): readonly (readonly number[])[] | undefined {
  const text = args.text('replica-assignment') ?? ''
  if (text === '') return undefined
  const assignment: (readonly number[])[] = []
  for (const list of splitAsJava(text, ',')) {
    const brokers = splitAsJava(list, ':').map((id) => parseBrokerId(id.trim()))
    const repeated = new Set(brokers.filter((id, at) => brokers.indexOf(id) !== at))
    if (repeated.size > 0) {
      throw adminCommandFailed(
        `Partition replica lists may not contain duplicate entries: ${[...repeated].join(',')}`,
      )
    }
    if (brokers.length !== (assignment[0] ?? brokers).length) {
      throw adminOperationFailed(
        `Partition ${assignment.length} has different replication factor: [${brokers.join(', ')}]`,
      )
    }
    assignment.push(brokers)
  }
  return assignment
}

function parseConfigs(args: ToolArgs): Readonly<Record<string, string>> {
  const pairs = args.all('config').map((text) => splitAsJava(text, /\s*=\s*/))
  if (pairs.some((pair) => pair.length !== 2)) {
    throw illegalArgument(
      'requirement failed: Invalid topic config: all configs to be added must be in the format "key=val".',
    )
  }
  return Object.fromEntries(pairs.map(([key = '', value = '']) => [key.trim(), value.trim()]))
}
