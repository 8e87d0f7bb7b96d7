import { type Admission, Completion } from '@samsa/base'

/**
 * Runs a request's handler once a pending value is available. Immediately returns a placeholder for the handler's
 * result.
 */
export function laterAdmission<Value, Response>(
  awaited: Completion<Value>,
  admit: (value: Value) => Admission<Response>,
): Admission<Response> {
  const effect = new Completion<void>()
  const response = new Completion<Response>()
  const fail = (error: Error): void => {
    if (!response.isSettled) response.reject(error)
    if (!effect.isSettled) effect.resolve()
  }
  awaited.whenSettled((value) => {
    try {
      const admitted = admit(value)
      follow(admitted.response, response, fail)
      follow(admitted.effect, effect, fail)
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
