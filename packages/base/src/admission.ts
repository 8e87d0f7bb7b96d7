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
   * Settles once the request has taken effect or failed; undefined if it has taken effect already. An append takes
   * effect when it is written. A state change takes effect when its records and all records it depends on are
   * committed. A Fetch that waits for data has already taken effect. A JoinGroup takes effect when its record is
   * committed, possibly long before its response.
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
 * Wraps a response, which may still be pending, so that the connection's next request can start at once. For
 * requests that only wait (such as a Fetch without data) or change nothing.
 */
export function respondWith<Response>(
  response: Response | Completion<Response>,
): Admission<Response> {
  return { effect: undefined, response }
}
