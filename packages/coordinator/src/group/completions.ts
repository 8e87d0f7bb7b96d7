import { type Admission, Completion } from '@samsa/base'
import type { MaybeCompletion } from './group-coordinator.ts'

/** Transforms a value now if it is available, or else when its `Completion` resolves. */
export function mapCompletion<From, To>(
  input: MaybeCompletion<From>,
  change: (value: From) => To,
): MaybeCompletion<To> {
  if (!(input instanceof Completion)) return change(input)
  const changed = new Completion<To>()
  input.whenSettled(
    (value) => changed.resolve(change(value)),
    (error) => changed.reject(error),
  )
  return changed
}

/** Combines several asynchronous results into one array, in input order, that completes when all of them have. */
export function allCompletions<Value>(
  inputs: readonly MaybeCompletion<Value>[],
): MaybeCompletion<Value[]> {
  const values: Value[] = []
  let left = inputs.length
  if (left === 0) return values
  const all = new Completion<Value[]>()
  for (const [index, input] of inputs.entries()) {
    const arrived = (value: Value): void => {
      values[index] = value
      if (--left === 0) all.resolve(values)
    }
    if (input instanceof Completion) input.whenSettled(arrived, (error) => all.reject(error))
    else arrived(input)
  }
  return all
}

/** Transforms a request's eventual response, without changing when the request takes effect. */
export function mapAdmission<From, To>(
  admission: Admission<From>,
  change: (value: From) => To,
): Admission<To> {
  return { ...admission, response: mapCompletion(admission.response, change) }
}

/** Combines the results of several writes into one, which takes effect once all of the writes have. */
export function allAdmissions<Value>(written: readonly Admission<Value>[]): Admission<Value[]> {
  const effects = written.flatMap(({ effect }) => effect ?? [])
  const effect = mapCompletion(allCompletions<void>(effects), () => undefined)
  return {
    effect: effect instanceof Completion ? effect : undefined,
    response: allCompletions(written.map(({ response }) => response)),
  }
}
