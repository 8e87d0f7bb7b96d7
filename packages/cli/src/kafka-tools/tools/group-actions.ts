/** How the tools for consumer, share and streams groups choose their action, and report its failure. */
import { BrokerError } from '@samsa/base'
import type { Admin } from '@samsa/client'
import { ExitCode } from '../../frame/exit-code.ts'
import { UsageError } from '../../frame/usage-error.ts'
import { readClientProperties, withToolAdmin } from '../connect-tool.ts'
import { describeException, JavaException, toJavaException } from '../java-exception.ts'
import { splitAsJava } from '../java-text.ts'
import type { ToolArgs } from '../tool-args.ts'
import type { ToolContext } from '../tool.ts'
import {
  asRuntimeException,
  columnWidth,
  formatRow,
  listGroupsOfType,
} from './consumer-groups-calls.ts'

const actionNames = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets']

/** The actions with which an option may be used. */
const actionsByOption: Readonly<Record<string, readonly string[]>> = {
  members: ['describe'],
  verbose: ['describe'],
  offsets: ['describe'],
  topology: ['describe'],
  state: ['describe', 'list'],
  type: ['list'],
}

/** Returns the name of the one action among the arguments. `localActions` are further ones that need no broker. */
export function parseAction(args: ToolArgs, localActions: readonly string[] = []): string {
  for (const [name, allowed] of Object.entries(actionsByOption)) {
    if (!args.has(name) || allowed.some((it) => args.has(it))) continue
    throw new UsageError(
      `Option(s) [${name}] are unavailable given other options on the command line`,
    )
  }
  if (!localActions.some((name) => args.has(name))) args.require('bootstrap-server')
  const names = [...actionNames, ...localActions]
  const [action, ...others] = names.filter((name) => args.has(name))
  if (action === undefined || others.length > 0) {
    throw new UsageError(
      `Command must include exactly one action: ${names.map((name) => `--${name}`).join(', ')}`,
    )
  }
  return action
}

export function checkDescribeArgs(
  args: ToolArgs,
  views: readonly string[] = ['members', 'offsets', 'state'],
): void {
  if (views.filter((name) => args.has(name)).length > 1) {
    const names = views.map((name) => `[${name}]`).join(', ')
    throw new UsageError(`Option [describe] takes at most one of these options: ${names}`)
  }
  if (args.text('state') !== undefined) {
    throw new UsageError('Option [describe] does not take a value for [state]')
  }
}

/**
 * Resolves with the exit code. Apache Kafka's tools for consumer and share groups exit with 0 after every failure
 * except a usage error.
 */
export async function runAction(
  context: ToolContext,
  groupType: 'consumer' | 'share' | 'streams',
  name: string,
  action: (context: ToolContext, admin: Admin) => Promise<number | void>,
): Promise<number> {
  const { args, print, warn } = context
  try {
    const properties = await readProperties(args)
    const call = name === 'list' ? 'listGroups' : 'findCoordinator'
    const exitCode = await withToolAdmin(context, { call, properties }, (admin) =>
      action(context, admin),
    )
    return exitCode ?? ExitCode.done
  } catch (error) {
    if (!(error instanceof BrokerError) || error instanceof UsageError) throw error
    const { message } = toJavaException(error)
    print(`\nError: Executing ${groupType} group command failed due to ${message}`)
    warn(describeException(error))
    return groupType === 'streams' ? ExitCode.failed : ExitCode.done
  }
}

async function readProperties(args: ToolArgs): Promise<ReadonlyMap<string, string>> {
  const timeout = String(args.number('timeout'))
  try {
    const properties = await readClientProperties(args.text('command-config'))
    return new Map([...properties, ['default.api.timeout.ms', timeout]])
  } catch (error) {
    throw error instanceof JavaException ? asRuntimeException(error) : error
  }
}

/** The action `--list` for share and streams groups. */
export async function printGroupList(
  { args, print }: ToolContext,
  admin: Admin,
  type: 'share' | 'streams',
  validStates: readonly string[],
): Promise<void> {
  const states = parseNames(args.text('state'), validStates, 'state', 'states')
  const groups = await listGroupsOfType(admin, type, states)
  if (!args.has('state')) return groups.forEach(({ groupId }) => print(groupId))
  const widths = [columnWidth(groups.map(({ groupId }) => groupId))]
  print(formatRow(widths, ['GROUP', 'STATE']))
  for (const { groupId, state } of groups) print(formatRow(widths, [groupId, state]))
}

export function findName(names: readonly string[], text: string): string | undefined {
  return names.find((name) => name.toLowerCase() === text.trim().toLowerCase())
}

export function parseNames(
  list: string | undefined,
  valid: readonly string[],
  kind: string,
  plural: string,
): readonly string[] {
  if (list === undefined || list === '') return []
  return splitAsJava(list, ',').map((text) => {
    const name = findName(valid, text)
    if (name !== undefined) return name
    throw new UsageError(`Invalid ${kind} list '${list}'. Valid ${plural} are: ${valid.join(', ')}`)
  })
}
