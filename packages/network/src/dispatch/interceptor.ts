import type { Api } from '@samsa/protocol'
import type { Admission } from '@samsa/base'

/** A decoded request that has not been handled yet. */
export interface InterceptedRequest {
  readonly api: Api<unknown, unknown>
  readonly version: number
  /** The client id from the request header; null if absent. */
  readonly clientId: string | null
  /** The decoded request body of `api`. */
  readonly body: unknown
}

/**
 * Wraps the handlers so that tests can inject errors, delays and disconnects. It can respond itself, or call
 * `admit` and modify the result.
 */
export type Interceptor = (
  request: InterceptedRequest,
  admit: () => Admission<unknown>,
) => Admission<unknown>
