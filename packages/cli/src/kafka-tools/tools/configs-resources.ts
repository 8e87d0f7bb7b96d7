import { inHashOrder, javaHash } from '@samsa/base'
import {
  type Admin,
  ClientError,
  type ClusterOptions,
  type ConfigEntry,
  type ConfigResource,
  type ConfigSource,
  RejectedError,
  valueOf,
} from '@samsa/client'
import { JavaException, needsBrokers } from '../java-exception.ts'
import type { ToolContext } from '../tool.ts'
import { waitUntilVisible } from '../wait-until-visible.ts'
import { type ConfigEdits, type Entities, resourceTypes } from './configs-entities.ts'
import { withOwner } from './configs-owner.ts'

const dynamicSources: Readonly<Record<ConfigResource['type'], ConfigSource>> = {
  topic: 'DYNAMIC_TOPIC_CONFIG',
  broker: 'DYNAMIC_BROKER_CONFIG',
  'broker-logger': 'DYNAMIC_BROKER_LOGGER_CONFIG',
  'client-metrics': 'DYNAMIC_CLIENT_METRICS_CONFIG',
  group: 'DYNAMIC_GROUP_CONFIG',
}

export async function describeResources(
  { args, print }: ToolContext,
  admin: Admin,
  { types: [plural = ''], names: [given] }: Entities,
  options: ClusterOptions,
): Promise<void> {
  const type = resourceTypes[plural]!
  const singular = plural.slice(0, -1)
  const showsAll = args.has('all')
  if (type === 'topic' && given !== undefined && !/^(?!\.\.?$)[\w.-]{1,249}$/.test(given)) {
    throw new JavaException(
      'InvalidTopicException',
      `Topic name is invalid: '${given}' must be 1 to 249 ASCII letters, digits, '.', '_' or '-', and not '.' or '..'`,
    )
  }
  if (given !== undefined && !showsAll && !(await exists(admin, options, { type, name: given }))) {
    print(`The ${singular} '${given}' doesn't exist and doesn't have dynamic config.`)
    return
  }
  for (const name of given === undefined
    ? (await listNames(admin, options, type)).names
    : [given]) {
    print(
      name === ''
        ? `Default configs for ${plural} in the cluster are:`
        : `${showsAll ? 'All' : 'Dynamic'} configs for ${singular} ${name} are:`,
    )
    const resource = { type, name }
    const entries = await withOwner(admin, options, resource, (owner) =>
      fetchEntries(owner, resource),
    )
    for (const entry of entries) {
      if (showsAll || isDynamic(resource, entry)) print(formatEntry(entry))
    }
  }
}

function formatEntry({ name, value, isSensitive, synonyms }: ConfigEntry): string {
  const levels = synonyms.map((it) => `${it.source}:${it.name}=${it.value}`)
  return `  ${name}=${value} sensitive=${isSensitive} synonyms={${levels.join(', ')}}`
}

function isDynamic({ type, name }: ConfigResource, { source }: ConfigEntry): boolean {
  return (
    source ===
    (type === 'broker' && name === '' ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : dynamicSources[type])
  )
}

async function fetchEntries(
  admin: Admin,
  resource: ConfigResource,
): Promise<readonly ConfigEntry[]> {
  return valueOf((await admin.describeConfigs([resource]))[0]!)
}

async function exists(
  admin: Admin,
  options: ClusterOptions,
  { type, name }: ConfigResource,
): Promise<boolean> {
  const { names, isPartial = false } = await listNames(admin, options, type)
  return isPartial || names.includes(name)
}

/** Lists the resources of a type. The list is partial if it may lack groups that have only configs. */
async function listNames(
  admin: Admin,
  { usesControllers = false }: ClusterOptions,
  type: ConfigResource['type'],
): Promise<{ readonly names: readonly string[]; readonly isPartial?: boolean }> {
  if (usesControllers && !type.startsWith('broker'))
    throw needsBrokers(`list ${type} configs`, ', or specify a name and --all')
  if (type === 'client-metrics') return { names: await admin.listConfigResources(type) }
  if (type === 'topic') {
    return {
      names: inHashOrder(
        (await admin.listTopics()).map(({ name }) => name),
        javaHash,
      ),
    }
  }
  if (type !== 'group') {
    const { brokers } = await admin.describeCluster({ listsControllers: usesControllers })
    return {
      names: [
        ...inHashOrder(
          brokers.map(({ nodeId }) => nodeId),
          (id) => id,
        ).map(String),
        '',
      ],
    }
  }
  const groups = inHashOrder(
    (await admin.listGroups()).map(({ groupId }) => groupId),
    javaHash,
  )
  try {
    return { names: [...new Set([...groups, ...(await admin.listConfigResources(type))])] }
  } catch (error) {
    const isUnsupported = error instanceof ClientError && error.code === 'CLIENT_UNSUPPORTED'
    const isDenied =
      error instanceof RejectedError && error.errorName === 'CLUSTER_AUTHORIZATION_FAILED'
    if (isUnsupported || isDenied) return { names: groups, isPartial: true }
    throw error
  }
}

export async function alterResource(
  admin: Admin,
  { types: [plural = ''], names: [name = ''] }: Entities,
  edits: ConfigEdits,
  options: ClusterOptions,
): Promise<void> {
  const resource = { type: resourceTypes[plural]!, name }
  if (resource.type === 'broker-logger') {
    // A node changes its log levels before it responds.
    return withOwner(admin, options, resource, (owner) => applyEdits(owner, resource, edits))
  }
  await applyEdits(admin, resource, edits)
  // The active controller responds once it has the change, and cannot describe the configs of a broker.
  if (options.usesControllers !== true) await waitForEdits(admin, resource, edits)
}

async function applyEdits(
  admin: Admin,
  resource: ConfigResource,
  { set, remove }: ConfigEdits,
): Promise<void> {
  if (resource.type === 'broker-logger') {
    const loggers = new Set((await fetchEntries(admin, resource)).map((entry) => entry.name))
    const unknown = [...remove, ...set.keys()].filter((logger) => !loggers.has(logger))
    if (unknown.length > 0) {
      throw new JavaException(
        'InvalidConfigurationException',
        `Invalid broker logger(s): ${unknown.join(',')}`,
      )
    }
  }
  valueOf((await admin.alterConfigs([{ ...resource, set: Object.fromEntries(set), remove }]))[0]!)
}

async function waitForEdits(
  admin: Admin,
  resource: ConfigResource,
  { set, remove }: ConfigEdits,
): Promise<void> {
  const isCurrent = (entry: ConfigEntry): boolean => {
    if (remove.includes(entry.name)) return !isDynamic(resource, entry)
    const wanted = set.get(entry.name)
    if (wanted === undefined) return true
    const values = [entry.value, entry.synonyms[0]?.value]
    return isDynamic(resource, entry) && (entry.isSensitive || values.includes(wanted))
  }
  await waitUntilVisible(async () => {
    const entries = await fetchEntries(admin, resource)
    // The cluster-wide broker defaults have an entry only for a key that is set.
    const isComplete =
      resource.name !== '' || [...set.keys()].every((key) => entries.some((it) => it.name === key))
    return isComplete && entries.every(isCurrent)
  })
}
