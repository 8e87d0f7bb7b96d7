import type { Lease } from '@samsa/base'
import type { OrderRule } from './effect-gate.ts'
import type { ResponseSlot } from './response-order.ts'

/** Stands between the frames of one connection and the dispatcher. */
export interface Authenticator {
  /** Whether the next frame is kept from the dispatcher. A bare SASL token has any `apiKey`. */
  claims(apiKey: number): boolean
  /** Owns a frame that it has claimed; the slot is the place of its response. */
  take(frame: Lease, slot: ResponseSlot): void
  /** The connection has ended. */
  close(): void
}

/** A step of a login starts once the requests before it have taken effect. */
export const LOGIN_ORDER: OrderRule = { keepsOwnOrder: false, isOneAtATime: false }
