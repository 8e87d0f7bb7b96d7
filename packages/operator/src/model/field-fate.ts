/** The words in which `field-fates.table.ts` is written. */
import type { Fields } from '../kube/objects.ts'
import type { ClusterPlan } from './plan.ts'

/** A field as a resource has it. */
export interface GivenField {
  readonly value: unknown
  /** The object that has the field, or the list that it is in. */
  readonly owner: Fields
  readonly plan: ClusterPlan
}

/** It holds for all below the field, unless `fields` or `items` tell more. */
export interface Fate {
  readonly outcome: 'honoured' | 'warned' | 'refused'
  /** Of a warning a few words; of a refusal the rest of a sentence that begins with the field. */
  readonly why?: string
  readonly fields?: Fates
  readonly items?: Fate
  /** Another fate, where the value or what stands beside it calls for one. */
  readonly instead?: (given: GivenField) => Fate | undefined
}

export type Fates = Readonly<Record<string, Fate>>

export const honoured: Fate = { outcome: 'honoured' }
export const warned = (why: string): Fate => ({ outcome: 'warned', why })
export const refused = (why: string): Fate => ({ outcome: 'refused', why })
export const section = (fields: Fates): Fate => ({ ...honoured, fields })
export const listOf = (items: Fate): Fate => ({ ...honoured, items })

/** One fate for the fields in `names`, between which stands white space. */
export function all(names: string, fate: Fate = honoured): Fates {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, fate]))
}

export function unless(instead: NonNullable<Fate['instead']>, fate: Fate = honoured): Fate {
  return { ...fate, instead: (given) => instead(given) ?? fate.instead?.(given) }
}

/** A schema has the fields of all types of an object side by side. */
export function forType(type: string, fate: Fate = honoured): Fate {
  return unless(({ owner }) => {
    const given = String(owner['type'])
    return type.split(' ').includes(given) ? undefined : warned(`not for the type ${given}`)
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
