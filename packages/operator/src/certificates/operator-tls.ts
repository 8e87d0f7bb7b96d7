import type { TlsIdentity, TlsSettings } from '@samsa/base'
import type { KubeApi } from '../kube/api.ts'
import { secretKind } from '../kube/kinds.ts'
import type { ObjectName } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import { componentSecretName, trustBundleName } from '../model/names.ts'
import { identityOf, parseCertificates } from './pem.ts'

/** Builds the TLS settings with which the Cluster Operator connects to the replication listener. */
export function operatorTlsOf(identity: TlsIdentity, trusted: readonly string[]): TlsSettings {
  return {
    identity,
    trusted,
    versions: ['TLSv1.2', 'TLSv1.3'],
    cipherSuites: [],
    clientAuth: 'none',
    checksHostName: true,
  }
}

/** Reads the Cluster Operator's TLS settings from a cluster's Secrets; undefined if they are missing or damaged. */
export async function readOperatorTls(
  api: KubeApi,
  { name, namespace }: ObjectName,
): Promise<TlsSettings | undefined> {
  const [own, bundle] = await Promise.all([
    api.get(secretKind, { name: componentSecretName(name, 'cluster-operator'), namespace }),
    api.get(secretKind, { name: trustBundleName(name), namespace }),
  ])
  const chain = parseCertificates(secretText(own, 'cluster-operator.crt'))
  const identity = identityOf(secretText(own, 'cluster-operator.key'), chain)
  const trusted = parseCertificates(secretText(bundle, 'cluster-ca.crt')).map(String)
  return identity && trusted.length > 0 ? operatorTlsOf(identity, trusted) : undefined
}
