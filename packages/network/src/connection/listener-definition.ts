import type { TlsSettings } from '@samsa/base'
import type { Principal } from './principal.ts'

export interface ListenerDefinition {
  /** Upper case, as in `listeners`. */
  readonly name: string
  /** '' means all addresses. */
  readonly host: string
  readonly port: number
  /** Absent where clients speak plain text. */
  readonly tls?: ListenerTls | undefined
}

export interface ListenerTls {
  /** Called for each connection: certificates are renewed. */
  settings(): TlsSettings
  /** Of a client's verified certificate (DER); undefined refuses the client. */
  principalOf(certificate: Uint8Array): Principal | undefined
  /** Of the event loop's time that a lasting storm of handshakes gets while requests are served. */
  readonly handshakeShare: number
}
