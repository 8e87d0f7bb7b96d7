import type { Lease } from '@samsa/base'
import type { OrderRule } from './effect-gate.ts'
import type { ResponseSlot } from './response-order.ts'

/** Intercepts a connection's frames before the dispatcher, to authenticate the client. */
export interface Authenticator {
  /**
   * Whether the authenticator handles the next frame instead of the dispatcher. A bare SASL token can have any
   * `apiKey`.
   */
  claims(apiKey: number): boolean
  /** Takes ownership of a frame for which `claims` returned true. Its response goes into `slot`. */
  take(frame: Lease, slot: ResponseSlot): void
  /** Cleans up when the connection closes. */
  close(): void
}

/** A login step starts only after the requests before it have taken effect. */
export const LOGIN_ORDER: OrderRule = { keepsOwnOrder: false, isOneAtATime: false }
