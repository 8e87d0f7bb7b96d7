import type { TlsSettings } from '@samsa/base'

/** A client's side of one SASL exchange. */
export interface SaslClient {
  /**
   * What to send next, given the server's last message (empty at first); undefined once the exchange is
   * complete. Rejects where the server has not proved itself.
   */
  respond(challenge: Uint8Array): Promise<Uint8Array | undefined>
}

/** Credentials for one mechanism, shared by all connections of a client. */
export interface SaslLogin {
  /** As SaslHandshake names it. */
  readonly mechanism: string
  /** Absent where the server learns it from a token. */
  readonly username?: string
  begin(): SaslClient
}

/** What secures outgoing connections; neither part for PLAINTEXT. */
export interface ClientSecurity {
  /** Called for each connection: certificates are renewed. */
  readonly tls?: (() => TlsSettings) | undefined
  readonly login?: SaslLogin | undefined
  /** A login or a TLS handshake has failed; the message says where and why. */
  readonly onFailure?: ((message: string) => void) | undefined
}
