/** Builds the listener settings of a node's `server.config`. */
import { assert } from '@samsa/base'
import type { KafkaListener } from '../resources/kafka.ts'
import { fileIn } from './config-providers.ts'
import { allowedUrlProperties, customProperties, protocolOf } from './custom-authentication.ts'
import {
  type CaRole,
  initFiles,
  listenerCertificateKey,
  mountPaths,
  podHost,
  ports,
} from './names.ts'
import type { ClusterFacts, ClusterPlan, NodePlan } from './plan.ts'
import type { Property } from './properties.ts'

export const CONTROL_PLANE: string = `CONTROLPLANE-${ports.controlPlane}`
const REPLICATION = `REPLICATION-${ports.replication}`

interface Endpoint {
  readonly name: string
  readonly port: number
  readonly advertised: string
  readonly protocol: string
  /** The listener's settings, without the `listener.name.` prefix. */
  readonly properties: readonly Property[]
}

export function listenerProperties(
  plan: ClusterPlan,
  node: NodePlan,
  facts: ClusterFacts,
): Property[] {
  const inner = (name: string, port: number): Endpoint => ({
    name,
    port,
    advertised: `${podHost(plan.name, plan.namespace, node.podName)}:${port}`,
    protocol: 'SSL',
    properties: [...keystoreOf(node.podName), ...trustOf('cluster')],
  })
  const controlPlane = inner(CONTROL_PLANE, ports.controlPlane)
  const ofBroker = node.isBroker
    ? [
        inner(REPLICATION, ports.replication),
        ...plan.listeners.map((listener) => clientEndpoint(listener, node, facts)),
      ]
    : []
  // Brokers also need the control plane listener's settings, to connect to the controllers.
  const known = [controlPlane, ...ofBroker]
  const open = node.isController ? known : ofBroker
  return [
    ['listeners', open.map(({ name, port }) => `${name}://:${port}`).join(',')],
    ['advertised.listeners', open.map((one) => `${one.name}://${one.advertised}`).join(',')],
    ['listener.security.protocol.map', known.map((one) => `${one.name}:${one.protocol}`).join(',')],
    ['controller.listener.names', CONTROL_PLANE],
    ...(node.isBroker ? [['inter.broker.listener.name', REPLICATION] as const] : []),
    ...known.flatMap(({ name, properties }) =>
      properties.map(([key, value]): Property => [
        `listener.name.${name.toLowerCase()}.${key}`,
        value,
      ]),
    ),
    ...allowedUrlProperties(known.flatMap(({ properties }) => properties)),
  ]
}

function clientEndpoint(listener: KafkaListener, node: NodePlan, facts: ClusterFacts): Endpoint {
  const { authentication, configuration, name, port, tls } = listener
  const hasScram = authentication?.type === 'scram-sha-512'
  const hasOwnCertificate = configuration?.brokerCertChainAndKey !== undefined
  const limit = (key: string, value: number | undefined): Property[] =>
    value === undefined ? [] : [[key, String(value)]]
  return {
    name: `${name.toUpperCase()}-${port}`,
    port,
    advertised: advertisedText(listener, node, facts),
    protocol: protocolOf(listener),
    properties: [
      ...(tls
        ? keystoreOf(hasOwnCertificate ? listenerCertificateKey(listener) : node.podName)
        : []),
      ...(authentication?.type === 'tls' ? trustOf('clients') : []),
      ...(hasScram ? [['sasl.enabled.mechanisms', 'SCRAM-SHA-512'] as const] : []),
      ...customProperties(listener),
      ...limit('max.connections', configuration?.maxConnections),
      ...limit('max.connection.creation.rate', configuration?.maxConnectionCreationRate),
    ],
  }
}

function advertisedText(
  { configuration, name }: KafkaListener,
  node: NodePlan,
  facts: ClusterFacts,
): string {
  const address = facts.addresses.get(name)?.brokers.get(node.id)
  assert(address !== undefined, `listener ${name} has no address for broker ${node.id}`)
  const { host, port } = address
  if (host !== undefined) return `${host.includes(':') ? `[${host}]` : host}:${port}`
  const file = initFiles.address(configuration?.preferredNodePortAddressType)
  return `${fileIn(mountPaths.init, file)}:${port}`
}

/** Builds keystore settings. `file` is the base name of the `.crt` and `.key` entries in the node's Secret. */
function keystoreOf(file: string): Property[] {
  return [
    ['ssl.keystore.type', 'PEM'],
    ['ssl.keystore.certificate.chain', fileIn(mountPaths.certificates, `${file}.crt`)],
    ['ssl.keystore.key', fileIn(mountPaths.certificates, `${file}.key`)],
  ]
}

/** Builds truststore settings that require a client certificate issued by the given CA. */
function trustOf(caRole: CaRole): Property[] {
  return [
    ['ssl.truststore.type', 'PEM'],
    ['ssl.truststore.certificates', fileIn(mountPaths.trustBundle, `${caRole}-ca.crt`)],
    ['ssl.client.auth', 'required'],
  ]
}
