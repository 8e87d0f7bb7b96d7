/**
 * A JSON schema in a form that is the same for all drafts. A node is one schema or subschema, and a constraint is one
 * keyword, or a few that depend on each other. A value matches a node if it meets all of the node's constraints.
 */
import { isJsonArray, isJsonObject, type Json, type JsonObject } from '../json.ts'
import { type Decimal, toDecimal } from './decimal.ts'
import type { SchemaPattern } from './schema-pattern.ts'

/** The types do not overlap: JSON Schema's `number` is `integer` and `fraction`. */
export type ValueType = 'string' | 'integer' | 'fraction' | 'boolean' | 'object' | 'array' | 'null'

export const VALUE_TYPES: readonly ValueType[] = [
  'string',
  'integer',
  'fraction',
  'boolean',
  'object',
  'array',
  'null',
]

/** The type of values that a keyword applies to. All other values meet its constraint. */
export type Target = 'string' | 'number' | 'array' | 'object'

export interface SchemaNode {
  readonly json: JsonObject
  /** The reference's name, if any, and a JSON pointer. */
  readonly location: string
  /** The constraints of the node's own keywords. */
  readonly own: Constraint[]
  /** The target of `$ref` and the members of `allOf`. */
  readonly included: SchemaNode[]
  /** The constraints of the node and of all nodes that it includes. */
  all: Constraints
  isReferenced: boolean
}

export type Constraint =
  /** `isNullable` is OpenAPI's `nullable`. Validation follows it, but Confluent's compatibility rules do not. */
  | { readonly kind: 'type'; readonly types: readonly ValueType[]; readonly isNullable?: boolean }
  /** Also `const`. The keys are those of `toValueKey`. */
  | { readonly kind: 'enum'; readonly values: ReadonlyMap<string, Json> }
  /** A limit on a number, or on the size of a string, an array or an object. */
  | {
      readonly kind: 'limit'
      readonly target: Target
      readonly keyword: string
      readonly value: Decimal
      readonly isUpper: boolean
      readonly isExclusive: boolean
    }
  | { readonly kind: 'multipleOf'; readonly target: 'number'; readonly value: Decimal }
  | { readonly kind: 'pattern'; readonly target: 'string'; readonly pattern: SchemaPattern }
  | { readonly kind: 'uniqueItems'; readonly target: 'array' }
  | {
      readonly kind: 'items'
      readonly target: 'array'
      readonly prefix: readonly SchemaNode[]
      readonly rest: SchemaNode
      readonly unevaluated?: UnevaluatedKeyword
    }
  /** `additionalItems` without a tuple, which affects no value. Confluent's registry compares it nevertheless. */
  | {
      readonly kind: 'unusedAdditionalItems'
      readonly target: 'array'
      readonly schema: SchemaNode
    }
  | {
      readonly kind: 'contains'
      readonly target: 'array'
      readonly schema: SchemaNode
      readonly min: number
      readonly max: number
    }
  | {
      readonly kind: 'properties'
      readonly target: 'object'
      readonly properties: ReadonlyMap<string, SchemaNode>
      readonly patterns: readonly PatternProperty[]
      readonly rest: SchemaNode
      readonly unevaluated?: UnevaluatedKeyword
    }
  | {
      readonly kind: 'required'
      readonly target: 'object'
      readonly names: readonly string[]
      /** The `properties` beside the keyword. */
      readonly declared: ReadonlyMap<string, SchemaNode>
    }
  | {
      readonly kind: 'dependentRequired'
      readonly target: 'object'
      readonly name: string
      readonly names: readonly string[]
    }
  | {
      readonly kind: 'dependentSchema'
      readonly target: 'object'
      readonly name: string
      readonly schema: SchemaNode
    }
  | { readonly kind: 'propertyNames'; readonly target: 'object'; readonly schema: SchemaNode }
  | {
      readonly kind: 'union'
      readonly keyword: 'anyOf' | 'oneOf'
      readonly branches: readonly SchemaNode[]
    }
  | { readonly kind: 'not'; readonly schema: SchemaNode }
  | {
      readonly kind: 'if'
      readonly condition: SchemaNode
      readonly whenTrue: SchemaNode
      readonly whenFalse: SchemaNode
    }
  /** A member must match `otherwise`, unless the object or array around it meets one of the conditions. */
  | {
      readonly kind: 'unlessEvaluated'
      readonly conditions: readonly Constraints[]
      readonly otherwise: SchemaNode
    }

/** The `unevaluatedProperties` or `unevaluatedItems` of `owner`, which a constraint approximates for comparisons. */
export interface UnevaluatedKeyword {
  readonly owner: SchemaNode
  readonly schema: SchemaNode
}

export interface PatternProperty {
  readonly pattern: SchemaPattern
  readonly schema: SchemaNode
}

export type Constraints = readonly Constraint[]
export type ConstraintOf<Kind extends Constraint['kind']> = Extract<Constraint, { kind: Kind }>

export function createNode(json: JsonObject, location: string, own: Constraint[] = []): SchemaNode {
  return { json, location, own, included: [], all: own, isReferenced: false }
}

/** The schemas `true` and `false`. */
export const ANYTHING: SchemaNode = createNode({}, '')
export const NOTHING: SchemaNode = createNode({}, '', [{ kind: 'type', types: [] }])

export function selectKind<Kind extends Constraint['kind']>(
  constraints: Constraints,
  kind: Kind,
): ConstraintOf<Kind>[] {
  return constraints.filter(
    (constraint): constraint is ConstraintOf<Kind> => constraint.kind === kind,
  )
}

/** Lists the subschemas of a constraint that apply to the value itself, not to its members. */
export function listBranches(constraint: Constraint): readonly SchemaNode[] {
  if (constraint.kind === 'union') return constraint.branches
  if (constraint.kind === 'not' || constraint.kind === 'dependentSchema') return [constraint.schema]
  return constraint.kind === 'if'
    ? [constraint.condition, constraint.whenTrue, constraint.whenFalse]
    : []
}

/** Lists the types that all `type` keywords allow. */
export function listTypes(constraints: Constraints): readonly ValueType[] {
  let types = VALUE_TYPES
  for (const constraint of constraints)
    if (constraint.kind === 'type') types = types.filter((type) => constraint.types.includes(type))
  return types
}

export function targetOf(type: ValueType): string {
  return type === 'integer' || type === 'fraction' ? 'number' : type
}

export function typeOf(value: Json): ValueType {
  if (value === null) return 'null'
  if (typeof value === 'string') return 'string'
  if (typeof value === 'number') return Number.isInteger(value) ? 'integer' : 'fraction'
  if (typeof value === 'boolean') return 'boolean'
  if (isJsonArray(value)) return 'array'
  if (isJsonObject(value)) return 'object'
  return toDecimal(value)!.exponent >= 0 ? 'integer' : 'fraction'
}

/** Returns a text that is equal for values that JSON Schema takes as equal, such as `1` and `1.0`. */
export function toValueKey(value: Json): string {
  if (typeof value === 'string') return JSON.stringify(value)
  if (isJsonArray(value)) return `[${value.map(toValueKey).join()}]`
  if (isJsonObject(value)) {
    const names = Object.keys(value).sort()
    return `{${names.map((name) => `${JSON.stringify(name)}:${toValueKey(value[name]!)}`).join()}}`
  }
  const number = toDecimal(value)
  if (number === undefined) return JSON.stringify(value)
  return `${number.sign < 0 ? '-' : ''}${number.digits}e${number.exponent}`
}

export function escapePointer(name: string): string {
  return name.replaceAll('~', '~0').replaceAll('/', '~1')
}

/** Shortens text from a schema for a message. */
export function shorten(text: string): string {
  return text.length > 100 ? `${text.slice(0, 100)}…` : text
}
