import { isObject, nearestName } from '@samsa/base'
import type { Fields } from '../kube/objects.ts'
import type { FieldPath } from './field-path.ts'
import type { Schema } from './schema.ts'

export interface SchemaViolation {
  readonly path: FieldPath
  /** The error text that follows the field's name, such as `is missing.` */
  readonly message: string
}

const typeWords = {
  object: 'a map',
  array: 'a list',
  string: 'a string',
  integer: 'an integer',
  number: 'a number',
  boolean: 'true or false',
} as const

type TypeName = keyof typeof typeWords

/** Validates a value like the API server's strict mode, which kubectl uses. CEL rules are not evaluated. */
export function validateSchema(
  schema: Schema,
  value: unknown,
  path: FieldPath = [],
): SchemaViolation[] {
  const message = typeFault(schema, value) ?? valueFault(schema, value)
  if (message !== undefined) return [{ path, message }]
  if (Array.isArray(value)) {
    const { items } = schema
    return items === undefined
      ? []
      : value.flatMap((one, at) => validateSchema(items, one, [...path, at]))
  }
  return isObject(value) ? fieldFaults(schema, value, path) : []
}

/** Removes null values of fields that are in the schema, as the API server does. */
export function withoutNulls(schema: Schema | undefined, value: unknown): unknown {
  if (schema === undefined) return value
  if (Array.isArray(value)) return value.map((item) => withoutNulls(schema.items, item))
  if (!isObject(value)) return value
  const entries = Object.entries(value).flatMap(([name, field]) => {
    const part = partOf(schema, name)
    return part !== undefined && field === null ? [] : [[name, withoutNulls(part, field)]]
  })
  return Object.fromEntries(entries)
}

function partOf(
  { properties = {}, additionalProperties }: Schema,
  name: string,
): Schema | undefined {
  return Object.hasOwn(properties, name) ? properties[name] : additionalProperties
}

function typeNameOf(value: unknown): TypeName | undefined {
  if (value === null) return undefined
  if (Array.isArray(value)) return 'array'
  return Number.isInteger(value) ? 'integer' : (typeof value as TypeName)
}

function typeFault(schema: Schema, value: unknown): string | undefined {
  const given = typeNameOf(value)
  if (schema.type === 'number' && given === 'integer') return undefined
  const wanted: readonly TypeName[] | undefined =
    schema['x-kubernetes-int-or-string'] === true
      ? ['integer', 'string']
      : schema.type && [schema.type]
  if (wanted === undefined || wanted.some((type) => type === given)) return undefined
  const isPlain = given === 'integer' || given === 'number' || given === 'boolean'
  const found = isPlain || given === undefined ? JSON.stringify(value) : typeWords[given]
  const remedy = isPlain && wanted.includes('string') ? ' Put it in quotes.' : ''
  return `must be ${wanted.map((type) => typeWords[type]).join(' or ')}, not ${found}.${remedy}`
}

function valueFault(schema: Schema, value: unknown): string | undefined {
  const { enum: choices, pattern, minimum = -Infinity, maximum = Infinity, minItems = 0 } = schema
  if (typeof value === 'string') {
    if (choices?.includes(value) === false) {
      return `must be one of ${choices.join(', ')}, not "${value}".`
    }
    if (pattern !== undefined && !new RegExp(pattern).test(value)) {
      return `must match ${pattern}, but is "${value}".`
    }
  }
  if (typeof value === 'number') {
    if (value < minimum) return `must be at least ${minimum}, not ${value}.`
    if (value > maximum) return `must be at most ${maximum}, not ${value}.`
  }
  const isShort = Array.isArray(value) && value.length < minItems
  return isShort ? `must have at least ${minItems} item(s).` : undefined
}

function fieldFaults(schema: Schema, value: Fields, path: FieldPath): SchemaViolation[] {
  const has = (name: string): boolean => Object.hasOwn(value, name)
  const faults = Object.entries(value).flatMap(([name, field]) => {
    const part = partOf(schema, name)
    if (part !== undefined) return validateSchema(part, field, [...path, name])
    if (schema['x-kubernetes-preserve-unknown-fields'] === true) return []
    const near = nearestName(name, Object.keys(schema.properties ?? {}))
    const remedy = near === undefined ? 'Remove it.' : `Did you mean ${near}?`
    return [{ path: [...path, name], message: `is not a known field. ${remedy}` }]
  })
  for (const name of schema.required ?? []) {
    if (!has(name)) faults.push({ path: [...path, name], message: 'is missing.' })
  }
  const { oneOf } = schema
  if (oneOf !== undefined && oneOf.filter(({ required }) => required.every(has)).length !== 1) {
    const names = oneOf.flatMap(({ required }) => required)
    faults.push({ path, message: `needs either ${names.join(' or ')}.` })
  }
  return faults
}
