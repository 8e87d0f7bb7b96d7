import type { X509Certificate } from 'node:crypto'
import type { TlsIdentity } from '@samsa/base'
import { generationOf } from '../certificates/ca.ts'
import { parseCertificates, identityOf, ownCertificateOf } from '../certificates/pem.ts'
import type { KubeApi } from '../kube/api.ts'
import { secretKind } from '../kube/kinds.ts'
import { secretText } from '../kube/secret-data.ts'
import { annotation } from '../resources/labels.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { ClientsCaSettings } from '../runtime/settings-users.ts'

export interface ClientsCa {
  readonly identity: TlsIdentity
  readonly certificate: X509Certificate
  /** False while the brokers are being restarted to trust this CA. */
  readonly isTrusted: boolean
}

export const CLIENTS_CA_NOT_READY = 'ClientsCaNotReady'

/** Reads the clients CA. Rejects with `InvalidResourceError` if it cannot issue certificates. */
export async function readClientsCa(
  api: KubeApi,
  { namespace, secrets, trustedGeneration }: ClientsCaSettings,
): Promise<ClientsCa> {
  if (secrets === undefined) {
    throw new InvalidResourceError(
      'The User Operator has no CA to issue certificates with. Set its STRIMZI_CA_CERT_NAME and STRIMZI_CA_KEY_NAME, or use the type tls-external.',
    )
  }
  const [certSecret, keySecret] = await Promise.all(
    [secrets.certificate, secrets.key].map((name) => api.get(secretKind, { name, namespace })),
  )
  const certificates = parseCertificates(secretText(certSecret, 'ca.crt'))
  const identity = identityOf(secretText(keySecret, 'ca.key'), certificates)
  if (identity === undefined) {
    throw new InvalidResourceError(
      `The clients CA needs a certificate in ca.crt of Secret ${namespace}/${secrets.certificate}, and its ` +
        `key in ca.key of Secret ${secrets.key}. Add both as PEM, or use the type tls-external.`,
      CLIENTS_CA_NOT_READY,
    )
  }
  const generation = generationOf(certSecret, annotation.caCertGeneration) ?? 0
  const isTrusted = (trustedGeneration ?? generation) === generation
  return { identity, certificate: ownCertificateOf(identity), isTrusted }
}
