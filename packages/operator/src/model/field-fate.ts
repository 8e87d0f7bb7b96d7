/** Building blocks for `field-support.table.ts`. */
import type { Fields } from '../kube/objects.ts'
import type { ClusterPlan } from './plan.ts'

/** A field's value in a resource, with its context. */
export interface GivenField {
  readonly value: unknown
  /** The object or list that contains the field. */
  readonly owner: Fields
  readonly plan: ClusterPlan
}

/** How the operator supports a field. Applies to all nested fields too, unless `fields` or `items` is set. */
export interface Fate {
  readonly outcome: 'honoured' | 'warned' | 'refused'
  /**
   * The explanation: a short phrase for a warning; for an error, the rest of a sentence that starts with the
   * field's path.
   */
  readonly why?: string
  readonly fields?: Fates
  readonly items?: Fate
  /** Returns a different rule if the value or its sibling fields require one. */
  readonly instead?: (given: GivenField) => Fate | undefined
}

export type Fates = Readonly<Record<string, Fate>>

export const honoured: Fate = { outcome: 'honoured' }
export const warned = (why: string): Fate => ({ outcome: 'warned', why })
export const refused = (why: string): Fate => ({ outcome: 'refused', why })
export const section = (fields: Fates): Fate => ({ ...honoured, fields })
export const listOf = (items: Fate): Fate => ({ ...honoured, items })

/** Applies one rule to all fields in `names`, a whitespace-separated list. */
export function all(names: string, fate: Fate = honoured): Fates {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, fate]))
}

export function unless(instead: NonNullable<Fate['instead']>, fate: Fate = honoured): Fate {
  return { ...fate, instead: (given) => instead(given) ?? fate.instead?.(given) }
}

/** Limits a field to objects of the given types. A CRD schema lists the fields of all types together. */
export function forType(type: string, fate: Fate = honoured): Fate {
  return unless(({ owner }) => {
    const given = String(owner['type'])
    return type.split(' ').includes(given) ? undefined : warned(`does not apply to type ${given}`)
  }, fate)
}

export function exceptValues(others: Fates, fate: Fate = honoured): Fate {
  return unless(({ value }) => fateIn(others, String(value)), fate)
}

export function exceptTypes(others: Fates, fate: Fate): Fate {
  return unless(({ value }) => fateIn(others, String((value as Fields)['type'])), fate)
}

export function fateIn(fates: Fates, name: string): Fate | undefined {
  return Object.hasOwn(fates, name) ? fates[name] : undefined
}
