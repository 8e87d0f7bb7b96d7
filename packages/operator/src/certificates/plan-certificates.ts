/**
 * Plans the certificates of a cluster. Renewing a CA keeps its key and needs one rolling restart. Replacing the key
 * needs three, and each starts once the annotations of all pods show that the previous one has finished:
 *
 * 1. The trust bundle contains both CAs, and pods restart to trust them. They keep their old certificates.
 * 2. All certificates are reissued, and pods restart to present them.
 * 3. The old CA is removed from the bundle, and pods restart to stop trusting it.
 *
 * An old clients CA stays trusted until it expires, because users still hold its certificates.
 */
import type { X509Certificate } from 'node:crypto'
import type { TlsIdentity } from '@samsa/base'
import { issueCertificate } from '@samsa/security/issuing'
import { secretKind, typeOf } from '../kube/kinds.ts'
import type { Labels, Pod, Secret } from '../kube/objects.ts'
import { secretData, secretText } from '../kube/secret-data.ts'
import { componentName, metadataOf } from '../model/metadata.ts'
import {
  caCertSecretName,
  caKeySecretName,
  type CaRole,
  ORGANIZATION,
  trustBundleName,
} from '../model/names.ts'
import type { ClusterPlan } from '../model/plan.ts'
import { annotation, label } from '../resources/labels.ts'
import { digestOf } from '../runtime/digest.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { type ClusterCa, trustedOf } from './ca.ts'
import type { CertificateInput, CertificatePlan } from './certificate-plan.ts'
import { buildCaSecrets, generateCa } from './generated-ca.ts'
import {
  readListenerCertificates,
  type LeafCertificate,
  listLeafCertificates,
  oauthTrustSourcesOf,
} from './leaves.ts'
import { isInWindow } from './maintenance-window.ts'
import { operatorTlsOf } from './operator-tls.ts'
import { expiryWarnings, readUserProvidedCa } from './user-provided-ca.ts'
import {
  expiryMsOf,
  parseCertificates,
  identityOf,
  isIssuedBy,
  keyTypeOf,
  ownCertificateOf,
} from './pem.ts'
import { needsRenewal, lifetimeOf, type Renewal } from './renewal.ts'

/** Annotation on a certificate's Secret: the digest of the host names that it was issued for. */
const HOSTS_HASH = 'samsa/hosts-hash'
const IP_ADDRESS = /^[\d.]+$|:/
/** The object identifiers of the extended key usages (RFC 5280). */
const SERVER_AUTH = '1.3.6.1.5.5.7.3.1'
const CLIENT_AUTH = '1.3.6.1.5.5.7.3.2'
const roles = ['cluster', 'clients'] as const

interface Issued {
  readonly leaf: LeafCertificate
  readonly identity: TlsIdentity
  readonly hostsHash: string
  /** True if the certificate was signed by a CA key that is being replaced. */
  readonly isOld: boolean
}

/** Names of the Secrets that the user may have provided. Such Secrets lack the operator's label. */
export function givenSecretNames({ name, listeners }: ClusterPlan): string[] {
  const names = [
    ...roles.flatMap((role) => [caKeySecretName(name, role), caCertSecretName(name, role)]),
    ...listeners.flatMap(
      ({ configuration }) => configuration?.brokerCertChainAndKey?.secretName ?? [],
    ),
    ...listeners.flatMap(oauthTrustSourcesOf).map(({ secretName }) => secretName),
  ]
  return [...new Set(names)]
}

/** Computes the desired certificates and Secrets. Throws `InvalidResourceError` for an invalid spec or Secret. */
export function planCertificates(input: CertificateInput): CertificatePlan {
  const { plan, pods } = input
  const given = readListenerCertificates(input)
  const [found, clients] = [findCa(input, 'cluster'), findCa(input, 'clients')]
  const allShow = (name: string, valueOf: (holder: string) => string | undefined): boolean =>
    pods.every((pod) => pod.metadata.annotations?.[name] === valueOf(holderOf(plan, pod)))

  const trustHash = digestOf(bundleOf(found, clients))
  const isTrusted = allShow(annotation.trustHash, () => trustHash)
  const issued = listLeafCertificates(input, given).map((leaf) =>
    issue(input, leaf, found, isTrusted),
  )
  const shown = shownHashes(issued)
  const isOver =
    isTrusted &&
    !issued.some(({ isOld }) => isOld) &&
    allShow(annotation.serverCertHash, (holder) => shown.get(holder))
  const cluster = isOver ? { ...found, retired: found.listed } : found

  const bundle = bundleOf(cluster, clients)
  const common = {
    [annotation.clusterCaKeyGeneration]: String(cluster.keyGeneration),
    [annotation.clusterCaCertGeneration]: String(cluster.certGeneration),
    [annotation.clientsCaCertGeneration]: String(clients.certGeneration),
    [annotation.trustHash]: digestOf(bundle),
  }
  const [generated, own] = [true, false].map((is) =>
    [cluster, clients].filter(({ role }) => isGenerated(plan, role) === is),
  )
  return {
    secrets: [
      ...generated!.flatMap((ca) => buildCaSecrets(input, ca)),
      secretOf(metadataOf(plan, 'certificate-authority', trustBundleName(plan.name)), bundle),
      ...issued.map((one) => leafSecret(plan, one)),
    ],
    annotations: new Map(
      [...shown].map(([holder, hash]) => [
        holder,
        { ...common, [annotation.serverCertHash]: hash },
      ]),
    ),
    operatorTls: operatorTlsOf(issued[0]!.identity, trustedOf(cluster)),
    listenerCertificates: new Map(
      plan.listeners
        .filter(({ tls }) => tls)
        .map((listener) => [
          listener.name,
          given.has(listener) ? [given.get(listener)!.chain.join('')] : trustedOf(cluster),
        ]),
    ),
    isReplacing: cluster.retired.length > 0 && !isOver,
    caExpiryMs: {
      cluster: expiryMsOf(cluster.certificate),
      clients: expiryMsOf(clients.certificate),
    },
    warnings: own!.flatMap((ca) => expiryWarnings(plan.name, ca, renewalOf(input, ca.role))),
  }
}

function isGenerated({ spec }: ClusterPlan, role: CaRole): boolean {
  return spec[`${role}Ca`]?.generateCertificateAuthority ?? true
}

function findCa(input: CertificateInput, role: CaRole): ClusterCa {
  if (!isGenerated(input.plan, role)) return readUserProvidedCa(input, role)
  return generateCa(input, role, renewalOf(input, role))
}

function renewalOf({ plan: { spec }, nowMs }: CertificateInput, role: CaRole): Renewal {
  const lifetime = lifetimeOf(spec[`${role}Ca`], `spec.${role}Ca`)
  return { ...lifetime, nowMs, isInWindow: isInWindow(spec.maintenanceTimeWindows, nowMs) }
}

function bundleOf(cluster: ClusterCa, clients: ClusterCa): Labels {
  return {
    'cluster-ca.crt': trustedOf(cluster).join(''),
    'clients-ca.crt': trustedOf(clients).join(''),
  }
}

function holderOf(plan: ClusterPlan, { metadata }: Pod): string {
  const type = metadata.labels?.[label.componentType]
  const isDeployed =
    type === 'entity-operator' || type === 'kafka-exporter' || type === 'cruise-control'
  return isDeployed ? componentName(plan, type) : metadata.name
}

/** Computes a digest of the certificates that each pod presents, keyed by the name of the pod or Deployment. */
function shownHashes(issued: readonly Issued[]): Map<string, string> {
  const held = Map.groupBy(
    issued.filter(({ leaf }) => leaf.holder !== undefined),
    ({ leaf }) => leaf.holder!,
  )
  const chainsOf = ({ identity, leaf }: Issued): unknown =>
    [identity, ...leaf.given.values()].map(({ chain }) => chain)
  return new Map([...held].map(([holder, all]) => [holder, digestOf(all.map(chainsOf))]))
}

/**
 * Keeps the existing certificate if it is still usable, otherwise issues a new one. The last argument is true if
 * all pods trust the CA's current key.
 */
function issue(
  input: CertificateInput,
  leaf: LeafCertificate,
  ca: ClusterCa,
  isTrusted: boolean,
): Issued {
  const secret = input.secrets.get(leaf.secretName)
  const kept = identityOf(
    secretText(secret, `${leaf.file}.key`),
    parseCertificates(secretText(secret, `${leaf.file}.crt`)),
  )
  const renewal = renewalOf(input, 'cluster')
  const hostsHash = digestOf(leaf.hosts)
  if (kept !== undefined) {
    const certificate = ownCertificateOf(kept)
    const keptHash = secret?.metadata.annotations?.[HOSTS_HASH] ?? ''
    const isOld =
      !isIssuedBy(certificate, ca.certificate) &&
      ca.retired.some((old) => isIssuedBy(certificate, old))
    const isCurrent =
      kept.chain.slice(1).join() === ca.identity!.chain.join() && keptHash === hostsHash
    if (isOld ? !isTrusted : isCurrent && !needsRenewal(certificate, renewal))
      return { leaf, identity: kept, hostsHash: keptHash, isOld }
    // Only a certificate that another operator issued has no hash.
    const isUsable =
      keptHash === '' && isIssuedBy(certificate, ca.certificate) && isValidFor(leaf, certificate)
    if (isUsable && !needsRenewal(certificate, renewal)) {
      const identity = { key: kept.key, chain: [String(certificate), ...ca.identity!.chain] }
      return { leaf, identity, hostsHash, isOld: false }
    }
  }
  try {
    const subject = { O: ORGANIZATION, CN: leaf.commonName }
    const options = { subject, hosts: leaf.hosts, nowMs: input.nowMs, days: renewal.validityDays }
    return {
      leaf,
      identity: issueCertificate(ca.identity!, { ...options, keyType: keyTypeOf(ca.certificate) }),
      hostsHash,
      isOld: false,
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    throw new InvalidResourceError(
      `Cannot issue a certificate for ${leaf.secretName}: ${error.message}. Check spec.clusterCa and the host names of the listeners.`,
    )
  }
}

/** The subject must match too, because it is the principal that the nodes treat as a super user. */
function isValidFor({ commonName, hosts }: LeafCertificate, certificate: X509Certificate): boolean {
  const hasHost = (host: string): boolean =>
    (IP_ADDRESS.test(host)
      ? certificate.checkIP(host)
      : certificate.checkHost(host, { subject: 'never' })) !== undefined
  const usages = certificate.keyUsage as readonly string[] | undefined
  const needed = hosts.length === 0 ? [CLIENT_AUTH] : [CLIENT_AUTH, SERVER_AUTH]
  try {
    return (
      certificate.subject === `O=${ORGANIZATION}\nCN=${commonName}` &&
      hosts.every(hasHost) &&
      needed.every((usage) => usages?.includes(usage) ?? true)
    )
  } catch {
    // A host is malformed, which issuing the certificate reports.
    return false
  }
}

function leafSecret(plan: ClusterPlan, { leaf, identity, hostsHash }: Issued): Secret {
  const files = [[leaf.file, identity] as const, ...leaf.given].flatMap(
    ([file, { key, chain }]): [string, string][] => [
      [`${file}.crt`, chain.join('')],
      [`${file}.key`, key],
    ],
  )
  const metadata = metadataOf(plan, leaf.component, leaf.secretName, {
    annotations: { [HOSTS_HASH]: hostsHash },
  })
  return secretOf(metadata, { ...Object.fromEntries(files), ...leaf.liveFiles })
}

function secretOf(metadata: Secret['metadata'], files: Labels): Secret {
  return { ...typeOf(secretKind), metadata, type: 'Opaque', data: secretData(files) }
}
