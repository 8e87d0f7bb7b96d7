import { failure, nodeId, success, type Result } from '@samsa/base'
import { usesEligibleLeaderReplicas } from '../../image/features.ts'
import type { MetadataImage } from '../../image/image.ts'
import { hasCordonedDirectories } from '../../image/metadata-version.ts'
import {
  CLUSTER_DEFAULT,
  type ConfigLayers,
  type ConfigValue,
  crossCheck,
  dynamicComplaint,
  dynamicOnlyKeys,
  findBrokerKey,
  javaInteger,
  layersOf,
  readAs,
  resourceType,
  type StaticConfig,
  staticKeys,
} from '@samsa/config'
import { applied, type Alteration, type ListRules, type NewValues } from './operations.ts'
import { reconfigurationComplaint } from './reconfiguration.ts'
import { invalidConfig, invalidRequest } from './refusal.ts'
import type { Refusal } from '../../controller/refusal.ts'

const brokerLists: ListRules = {
  keyOf: (name) => staticKeys.get(name) ?? dynamicOnlyKeys.get(name),
  refuse(name, operation) {
    if (findBrokerKey(name) === undefined) return invalidConfig(`Unknown config name: ${name}`)
    const verb = operation.toLowerCase()
    return invalidConfig(`Config value ${verb} is not allowed for config key: ${name}`)
  },
}

/**
 * Name under which a broker's values are stored: '' for all, else the id of this node or of another broker
 * that is registered.
 */
export function brokerResource(
  { cluster }: MetadataImage,
  startup: Pick<StaticConfig, 'nodeId'>,
  name: string,
): Result<string, Refusal> {
  if (name === CLUSTER_DEFAULT) return success(CLUSTER_DEFAULT)
  const id = javaInteger(name, 32)
  if (id === undefined) {
    return failure(invalidRequest(`Node id must be an integer, but it is: ${name}`))
  }
  const brokerId = nodeId(Number(id))
  if (brokerId === startup.nodeId || cluster.brokers.has(brokerId)) return success(String(brokerId))
  const message = `Unexpected broker id, expected ${startup.nodeId}, but received ${name}`
  return failure(invalidRequest(message))
}

function readAll(values: ReadonlyMap<string, string>): [string, ConfigValue][] {
  return [...values].flatMap(([name, text]) => {
    const value = readAs(name, text)
    return value === null ? [] : [[name, value]]
  })
}

/** What does not fit together. Sentences that come from Scala's `require` begin with its own words. */
function conflictOf(startup: StaticConfig, layers: ConfigLayers): string | undefined {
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
 * For a request that no broker has seen. Only a broker knows its paths, so cordons may be lifted that way and
 * none added (KIP-1066).
 */
export function addingNoCordon(alteration: Alteration): Alteration {
  const pathsOf = (text?: string | null): string[] => text?.trim().split(/\s*,\s*/) ?? []
  return (current, rules) => {
    const values = alteration(current, rules)
    if (!values.ok) return values
    const before = new Set(['', ...pathsOf(current.get(CORDONED))])
    if (pathsOf(values.value.get(CORDONED)).every((path) => before.has(path))) return values
    const message = `A controller can only take entries out of ${CORDONED}: ask a broker to add one.`
    return failure(invalidConfig(message))
  }
}

/**
 * What the levels of the cluster's features do not allow. With eligible leader replicas,
 * min.insync.replicas lives at the cluster level alone (KIP-966).
 */
function levelRefusal(image: MetadataImage, resource: string, changes: NewValues): Refusal | null {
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
 * What the dynamic values of a broker, or of all, become. Kept even where nothing differs: brokers read
 * files anew when a value is set again. Whether the values fit what a broker was started with is known of
 * this node alone.
 */
export function alterBroker(
  image: MetadataImage,
  startup: StaticConfig,
  name: string,
  alteration: Alteration,
): Result<NewValues, Refusal> {
  const resource = brokerResource(image, startup, name)
  if (!resource.ok) return resource
  const isPerBroker = resource.value !== CLUSTER_DEFAULT
  const isElsewhere = isPerBroker && resource.value !== String(startup.nodeId)
  const node = isElsewhere ? { nodeId: nodeId(Number(resource.value)), given: NOTHING } : startup
  const layers = layersOf(node, image.configs)
  const holding = isPerBroker ? layers.perBroker : layers.clusterDefault

  const tried = alteration(holding, brokerLists)
  if (!tried.ok) return tried
  const after = applied(holding, tried.value)
  const complaint = dynamicComplaint(after, isPerBroker)
  if (complaint !== undefined) return failure(invalidRequest(complaint))

  const changed = { ...layers, [isPerBroker ? 'perBroker' : 'clusterDefault']: after }
  const conflict = isElsewhere
    ? undefined
    : (conflictOf(startup, changed) ?? reconfigurationComplaint(layers, changed))
  if (conflict !== undefined) return failure(invalidRequest(conflict))

  const stored = image.configs.of(resourceType.broker, resource.value)
  const altered = alteration(stored, brokerLists)
  if (!altered.ok) return altered
  const refusal = levelRefusal(image, resource.value, altered.value)
  return refusal === null ? altered : failure(refusal)
}
