import { addressText, failure } from '@samsa/base'
import {
  alterConfigsApi,
  alterConfigsRequest,
  alterConfigsRequestResource,
  alterConfigsRequestResourceConfig,
  describeConfigsApi,
  describeConfigsRequest,
  describeConfigsRequestResource,
  type DescribeConfigsResponseResultConfig,
  ErrorCode,
  incrementalAlterConfigsApi,
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsRequestResource,
  incrementalAlterConfigsRequestResourceConfig,
  listConfigResourcesApi,
  listConfigResourcesRequest,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { withRetries } from '../cluster/retry.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import { compareReleases, explainMissingVersion } from '../connection/releases.ts'
import { ClientError } from '../errors.ts'
import { matchByName, toOutcome } from './response-parts.ts'
import { sendToBrokers, type Locate } from './send-to-brokers.ts'
import { type Outcome, valueOf } from './outcome.ts'
import { atAnyBroker, atBrokers, atController } from './routing.ts'

const resourceTypes = {
  topic: 2,
  broker: 4,
  'broker-logger': 8,
  'client-metrics': 16,
  group: 32,
} as const

/** The releases that added resource types. No API version shows them. */
const typeReleases: Partial<Record<ConfigResource['type'], string>> = {
  'broker-logger': '2.4',
  'client-metrics': '3.7',
  group: '4.0',
}

/** A resource that has configs. A broker with an empty name means the cluster-wide defaults. */
export interface ConfigResource {
  readonly type: keyof typeof resourceTypes
  readonly name: string
}

/** Kafka's config source names, indexed by their protocol code. */
const sources = [
  'UNKNOWN',
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'STATIC_BROKER_CONFIG',
  'DEFAULT_CONFIG',
  'DYNAMIC_BROKER_LOGGER_CONFIG',
  'DYNAMIC_CLIENT_METRICS_CONFIG',
  'DYNAMIC_GROUP_CONFIG',
] as const

export type ConfigSource = (typeof sources)[number]

export interface ConfigEntry {
  readonly name: string
  /** The config's value; null if it is sensitive or unset. */
  readonly value: string | null
  readonly source: ConfigSource
  readonly isReadOnly: boolean
  readonly isSensitive: boolean
  /** The key's value at every config level that sets it (topic, broker, default and so on), in order of precedence. */
  readonly synonyms: readonly {
    readonly name: string
    readonly value: string | null
    readonly source: ConfigSource
  }[]
}

export interface ConfigQuery extends ConfigResource {
  /** The keys to describe; all keys if omitted. */
  readonly keys?: readonly string[]
  /** Returns the configs in the order of the broker's response instead of sorting them. */
  readonly keepsBrokerOrder?: boolean
}

/** Describes each resource's configs, sorted by name. Outcomes are in input order. */
export function describeConfigs(
  cluster: Cluster,
  queries: readonly ConfigQuery[],
): Promise<readonly Outcome<readonly ConfigEntry[]>[]> {
  return sendToBrokers<ConfigQuery, readonly ConfigEntry[]>(
    cluster,
    {
      what: 'DescribeConfigs',
      locate: atOwners(cluster, atAnyBroker(cluster)),
      finalCodes: [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
      send: async (connection, requested) => {
        ensureKnownTypes(connection, requested)
        const resources = requested.map(({ type, name, keys }) =>
          describeConfigsRequestResource({
            resourceType: resourceTypes[type],
            resourceName: name,
            configurationKeys: keys === undefined ? null : [...keys],
          }),
        )
        const request = describeConfigsRequest({ resources, includeSynonyms: true })
        const { results } = await connection.call(describeConfigsApi, request)
        const unsorted = new Set(requested.filter((it) => it.keepsBrokerOrder).map(labelOf))
        return matchByName(
          'DescribeConfigs',
          requested.map(labelOf),
          results,
          labelOfResult,
          (result) => {
            const entries = result.configs.map(entryOf)
            if (unsorted.has(labelOfResult(result))) return entries
            return entries.sort((one, other) => (one.name < other.name ? -1 : 1))
          },
        )
      },
    },
    queries,
  )
}

/** Lists the names of the config resources of one type. Brokers before Kafka 4.1 list only client metrics. */
export function listConfigResources(
  cluster: Cluster,
  type: ConfigResource['type'],
): Promise<readonly string[]> {
  const api = listConfigResourcesApi
  return withRetries(api.name, cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const version = connection.versionOf(api)
    if (version === 0 && type !== 'client-metrics') {
      throw new ClientError('CLIENT_UNSUPPORTED', `Listing ${type} configs needs Kafka 4.1.`)
    }
    const request = listConfigResourcesRequest({
      resourceTypes: version === 0 ? [] : [resourceTypes[type]],
    })
    const response = await connection.send(api, version, request)
    const resources = valueOf(toOutcome(api.name, response, () => response.configResources))
    return resources.map(({ resourceName }) => resourceName)
  })
}

/** Changes to one resource's configs. Its other configs are left unchanged. */
export interface ConfigChange extends ConfigResource {
  readonly set?: Readonly<Record<string, string>>
  /** Keys to delete, which reverts them to their defaults. */
  readonly remove?: readonly string[]
  /** Values to add to or remove from list configs. */
  readonly append?: Readonly<Record<string, string>>
  readonly subtract?: Readonly<Record<string, string>>
}

export interface ChangeOptions {
  /** Validates the request without changing anything. */
  readonly validateOnly?: boolean
}

const SET = 0
const DELETE = 1
const APPEND = 2
const SUBTRACT = 3

/** Changes configs incrementally. The changes to one resource are atomic. Outcomes are in input order. */
export function alterConfigs(
  cluster: Cluster,
  changes: readonly ConfigChange[],
  { validateOnly = false }: ChangeOptions = {},
): Promise<readonly Outcome<void>[]> {
  return sendToBrokers<ConfigChange, void>(
    cluster,
    {
      what: 'IncrementalAlterConfigs',
      locate: atOwners(cluster, atController(cluster)),
      finalCodes: [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
      send: async (connection, requested) => {
        ensureKnownTypes(connection, requested)
        if (!connection.serves(incrementalAlterConfigsApi) && requested.every(canReplace)) {
          const outcomes: Outcome<void>[] = []
          for (const change of requested)
            outcomes.push(await replaceConfigs(cluster, connection, change, validateOnly))
          return outcomes
        }
        const resources = requested.map((change) =>
          incrementalAlterConfigsRequestResource({
            resourceType: resourceTypes[change.type],
            resourceName: change.name,
            configs: operationsOf(change),
          }),
        )
        const request = incrementalAlterConfigsRequest({ resources, validateOnly })
        const { responses } = await connection.call(incrementalAlterConfigsApi, request)
        const api = 'IncrementalAlterConfigs'
        return matchByName(api, requested.map(labelOf), responses, labelOfResult, () => undefined)
      },
    },
    changes,
  )
}

/** An older broker would respond to an unknown resource type with an error that does not name the cause. */
function ensureKnownTypes(
  connection: ClientConnection,
  resources: readonly ConfigResource[],
): void {
  for (const type of new Set(resources.map((it) => it.type))) {
    const needed = typeReleases[type]
    if (needed === undefined || compareReleases(connection.release, needed) >= 0) continue
    const message = `${addressText(connection.address)} has no ${type} configs, which need Kafka ${needed} or later.`
    throw new ClientError('CLIENT_UNSUPPORTED', message)
  }
}

/**
 * A broker describes a topic's configs from ZooKeeper, but its own from a cache that lags. Replacing those would undo
 * the previous change.
 */
function canReplace({ type, append, subtract }: ConfigChange): boolean {
  return type === 'topic' && Object.keys({ ...append, ...subtract }).length === 0
}

/**
 * Before Kafka 2.3, AlterConfigs replaces all of a topic's configs (KIP-339), so the unchanged ones are read and
 * sent too. As with the tools of those releases, a change by another client in between is lost.
 */
async function replaceConfigs(
  cluster: Cluster,
  connection: ClientConnection,
  change: ConfigChange,
  validateOnly: boolean,
): Promise<Outcome<void>> {
  const { type, name, set = {}, remove = [] } = change
  const [current] = await describeConfigs(cluster, [{ type, name }])
  if (!current!.ok) return current!
  const kept = current!.value.filter(
    (it) =>
      it.source === 'DYNAMIC_TOPIC_CONFIG' &&
      !Object.hasOwn(set, it.name) &&
      !remove.includes(it.name),
  )
  const hidden = kept.find(({ value }) => value === null)
  if (hidden !== undefined) {
    const message = `AlterConfigs for ${labelOf(change)} would delete ${hidden.name}, whose value the broker hides.`
    const advice = explainMissingVersion(incrementalAlterConfigsApi.name, 0)
    return failure(new ClientError('CLIENT_UNSUPPORTED', message + advice))
  }
  const configs = [...kept, ...Object.entries(set).map(([key, value]) => ({ name: key, value }))]
  const resource = alterConfigsRequestResource({
    resourceType: resourceTypes[type],
    resourceName: name,
    configs: configs.map((it) =>
      alterConfigsRequestResourceConfig({ name: it.name, value: it.value }),
    ),
  })
  const request = alterConfigsRequest({ resources: [resource], validateOnly })
  const { responses } = await connection.call(alterConfigsApi, request)
  return matchByName(
    'AlterConfigs',
    [labelOf(change)],
    responses,
    labelOfResult,
    () => undefined,
  )[0]!
}

function operationsOf(
  change: ConfigChange,
): ReturnType<typeof incrementalAlterConfigsRequestResourceConfig>[] {
  const { set = {}, remove = [], append = {}, subtract = {} } = change
  const operation = (name: string, configOperation: number, value: string | null) =>
    incrementalAlterConfigsRequestResourceConfig({ name, configOperation, value })
  return [
    ...Object.entries(set).map(([name, value]) => operation(name, SET, value)),
    ...remove.map((name) => operation(name, DELETE, null)),
    ...Object.entries(append).map(([name, value]) => operation(name, APPEND, value)),
    ...Object.entries(subtract).map(([name, value]) => operation(name, SUBTRACT, value)),
  ]
}

/**
 * Sends each broker or broker-logger config resource to the broker that it names. The given fallback chooses the
 * broker for all other resources.
 */
function atOwners<Item extends ConfigResource>(
  cluster: Cluster,
  others: Locate<Item>,
): Locate<Item> {
  // A controller serves no Metadata, by which brokers are found.
  if (cluster.settings.usesControllers) return atAnyBroker(cluster)
  const isOwned = ({ type, name }: Item): boolean =>
    (type === 'broker' || type === 'broker-logger') && /^\d+$/.test(name)
  const owners = atBrokers<Item>(cluster, ({ name }) => Number(name))
  return async (items, isRetry) => {
    const owned = items.filter(isOwned)
    const free = items.filter((item) => !isOwned(item))
    const routes = await Promise.all([
      owned.length === 0 ? [] : owners(owned, isRetry),
      free.length === 0 ? [] : others(free, isRetry),
    ])
    return routes.flat()
  }
}

function labelOf({ type, name }: ConfigResource): string {
  return name === '' ? `all ${type}s` : `${type} ${name}`
}

function labelOfResult(result: {
  readonly resourceType: number
  readonly resourceName: string
}): string {
  const types = Object.keys(resourceTypes) as (keyof typeof resourceTypes)[]
  const type = types.find((it) => resourceTypes[it] === result.resourceType) ?? 'topic'
  return labelOf({ type, name: result.resourceName })
}

function entryOf(config: DescribeConfigsResponseResultConfig): ConfigEntry {
  return {
    name: config.name,
    value: config.value,
    source: sources[config.configSource] ?? 'UNKNOWN',
    isReadOnly: config.readOnly,
    isSensitive: config.isSensitive,
    synonyms: config.synonyms.map(({ name, value, source }) => ({
      name,
      value,
      source: sources[source] ?? 'UNKNOWN',
    })),
  }
}
