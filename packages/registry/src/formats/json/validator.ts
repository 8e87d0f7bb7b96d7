/** Checks values against constraints. Unlike ajv, this compiles nothing, keeps all digits and counts its steps. */
import { isJsonArray, isJsonObject, type Json, type JsonObject } from '@samsa/serde'
import { SCHEMA_DEPTH_MAX, type StepBudget } from '../parsed-schema.ts'
import { compareDecimals, isMultipleOf, toDecimal } from './decimal.ts'
import {
  type Constraint,
  type ConstraintOf,
  type Constraints,
  type SchemaNode,
  targetOf,
  toValueKey,
  typeOf,
} from './schema-node.ts'

/** Undefined if the result is unknown, as for a pattern with a lookahead. */
export type Validity = boolean | undefined

export class Validator {
  readonly budget: StepBudget
  #depth = 0

  constructor(budget: StepBudget) {
    this.budget = budget
  }

  accepts(constraints: Constraints, value: Json): Validity {
    if (this.#depth > 2 * SCHEMA_DEPTH_MAX) return undefined
    this.budget.spend(1 + constraints.length + (typeof value === 'string' ? value.length >> 4 : 0))
    const target = targetOf(typeOf(value))
    this.#depth++
    const validity = checkAll(constraints, (constraint) =>
      'target' in constraint && constraint.target !== target
        ? true
        : this.#meets(constraint, value),
    )
    this.#depth--
    return validity
  }

  /** Lists the schemas of one property, or returns undefined if a pattern cannot be run. */
  findPropertySchemas(
    object: ConstraintOf<'properties'>,
    name: string,
  ): readonly SchemaNode[] | undefined {
    this.budget.spend(1 + object.patterns.length)
    const declared = object.properties.get(name)
    const schemas = declared === undefined ? [] : [declared]
    for (const { pattern, schema } of object.patterns) {
      const matches = pattern.matches(name, this.budget)
      if (matches === undefined) return undefined
      if (matches) schemas.push(schema)
    }
    return schemas.length > 0 ? schemas : [object.rest]
  }

  /** Returns what is known to hold for a property of objects that meet the constraints. */
  constrainProperty(constraints: Constraints, name: string): Constraints {
    this.budget.spend(constraints.length)
    return constraints.flatMap((constraint) => {
      if (constraint.kind !== 'properties') return []
      const schemas = this.findPropertySchemas(constraint, name)
      return schemas?.flatMap((schema) => schema.all) ?? constraint.properties.get(name)?.all ?? []
    })
  }

  constrainItem(constraints: Constraints, index: number): Constraints {
    this.budget.spend(constraints.length)
    return constraints.flatMap((constraint) =>
      constraint.kind === 'items' ? (constraint.prefix[index] ?? constraint.rest).all : [],
    )
  }

  /** The value has the constraint's target type. */
  #meets(constraint: Constraint, value: Json): Validity {
    const items = value as readonly Json[]
    const object = value as JsonObject
    switch (constraint.kind) {
      case 'type':
        return constraint.types.includes(typeOf(value))
      case 'enum':
        return constraint.values.has(this.#keyOf(value))
      case 'limit': {
        const order = compareDecimals(toDecimal(measure(value))!, constraint.value)
        return order === 0 ? !constraint.isExclusive : order < 0 === constraint.isUpper
      }
      case 'multipleOf':
        this.budget.spend(constraint.value.digits.length)
        return isMultipleOf(toDecimal(value)!, constraint.value)
      case 'pattern':
        return constraint.pattern.matches(value as string, this.budget)
      case 'uniqueItems':
        return new Set(items.map((item) => this.#keyOf(item))).size === items.length
      case 'items':
        return checkAll(items.entries(), ([index, item]) =>
          this.accepts((constraint.prefix[index] ?? constraint.rest).all, item),
        )
      case 'unusedAdditionalItems':
        return true
      case 'contains': {
        const results = items.map((item) => this.accepts(constraint.schema.all, item))
        return checkCount(results, constraint.min, constraint.max)
      }
      case 'properties':
        return checkAll(Object.entries(object), ([name, member]) => {
          const schemas = this.findPropertySchemas(constraint, name)
          return schemas && checkAll(schemas, (schema) => this.accepts(schema.all, member as Json))
        })
      case 'required':
        return this.#hasAll(object, constraint.names)
      case 'dependentRequired':
        return !Object.hasOwn(object, constraint.name) || this.#hasAll(object, constraint.names)
      case 'dependentSchema':
        return !Object.hasOwn(object, constraint.name) || this.accepts(constraint.schema.all, value)
      case 'propertyNames':
        return checkAll(Object.keys(object), (name) => this.accepts(constraint.schema.all, name))
      case 'union': {
        const results = constraint.branches.map((branch) => this.accepts(branch.all, value))
        return checkCount(results, 1, constraint.keyword === 'oneOf' ? 1 : Infinity)
      }
      case 'not':
        return checkCount([this.accepts(constraint.schema.all, value)], 0, 0)
      case 'if': {
        const holds = this.accepts(constraint.condition.all, value)
        if (holds === undefined) return undefined
        return this.accepts((holds ? constraint.whenTrue : constraint.whenFalse).all, value)
      }
      case 'unlessEvaluated':
        return this.accepts(constraint.otherwise.all, value) || undefined
    }
  }

  #hasAll(object: JsonObject, names: readonly string[]): boolean {
    this.budget.spend(names.length >> 3)
    return names.every((name) => Object.hasOwn(object, name))
  }

  #keyOf(value: Json): string {
    const key = toValueKey(value)
    this.budget.spend(key.length >> 3)
    return key
  }
}

/** Returns what a limit applies to. The length of a string is in code points. */
function measure(value: Json): Json {
  if (typeof value === 'string') return Array.from(value).length
  if (isJsonArray(value)) return value.length
  return isJsonObject(value) ? Object.keys(value).length : value
}

function checkAll<T>(items: Iterable<T>, check: (item: T) => Validity): Validity {
  let validity: Validity = true
  for (const item of items) {
    const result = check(item)
    if (result === false) return false
    if (result === undefined) validity = undefined
  }
  return validity
}

/** Checks that the number of valid results is within limits. */
function checkCount(results: readonly Validity[], min: number, max: number): Validity {
  const certain = results.filter((result) => result === true).length
  const possible = results.filter((result) => result !== false).length
  if (certain > max || possible < min) return false
  return certain >= min && possible <= max ? true : undefined
}
