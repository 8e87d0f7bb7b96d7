import type { Completion } from './completion.ts'

/**
 * Result of a Produce with acks=0: no response is sent, and the request leaves the connection's response queue once
 * it has taken effect.
 */
export const NO_RESPONSE: unique symbol = Symbol('no response')
/**
 * Result of a request for which Kafka closes the connection instead of responding, such as a failed Produce with
 * acks=0.
 */
export const CLOSE_CONNECTION: unique symbol = Symbol('close connection')

export type RequestOutcome<Response> = Response | typeof NO_RESPONSE | typeof CLOSE_CONNECTION

/**
 * The result of starting a request, in two parts that settle independently. Once `effect` settles, the connection
 * may start its next request. `response` is sent in request order.
 */
export interface Admission<Response> {
  /**
   * Settles once the request has taken effect or failed; undefined if it has taken effect already. Taking effect
   * means that an append is written, or that the records of a state change and all records it depends on are
   * committed. A parked Fetch has taken effect. A parked JoinGroup has once its own record is committed, which may
   * be long before its response.
   */
  readonly effect: Completion<void> | undefined
  readonly response: Response | Completion<Response>
  /**
   * Backpressure: the server stops reading from the connection until all of these settle. There is one for each
   * queue that the request overfilled, such as a partition's append queue. Absent if there is none.
   */
  readonly readAfter?: readonly Completion<void>[] | undefined
}

/**
 * Wraps the response to a request that does not block the connection's next request, because it only waits (like a
 * parked Fetch) or changes nothing. The response may still be pending.
 */
export function respondWith<Response>(
  response: Response | Completion<Response>,
): Admission<Response> {
  return { effect: undefined, response }
}
