import type { SaslServer } from '@samsa/security'
import type { FrameMemory } from '../connection/frame-memory.ts'

/** A SASL mechanism enabled on a listener. */
export interface SaslOffer {
  /** `connections.max.reauth.ms`; 0 or less for no limit. */
  readonly sessionMsMax: number
  readonly begin: () => SaslServer
}

/** Receives authentication events for metrics and logging. */
export interface LoginObserver {
  /**
   * Reports a successful login. `knowsLifetime` is true if the client's version supports session lifetimes and
   * re-authentication.
   */
  authenticated(knowsLifetime: boolean): void
  reauthenticated(latencyMs: number): void
  failed(clientHost: string, reason: string, isReauthentication: boolean): void
  expired(): void
}

/** The SASL settings of one listener. */
export interface SaslListener {
  /** The enabled mechanisms by name. Called for each handshake. */
  offers(): ReadonlyMap<string, SaslOffer>
  /** `sasl.server.max.receive.size`. */
  readonly frameBytesMax: number
  /** Separate memory for frames before the first login, so that unauthenticated clients cannot starve others. */
  readonly memory: FrameMemory
  /** `connection.failed.authentication.delay.ms`. */
  readonly failureDelayMs: number
  /** A login must be complete within this time. */
  readonly loginMsMax: number
  readonly observer: LoginObserver
}
