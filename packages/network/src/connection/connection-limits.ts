import type { RateWindow } from '../throttling/sampled-rate.ts'

/** Connection limits for one listener, or for all broker or all controller listeners together. */
export interface ConnectionBounds {
  /** Maximum number of open connections (`max.connections`). */
  readonly connectionsMax: number
  /** `max.connection.creation.rate`: new connections per second. */
  readonly newPerSecondMax: number
}

/** A node's connection limits. They can change at runtime. */
export interface ConnectionLimits extends ConnectionBounds {
  /** Maximum number of connections from one IP address (`max.connections.per.ip`). */
  readonly perAddressMax: number
  /** Connection limits for individual IP addresses (`max.connections.per.ip.overrides`). */
  readonly perAddressOverrides: ReadonlyMap<string, number>
  /** Connection limits by upper-case listener name. A listener without its own uses the node-wide limits. */
  readonly listeners: ReadonlyMap<string, ConnectionBounds>
  readonly rateWindow: RateWindow
}

export const unlimitedConnections: ConnectionLimits = {
  connectionsMax: 2_147_483_647,
  newPerSecondMax: 2_147_483_647,
  perAddressMax: 2_147_483_647,
  perAddressOverrides: new Map(),
  listeners: new Map(),
  rateWindow: { samplesMax: 11, sampleMs: 1000 },
}
