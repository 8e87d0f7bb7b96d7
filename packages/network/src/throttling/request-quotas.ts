import type { Connection } from '../connection/connection.ts'
import type { RequestContext } from '../dispatch/context.ts'
import type { Charge } from './charge.ts'

/** A connection that can be made to wait. */
export type ThrottledConnection = Pick<Connection, 'beginThrottle' | 'endThrottle' | 'onClose'>

/** The quotas of a node as a dispatcher uses them. */
export interface RequestQuotas<in Services> {
  /** False while no quota is set: requests then skip everything else here. */
  readonly isActive: boolean
  /** Monotonic. */
  nowMs(): number
  /**
   * Undefined for a request that no quota applies to. `startedMs`: when decoding began. A request in an
   * Envelope has no `connection`: the broker that sent it makes its client wait. `request` is undefined
   * where it is refused unread, which a Produce never is.
   */
  charge(
    context: RequestContext<Services>,
    request: unknown,
    startedMs: number,
    connection?: ThrottledConnection,
  ): Charge | undefined
}
