export type TlsVersion = 'TLSv1.2' | 'TLSv1.3'

/** A private key with the certificates that vouch for it. */
export interface TlsIdentity {
  /** PEM, not encrypted. */
  readonly key: string
  /** PEM, one certificate each, the key's own first. */
  readonly chain: readonly string[]
}

/** Rules for a peer's certificates that differ from OpenSSL's and Node's. Certificates are DER. Nothing here throws. */
export interface TlsPeerRules {
  /**
   * Decides on a chain, the peer's own certificate first, after OpenSSL has. Returns undefined to accept it, or
   * an error with one of OpenSSL's codes.
   */
  checkChain(
    chain: readonly Uint8Array[],
    openSslError: Error | undefined,
    nowMs: number,
  ): Error | undefined
  /** Undefined leaves the decision to Node's rules for host names. */
  namesHost(certificate: Uint8Array, host: string): boolean | undefined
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
  /** Without them OpenSSL and Node alone decide. */
  readonly peerRules?: TlsPeerRules
}
