import type { Admission, Completion } from '@samsa/base'
import type { AnyApi } from '@samsa/protocol'
import { laterAdmission } from './later-admission.ts'
import { readResponse } from './read-response.ts'

/**
 * What came of passing a request on, as if a handler had admitted it: `answered` gives the controller's answer,
 * header and body. Where there is none, this node decides.
 */
export function forwardedAdmission(
  answered: Completion<Uint8Array | undefined>,
  { api, version }: { readonly api: AnyApi; readonly version: number },
  decideHere: () => Admission<unknown>,
): Admission<unknown> {
  return laterAdmission(answered, (answer) =>
    answer === undefined
      ? decideHere()
      : { effect: undefined, response: readResponse(api, version, answer) },
  )
}
