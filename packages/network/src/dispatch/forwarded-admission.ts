import { type Admission, Completion } from '@samsa/base'
import type { AnyApi } from '@samsa/protocol'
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
  const effect = new Completion<void>()
  const response = new Completion<unknown>()
  const fail = (error: Error): void => {
    if (!response.isSettled) response.reject(error)
    if (!effect.isSettled) effect.resolve()
  }
  answered.whenSettled((answer) => {
    try {
      const decided =
        answer === undefined
          ? decideHere()
          : { effect: undefined, response: readResponse(api, version, answer) }
      follow(decided.response, response, fail)
      follow(decided.effect, effect, fail)
    } catch (error) {
      fail(error as Error)
    }
  }, fail)
  return { effect, response }
}

function follow<Value>(
  from: Value | Completion<Value>,
  to: Completion<Value>,
  fail: (error: Error) => void,
): void {
  if (from instanceof Completion) from.whenSettled((value) => to.resolve(value), fail)
  else to.resolve(from)
}
