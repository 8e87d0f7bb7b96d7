/** Types and helpers for the tables of supported Strimzi fields, such as `field-support.table.ts`. */
import type { Owner } from '../component/owner.ts'
import type { Fields } from '../kube/objects.ts'

/** A field that is set in a Strimzi resource, with its parent object and the operator's plan for the resource. */
export interface GivenField<Plan extends Owner = Owner> {
  readonly value: unknown
  /** The object or list that contains the field. */
  readonly owner: Fields
  readonly plan: Plan
}

/** How the operator supports a field. Applies to all nested fields too, unless `fields` or `items` is set. */
export interface FieldSupport<Plan extends Owner = Owner> {
  readonly outcome: 'honoured' | 'noted' | 'warned' | 'refused'
  /**
   * Why the field is unsupported. For a note or a warning, a short phrase; for an error, the rest of a sentence
   * that starts with the field's path.
   */
  readonly why?: string
  readonly fields?: FieldSupportMap<Plan>
  readonly items?: FieldSupport<Plan>
  /** Overrides how this field is supported, depending on its value or its sibling fields. */
  readonly instead?: (given: GivenField<Plan>) => FieldSupport<Plan> | undefined
}

export type FieldSupportMap<Plan extends Owner = Owner> = Readonly<
  Record<string, FieldSupport<Plan>>
>

export const honoured: FieldSupport = { outcome: 'honoured' }
/** The field has no effect, and the user loses nothing by that, as with JVM tuning. */
export const noted = (why: string): FieldSupport => ({ outcome: 'noted', why })
/** The field has no effect, and that changes the outcome: data, durability, access, availability or a feature. */
export const warned = (why: string): FieldSupport => ({ outcome: 'warned', why })
export const refused = (why: string): FieldSupport => ({ outcome: 'refused', why })
export const section = <Plan extends Owner = Owner>(
  fields: FieldSupportMap<Plan>,
): FieldSupport<Plan> => ({ ...honoured, fields })
export const listOf = <Plan extends Owner = Owner>(
  items: FieldSupport<Plan>,
): FieldSupport<Plan> => ({ ...honoured, items })

/** Marks several fields as having the same level of operator support. The field names are separated by whitespace. */
export function all<Plan extends Owner = Owner>(
  names: string,
  support: FieldSupport<Plan> = honoured,
): FieldSupportMap<Plan> {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, support]))
}

export function unless<Plan extends Owner = Owner>(
  instead: NonNullable<FieldSupport<Plan>['instead']>,
  support: FieldSupport<Plan> = honoured,
): FieldSupport<Plan> {
  return { ...support, instead: (given) => instead(given) ?? support.instead?.(given) }
}

/**
 * Marks a field as supported only if its parent object has one of the given `type` values. A CRD schema lists the
 * fields of all types together.
 */
export function forType<Plan extends Owner = Owner>(
  type: string,
  support: FieldSupport<Plan> = honoured,
): FieldSupport<Plan> {
  return unless(({ owner }) => {
    const given = String(owner['type'])
    return type.split(' ').includes(given) ? undefined : warned(`does not apply to type ${given}`)
  }, support)
}

export function exceptValues<Plan extends Owner = Owner>(
  others: FieldSupportMap<Plan>,
  support: FieldSupport<Plan> = honoured,
): FieldSupport<Plan> {
  return unless(({ value }) => supportIn(others, String(value)), support)
}

export function exceptTypes<Plan extends Owner = Owner>(
  others: FieldSupportMap<Plan>,
  support: FieldSupport<Plan>,
): FieldSupport<Plan> {
  return unless(({ value }) => supportIn(others, String((value as Fields)['type'])), support)
}

export function supportIn<Plan extends Owner = Owner>(
  supports: FieldSupportMap<Plan>,
  name: string,
): FieldSupport<Plan> | undefined {
  return Object.hasOwn(supports, name) ? supports[name] : undefined
}

/** Marks the entries of a map with arbitrary keys, such as `config`. */
export function mapOf(
  supportOf: (key: string, map: Fields, parent: Fields) => FieldSupport,
): FieldSupport {
  return unless(({ value, owner }) => {
    const map = value as Fields
    return section(
      Object.fromEntries(Object.keys(map).map((key) => [key, supportOf(key, map, owner)])),
    )
  })
}
