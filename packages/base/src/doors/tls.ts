export type TlsVersion = 'TLSv1.2' | 'TLSv1.3'

/** A private key with the certificates that vouch for it. */
export interface TlsIdentity {
  /** PEM, not encrypted. */
  readonly key: string
  /** PEM, one certificate each, the key's own first. */
  readonly chain: readonly string[]
}

/**
 * One end of TLS connections, whatever kind of keystore it was read from. Immutable: the door prepares each
 * object once, and renewed certificates are a new object.
 */
export interface TlsSettings {
  /** A server has one; a client where it is to show a certificate. */
  readonly identity: TlsIdentity | undefined
  /** PEM, one certificate each, roots or not; undefined: the system's authorities. */
  readonly trusted: readonly string[] | undefined
  /** Not empty. */
  readonly versions: readonly TlsVersion[]
  /** By OpenSSL's names; empty: the door's defaults. */
  readonly cipherSuites: readonly string[]
  /** Of a server: `ssl.client.auth`. */
  readonly clientAuth: 'none' | 'requested' | 'required'
  /** Of a client: whether the server's certificate has to name the host that was dialled. */
  readonly checksHostName: boolean
}
