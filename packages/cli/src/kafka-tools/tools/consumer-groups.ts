import { compilePattern } from '@samsa/base/pattern'
import type { Admin } from '@samsa/client'
import { ExitCode } from '../../frame/exit-code.ts'
import { UsageError } from '../../frame/usage-error.ts'
import { connectionOptions } from '../connect-tool.ts'
import { describeException } from '../java-exception.ts'
import type { ToolOptions } from '../tool-args.ts'
import type { Tool, ToolContext } from '../tool.ts'
import {
  columnWidth,
  formatRow,
  listConsumerGroups,
  parseTopics,
  selectGroups,
} from './consumer-groups-calls.ts'
import { describeGroups } from './consumer-groups-describe.ts'
import { resetOffsets, resetScenarioOptions, resetScenarios } from './consumer-groups-reset.ts'
import { checkDescribeArgs, findName, parseAction, parseNames, runAction } from './group-actions.ts'
import { deleteOffsets } from './group-deletion.ts'

const options: ToolOptions = {
  ...connectionOptions,
  timeout: { value: 'MS', type: 'Long', about: 'how long to retry each call', fallback: '30000' },
  list: { about: 'list consumer groups' },
  describe: { about: 'show the offsets, members or state of groups' },
  delete: { about: 'delete groups and their offsets' },
  'reset-offsets': { about: 'set the offsets of groups without members' },
  'delete-offsets': { about: "delete a group's offsets for some topics" },
  group: { value: 'GROUP', about: 'the group; may be repeated' },
  'all-groups': { about: 'select all consumer groups' },
  topic: { value: 'TOPIC[:0,1]', about: 'a topic or some of its partitions; may be repeated' },
  'all-topics': { about: 'reset all partitions for which the group has an offset' },
  offsets: { about: 'describe offsets and lag (the default)' },
  members: { about: 'describe members' },
  state: {
    value: '[STATES]',
    arity: 'optional',
    about: 'show the state; with --list, only groups in these states',
  },
  type: {
    value: '[TYPES]',
    arity: 'optional',
    about: 'with --list, show the type, and only groups of these types',
  },
  verbose: { about: 'also describe epochs and assignments' },
  'dry-run': { about: 'only print the new offsets (the default)' },
  execute: { about: 'commit the new offsets' },
  export: { about: 'print the new offsets as CSV for --from-file' },
  ...resetScenarioOptions,
  'validate-regex': {
    value: 'REGEX',
    about: 'check that a subscription pattern is valid RE2, without a broker',
  },
}

const actions: Readonly<Record<string, (context: ToolContext, admin: Admin) => Promise<void>>> = {
  list: listGroups,
  describe: describeGroups,
  delete: deleteGroups,
  'reset-offsets': resetOffsets,
  'delete-offsets': (context, admin) => deleteOffsets(context, admin, parseTopics(context.args)),
}

const groupStates = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
]
const groupTypes = ['Consumer', 'Classic']

export const consumerGroupsTool: Tool = {
  about: 'list, describe or delete consumer groups, and reset or delete their offsets',
  parser: 'jopt-simple',
  options,

  async run(context) {
    const action = checkArgs(context)
    if (action === 'validate-regex') return validateRegex(context)
    return runAction(context, 'consumer', action, actions[action]!)
  },
}

/** Checks the combination of options, and returns the name of the action. */
function checkArgs({ args, warn }: ToolContext): string {
  const action = parseAction(args, ['validate-regex'])
  if (action === 'validate-regex') return action
  if (action === 'delete-offsets' && !(args.has('group') && args.has('topic'))) {
    throw new UsageError('Option [delete-offsets] takes the following options: [group], [topic]')
  }
  if (action !== 'list' && !args.has('group') && !args.has('all-groups')) {
    throw new UsageError(`Option [${action}] takes one of these options: [group], [all-groups]`)
  }
  if (action === 'describe') checkDescribeArgs(args)
  if (action === 'delete' && args.has('topic')) {
    throw new UsageError(
      'The consumer does not support topic-specific offset deletion from a consumer group. Use --delete-offsets.',
    )
  }
  if (action === 'reset-offsets') {
    if (args.has('dry-run') && args.has('execute')) {
      throw new UsageError('Option [reset-offsets] only accepts one of [execute] and [dry-run]')
    }
    if (!args.has('dry-run') && !args.has('execute')) {
      warn('WARN: No action will be performed as the --execute option is missing.')
    }
    resetScenarios.forEach((name, at) => args.forbid(name, resetScenarios.slice(at + 1)))
  }
  args.forbid('group', ['all-groups', 'list'])
  args.forbid('topic', ['list', 'describe'])
  return action
}

/** As in Apache Kafka, an invalid pattern also exits with 0. */
function validateRegex({ args, print }: ToolContext): number {
  const regex = args.text('validate-regex')!
  const compiled = compilePattern(regex)
  // Apache Kafka's tool prints only the kind of error, without the part of the pattern that has it.
  const kindOf = (reason: string): string => reason.replace(/^error parsing regexp: |: `.*/gs, '')
  const result = compiled.ok ? 'valid' : `invalid: ${kindOf(compiled.failure.reason)}`
  print(`The regular expression \`${regex}\` is ${result}.`)
  return ExitCode.done
}

async function listGroups({ args, print }: ToolContext, admin: Admin): Promise<void> {
  const columns = (['type', 'state'] as const).filter((name) => args.has(name))
  if (columns.length === 0) {
    for (const { groupId } of await listConsumerGroups(admin)) print(groupId)
    return
  }
  const types = parseNames(args.text('type'), groupTypes, 'types', 'types')
  const states = parseNames(args.text('state'), groupStates, 'state', 'states')
  const groups = await listConsumerGroups(admin, { types, states })
  const widths = [columnWidth(groups.map(({ groupId }) => groupId)) + 10, 20, 20]
  print(formatRow(widths, ['GROUP', ...columns.map((name) => name.toUpperCase())]))
  for (const { groupId, type, state } of groups) {
    const cells = { type: findName(groupTypes, type), state: findName(groupStates, state) }
    print(formatRow(widths, [groupId, ...columns.map((name) => cells[name] ?? 'Unknown')]))
  }
}

async function deleteGroups({ args, print }: ToolContext, admin: Admin): Promise<void> {
  const outcomes = [...(await admin.deleteGroups(await selectGroups(args, admin)))]
  const deleted = outcomes.filter(([, { ok }]) => ok).map(([groupId]) => `'${groupId}'`)
  if (deleted.length === outcomes.length) {
    print(`Deletion of requested consumer groups (${deleted.join(', ')}) was successful.`)
    return
  }
  print('\nError: Deletion of some consumer groups failed:')
  for (const [groupId, outcome] of outcomes) {
    if (outcome.ok) continue
    print(`* Group '${groupId}' could not be deleted due to: ${describeException(outcome.failure)}`)
  }
  if (deleted.length > 0)
    print(`\nThese consumer groups were deleted successfully: ${deleted.join(', ')}`)
}
