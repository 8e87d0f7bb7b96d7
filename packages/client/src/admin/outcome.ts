import type { Result } from '@samsa/base'
import type { ClientError } from '../errors.ts'

/**
 * The result for one item (such as a topic) of an admin request. Items succeed or fail independently, so the caller
 * must check each.
 */
export type Outcome<Value> = Result<Value, ClientError>

/** The per-item results of an admin request, keyed by name (such as the topic name). */
export type Outcomes<Value> = ReadonlyMap<string, Outcome<Value>>

/** Returns the values of all per-item results. Throws the first failure, if there is one. */
export function allOf<Value>(outcomes: Outcomes<Value>): ReadonlyMap<string, Value> {
  return new Map([...outcomes].map(([name, outcome]) => [name, valueOf(outcome)]))
}

/** Returns the value of an admin request's result for one item (such as a topic), or throws that item's error. */
export function valueOf<Value>(outcome: Outcome<Value>): Value {
  if (outcome.ok) return outcome.value
  throw outcome.failure
}
