import type { RateWindow } from '../throttling/sampled-rate.ts'

/** Of one listener, or of all listeners of a role together. */
export interface ConnectionBounds {
  /** `max.connections`. */
  readonly connectionsMax: number
  /** `max.connection.creation.rate`: new connections a second. */
  readonly newPerSecondMax: number
}

/** How many connections a node takes; may change while it runs. */
export interface ConnectionLimits extends ConnectionBounds {
  /** `max.connections.per.ip`. */
  readonly perAddressMax: number
  /** `max.connections.per.ip.overrides`: by address. */
  readonly perAddressOverrides: ReadonlyMap<string, number>
  /** By name, upper case: `listener.name.NAME.max.connections`, else the bounds above. */
  readonly listeners: ReadonlyMap<string, ConnectionBounds>
  readonly rateWindow: RateWindow
}

/** As many as come. */
export const unlimitedConnections: ConnectionLimits = {
  connectionsMax: 2_147_483_647,
  newPerSecondMax: 2_147_483_647,
  perAddressMax: 2_147_483_647,
  perAddressOverrides: new Map(),
  listeners: new Map(),
  rateWindow: { samplesMax: 11, sampleMs: 1000 },
}
