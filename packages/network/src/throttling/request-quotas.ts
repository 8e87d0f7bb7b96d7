import type { Connection } from '../connection/connection.ts'
import type { RequestContext } from '../dispatch/context.ts'
import type { Charge } from './charge.ts'

/** The part of a connection that throttling needs. */
export type ThrottledConnection = Pick<Connection, 'beginThrottle' | 'endThrottle' | 'onClose'>

/** The dispatcher's interface to a node's quotas. */
export interface RequestQuotas<in Services> {
  /** False while no quota is set, in which case requests skip all quota handling. */
  readonly isActive: boolean
  /** The monotonic time. */
  nowMs(): number
  /**
   * Starts charging a request; undefined if it is exempt. `startedMs` is when decoding began. A request in an
   * Envelope has no `connection`, because the forwarding broker throttles its client. `request` is undefined if it
   * was rejected without being decoded, which never happens to a Produce.
   */
  charge(
    context: RequestContext<Services>,
    request: unknown,
    startedMs: number,
    connection?: ThrottledConnection,
  ): Charge | undefined
}
