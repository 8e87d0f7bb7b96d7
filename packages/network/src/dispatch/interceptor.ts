import type { Api } from '@samsa/protocol'
import type { Admission } from '@samsa/base'

/** A decoded request that has not been handled yet. */
export interface InterceptedRequest {
  readonly api: Api<unknown, unknown>
  readonly version: number
  /** The client id from the request header; null if absent. */
  readonly clientId: string | null
  /** The same object for all requests of a connection. */
  readonly connection: { readonly isOpen: boolean }
  readonly body: unknown
}

/**
 * A hook around the request handlers, with which tests inject errors, delays and disconnects. The hook can build
 * its own response, or call the real handler through `admit` and modify the result.
 */
export type Interceptor = (
  request: InterceptedRequest,
  admit: () => Admission<unknown>,
) => Admission<unknown>
