import type { TlsSettings } from '@samsa/base'

/** The client side of one SASL exchange. */
export interface SaslClient {
  /**
   * Returns the next message to send, given the server's last one (empty at first); undefined once the exchange is
   * complete. Rejects if the server fails to authenticate itself.
   */
  respond(challenge: Uint8Array): Promise<Uint8Array | undefined>
}

/** Credentials for one mechanism, shared by all connections of a client. */
export interface SaslLogin {
  /** The mechanism name used in SaslHandshake. */
  readonly mechanism: string
  /** The SASL user name; absent if the server takes it from an OAuth token. */
  readonly username?: string
  /** `host` is the broker's name, which a login to Amazon MSK signs. */
  begin(host: string): SaslClient
}

/** TLS and SASL settings for outgoing connections. Both are absent for PLAINTEXT. */
export interface ClientSecurity {
  /** Returns the TLS settings. Called for each connection, so that renewed certificates are used. */
  readonly tls?: (() => TlsSettings) | undefined
  readonly login?: SaslLogin | undefined
  /** Called when a SASL login or TLS handshake fails, with a message that says where and why. */
  readonly onFailure?: ((message: string) => void) | undefined
}
