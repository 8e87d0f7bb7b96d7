import type { Connection } from '../connection/connection.ts'
import type { RequestContext } from '../dispatch/context.ts'
import type { Charge } from './charge.ts'

/** The connection methods that quota throttling needs. */
export type ThrottledConnection = Pick<Connection, 'beginThrottle' | 'endThrottle' | 'onClose'>

/** The dispatcher's interface to a node's quotas. */
export interface RequestQuotas<in Services> {
  /** False while no quota is set, in which case requests skip all quota handling. */
  readonly isActive: boolean
  nowMs(): number
  /**
   * Starts charging a request to its client's quotas. Returns undefined if the request is exempt.
   *
   * `startedMs` is when decoding began. No connection is passed for a request in an Envelope, because the
   * forwarding broker throttles the client. The request body is undefined if the request was rejected without being
   * decoded, which never happens to a Produce.
   */
  charge(
    context: RequestContext<Services>,
    request: unknown,
    startedMs: number,
    connection?: ThrottledConnection,
  ): Charge | undefined
}
