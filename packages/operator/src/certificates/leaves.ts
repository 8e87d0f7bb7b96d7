/** A certificate that the cluster CA issues: its subject, its host names and its Secret. */
import type { Labels } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import { componentName, type ComponentType } from '../model/metadata.ts'
import {
  balancerName,
  bootstrapServiceName,
  brokersServiceName,
  componentCommonName,
  componentSecretName,
  type InternalClient,
  kafkaName,
  listenerCertificateKey,
  oauthTrustFile,
  podHost,
} from '../model/names.ts'
import type { ClusterPlan, NodePlan } from '../model/plan.ts'
import type { CertificateSource } from '../resources/kafka-client.ts'
import type { KafkaListener } from '../resources/kafka.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { GivenSecrets } from '../services/given-secrets.ts'
import type { CertificateInput } from './certificate-plan.ts'
import { parseCertificates, identityOf } from './pem.ts'
import type { TlsIdentity } from '@samsa/base'

export interface LeafCertificate {
  readonly secretName: string
  /** Base name of the `.crt` and `.key` entries in the Secret. */
  readonly file: string
  readonly component: ComponentType
  readonly commonName: string
  readonly hosts: readonly string[]
  /** The name of the pod or Deployment that presents the certificate; undefined for the Cluster Operator's own. */
  readonly holder: string | undefined
  /** User-provided listener certificates, by file name. */
  readonly given: ReadonlyMap<string, TlsIdentity>
  /** More entries for the Secret, which the pod rereads without a restart. */
  readonly liveFiles?: Labels
}

/** Lists all certificates that the cluster needs, the Cluster Operator's first. */
export function listLeafCertificates(
  input: CertificateInput,
  given: ReadonlyMap<KafkaListener, TlsIdentity>,
): LeafCertificate[] {
  const { plan } = input
  const { name, nodes, spec } = plan
  const { topicOperator, userOperator } = spec.entityOperator ?? {}
  const files = new Map(
    [...given].map(([listener, identity]) => [listenerCertificateKey(listener), identity]),
  )
  const oauthTrust = readOauthTrust(input)
  return [
    clientLeaf(plan, 'cluster-operator'),
    ...(topicOperator ? [clientLeaf(plan, 'entity-topic-operator', 'entity-operator')] : []),
    ...(userOperator ? [clientLeaf(plan, 'entity-user-operator', 'entity-operator')] : []),
    ...(spec.kafkaExporter ? [clientLeaf(plan, 'kafka-exporter', 'kafka-exporter')] : []),
    ...(spec.cruiseControl ? [balancerLeaf(plan)] : []),
    ...nodes.map((node): LeafCertificate => ({
      secretName: node.podName,
      file: node.podName,
      component: 'kafka',
      commonName: kafkaName(name),
      hosts: hostsOf(input, node, given),
      holder: node.podName,
      given: node.isBroker ? files : new Map(),
      liveFiles: node.isBroker ? oauthTrust : {},
    })),
  ]
}

/** Reads the certificates that listeners trust for their OAuth providers, by file name. */
function readOauthTrust({ plan, secrets }: CertificateInput): Labels {
  const given = new GivenSecrets([...secrets.values()])
  const files = plan.listeners.flatMap((listener): [string, string][] => {
    const path = `tlsTrustedCertificates of listener ${listener.name}`
    const trusted = given.readTrusted(path, oauthTrustSourcesOf(listener))
    return trusted === '' ? [] : [[oauthTrustFile(listener), trusted]]
  })
  return Object.fromEntries(files)
}

export function oauthTrustSourcesOf({
  authentication,
}: KafkaListener): readonly CertificateSource[] {
  return (authentication?.type === 'oauth' && authentication.tlsTrustedCertificates) || []
}

function clientLeaf(
  plan: ClusterPlan,
  client: InternalClient,
  component?: ComponentType,
): LeafCertificate {
  return {
    secretName: componentSecretName(plan.name, client),
    file: component ?? client,
    component: component ?? 'kafka',
    commonName: componentCommonName(plan.name, client),
    hosts: [],
    holder: component && componentName(plan, component),
    given: new Map(),
  }
}

/** The balancer uses one certificate both as a Kafka client and for its REST API. */
function balancerLeaf(plan: ClusterPlan): LeafCertificate {
  const hosts = ['localhost', ...serviceHostsOf(plan, balancerName(plan.name))]
  return { ...clientLeaf(plan, 'cruise-control', 'cruise-control'), hosts }
}

function serviceHostsOf({ namespace, settings }: ClusterPlan, service: string): string[] {
  const inNamespace = `${service}.${namespace}`
  return [service, inNamespace, `${inNamespace}.svc`, `${inNamespace}.svc.${settings.dnsDomain}`]
}

function hostsOf(
  { plan, addresses }: CertificateInput,
  node: NodePlan,
  given: ReadonlyMap<KafkaListener, TlsIdentity>,
): string[] {
  const { name, namespace, settings } = plan
  const services = [bootstrapServiceName(name), brokersServiceName(name)]
  const own = podHost(name, namespace, node.podName)
  const served = plan.listeners.filter(
    (listener) => node.isBroker && listener.tls && !given.has(listener),
  )
  const hosts = [
    ...services.flatMap((service) => serviceHostsOf(plan, service)),
    own,
    `${own}.${settings.dnsDomain}`,
    ...served.flatMap((listener) => [
      ...(addresses.get(listener.name)?.bootstrap.map(({ host }) => host) ?? []),
      ...(addresses.get(listener.name)?.bootstrapAliases ?? []),
      ...(listener.configuration?.bootstrap?.alternativeNames ?? []),
      addresses.get(listener.name)?.brokers.get(node.id)?.host ?? own,
      addresses.get(listener.name)?.brokers.get(node.id)?.routeHost ?? own,
    ]),
  ]
  return [...new Set(hosts)].sort()
}

/** Reads the user-provided certificates of listeners that set `brokerCertChainAndKey`. */
export function readListenerCertificates({
  plan,
  secrets,
}: CertificateInput): Map<KafkaListener, TlsIdentity> {
  const given = new Map<KafkaListener, TlsIdentity>()
  for (const listener of plan.listeners) {
    const source = listener.configuration?.brokerCertChainAndKey
    if (source === undefined) continue
    const secret = secrets.get(source.secretName)
    const certificates = parseCertificates(secretText(secret, source.certificate))
    const identity = identityOf(secretText(secret, source.key), certificates)
    if (identity !== undefined) {
      given.set(listener, identity)
      continue
    }
    const problem =
      secret === undefined
        ? 'does not exist'
        : certificates.length === 0
          ? `has no certificate in ${source.certificate}`
          : `has no key in ${source.key} that matches its certificate`
    throw new InvalidResourceError(
      `Secret ${source.secretName}, referenced in brokerCertChainAndKey of listener ${listener.name}, ` +
        `${problem}. It must contain a PEM certificate and an unencrypted PEM key.`,
    )
  }
  return given
}
