/** Types and helpers for the table of supported Strimzi fields in `field-support.table.ts`. */
import type { Fields } from '../kube/objects.ts'
import type { ClusterPlan } from './plan.ts'

/** A field that is set in a Strimzi resource, with its parent object and the operator's plan for the cluster. */
export interface GivenField {
  readonly value: unknown
  /** The object or list that contains the field. */
  readonly owner: Fields
  readonly plan: ClusterPlan
}

/** How the operator supports a field. Applies to all nested fields too, unless `fields` or `items` is set. */
export interface FieldSupport {
  readonly outcome: 'honoured' | 'warned' | 'refused'
  /**
   * Why the field is unsupported. For a warning, a short phrase; for an error, the rest of a sentence that starts
   * with the field's path.
   */
  readonly why?: string
  readonly fields?: FieldSupportMap
  readonly items?: FieldSupport
  /** Overrides how this field is supported, depending on its value or its sibling fields. */
  readonly instead?: (given: GivenField) => FieldSupport | undefined
}

export type FieldSupportMap = Readonly<Record<string, FieldSupport>>

export const honoured: FieldSupport = { outcome: 'honoured' }
export const warned = (why: string): FieldSupport => ({ outcome: 'warned', why })
export const refused = (why: string): FieldSupport => ({ outcome: 'refused', why })
export const section = (fields: FieldSupportMap): FieldSupport => ({ ...honoured, fields })
export const listOf = (items: FieldSupport): FieldSupport => ({ ...honoured, items })

/** Marks several fields as having the same level of operator support. The field names are separated by whitespace. */
export function all(names: string, support: FieldSupport = honoured): FieldSupportMap {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, support]))
}

export function unless(
  instead: NonNullable<FieldSupport['instead']>,
  support: FieldSupport = honoured,
): FieldSupport {
  return { ...support, instead: (given) => instead(given) ?? support.instead?.(given) }
}

/**
 * Marks a field as supported only if its parent object has one of the given `type` values. A CRD schema lists the
 * fields of all types together.
 */
export function forType(type: string, support: FieldSupport = honoured): FieldSupport {
  return unless(({ owner }) => {
    const given = String(owner['type'])
    return type.split(' ').includes(given) ? undefined : warned(`does not apply to type ${given}`)
  }, support)
}

export function exceptValues(
  others: FieldSupportMap,
  support: FieldSupport = honoured,
): FieldSupport {
  return unless(({ value }) => supportIn(others, String(value)), support)
}

export function exceptTypes(others: FieldSupportMap, support: FieldSupport): FieldSupport {
  return unless(({ value }) => supportIn(others, String((value as Fields)['type'])), support)
}

export function supportIn(supports: FieldSupportMap, name: string): FieldSupport | undefined {
  return Object.hasOwn(supports, name) ? supports[name] : undefined
}
