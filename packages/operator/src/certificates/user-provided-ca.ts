import { isoTime } from '@samsa/base'
import { secretText } from '../kube/secret-data.ts'
import { caCertSecretName, caKeySecretName, type CaRole, trustBundleName } from '../model/names.ts'
import { annotation } from '../resources/labels.ts'
import type { Warning } from '../runtime/conditions.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { type ClusterCa, generationOf, retiredIn } from './ca.ts'
import type { CertificateInput } from './certificate-plan.ts'
import { parseCertificates, expiryMsOf, identityOf, ownCertificateOf } from './pem.ts'
import { needsRenewal, type Renewal } from './renewal.ts'

/** Reads a user-provided CA (`generateCertificateAuthority: false`). The operator never writes its Secrets. */
export function readUserProvidedCa({ plan, secrets }: CertificateInput, role: CaRole): ClusterCa {
  const [keyName, certName] = [caKeySecretName(plan.name, role), caCertSecretName(plan.name, role)]
  const [keySecret, certSecret] = [secrets.get(keyName), secrets.get(certName)]
  const invalidCa = (what: string): InvalidResourceError =>
    new InvalidResourceError(`spec.${role}Ca.generateCertificateAuthority is false, but ${what}.`)
  const certificates = parseCertificates(secretText(certSecret, 'ca.crt'))
  const identity = identityOf(secretText(keySecret, 'ca.key'), certificates)
  const certificate = identity === undefined ? certificates[0] : ownCertificateOf(identity)
  if (certificate === undefined) {
    throw invalidCa(
      `Secret ${certName} has no certificate. Put the CA certificate into ca.crt as PEM`,
    )
  }
  if (identity === undefined && role === 'cluster') {
    throw invalidCa(
      `Secret ${keyName} has no key that matches ca.crt in ${certName}. Put the key into ca.key as unencrypted PEM`,
    )
  }
  if (!certificate.ca)
    throw invalidCa(`ca.crt in Secret ${certName} is not a CA certificate. It needs CA:TRUE`)
  const listed = retiredIn(certSecret)
  // If the user replaced the CA key and dropped the old CA certificate, keep trusting the old CA: nodes still
  // present certificates that it signed.
  const bundle = secretText(secrets.get(trustBundleName(plan.name)), 'cluster-ca.crt')
  const forgotten = parseCertificates(role === 'cluster' ? bundle : undefined).filter(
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
  { role, certificate }: ClusterCa,
  renewal: Renewal,
): Warning[] {
  if (!needsRenewal(certificate, { ...renewal, isInWindow: true })) return []
  const message =
    `ca.crt in Secret ${caCertSecretName(cluster, role)} expires at ` +
    `${isoTime(expiryMsOf(certificate))}. The operator does not renew a user-provided CA. Put a new ` +
    'certificate into the Secret.'
  return [{ reason: 'CaCertificateExpiring', message }]
}
