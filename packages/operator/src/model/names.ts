/** Names of a cluster's objects, hosts and paths, which match Strimzi's. `cluster` is the name of the `Kafka`. */

export type CaRole = 'cluster' | 'clients'

export const ports = { controlPlane: 9090, replication: 9091, http: 9404, balancer: 9090 } as const

/** The name of the nodes' ServiceAccount and PodDisruptionBudget, and the common name of their certificates. */
export const kafkaName = (cluster: string): string => `${cluster}-kafka`
export const bootstrapServiceName = (cluster: string): string => `${cluster}-kafka-bootstrap`
export const brokersServiceName = (cluster: string): string => `${cluster}-kafka-brokers`
export const podSetName = (cluster: string, pool: string): string => `${cluster}-${pool}`
export const entityOperatorName = (cluster: string): string => `${cluster}-entity-operator`
export const balancerName = (cluster: string): string => `${cluster}-cruise-control`
export const balancerApiSecretName = (cluster: string): string => `${balancerName(cluster)}-api`
export const entityBindingName = (cluster: string, entity: 'topic' | 'user'): string =>
  `${cluster}-entity-${entity}-operator-role`

/** The name of a node's pod, ConfigMap and Secret. */
export function podName(cluster: string, pool: string, nodeId: number): string {
  return `${cluster}-${pool}-${nodeId}`
}

/** The DNS name at which other nodes and the operator reach a pod. */
export function podHost(cluster: string, namespace: string, pod: string): string {
  return `${pod}.${brokersServiceName(cluster)}.${namespace}.svc`
}

interface ListenerName {
  readonly name: string
  readonly port: number
}

/** The name of the bootstrap Service of a listener other than `internal`. */
export function listenerBootstrapName(cluster: string, listener: ListenerName): string {
  return `${cluster}-kafka-${listener.name}-bootstrap`
}

/** The listener `external` on port 9094 keeps Strimzi's legacy names, without the listener name. */
const infixOf = ({ name, port }: ListenerName): string =>
  name === 'external' && port === 9094 ? '' : `-${name}`

/** The name of a listener's bootstrap Route, Ingress or TLSRoute. */
export function bootstrapRouteName(cluster: string, listener: ListenerName): string {
  return `${cluster}-kafka${infixOf(listener)}-bootstrap`
}

/** The name of a per-broker Service, and of its Route, Ingress or TLSRoute. */
export function brokerServiceName(
  cluster: string,
  listener: ListenerName,
  node: { readonly id: number; readonly pool: { readonly name: string } },
): string {
  return `${podSetName(cluster, node.pool.name)}${infixOf(listener)}-${node.id}`
}

/** The ClusterRole that allows reading Kubernetes Nodes. */
export const INIT_ROLE = 'strimzi-kafka-broker'

/** The name of the Secret with a CA's `ca.key`. */
export const caKeySecretName = (cluster: string, role: CaRole): string => `${cluster}-${role}-ca`
/**
 * The name of the Secret with a CA's `ca.crt`, `ca.p12` and `ca.password`, plus the old certificate during a key
 * replacement.
 */
export const caCertSecretName = (cluster: string, role: CaRole): string =>
  `${cluster}-${role}-ca-cert`
/**
 * The name of the Secret with `cluster-ca.crt` and `clients-ca.crt`, which contain all currently trusted
 * certificates of each CA.
 */
export const trustBundleName = (cluster: string): string => `${cluster}-trustbundle`

/** A client of the replication listener, with a certificate from the cluster CA. */
export type InternalClient =
  | 'cluster-operator'
  | 'entity-topic-operator'
  | 'entity-user-operator'
  | 'kafka-exporter'
  | 'cruise-control'

/** The name of the Secret with the `.crt` and `.key` of an internal client. */
export const componentSecretName = (cluster: string, component: InternalClient): string =>
  `${cluster}-${component}-certs`

/** The balancer has the Cluster Operator's principal, because adding one to `super.users` would restart the nodes. */
export function componentCommonName(cluster: string, component: InternalClient): string {
  const isOperator = component === 'cluster-operator' || component === 'cruise-control'
  return isOperator ? 'cluster-operator' : `${cluster}-${component}`
}

export const ORGANIZATION = 'io.strimzi'

/** The principal of a certificate issued by the cluster CA, as written in `super.users`. */
export const principalOf = (commonName: string): string => `User:CN=${commonName},O=${ORGANIZATION}`

/** The base name of a listener's user-provided `.crt` and `.key` entries in a node's Secret. */
export function listenerCertificateKey(listener: ListenerName): string {
  return `${listener.name}-${listener.port}`
}

/** The entry in a node's Secret with the certificates that a listener trusts for its OAuth provider. */
export function oauthTrustFile(listener: ListenerName): string {
  return `${listenerCertificateKey(listener)}.oauth-ca.crt`
}

/** Mount paths in a node's pod: its ConfigMap, its Secret, the trust bundle and the init container's output. */
export const mountPaths = {
  config: '/opt/kafka/custom-config',
  certificates: '/opt/kafka/broker-certs',
  trustBundle: '/opt/kafka/ca-certs',
  init: '/opt/kafka/init',
} as const

/** Names of the files that the init container writes. There is one address file per preferred address type. */
export const initFiles = {
  rack: 'rack.id',
  address: (preferred: string | undefined): string => `address.${preferred ?? 'default'}`,
} as const

/** The keys of a node's ConfigMap. */
export const configFiles = {
  server: 'server.config',
  clusterId: 'cluster.id',
  metadataVersion: 'metadata.version',
} as const

/** Replaces `{nodeId}` and `{nodePodName}` in one of Strimzi's host name or volume templates. */
export function forNode(
  template: string,
  node: { readonly id: number; readonly podName: string },
): string {
  return template.replaceAll('{nodeId}', String(node.id)).replaceAll('{nodePodName}', node.podName)
}
