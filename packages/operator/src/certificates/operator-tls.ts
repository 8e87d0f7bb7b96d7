import type { TlsIdentity, TlsSettings } from '@samsa/base'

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
