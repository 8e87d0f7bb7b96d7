import { failure, nodeId, success, type Result } from '@samsa/base'
import { usesEligibleLeaderReplicas } from '../../image/features.ts'
import type { MetadataImage } from '../../image/image.ts'
import { hasCordonedDirectories } from '../../image/metadata-version.ts'
import {
  CLUSTER_DEFAULT,
  type ConfigLayers,
  type ConfigValue,
  crossCheck,
  validateDynamicConfigs,
  dynamicOnlyKeys,
  findBrokerKey,
  javaInteger,
  layersOf,
  readAs,
  resourceType,
  type StaticConfig,
  staticKeys,
  validateListenerChange,
} from '@samsa/config'
import {
  applyChanges,
  type ConfigAlteration,
  type ListRules,
  type NewConfigValues,
} from './operations.ts'
import { validateReconfiguration } from './reconfiguration.ts'
import { invalidConfig, invalidRequest } from './errors.ts'
import type { ApiError } from '../../controller/api-error.ts'

const brokerLists: ListRules = {
  keyOf: (name) => staticKeys.get(name) ?? dynamicOnlyKeys.get(name),
  notListError(name, operation) {
    if (findBrokerKey(name) === undefined) return invalidConfig(`Unknown config name: ${name}`)
    const verb = operation.toLowerCase()
    return invalidConfig(`Config value ${verb} is not allowed for config key: ${name}`)
  },
}

/**
 * Returns the resource name that stores a broker's dynamic configs: '' for the cluster default, else the id of this
 * node or of another registered broker or controller.
 */
export function brokerResource(
  { cluster }: MetadataImage,
  startup: Pick<StaticConfig, 'nodeId'>,
  name: string,
): Result<string, ApiError> {
  if (name === CLUSTER_DEFAULT) return success(CLUSTER_DEFAULT)
  const id = javaInteger(name, 32)
  if (id === undefined) {
    return failure(invalidRequest(`Node id must be an integer, but it is: ${name}`))
  }
  const brokerId = nodeId(Number(id))
  const isRegistered = cluster.brokers.has(brokerId) || cluster.controllers.has(brokerId)
  if (brokerId === startup.nodeId || isRegistered) return success(String(brokerId))
  const message = `Unexpected broker id, expected ${startup.nodeId}, but received ${name}`
  return failure(invalidRequest(message))
}

function readAll(values: ReadonlyMap<string, string>): [string, ConfigValue][] {
  return [...values].flatMap(([name, text]) => {
    const value = readAs(name, text)
    return value === null ? [] : [[name, value]]
  })
}

/**
 * Returns a message if broker configs conflict with each other. Some messages start with "requirement failed:", as
 * they do in Apache Kafka.
 */
function findConflict(startup: StaticConfig, layers: ConfigLayers): string | undefined {
  const { clusterDefault, perBroker } = layers
  const together = [...startup.parsed, ...readAll(clusterDefault), ...readAll(perBroker)]
  const [conflict] = crossCheck(new Map(together))
  if (conflict === undefined) return undefined
  const { key, message } = conflict
  return key.startsWith('group.') ? message : `requirement failed: ${message}`
}

const NOTHING: ReadonlyMap<string, string> = new Map()
const CORDONED = 'cordoned.log.dirs'

/**
 * Keeps a request that was sent directly to a controller from adding paths to `cordoned.log.dirs`, because only a
 * broker knows its log directory paths. Removing paths is allowed (KIP-1066).
 */
export function forbidNewCordons(alteration: ConfigAlteration): ConfigAlteration {
  const pathsOf = (text?: string | null): string[] => text?.trim().split(/\s*,\s*/) ?? []
  return (current, rules) => {
    const values = alteration(current, rules)
    if (!values.ok) return values
    const before = new Set(['', ...pathsOf(current.get(CORDONED))])
    if (pathsOf(values.value.get(CORDONED)).every((path) => before.has(path))) return values
    const message = `A request sent to a controller can only remove entries from ${CORDONED}. To add one, send the request to a broker.`
    return failure(invalidConfig(message))
  }
}

/**
 * Rejects config changes that the cluster's feature levels do not allow. With ELR enabled, min.insync.replicas can
 * be set only as a cluster-wide default, not per broker (KIP-966).
 */
function checkFeatureLevels(
  image: MetadataImage,
  resource: string,
  changes: NewConfigValues,
): ApiError | null {
  if (changes.has(CORDONED) && !hasCordonedDirectories(image.features.metadataVersion)) {
    const why = 'cannot be set because it requires metadata.version >= 4.3-IV0'
    return invalidConfig(`The ${CORDONED} configuration value ${why}`)
  }
  const value = changes.get('min.insync.replicas')
  if (value === undefined || !usesEligibleLeaderReplicas(image.features)) return null
  if (resource !== CLUSTER_DEFAULT) {
    return invalidConfig('Broker-level min.insync.replicas cannot be altered while ELR is enabled.')
  }
  if (value !== null) return null
  return invalidConfig('Cluster-level min.insync.replicas cannot be removed while ELR is enabled.')
}

/**
 * Computes the new dynamic configs for one broker or for the cluster default. The result includes values that were
 * set but did not change, because setting a file path again makes brokers reload the file. Conflicts with the
 * static config can be checked only for this node.
 */
export function alterBroker(
  image: MetadataImage,
  startup: StaticConfig,
  name: string,
  alteration: ConfigAlteration,
): Result<NewConfigValues, ApiError> {
  const resource = brokerResource(image, startup, name)
  if (!resource.ok) return resource
  const isPerBroker = resource.value !== CLUSTER_DEFAULT
  const isElsewhere = isPerBroker && resource.value !== String(startup.nodeId)
  const node = isElsewhere ? { nodeId: nodeId(Number(resource.value)), given: NOTHING } : startup
  const layers = layersOf(node, image.configs)
  const current = isPerBroker ? layers.perBroker : layers.clusterDefault

  const tried = alteration(current, brokerLists)
  if (!tried.ok) return tried
  const after = applyChanges(current, tried.value)
  const problem = validateDynamicConfigs(after, isPerBroker)
  if (problem !== undefined) return failure(invalidRequest(problem))

  const changed = { ...layers, [isPerBroker ? 'perBroker' : 'clusterDefault']: after }
  const conflict = isElsewhere
    ? undefined
    : (findConflict(startup, changed) ??
      validateListenerChange(startup, layers, changed) ??
      validateReconfiguration(layers, changed))
  if (conflict !== undefined) return failure(invalidRequest(conflict))

  const stored = image.configs.of(resourceType.broker, resource.value)
  const altered = alteration(stored, brokerLists)
  if (!altered.ok) return altered
  const apiError = checkFeatureLevels(image, resource.value, altered.value)
  return apiError === null ? altered : failure(apiError)
}
