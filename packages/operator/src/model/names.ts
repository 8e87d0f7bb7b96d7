/** Names of a cluster's objects, hosts and paths: Strimzi's. `cluster` is the name of the `Kafka`. */

export type AuthorityRole = 'cluster' | 'clients'

export const ports = { controlPlane: 9090, replication: 9091, http: 9404 } as const

/** Also of its service account and disruption budget, and the common name of its nodes' certificates. */
export const kafkaName = (cluster: string): string => `${cluster}-kafka`
export const bootstrapServiceName = (cluster: string): string => `${cluster}-kafka-bootstrap`
export const brokersServiceName = (cluster: string): string => `${cluster}-kafka-brokers`
export const podSetName = (cluster: string, pool: string): string => `${cluster}-${pool}`
export const entityOperatorName = (cluster: string): string => `${cluster}-entity-operator`
export const entityBindingName = (cluster: string, entity: 'topic' | 'user'): string =>
  `${cluster}-entity-${entity}-operator-role`

/** Also of the node's ConfigMap and Secret. */
export function podName(cluster: string, pool: string, nodeId: number): string {
  return `${cluster}-${pool}-${nodeId}`
}

/** Where other nodes and the operator reach a pod. */
export function podHost(cluster: string, namespace: string, pod: string): string {
  return `${pod}.${brokersServiceName(cluster)}.${namespace}.svc`
}

interface ListenerName {
  readonly name: string
  readonly port: number
}

/** Of a listener that is not internal. */
export function listenerBootstrapName(cluster: string, listener: ListenerName): string {
  return `${cluster}-kafka-${listener.name}-bootstrap`
}

/** The listener `external` on 9094 keeps the names from the time when a cluster had one such listener. */
export function brokerServiceName(
  cluster: string,
  { name, port }: ListenerName,
  node: { readonly id: number; readonly pool: { readonly name: string } },
): string {
  const infix = name === 'external' && port === 9094 ? '' : `-${name}`
  return `${podSetName(cluster, node.pool.name)}${infix}-${node.id}`
}

/** The ClusterRole that may read Kubernetes' Nodes. */
export const INIT_ROLE = 'strimzi-kafka-broker'

export function initBindingName(cluster: {
  readonly name: string
  readonly namespace: string
}): string {
  return `strimzi-${cluster.namespace}-${cluster.name}-kafka-init`
}

/** Holds `ca.key`. */
export const authorityKeySecretName = (cluster: string, role: AuthorityRole): string =>
  `${cluster}-${role}-ca`
/** Holds `ca.crt`, `ca.p12`, `ca.password`, and while a key is replaced the old certificate. */
export const authorityCertSecretName = (cluster: string, role: AuthorityRole): string =>
  `${cluster}-${role}-ca-cert`
/** Holds `cluster-ca.crt` and `clients-ca.crt`: all certificates of each authority that are trusted now. */
export const trustBundleName = (cluster: string): string => `${cluster}-trustbundle`

export type Component = 'cluster-operator' | 'entity-topic-operator' | 'entity-user-operator'

/** Holds `cluster-operator.crt` and `.key`, or `entity-operator.crt` and `.key`. */
export const componentSecretName = (cluster: string, component: Component): string =>
  `${cluster}-${component}-certs`

export function componentCommonName(cluster: string, component: Component): string {
  return component === 'cluster-operator' ? component : `${cluster}-${component}`
}

export const ORGANIZATION = 'io.strimzi'

/** As `super.users` names the holder of a certificate that the cluster's authority issued. */
export const principalOf = (commonName: string): string => `User:CN=${commonName},O=${ORGANIZATION}`

/** With `.crt` and `.key` in a node's Secret, beside `POD.crt` and `POD.key`: a listener's own certificate. */
export function listenerCertificateKey(listener: ListenerName): string {
  return `${listener.name}-${listener.port}`
}

/** Where a node's pod has its ConfigMap, its Secret, the trust bundle and the findings of its init container. */
export const mountPaths = {
  config: '/opt/kafka/custom-config',
  certificates: '/opt/kafka/broker-certs',
  trustBundle: '/opt/kafka/ca-certs',
  init: '/opt/kafka/init',
} as const

/** What the init container writes. An address is asked for with the type that a listener prefers. */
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

/** Fills in the placeholders of Strimzi's templates for hosts and volumes. */
export function forNode(
  template: string,
  node: { readonly id: number; readonly podName: string },
): string {
  return template.replaceAll('{nodeId}', String(node.id)).replaceAll('{nodePodName}', node.podName)
}
