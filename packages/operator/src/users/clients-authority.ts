import type { X509Certificate } from 'node:crypto'
import type { TlsIdentity } from '@samsa/base'
import { generationOf } from '../certificates/authority.ts'
import { certificatesOf, identityOf, ownCertificateOf } from '../certificates/pem.ts'
import type { KubeApi } from '../kube/api.ts'
import { secretKind } from '../kube/kinds.ts'
import { secretText } from '../kube/secret-data.ts'
import { annotation } from '../resources/labels.ts'
import { RefusedResourceError } from '../runtime/refused-resource-error.ts'
import type { ClientsAuthoritySettings } from '../runtime/settings-users.ts'

export interface ClientsAuthority {
  readonly identity: TlsIdentity
  readonly certificate: X509Certificate
  /** False while the brokers are being restarted to trust this CA. */
  readonly isTrusted: boolean
}

export const NO_AUTHORITY = 'ClientsCaNotReady'

/** Reads the clients CA. Rejects with `RefusedResourceError` if it cannot issue certificates. */
export async function readClientsAuthority(
  api: KubeApi,
  { namespace, secrets, trustedGeneration }: ClientsAuthoritySettings,
): Promise<ClientsAuthority> {
  if (secrets === undefined) {
    throw new RefusedResourceError(
      'The User Operator has no CA to issue certificates with. Set its STRIMZI_CA_CERT_NAME and STRIMZI_CA_KEY_NAME, or use the type tls-external.',
    )
  }
  const [certSecret, keySecret] = await Promise.all(
    [secrets.certificate, secrets.key].map((name) => api.get(secretKind, { name, namespace })),
  )
  const certificates = certificatesOf(secretText(certSecret, 'ca.crt'))
  const identity = identityOf(secretText(keySecret, 'ca.key'), certificates)
  if (identity === undefined) {
    throw new RefusedResourceError(
      `The clients CA needs a certificate in ca.crt of Secret ${namespace}/${secrets.certificate}, and its ` +
        `key in ca.key of Secret ${secrets.key}. Add both as PEM, or use the type tls-external.`,
      NO_AUTHORITY,
    )
  }
  const generation = generationOf(certSecret, annotation.caCertGeneration) ?? 0
  const isTrusted = (trustedGeneration ?? generation) === generation
  return { identity, certificate: ownCertificateOf(identity), isTrusted }
}
