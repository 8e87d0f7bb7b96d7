/**
 * Creates or renews an operator-managed CA. The key is chosen and written first, and the certificate is derived
 * from it. If either Secret is missing or outdated, after a crash or a manual edit, the next reconciliation repairs
 * it.
 */
import type { X509Certificate } from 'node:crypto'
import { createCa, createKey, buildTruststore } from '@samsa/security/issuing'
import { secretKind, typeOf } from '../kube/kinds.ts'
import type { Labels, Secret } from '../kube/objects.ts'
import { secretData, secretText } from '../kube/secret-data.ts'
import { metadataOf } from '../model/metadata.ts'
import {
  caCertSecretName,
  caKeySecretName,
  type CaRole,
  ORGANIZATION,
  trustBundleName,
} from '../model/names.ts'
import { configText } from '../resources/config-text.ts'
import { annotation } from '../resources/labels.ts'
import { canonicalJson } from '../runtime/digest.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { generatedMarkOf, isGeneratedFor } from '../runtime/ownership.ts'
import { type ClusterCa, generationOf, retiredFiles, retiredIn } from './ca.ts'
import type { CertificateInput } from './certificate-plan.ts'
import { createPassword } from './password.ts'
import {
  parseCertificates,
  expiryMsOf,
  identityOf,
  isPrivateKey,
  keyTypeOf,
  ownCertificateOf,
} from './pem.ts'
import { needsRenewal, type Renewal } from './renewal.ts'

export function generateCa(input: CertificateInput, role: CaRole, renewal: Renewal): ClusterCa {
  const { plan, secrets, nowMs } = input
  const certSecret = secrets.get(caCertSecretName(plan.name, role))
  // If the CA's certificate Secret was deleted, recover its certificates from the Secret that bundles all trusted
  // CAs.
  const known =
    certSecret === undefined
      ? parseCertificates(secretText(secrets.get(trustBundleName(plan.name)), `${role}-ca.crt`))
      : [
          ...parseCertificates(secretText(certSecret, 'ca.crt')).slice(0, 1),
          ...retiredIn(certSecret),
        ]
  const { key, keyGeneration } = decideKey(input, role, renewal, known)
  const found = identityOf(key, known)
  const previous = found === undefined ? undefined : ownCertificateOf(found)
  const isKept =
    previous !== undefined &&
    !needsRenewal(previous, renewal) &&
    !isRequested(certSecret, annotation.forceRenew)
  const subject = { O: ORGANIZATION, CN: `${role}-ca v${keyGeneration}` }
  const identity = isKept
    ? { key, chain: [String(previous)] }
    : createCa({ subject, nowMs, days: renewal.validityDays }, key)
  const certGeneration = generationOf(certSecret, annotation.caCertGeneration)
  return {
    role,
    identity,
    certificate: ownCertificateOf(identity),
    retired: known.filter(
      (other) => other.fingerprint256 !== previous?.fingerprint256 && expiryMsOf(other) > nowMs,
    ),
    listed: [],
    keyGeneration,
    certGeneration: certGeneration === undefined ? keyGeneration : certGeneration + Number(!isKept),
  }
}

function decideKey(
  { plan, secrets }: CertificateInput,
  role: CaRole,
  renewal: Renewal,
  known: readonly X509Certificate[],
): { key: string; keyGeneration: number } {
  const name = caKeySecretName(plan.name, role)
  const secret = secrets.get(name)
  const key = secretText(secret, 'ca.key')
  const keyType = allowsOnlyRsa(plan) ? 'rsa' : keyTypeOf(known[0])
  if (secret === undefined) {
    const generations = known.map(({ subject }) =>
      Number(/-ca v(\d{1,9})$/m.exec(subject)?.[1] ?? 0),
    )
    return { key: createKey(keyType), keyGeneration: Math.max(-1, ...generations) + 1 }
  }
  if (key === undefined || !isPrivateKey(key)) {
    throw new InvalidResourceError(
      `Secret ${name} has no private key in ca.key. Restore the key, or delete the Secret to generate a new CA.`,
    )
  }
  const keyGeneration = generationOf(secret, annotation.caKeyGeneration) ?? 0
  const identity = identityOf(key, known)
  const expires =
    plan.spec[`${role}Ca`]?.certificateExpirationPolicy === 'replace-key' &&
    identity !== undefined &&
    needsRenewal(ownCertificateOf(identity), renewal)
  if (!expires && !isRequested(secret, annotation.forceReplace)) return { key, keyGeneration }
  return { key: createKey(keyType), keyGeneration: keyGeneration + 1 }
}

/** Whether the pinned cipher suites of TLS 1.2 need an RSA certificate, as lists that were written for Strimzi do. */
function allowsOnlyRsa({ spec }: CertificateInput['plan']): boolean {
  const suites = configText(spec.kafka.config?.['ssl.cipher.suites']) ?? ''
  return suites.includes('_RSA_') && !suites.includes('_ECDSA_')
}

function isRequested(secret: Secret | undefined, request: string): boolean {
  return secret?.metadata.annotations?.[request] === 'true'
}

/** Builds the two Secrets of a CA: first the key's, then the certificate's. */
export function buildCaSecrets(input: CertificateInput, ca: ClusterCa): Secret[] {
  const { plan, secrets } = input
  const { role, identity, keyGeneration, certGeneration } = ca
  const isOwned = plan.spec[`${role}Ca`]?.generateSecretOwnerReference ?? true
  const secretOf = (name: string, request: string, annotations: Labels, data: Labels): Secret => {
    const live = secrets.get(name)
    // Set a completed `force-renew` or `force-replace` annotation to false. That makes the operator its field
    // manager, so the operator's next server-side apply can remove it.
    const fulfilled = isRequested(live, request) ? { [request]: 'false' } : {}
    const isGenerated = live === undefined || isGeneratedFor(plan.resource, live)
    const mark = isGenerated ? generatedMarkOf(plan.resource, data) : {}
    const isTemplated = name === caCertSecretName(plan.name, 'cluster')
    const template = isTemplated ? plan.spec.kafka.template?.['clusterCaCert']?.metadata : undefined
    const { ownerReferences, ...metadata } = metadataOf(
      plan,
      'certificate-authority',
      name,
      template,
      {
        annotations: { ...annotations, ...fulfilled, ...mark },
      },
    )
    return {
      ...typeOf(secretKind),
      metadata: {
        ...metadata,
        ownerReferences: isOwned ? ownerReferences : undefined,
        resourceVersion: live?.metadata.resourceVersion,
      },
      type: 'Opaque',
      data,
    }
  }
  return [
    secretOf(
      caKeySecretName(plan.name, role),
      annotation.forceReplace,
      { [annotation.caKeyGeneration]: String(keyGeneration) },
      secretData({ 'ca.key': identity!.key }),
    ),
    secretOf(
      caCertSecretName(plan.name, role),
      annotation.forceRenew,
      { [annotation.caCertGeneration]: String(certGeneration) },
      certificateData(input, ca),
    ),
  ]
}

function certificateData({ plan, secrets, random }: CertificateInput, ca: ClusterCa): Labels {
  const files = new Map([['ca.crt', String(ca.certificate)], ...retiredFiles(ca.retired)])
  const data = secretData(Object.fromEntries(files))
  if (!plan.settings.generatesPkcs12) return data
  const live = secrets.get(caCertSecretName(plan.name, ca.role))
  const { 'ca.p12': store, 'ca.password': kept, ...before } = live?.data ?? {}
  // A PKCS#12 store is salted, so recreating it in every reconciliation would change the Secret each time.
  const isCurrent =
    store !== undefined && kept !== undefined && canonicalJson(before) === canonicalJson(data)
  if (isCurrent) return live!.data!
  const password = secretText(live, 'ca.password') ?? createPassword(random)
  return {
    ...data,
    ...secretData({ 'ca.p12': buildTruststore(files, password), 'ca.password': password }),
  }
}
