import type { TlsIdentity, TlsSettings } from '@samsa/base'

/** With which the Cluster Operator dials the replication listener. */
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
