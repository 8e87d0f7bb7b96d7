import type { RateWindow } from '../throttling/sampled-rate.ts'

/** Connection limits for one listener, or for all broker or all controller listeners together. */
export interface ConnectionBounds {
  /** `max.connections`. */
  readonly connectionsMax: number
  /** `max.connection.creation.rate`: new connections per second. */
  readonly newPerSecondMax: number
}

/** A node's connection limits. They can change at runtime. */
export interface ConnectionLimits extends ConnectionBounds {
  /** `max.connections.per.ip`. */
  readonly perAddressMax: number
  /** `max.connections.per.ip.overrides`, by IP address. */
  readonly perAddressOverrides: ReadonlyMap<string, number>
  /** Per-listener limits by upper-case name. They default to the node-wide limits. */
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
