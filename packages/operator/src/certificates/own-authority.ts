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

/** Reads a user-provided CA (`generateCertificateAuthority: false`). The operator never writes its Secrets. */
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
    throw refuse(`Secret ${certName} has no certificate. Put the CA certificate into ca.crt as PEM`)
  }
  if (identity === undefined && role === 'cluster') {
    throw refuse(
      `Secret ${keyName} has no key that matches ca.crt in ${certName}. Put the key into ca.key as unencrypted PEM`,
    )
  }
  if (!certificate.ca)
    throw refuse(`ca.crt in Secret ${certName} is not a CA certificate. It needs CA:TRUE`)
  const listed = retiredIn(certSecret)
  // If the user replaced the CA key and dropped the old certificate, keep trusting it: nodes still present
  // certificates that it signed.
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
    `ca.crt in Secret ${authorityCertSecretName(cluster, role)} expires at ` +
    `${isoTime(expiryMsOf(certificate))}. The operator does not renew a user-provided CA. Put a new ` +
    'certificate into the Secret.'
  return [{ reason: 'CaCertificateExpiring', message }]
}
