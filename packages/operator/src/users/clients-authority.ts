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
  /** False while the brokers are being restarted to learn of it. */
  readonly isTrusted: boolean
}

export const NO_AUTHORITY = 'ClientsCaNotReady'

/** Rejects with `RefusedResourceError` where it can issue nothing. */
export async function readClientsAuthority(
  api: KubeApi,
  { namespace, secrets, trustedGeneration }: ClientsAuthoritySettings,
): Promise<ClientsAuthority> {
  if (secrets === undefined) {
    throw new RefusedResourceError(
      'The User Operator has no authority to issue certificates with. Set STRIMZI_CA_CERT_NAME and STRIMZI_CA_KEY_NAME for it, or use the type tls-external.',
    )
  }
  const [certSecret, keySecret] = await Promise.all(
    [secrets.certificate, secrets.key].map((name) => api.get(secretKind, { name, namespace })),
  )
  const certificates = certificatesOf(secretText(certSecret, 'ca.crt'))
  const identity = identityOf(secretText(keySecret, 'ca.key'), certificates)
  if (identity === undefined) {
    throw new RefusedResourceError(
      `The clients authority needs a certificate in ca.crt of the Secret ${namespace}/${secrets.certificate}, and its key in ca.key of ${secrets.key}. Put both there as PEM, or use the type tls-external.`,
      NO_AUTHORITY,
    )
  }
  const generation = generationOf(certSecret, annotation.caCertGeneration) ?? 0
  const isTrusted = (trustedGeneration ?? generation) === generation
  return { identity, certificate: ownCertificateOf(identity), isTrusted }
}
