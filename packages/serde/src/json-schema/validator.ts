/** Checks values against constraints. This generates no code, keeps all digits and counts its steps. */
import { isJsonArray, isJsonObject, type Json, type JsonObject } from '../json.ts'
import { SCHEMA_DEPTH_MAX, type StepBudget } from '../schema-limits.ts'
import { compareDecimals, isMultipleOf, toDecimal } from './decimal.ts'
import {
  type Constraint,
  type ConstraintOf,
  type Constraints,
  type SchemaNode,
  targetOf,
  toValueKey,
  typeOf,
  type UnevaluatedKeyword,
} from './schema-node.ts'
import type { SchemaPattern } from './schema-pattern.ts'

/** Undefined if the result is unknown, as for a pattern with a lookahead. */
export type Validity = boolean | undefined

export interface ValidatorOptions {
  /** The result is unknown below this many nested subschemas. */
  readonly depthMax?: number
  /** Runs a pattern that `SchemaPattern.matches` cannot. */
  readonly matchOther?: (pattern: SchemaPattern, text: string, budget: StepBudget) => Validity
}

/** Why a value is invalid. */
export interface Violation {
  readonly constraint: Constraint
  readonly value: Json
  /** The names and indexes that lead to `value`. */
  readonly path: readonly (string | number)[]
}

/** From this depth on, the results of branches are cached, or recursive unions would take exponential time. */
const CACHED_DEPTH_MIN = 8

export class Validator {
  readonly budget: StepBudget
  /** Is only meaningful after `accepts` has returned false. */
  violation: Violation | undefined
  readonly #options: ValidatorOptions
  #depth = 0
  #branchResults: Map<Json, Map<SchemaNode, Validity>> | undefined

  constructor(budget: StepBudget, options: ValidatorOptions = {}) {
    this.budget = budget
    this.#options = options
  }

  accepts(constraints: Constraints, value: Json): Validity {
    if (this.#depth > (this.#options.depthMax ?? 2 * SCHEMA_DEPTH_MAX)) return undefined
    this.budget.spend(1 + constraints.length + (typeof value === 'string' ? value.length >> 4 : 0))
    const type = typeOf(value)
    const target = targetOf(type)
    let validity: Validity = true
    this.#depth++
    for (const constraint of constraints) {
      // Most constraints are types, and this check is the fastest.
      if (constraint.kind === 'type' && constraint.types.includes(type)) continue
      if ('target' in constraint && constraint.target !== target) continue
      this.violation = undefined
      const result = this.#meets(constraint, value)
      if (result === true) continue
      validity = result
      if (result === undefined) continue
      this.violation ??= { constraint, value, path: [] }
      break
    }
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
      const matches = this.#matches(pattern, name)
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

  /** The value has the constraint's target type, and is of none of its `types`. */
  #meets(constraint: Constraint, value: Json): Validity {
    const items = value as readonly Json[]
    const object = value as JsonObject
    switch (constraint.kind) {
      case 'type':
        return value === null && constraint.isNullable === true
      case 'enum':
        return constraint.values.has(this.#keyOf(value))
      case 'limit': {
        const size = measure(value)
        // Rounding keeps the order of numbers, so only equal doubles need their digits compared.
        const order =
          (typeof size === 'number' && size - constraint.value.double) ||
          compareDecimals(toDecimal(size)!, constraint.value)
        return order === 0 ? !constraint.isExclusive : order < 0 === constraint.isUpper
      }
      case 'multipleOf':
        this.budget.spend(constraint.value.digits.length)
        return isMultipleOf(toDecimal(value)!, constraint.value)
      case 'pattern':
        return this.#matches(constraint.pattern, value as string)
      case 'uniqueItems':
        return new Set(items.map((item) => this.#keyOf(item))).size === items.length
      case 'items':
        if (constraint.unevaluated) return this.#meetsUnevaluated(constraint.unevaluated, items)
        return checkAll(items, (item, index) =>
          this.#acceptsMember(constraint.prefix[index] ?? constraint.rest, index, item),
        )
      case 'unusedAdditionalItems':
        return true
      case 'contains': {
        const results = items.map((item) => this.#test(constraint.schema, item))
        return checkCount(results, constraint.min, constraint.max)
      }
      case 'properties':
        return this.#meetsProperties(constraint, object)
      case 'required':
        return this.#hasAll(object, constraint.names)
      case 'dependentRequired':
        return !Object.hasOwn(object, constraint.name) || this.#hasAll(object, constraint.names)
      case 'dependentSchema':
        return !Object.hasOwn(object, constraint.name) || this.accepts(constraint.schema.all, value)
      case 'propertyNames':
        return checkAll(Object.keys(object), (name) => this.#test(constraint.schema, name))
      case 'union':
        return this.#meetsUnion(constraint, value)
      case 'not':
        return checkCount([this.#test(constraint.schema, value)], 0, 0)
      case 'if': {
        const holds = this.#test(constraint.condition, value)
        if (holds === undefined) return undefined
        return this.accepts((holds ? constraint.whenTrue : constraint.whenFalse).all, value)
      }
      case 'unlessEvaluated':
        return this.accepts(constraint.otherwise.all, value) || undefined
    }
  }

  #meetsProperties(constraint: ConstraintOf<'properties'>, object: JsonObject): Validity {
    const { properties, patterns, rest, unevaluated } = constraint
    if (unevaluated) return this.#meetsUnevaluated(unevaluated, object)
    return checkAll(Object.keys(object), (name) => {
      const member = object[name] as Json
      if (patterns.length === 0)
        return this.#acceptsMember(properties.get(name) ?? rest, name, member)
      const schemas = this.findPropertySchemas(constraint, name)
      return schemas && checkAll(schemas, (schema) => this.#acceptsMember(schema, name, member))
    })
  }

  /** If no branch matches, the violation is that of the branch which got furthest into the value, if only one did. */
  #meetsUnion({ keyword, branches }: ConstraintOf<'union'>, value: Json): Validity {
    const results: Validity[] = []
    let furthest: Violation | undefined
    let progressMax = 0
    for (const branch of branches) {
      const result = this.#acceptsBranch(branch, value)
      if (result === true && keyword === 'anyOf') return true
      results.push(result)
      const progress = result === false && this.violation ? rateProgress(this.violation) : 0
      if (progress >= progressMax) furthest = progress > progressMax ? this.violation : undefined
      progressMax = Math.max(progress, progressMax)
    }
    this.violation = results.includes(true) ? undefined : furthest
    return checkCount(results, 1, keyword === 'oneOf' ? 1 : Infinity)
  }

  #meetsUnevaluated(
    { owner, schema }: UnevaluatedKeyword,
    value: JsonObject | readonly Json[],
  ): Validity {
    const left = new Map(Object.entries(value) as [string, Json][])
    const applied = new Set([owner])
    const kind = isJsonArray(value) ? 'items' : 'properties'
    let isCertain = true
    const holds = (validity: Validity): boolean => {
      isCertain &&= validity !== undefined
      return validity === true
    }
    for (const node of applied) {
      if (evaluatesRest(node, kind)) return true
      for (const child of node.included) applied.add(child)
      for (const constraint of node.own) {
        this.budget.spend(1 + left.size)
        if ('unevaluated' in constraint) {
          if (node !== owner && constraint.kind === kind) return true
          continue
        }
        for (const child of listApplied(constraint, value, (branch) =>
          holds(this.#test(branch, value)),
        ))
          applied.add(child)
        if (!('target' in constraint) || constraint.target !== typeOf(value)) continue
        for (const [key, member] of left)
          if (holds(this.#evaluates(constraint, key, member))) left.delete(key)
      }
    }
    const validity = checkAll([...left], ([key, member]) =>
      this.#acceptsMember(schema, key, member),
    )
    return isCertain ? validity : validity || undefined
  }

  #evaluates(constraint: Constraint, key: string, member: Json): Validity {
    if (constraint.kind === 'items') return Number(key) < constraint.prefix.length
    if (constraint.kind === 'contains') return this.#test(constraint.schema, member)
    if (constraint.kind !== 'properties') return false
    if (constraint.properties.has(key)) return true
    return checkCount(
      constraint.patterns.map(({ pattern }) => this.#matches(pattern, key)),
      1,
      Infinity,
    )
  }

  #acceptsMember(schema: SchemaNode, key: string | number, member: Json): Validity {
    const validity = this.accepts(schema.all, member)
    if (validity === false)
      this.violation = { ...this.violation!, path: [key, ...this.violation!.path] }
    return validity
  }

  /** Checks a subschema whose violation is not that of the keyword around it. */
  #test(schema: SchemaNode, value: Json): Validity {
    const validity = this.#acceptsBranch(schema, value)
    this.violation = undefined
    return validity
  }

  #acceptsBranch(branch: SchemaNode, value: Json): Validity {
    if (this.#depth < CACHED_DEPTH_MIN || typeof value !== 'object')
      return this.accepts(branch.all, value)
    this.budget.spend()
    this.violation = undefined
    this.#branchResults ??= new Map()
    const results = this.#branchResults.get(value) ?? new Map<SchemaNode, Validity>()
    this.#branchResults.set(value, results)
    if (!results.has(branch)) results.set(branch, this.accepts(branch.all, value))
    return results.get(branch)
  }

  #matches(pattern: SchemaPattern, text: string): Validity {
    return (
      pattern.matches(text, this.budget) ?? this.#options.matchOther?.(pattern, text, this.budget)
    )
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

/** Whether a node has a keyword for all members that its other keywords do not describe. */
function evaluatesRest({ json }: SchemaNode, kind: 'items' | 'properties'): boolean {
  if (kind === 'properties') return json['additionalProperties'] !== undefined
  return json[isJsonArray(json['items']) ? 'additionalItems' : 'items'] !== undefined
}

/** Lists the subschemas of a constraint that apply to a value. */
function listApplied(
  constraint: Constraint,
  value: Json,
  matches: (branch: SchemaNode) => boolean,
): readonly SchemaNode[] {
  if (constraint.kind === 'union') return constraint.branches.filter(matches)
  if (constraint.kind === 'dependentSchema')
    return isJsonObject(value) && Object.hasOwn(value, constraint.name) ? [constraint.schema] : []
  if (constraint.kind !== 'if') return []
  const { condition, whenTrue, whenFalse } = constraint
  return matches(condition) ? [condition, whenTrue] : [whenFalse]
}

/** A wrong type, or a wrong constant in a property, usually means that the value is meant for another branch. */
function rateProgress({ constraint: { kind }, path }: Violation): number {
  if (kind === 'type' && path.length === 0) return 0
  return kind === 'enum' && path.length === 1 ? 1 : 2 + path.length
}

/** Returns what a limit applies to. The length of a string is in code points. */
function measure(value: Json): Json {
  if (typeof value === 'string')
    return value.length - (value.match(/[\u{10000}-\u{10ffff}]/gu)?.length ?? 0)
  if (isJsonArray(value)) return value.length
  return isJsonObject(value) ? Object.keys(value).length : value
}

function checkAll<T>(items: readonly T[], check: (item: T, index: number) => Validity): Validity {
  let validity: Validity = true
  for (let index = 0; index < items.length; index++) {
    const result = check(items[index]!, index)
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
