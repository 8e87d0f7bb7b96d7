import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import { ExitCode } from '../../frame/exit-code.ts'
import { UsageError } from '../../frame/usage-error.ts'
import {
  bootstrapControllerOption,
  bootstrapServerOption,
  commandConfigOption,
  readClientProperties,
  withToolAdmin,
} from '../connect-tool.ts'
import { illegalArgument, needsBrokers } from '../java-exception.ts'
import { parseJavaNumber, splitAsJava } from '../java-text.ts'
import type { ToolArgs, ToolOptions } from '../tool-args.ts'
import type { Tool } from '../tool.ts'
import { type ConfigEdits, type Entities, resourceTypes } from './configs-entities.ts'
import { alterQuotasOrCredentials, describeQuotasAndCredentials } from './configs-quotas.ts'
import { alterResource, describeResources } from './configs-resources.ts'

const options: ToolOptions = {
  'bootstrap-server': bootstrapServerOption,
  'bootstrap-controller': bootstrapControllerOption,
  'command-config': commandConfigOption,
  describe: { about: 'show configs, quotas or SCRAM credentials' },
  alter: { about: 'change configs, quotas or SCRAM credentials' },
  all: { about: 'also describe static and default configs' },
  'add-config': {
    value: 'KEY=VALUE,…',
    about: 'configs to set; put a value with commas in square brackets',
  },
  'add-config-file': { value: 'FILE', about: 'a properties file with configs to set' },
  'delete-config': { value: 'KEY,…', about: 'configs to delete' },
  'entity-type': {
    value: 'TYPE',
    about: 'topics, clients, users, brokers, broker-loggers, ips, client-metrics or groups',
  },
  'entity-name': { value: 'NAME', about: 'the entity of the corresponding --entity-type' },
  'entity-default': { about: 'the default client, user, broker or IP address, in place of a name' },
  topic: { value: 'TOPIC', about: 'select a topic' },
  client: { value: 'ID', about: 'select a client ID' },
  'client-defaults': { about: 'select the defaults for all client IDs' },
  user: { value: 'USER', about: 'select a user' },
  'user-defaults': { about: 'select the defaults for all users' },
  broker: { value: 'ID', about: 'select a broker' },
  'broker-defaults': { about: 'select the defaults for all brokers' },
  'broker-logger': { value: 'ID', about: "select a broker's log levels" },
  ip: { value: 'ADDRESS', about: 'select an IP address' },
  'ip-defaults': { about: 'select the defaults for all IP addresses' },
  'client-metrics': { value: 'NAME', about: 'select a client metrics subscription' },
  group: { value: 'GROUP', about: 'select a group' },
}

/** The entity type that each short form selects. */
const typesByFlag: Readonly<Record<string, string>> = {
  topic: 'topics',
  client: 'clients',
  user: 'users',
  broker: 'brokers',
  'broker-logger': 'broker-loggers',
  ip: 'ips',
  'client-metrics': 'client-metrics',
  group: 'groups',
  'client-defaults': 'clients',
  'user-defaults': 'users',
  'broker-defaults': 'brokers',
  'ip-defaults': 'ips',
}
const typesWithDefaults: readonly string[] = ['users', 'clients', 'brokers', 'ips']

export const configsTool: Tool = {
  about: 'describe or alter configs, quotas and SCRAM credentials',
  parser: 'jopt-simple',
  options,

  async run(context) {
    const { args, print } = context
    if (args.has('describe') === args.has('alter')) {
      throw new UsageError('Command must include exactly one action: --describe, --alter')
    }
    args.forbid('describe', ['add-config', 'delete-config'])
    checkBootstrapArgs(args)
    const entities = parseEntities(args)
    await checkNames(entities)
    const [type = ''] = entities.types
    const isResource = type in resourceTypes
    if (!isResource && args.has('bootstrap-controller'))
      throw needsBrokers('manage quotas or SCRAM credentials')
    if (args.has('describe')) {
      checkDescribeArgs(args, entities)
      const describe = isResource ? describeResources : describeQuotasAndCredentials
      const call = isResource ? 'describeConfigs' : 'describeClientQuotas'
      await withToolAdmin(context, { call }, (admin, client) =>
        describe(context, admin, entities, client),
      )
      return ExitCode.done
    }
    checkAlterArgs(args, entities)
    const edits = await parseEdits(args)
    const alter = isResource ? alterResource : alterQuotasOrCredentials
    const call = isResource ? 'incrementalAlterConfigs' : 'describeClientQuotas'
    await withToolAdmin(context, { call }, (admin, client) => alter(admin, entities, edits, client))
    const [name] = entities.names
    print(
      name === ''
        ? `Completed updating default config for ${type} in the cluster.`
        : `Completed updating config for ${type.slice(0, -1)} ${name}.`,
    )
    return ExitCode.done
  },
}

function checkBootstrapArgs(args: ToolArgs): void {
  if (args.has('bootstrap-server') !== args.has('bootstrap-controller')) return
  throw illegalArgument(
    args.has('bootstrap-server')
      ? 'Only one of --bootstrap-server or --bootstrap-controller can be specified'
      : 'Either --bootstrap-server or --bootstrap-controller must be specified.',
  )
}

function parseEntities(args: ToolArgs): Entities {
  const flags = Object.keys(typesByFlag).filter((flag) => args.has(flag))
  const types = [...args.all('entity-type'), ...flags.map((flag) => typesByFlag[flag]!)]
  const repeated = types.filter((type, at) => types.indexOf(type) !== at)
  if (repeated.length > 0)
    throw illegalArgument(`Duplicate entity type(s) specified: ${repeated.join(',')}`)
  const valid = [...new Set(Object.values(typesByFlag))]
  const invalid = types.find((type) => !valid.includes(type))
  if (invalid !== undefined) {
    throw illegalArgument(
      `Invalid entity type ${invalid}, the entity type must be one of ${valid.join(', ')}`,
    )
  }
  if (types.length === 0) throw illegalArgument('At least one entity type must be specified')
  if (types.length > 1 && types.toSorted().join() !== 'clients,users') {
    throw illegalArgument("Only 'users' and 'clients' entity types may be specified together")
  }
  const named = args.inOrder('entity-name', 'entity-default')
  if (flags.length > 0 && (named.length > 0 || args.has('entity-type'))) {
    throw illegalArgument(
      '--entity-{type,name,default} should not be used in conjunction with specific entity flags',
    )
  }
  const names = [
    ...named.map(({ values }) => values[0] ?? ''),
    ...flags.map((flag) => args.text(flag) ?? ''),
  ]
  return { types, names }
}

async function checkNames({ types: [type = ''], names }: Entities): Promise<void> {
  for (const name of names.filter((it) => it !== '')) {
    if (type.startsWith('broker') && parseJavaNumber(name) === undefined) {
      throw illegalArgument(
        `The entity name for ${type} must be a valid integer broker id, but it is: ${name}`,
      )
    }
    if (type === 'ips' && !(await isAddressOrHost(name))) {
      throw illegalArgument(
        `The entity name for ips must be a valid IP or resolvable host, but it is: ${name}`,
      )
    }
  }
}

async function isAddressOrHost(name: string): Promise<boolean> {
  if (isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0) return true
  return /^[\w.-]+$/.test(name) && (await lookup(name).catch(() => undefined)) !== undefined
}

function checkDescribeArgs(args: ToolArgs, { types: [type = ''], names }: Entities): void {
  if (args.has('entity-default') && !typesWithDefaults.includes(type)) {
    throw illegalArgument(`--entity-default must not be specified with --describe of ${type}`)
  }
  if (type === 'broker-loggers' && !names.some(Boolean)) {
    throw illegalArgument(`An entity name must be specified with --describe of ${type}`)
  }
}

function checkAlterArgs(args: ToolArgs, { types, names }: Entities): void {
  const [type = ''] = types
  if (!typesWithDefaults.includes(type) && !names.some(Boolean)) {
    throw illegalArgument(`An entity name must be specified with --alter of ${type}`)
  }
  if (names.length === 0) {
    throw illegalArgument(
      'An entity-name or default entity must be specified with --alter of users, clients, brokers or ips',
    )
  }
  if (args.has('add-config') && args.has('add-config-file')) {
    throw illegalArgument('Only one of --add-config or --add-config-file must be specified')
  }
  if (!['add-config', 'add-config-file', 'delete-config'].some((name) => args.has(name))) {
    throw illegalArgument(
      'At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter',
    )
  }
  if (types.length !== names.length)
    throw illegalArgument('An entity name must be specified for every entity type')
}

async function parseEdits(args: ToolArgs): Promise<ConfigEdits> {
  const set = new Map(await readClientProperties(args.text('add-config-file')))
  const list = args.text('add-config')
  // A comma or an equals sign separates only outside square brackets.
  for (const item of list === undefined ? [] : splitAsJava(list, /,(?=[^\]]*(?:\[|$))/)) {
    const [key = '', value, ...others] = item.split(/=(?=[^\]]*(?:\[|$))/)
    if (value === undefined || others.length > 0) {
      throw illegalArgument(
        'Invalid entity config: all configs to be added must be in the format "key=val" or "key=[val1,val2]".',
      )
    }
    set.set(key.trim(), value.replaceAll(/[[\]]/g, '').trim())
  }
  const invalid = [...set.keys()].find((key) => !/^[\w$.-]*$/.test(key))
  if (invalid !== undefined)
    throw illegalArgument(`Invalid character found for config key: ${invalid}`)
  const remove = args
    .all('delete-config')
    .flatMap((keys) => keys.split(',').filter(Boolean))
    .map((key) => key.trim())
  return { set, remove }
}
