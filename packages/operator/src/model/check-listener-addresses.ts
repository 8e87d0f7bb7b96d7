import type { KafkaListener } from '../resources/kafka.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { advertisedOf } from './addresses.ts'
import { brokerServiceName, listenerBootstrapName } from './names.ts'
import type { ClusterPlan, Warn } from './plan.ts'
import { PORT_MAX } from './ports.ts'
import { brokerHostOf, routeKinds } from './routes.ts'

const SERVICE_NAME_LENGTH_MAX = 63
const DNS_NAME =
  /^(?![\d.]+$)(?=.{1,253}$)[a-z\d]([a-z\d-]*[a-z\d])?(\.[a-z\d]([a-z\d-]*[a-z\d])?)*$/

/** Runs the listener checks that depend on the brokers or on other listeners. */
export function checkListenerAddresses(plan: ClusterPlan, warn: Warn): void {
  for (const listener of plan.listeners) {
    warnOfUnknownBrokers(plan, listener, warn)
    const fault =
      nameFaultOf(plan, listener) ??
      portFaultOf(plan, listener) ??
      nodePortFaultOf(plan, listener) ??
      routeFaultOf(plan, listener, warn)
    if (fault === undefined) continue
    throw new InvalidResourceError(`Listener ${listener.name} in spec.kafka.listeners ${fault}.`)
  }
}

function warnOfUnknownBrokers({ nodes }: ClusterPlan, listener: KafkaListener, warn: Warn): void {
  const brokerIds = nodes.filter(({ isBroker }) => isBroker).map(({ id }) => id)
  const configured = (listener.configuration?.brokers ?? []).map(({ broker }) => broker)
  const unknown = configured.filter((id) => !brokerIds.includes(id))
  // A listener's per-broker configuration often has entries for brokers that do not exist yet. Warn only if an
  // existing broker also lacks an entry, which suggests wrong IDs.
  const missing = brokerIds.filter((id) => !configured.includes(id))
  if (unknown.length === 0 || missing.length === 0) return
  warn({
    reason: 'UnknownBrokers',
    message:
      `configuration.brokers of listener ${listener.name} has an entry for ${unknown[0]}, which is not a ` +
      `broker, and none for broker ${missing[0]}. Compare the IDs with status.nodeIds of the pools.`,
  })
}

function nameFaultOf({ name, nodes }: ClusterPlan, listener: KafkaListener): string | undefined {
  if (listener.type === 'internal') return undefined
  const brokers = nodes.filter(({ isBroker }) => isBroker)
  const service = [
    listenerBootstrapName(name, listener),
    ...brokers.map((node) => brokerServiceName(name, listener, node)),
  ].find(({ length }) => length > SERVICE_NAME_LENGTH_MAX)
  return (
    service &&
    `needs the Service ${service}, whose name is longer than ${SERVICE_NAME_LENGTH_MAX} characters: shorten the listener's name`
  )
}

function portFaultOf({ nodes }: ClusterPlan, listener: KafkaListener): string | undefined {
  for (const node of nodes.filter(({ isBroker }) => isBroker)) {
    const { port } = advertisedOf(listener, node)
    if (port === undefined || (port >= 1 && port <= PORT_MAX)) continue
    return Number.isNaN(port)
      ? 'has an invalid advertisedPortTemplate: use integers and {nodeId} with +, - and *, such as 9000 + {nodeId}'
      : `advertises port ${port} for broker ${node.id}: use a port from 1 to ${PORT_MAX}`
  }
  return undefined
}

function routeFaultOf(
  { nodes }: ClusterPlan,
  listener: KafkaListener,
  warn: Warn,
): string | undefined {
  const { configuration: { bootstrap, parentRefs = [] } = {}, name, type } = listener
  if (!routeKinds.has(type)) return undefined
  const brokers = nodes.filter(({ isBroker }) => isBroker)
  if (type === 'tlsroute' && parentRefs.length === 0) {
    return 'needs configuration.parentRefs for type tlsroute: name the Gateway there'
  }
  // Only OpenShift generates hosts.
  if (type !== 'route') {
    if (!bootstrap?.host) return `needs configuration.bootstrap.host for type ${type}`
    const bare = brokers.find((node) => brokerHostOf(listener, node) === undefined)
    if (bare !== undefined) {
      return `needs a host for broker ${bare.id} as long as that broker runs: set configuration.hostTemplate, or host in configuration.brokers`
    }
  }
  const hosts = [bootstrap?.host, ...brokers.map((node) => brokerHostOf(listener, node))].flatMap(
    (host) => host || [],
  )
  const invalid = hosts.find((host) => !DNS_NAME.test(host))
  if (invalid !== undefined) return `has the invalid host "${invalid}": use a lowercase DNS name`
  const shared = hosts.find((host, at) => hosts.indexOf(host) !== at)
  if (shared === undefined) return undefined
  warn({
    reason: 'DuplicateHost',
    message: `Listener ${name} uses the host ${shared} twice, so a proxy cannot tell the brokers apart. Give the bootstrap address and each broker their own host.`,
  })
  return undefined
}

function nodePortFaultOf({ listeners }: ClusterPlan, listener: KafkaListener): string | undefined {
  const all = listeners.flatMap(nodePortsOf)
  const shared = nodePortsOf(listener).find((port) => all.indexOf(port) !== all.lastIndexOf(port))
  if (shared === undefined) return undefined
  return `has the duplicate nodePort ${shared}: give each Service its own node port`
}

function nodePortsOf({ configuration: { bootstrap, brokers = [] } = {} }: KafkaListener): number[] {
  return [bootstrap, ...brokers].flatMap((override) => override?.nodePort || [])
}
