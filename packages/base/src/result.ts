/** A success or an expected failure. The request path returns failures as values instead of throwing. */
export type Result<Value, Failure> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly failure: Failure }

export const success = <Value>(value: Value): Result<Value, never> => ({ ok: true, value })
export const failure = <Failure>(failed: Failure): Result<never, Failure> => ({
  ok: false,
  failure: failed,
})
