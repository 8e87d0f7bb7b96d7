import type { SaslServer } from '@samsa/security'
import type { FrameMemory } from '../connection/frame-memory.ts'

/** A mechanism as a listener offers it. */
export interface SaslOffer {
  /** `connections.max.reauth.ms`; 0 or less for no limit. */
  readonly sessionMsMax: number
  readonly begin: () => SaslServer
}

/** For metrics and the log. */
export interface LoginObserver {
  /** `knowsLifetime`: the client's version lets it learn when to log in again. */
  authenticated(knowsLifetime: boolean): void
  reauthenticated(latencyMs: number): void
  failed(clientHost: string, reason: string, isReauthentication: boolean): void
  expired(): void
}

/** SASL of one listener. */
export interface SaslListener {
  /** By mechanism; asked at each handshake. */
  offers(): ReadonlyMap<string, SaslOffer>
  /** `sasl.server.max.receive.size`. */
  readonly frameBytesMax: number
  /** For frames before a first login, which must not take the room of other clients' requests. */
  readonly memory: FrameMemory
  /** `connection.failed.authentication.delay.ms`. */
  readonly failureDelayMs: number
  /** A login must be complete within this time. */
  readonly loginMsMax: number
  readonly observer: LoginObserver
}
