import type { Admission, Completion } from '@samsa/base'
import type { AnyApi } from '@samsa/protocol'
import { laterAdmission } from './later-admission.ts'
import { readResponse } from './read-response.ts'

/**
 * Wraps a forwarded request as an admission. `forwarded` resolves with the controller's response (header and body),
 * or with undefined, in which case this node handles the request.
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
