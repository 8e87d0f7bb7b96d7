import type { Admin } from '@samsa/client'
import { UsageError } from '../../frame/usage-error.ts'
import { connectionOptions } from '../connect-tool.ts'
import type { ToolArgs, ToolOptions } from '../tool-args.ts'
import type { Tool, ToolContext } from '../tool.ts'
import { resetScenarioOptions, resetScenarios } from './consumer-groups-reset.ts'
import { checkDescribeArgs, parseAction, printGroupList, runAction } from './group-actions.ts'
import { deleteStreamsGroups } from './streams-groups-delete.ts'
import { describeStreamsGroups } from './streams-groups-describe.ts'
import { deleteStreamsOffsets, resetStreamsOffsets } from './streams-groups-offsets.ts'

const options: ToolOptions = {
  ...connectionOptions,
  timeout: { value: 'MS', type: 'Long', about: 'how long to retry each call', fallback: '30000' },
  list: { about: 'list streams groups' },
  describe: { about: 'show the lag, members, state or topology of groups' },
  delete: { about: 'delete groups without members' },
  'reset-offsets': { about: 'set the offsets of groups without members' },
  'delete-offsets': { about: "delete a group's offsets for some input topics" },
  group: { value: 'GROUP', about: 'the group; may be repeated, except with --delete-offsets' },
  'all-groups': { about: 'select all streams groups' },
  'input-topic': {
    value: 'TOPIC[:0,1]',
    about: 'an input topic or some of its partitions; may be repeated',
  },
  'all-input-topics': { about: 'select all input partitions for which the group has an offset' },
  offsets: { about: 'describe the lag of the active tasks (the default)' },
  members: { about: 'describe members and their tasks' },
  state: {
    value: '[STATES]',
    arity: 'optional',
    about: 'show the state; with --list, only groups in these states',
  },
  topology: { about: 'describe the processor graph, if the broker stores it' },
  verbose: { about: 'also describe epochs, offsets and target assignments' },
  'dry-run': { about: 'only print the new offsets' },
  execute: { about: 'commit the new offsets' },
  export: { about: 'print the new offsets as CSV for --from-file' },
  ...resetScenarioOptions,
  'delete-internal-topic': {
    value: 'TOPIC',
    about: "with --execute, also delete one of the group's internal topics; may be repeated",
  },
  'delete-all-internal-topics': {
    about: "with --delete or --execute, also delete the group's changelog and repartition topics",
  },
}

const groupStates = ['Empty', 'NotReady', 'Stable', 'Assigning', 'Reconciling', 'Dead']

const actions: Readonly<
  Record<string, (context: ToolContext, admin: Admin) => Promise<number | void>>
> = {
  list: (context, admin) => printGroupList(context, admin, 'streams', groupStates),
  describe: describeStreamsGroups,
  delete: deleteStreamsGroups,
  'reset-offsets': resetStreamsOffsets,
  'delete-offsets': deleteStreamsOffsets,
}

export const streamsGroupsTool: Tool = {
  about: 'list, describe or delete streams groups, and reset or delete their offsets',
  parser: 'jopt-simple',
  options,

  async run(context) {
    const action = checkArgs(context.args)
    return runAction(context, 'streams', action, actions[action]!)
  },
}

/** Checks the combination of options, and returns the name of the action. */
function checkArgs(args: ToolArgs): string {
  const action = parseAction(args)
  const hasTopics = args.has('input-topic') || args.has('all-input-topics')
  const fail = (problem: string): never => {
    throw new UsageError(`Option [${action}] ${problem}`)
  }
  if (action === 'delete-offsets') {
    const groupIds = args.all('group')
    if (!hasTopics || groupIds.length === 0)
      fail('takes the [group] and one of these options: [all-input-topics], [input-topic]')
    if (groupIds.length > 1)
      fail(`supports only one [group] at a time, but found: [${groupIds.join(', ')}]`)
  }
  if (action !== 'list' && !args.has('group') && !args.has('all-groups'))
    fail('takes one of these options: [all-groups], [group]')
  if (action === 'describe') checkDescribeArgs(args, ['members', 'offsets', 'state', 'topology'])
  if (action === 'delete' && hasTopics) {
    throw new UsageError(
      'Kafka Streams does not support topic-specific offset deletion from a streams group. Use --delete-offsets.',
    )
  }
  if (action === 'reset-offsets') {
    if (args.has('dry-run') && args.has('execute'))
      fail('only accepts one of [execute] and [dry-run]')
    if (!args.has('dry-run') && !args.has('execute'))
      fail('takes the option: [execute] or [dry-run]')
    resetScenarios.forEach((name, at) => args.forbid(name, resetScenarios.slice(at + 1)))
  } else if (args.has('dry-run') || args.has('execute')) {
    throw new UsageError('Only Option [reset-offsets] accepts [execute] or [dry-run]')
  }
  checkInternalTopicArgs(args, action)
  args.forbid('group', ['all-groups', 'list'])
  args.forbid('input-topic', ['list', 'describe'])
  return action
}

function checkInternalTopicArgs(args: ToolArgs, action: string): void {
  if (args.has('execute')) return
  if (args.has('delete-all-internal-topics')) {
    if (action === 'delete') return
    const problem =
      action === 'reset-offsets'
        ? 'takes [execute] when [reset-offsets] is used.'
        : 'takes one of these options: [delete], [reset-offsets]'
    throw new UsageError(`Option [delete-all-internal-topics] ${problem}`)
  }
  if (args.has('delete-internal-topic')) {
    throw new UsageError(
      'Option [delete-internal-topic] takes [reset-offsets] when [execute] is used.',
    )
  }
}
