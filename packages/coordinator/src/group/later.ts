import { type Admission, Completion } from '@samsa/base'
import type { Later } from './group-coordinator.ts'

/** Maps a value, immediately or when it completes. */
export function mapLater<From, To>(later: Later<From>, change: (value: From) => To): Later<To> {
  if (!(later instanceof Completion)) return change(later)
  const changed = new Completion<To>()
  later.whenSettled(
    (value) => changed.resolve(change(value)),
    (error) => changed.reject(error),
  )
  return changed
}

/** Collects all values in input order, completing when the last one does. */
export function allLater<Value>(laters: readonly Later<Value>[]): Later<Value[]> {
  const values: Value[] = []
  let left = laters.length
  if (left === 0) return values
  const all = new Completion<Value[]>()
  for (const [index, later] of laters.entries()) {
    const arrived = (value: Value): void => {
      values[index] = value
      if (--left === 0) all.resolve(values)
    }
    if (later instanceof Completion) later.whenSettled(arrived, (error) => all.reject(error))
    else arrived(later)
  }
  return all
}

/** Maps the response of an admission. */
export function mapAdmission<From, To>(
  admission: Admission<From>,
  change: (value: From) => To,
): Admission<To> {
  return { ...admission, response: mapLater(admission.response, change) }
}

/** Combines several writes into one admission, which takes effect once all of them have. */
export function allAdmissions<Value>(written: readonly Admission<Value>[]): Admission<Value[]> {
  const effects = written.flatMap(({ effect }) => effect ?? [])
  const effect = mapLater(allLater<void>(effects), () => undefined)
  return {
    effect: effect instanceof Completion ? effect : undefined,
    response: allLater(written.map(({ response }) => response)),
  }
}
