import type { Completion, Admission } from '@samsa/base'
import type { AnyApi } from '@samsa/protocol'
import type { ConnectionInfo } from '../connection/connection-info.ts'
import { laterAdmission } from './later-admission.ts'
import { readResponse } from './response-codec.ts'

/** Forwards client requests to the active controller. */
export interface Forwarder {
  /**
   * Forwards a request to the active controller and resolves with the response (header and body), or with undefined
   * on timeout. Returns undefined immediately if this node must process the request itself. The frame is copied
   * before the call returns.
   */
  forward(
    frame: Uint8Array,
    connection: ConnectionInfo,
  ): Completion<Uint8Array | undefined> | undefined
}

/**
 * Converts a forwarded request's result to the form that a local handler returns. The result is either the
 * controller's response (header and body), or undefined, in which case this node handles the request itself.
 */
export function forwardedAdmission(
  forwarded: Completion<Uint8Array | undefined>,
  { api, version }: { readonly api: AnyApi; readonly version: number },
  decideHere: () => Admission<unknown>,
): Admission<unknown> {
  return laterAdmission(forwarded, (responseBytes) =>
    responseBytes === undefined
      ? decideHere()
      : { effect: undefined, response: readResponse(api, version, responseBytes) },
  )
}
