import { isoTime } from '@samsa/base'
import { secretText } from '../kube/secret-data.ts'
import {
  authorityCertSecretName,
  authorityKeySecretName,
  type AuthorityRole,
  trustBundleName,
} from '../model/names.ts'
import { annotation } from '../resources/labels.ts'
import type { Warning } from '../runtime/conditions.ts'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import { type Authority, generationOf, retiredIn } from './authority.ts'
import type { CertificateInput } from './certificate-plan.ts'
import { certificatesOf, expiryMsOf, identityOf, ownCertificateOf } from './pem.ts'
import { isDue, type Renewal } from './renewal.ts'

/** With `generateCertificateAuthority: false`: the user's Secrets are read and never written. */
export function readOwnAuthority(
  { plan, secrets }: CertificateInput,
  role: AuthorityRole,
): Authority {
  const [keyName, certName] = [
    authorityKeySecretName(plan.name, role),
    authorityCertSecretName(plan.name, role),
  ]
  const [keySecret, certSecret] = [secrets.get(keyName), secrets.get(certName)]
  const refuse = (what: string): RefusedResourceError =>
    new RefusedResourceError(`spec.${role}Ca.generateCertificateAuthority is false, but ${what}.`)
  const certificates = certificatesOf(secretText(certSecret, 'ca.crt'))
  const identity = identityOf(secretText(keySecret, 'ca.key'), certificates)
  const certificate = identity === undefined ? certificates[0] : ownCertificateOf(identity)
  if (certificate === undefined) {
    throw refuse(
      `the Secret ${certName} has no certificate. Put the authority's into ca.crt, as PEM`,
    )
  }
  if (identity === undefined && role === 'cluster') {
    throw refuse(
      `the Secret ${keyName} has no key that fits ca.crt of ${certName}. Put it into ca.key, as PEM without a password`,
    )
  }
  if (!certificate.ca)
    throw refuse(`ca.crt of the Secret ${certName} is no authority's. It needs CA:TRUE`)
  const listed = retiredIn(certSecret)
  // Nodes still show certificates of a key that the user has replaced without keeping its certificate.
  const bundle = secretText(secrets.get(trustBundleName(plan.name)), 'cluster-ca.crt')
  const forgotten = certificatesOf(role === 'cluster' ? bundle : undefined).filter(
    (old) => ![certificate, ...listed].some(({ publicKey }) => publicKey.equals(old.publicKey)),
  )
  return {
    role,
    identity,
    certificate,
    retired: [...listed, ...forgotten],
    listed,
    keyGeneration: generationOf(keySecret, annotation.caKeyGeneration) ?? 0,
    certGeneration: generationOf(certSecret, annotation.caCertGeneration) ?? 0,
  }
}

export function expiryWarnings(
  cluster: string,
  { role, certificate }: Authority,
  renewal: Renewal,
): Warning[] {
  if (!isDue(certificate, { ...renewal, isInWindow: true })) return []
  const message =
    `ca.crt of the Secret ${authorityCertSecretName(cluster, role)} is valid until ${isoTime(expiryMsOf(certificate))}. ` +
    'The operator does not renew an authority that it has not made: put a new certificate there.'
  return [{ reason: 'CaCertificateExpiring', message }]
}
