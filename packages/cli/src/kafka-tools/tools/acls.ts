import { BrokerError } from '@samsa/base'
import { type Acl, type Admin, deniesNetwork, valueOf } from '@samsa/client'
import { CommandError } from '../../frame/command-error.ts'
import { warnAboutGroupAcls } from '../../admin/warn-about-group-acls.ts'
import { ExitCode } from '../../frame/exit-code.ts'
import { UsageError } from '../../frame/usage-error.ts'
import {
  bootstrapControllerOption,
  bootstrapServerOption,
  commandConfigOption,
  withToolAdmin,
} from '../connect-tool.ts'
import { describeException, JavaException } from '../java-exception.ts'
import type { ToolArgs, ToolOptions } from '../tool-args.ts'
import type { Tool, ToolContext } from '../tool.ts'
import { waitUntilVisible } from '../wait-until-visible.ts'
import {
  type AclEntry,
  parseAcls,
  parsePatternType,
  parsePrincipals,
  parseResources,
  type ResourceFilter,
  toConstantName,
} from './acls-selection.ts'

const options: ToolOptions = {
  'bootstrap-server': bootstrapServerOption,
  'bootstrap-controller': bootstrapControllerOption,
  'command-config': commandConfigOption,
  list: { about: 'list ACLs' },
  add: { about: 'add ACLs' },
  remove: { about: "remove ACLs; without a principal, all of the resource's" },
  topic: { value: 'TOPIC', about: 'a topic, or * for all' },
  group: { value: 'GROUP', about: 'a group, or * for all' },
  cluster: { about: 'the cluster' },
  'transactional-id': { value: 'ID', about: 'a transactional ID, or * for all' },
  'delegation-token': { value: 'ID', about: 'a delegation token, or * for all' },
  'user-principal': {
    value: 'PRINCIPAL',
    about: 'a user whose tokens may be created or described',
  },
  'resource-pattern-type': {
    value: 'TYPE',
    about: 'literal or prefixed; to list or remove, also any or match',
    fallback: 'literal',
  },
  operation: {
    value: 'OPERATION',
    about: 'such as Read or DescribeConfigs; may be repeated',
    fallback: 'All',
  },
  'allow-principal': { value: 'PRINCIPAL', about: 'a principal to allow, such as User:alice' },
  'deny-principal': { value: 'PRINCIPAL', about: 'a principal to deny' },
  'allow-host': { value: 'ADDRESS', about: 'an IP address for --allow-principal', fallback: '*' },
  'deny-host': { value: 'ADDRESS', about: 'an IP address for --deny-principal', fallback: '*' },
  principal: { value: 'PRINCIPAL', arity: 'optional', about: "list only this principal's ACLs" },
  producer: {
    about: 'Write, Describe and Create on topics; Write and Describe on transactional IDs',
  },
  consumer: { about: 'Read and Describe on topics; Read on groups' },
  idempotent: { about: 'with --producer, also IdempotentWrite on the cluster' },
  force: { about: 'remove without asking' },
}

const actions: Readonly<Record<string, (context: ToolContext, admin: Admin) => Promise<void>>> = {
  list: listAcls,
  add: addAcls,
  remove: removeAcls,
}

export const aclsTool: Tool = {
  about: 'list, add or remove ACLs',
  parser: 'jopt-simple',
  options,

  async run(context) {
    const action = checkArgs(context.args)
    const call = action === 'remove' ? 'deleteAcls' : 'describeAcls'
    try {
      await withToolAdmin(context, { call }, (admin) => actions[action]!(context, admin))
      return ExitCode.done
    } catch (error) {
      if (!(error instanceof BrokerError) || error instanceof UsageError) throw error
      // Apache Kafka's tool reports to stdout, and names the exception in the first line if the client threw it.
      const text = describeException(error)
      const isOwn = error instanceof JavaException && !error.className.includes('.common.errors.')
      context.print(`Error while executing ACL command: ${isOwn ? error.message : text}`)
      context.print(
        `${isOwn || !text.startsWith('org.') ? '' : 'java.util.concurrent.ExecutionException: '}${text}\n`,
      )
      return ExitCode.failed
    }
  },
}

/** Checks the combination of options, and returns the name of the action. */
function checkArgs(args: ToolArgs): string {
  if (args.has('bootstrap-server') === args.has('bootstrap-controller')) {
    const start = args.has('bootstrap-server') ? 'Only one' : 'One'
    throw new UsageError(
      `${start} of --bootstrap-server or --bootstrap-controller must be specified`,
    )
  }
  const [action, ...others] = Object.keys(actions).filter((name) => args.has(name))
  if (action === undefined || others.length > 0) {
    throw new UsageError('Command must include exactly one action: --list, --add, --remove.')
  }
  const denials = ['deny-principal', 'deny-host']
  args.forbid('list', ['producer', 'consumer', 'allow-host', 'allow-principal', ...denials])
  args.forbid('producer', ['operation', ...denials])
  args.forbid('consumer', ['operation', ...denials])
  if (args.has('principal') && action !== 'list') {
    throw new UsageError('The --principal option is only available if --list is set')
  }
  if (args.has('producer') && !args.has('topic'))
    throw new UsageError('With --producer you must specify a --topic')
  if (args.has('idempotent') && !args.has('producer')) {
    throw new UsageError('The --idempotent option is only available if --producer is set')
  }
  const hasStray = !args.has('producer') && (args.has('cluster') || args.has('transactional-id'))
  if (args.has('consumer') && (!args.has('topic') || !args.has('group') || hasStray)) {
    throw new UsageError(
      'With --consumer you must specify a --topic and a --group, and no --cluster or --transactional-id.',
    )
  }
  return action
}

function formatResource({ resourceType, resourceName, patternType }: ResourceFilter): string {
  return `ResourcePattern(resourceType=${toConstantName(resourceType)}, name=${resourceName}, patternType=${toConstantName(patternType ?? 'any')})`
}

function formatEntry({ principal, host, operation, permission }: AclEntry): string {
  return `(principal=${principal}, host=${host}, operation=${toConstantName(operation)}, permissionType=${toConstantName(permission)})`
}

function formatEntries(entries: readonly AclEntry[]): string {
  return [...new Set(entries.map((entry) => `\t${formatEntry(entry)}\n`))].sort().join('')
}

async function listAcls({ args, print }: ToolContext, admin: Admin): Promise<void> {
  const resources = parseResources(args)
  const principals = parsePrincipals(args, 'principal')
  const filters = resources.length === 0 ? [{}] : resources
  const acls = (await Promise.all(filters.map((filter) => admin.describeAcls(filter)))).flat()
  const printAcls = (chosen: readonly Acl[]): void => {
    const byResource = Map.groupBy(chosen, formatResource)
    for (const resource of [...byResource.keys()].sort()) {
      print(
        `Current ACLs for resource \`${resource}\`:\n${formatEntries(byResource.get(resource)!)}`,
      )
    }
  }
  if (principals.length === 0) printAcls(acls)
  for (const principal of principals) {
    print(`ACLs for principal \`${principal}\``)
    printAcls(acls.filter((acl) => acl.principal === principal))
  }
}

async function addAcls({ args, print, warn }: ToolContext, admin: Admin): Promise<void> {
  const patternType = parsePatternType(args)
  if (patternType === undefined || patternType === 'match') {
    throw new UsageError(
      `A '--resource-pattern-type' value of '${toConstantName(patternType ?? 'any')}' is not valid when adding acls.`,
    )
  }
  const wanted = parseAcls(args)
  if (wanted.some(({ entries }) => entries.length === 0)) {
    throw new UsageError(
      'You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.',
    )
  }
  for (const { resource, entries } of wanted) {
    const findMissing = async (): Promise<readonly AclEntry[]> => {
      const existing = new Set((await admin.describeAcls(resource)).map(formatEntry))
      return entries.filter((entry) => !existing.has(formatEntry(entry)))
    }
    const missing = await findMissing()
    for (const entry of entries.filter((it) => !missing.includes(it))) {
      print(
        `Acl (pattern=${formatResource(resource)}, entry=${formatEntry(entry)}) already exists.`,
      )
    }
    if (missing.length > 0)
      print(
        `Adding ACLs for resource \`${formatResource(resource)}\`: \n ${formatEntries(missing)}`,
      )
    const pattern = {
      ...resource,
      patternType: resource.resourceType === 'cluster' ? 'literal' : patternType,
    }
    // An older cluster may have stored a denied network that it ignores, which only creating the rule again reveals.
    const acls = entries
      .filter((entry) => missing.includes(entry) || deniesNetwork({ ...pattern, ...entry }))
      .map((entry) => ({ ...pattern, ...entry }))
    if (acls.length === 0) continue
    for (const outcome of await admin.createAcls(acls)) valueOf(outcome)
    await waitUntilVisible(async () => (await findMissing()).length === 0)
  }
  await warnAboutGroupAcls(
    admin,
    wanted.flatMap(({ entries }) => entries),
    warn,
  )
}

async function removeAcls(context: ToolContext, admin: Admin): Promise<void> {
  for (const { resource, entries } of parseAcls(context.args)) {
    const what =
      entries.length === 0
        ? 'delete all ACLs for'
        : `remove ACLs: \n ${formatEntries(entries)} from`
    const question = `Are you sure you want to ${what} resource filter \`${formatResource(resource)}\`? (y/n)`
    if (!(await confirm(context, question))) continue
    const filters =
      entries.length === 0 ? [resource] : entries.map((entry) => ({ ...resource, ...entry }))
    for (const outcome of await admin.deleteAcls(filters)) valueOf(outcome)
    await waitUntilVisible(
      async () =>
        (await Promise.all(filters.map((filter) => admin.describeAcls(filter)))).flat().length ===
        0,
    )
  }
}

async function confirm({ args, print, terminal }: ToolContext, question: string): Promise<boolean> {
  if (args.has('force')) return true
  print(question)
  const reply = await terminal.prompt('')
  if (reply === undefined)
    throw new CommandError('There is no terminal to confirm on. Use --force.')
  return reply.toLowerCase() === 'y'
}
