import type { Result } from '@samsa/base'
import type { ClientError } from '../errors.ts'

/** The result of one item in a batch operation. The caller must check each item. */
export type Outcome<Value> = Result<Value, ClientError>

/** Outcomes keyed by item name. */
export type Outcomes<Value> = ReadonlyMap<string, Outcome<Value>>

/** Unwraps all outcomes. Throws the first failure, if there is one. */
export function allOf<Value>(outcomes: Outcomes<Value>): ReadonlyMap<string, Value> {
  return new Map([...outcomes].map(([name, outcome]) => [name, valueOf(outcome)]))
}

/** Unwraps an outcome. Throws if it is a failure. */
export function valueOf<Value>(outcome: Outcome<Value>): Value {
  if (outcome.ok) return outcome.value
  throw outcome.failure
}
