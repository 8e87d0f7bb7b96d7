import { isDeepStrictEqual } from 'node:util'
import type { Schema, StructSchema } from '@samsa/connect/api'
import { avroLogicalTypeOf, cacheBySchema, joinPath } from '@samsa/connect/formats'
import type { S3Config } from './keys.table.ts'

/** Returns the fields that a record loses in an S3 object with the schema `current`, or false if it may not go there. */
export type SchemaCheck = (
  given: Schema | undefined,
  current: Schema | undefined,
) => readonly string[] | false

const NO_FIELDS: readonly string[] = []

/** In each list, a numeric Connect type can be widened to any type after it without rounding. */
const PROMOTIONS: readonly (readonly string[])[] = [
  ['int8', 'int16', 'int32', 'int64'],
  ['int8', 'int16', 'float32', 'float64'],
  ['int32', 'float64'],
]
/** The parameters that limit a type's values, even if the other schema does not have them. */
const LIMITS = ['scale', 'connect.decimal.precision', 'connect.fixed.size']

/**
 * Applies `schema.compatibility`. If two schemas have different version numbers, the mode says which one an object
 * gets. Schemas from a registry have no such numbers, and a record then fits any schema that keeps all its fields.
 */
export function compileSchemaCheck(mode: S3Config['schema.compatibility']): SchemaCheck {
  const check = (given: Schema, current: Schema): ReturnType<SchemaCheck> => {
    if (mode === 'NONE') return isDeepStrictEqual(given, current) && NO_FIELDS
    const dropped = listDroppedFields(given, current)
    if (dropped === false) return false
    const [from, to] = [given.version, current.version]
    if (from === undefined || to === undefined || from === to)
      return dropped.length === 0 && dropped
    return (mode === 'FORWARD' ? from > to : from < to) && dropped
  }
  const checkOf = cacheBySchema((current: Schema) =>
    cacheBySchema((given: Schema) => check(given, current)),
  )
  return (given, current) => {
    if (given === current) return NO_FIELDS
    return given !== undefined && current !== undefined && checkOf(current)(given)
  }
}

/** The formats match fields by name and add defaults. Returns false if they would reject or alter a value. */
function listDroppedFields(given: Schema, current: Schema): string[] | false {
  const dropped: string[] = []
  const visitedOf = cacheBySchema(() => new Set<Schema>())
  const canProject = (from: Schema, to: Schema, path: string): boolean => {
    if (visitedOf(from).has(to)) return true
    visitedOf(from).add(to)
    if (from.name !== to.name || (from.isOptional && !to.isOptional)) return false
    // A value that a record leaves out would get the other schema's default.
    if (mayBeAbsent(from) && !isDeepStrictEqual(from.defaultValue ?? null, to.defaultValue ?? null))
      return false
    if (from.type === 'array' && to.type === 'array') return canProject(from.items, to.items, path)
    if (from.type === 'map' && to.type === 'map')
      return canProject(from.keys, to.keys, path) && canProject(from.values, to.values, path)
    return from.type === 'struct' && to.type === 'struct'
      ? canProjectFields(from, to, path)
      : canWiden(from, to)
  }
  const canProjectFields = (from: StructSchema, to: StructSchema, path: string): boolean => {
    const sources = new Map(from.fields.map(({ name, schema }) => [name, schema]))
    for (const { name, schema } of to.fields) {
      const source = sources.get(name)
      sources.delete(name)
      if (!(source ? canProject(source, schema, joinPath(path, name)) : mayBeAbsent(schema)))
        return false
    }
    for (const name of sources.keys()) dropped.push(joinPath(path, name))
    return true
  }
  return canProject(given, current, '') && dropped
}

/** The wider schema may have more parameters, such as the new symbols of an enum. */
function canWiden(from: Schema, to: Schema): boolean {
  const isPromoted = PROMOTIONS.some(
    (types) => types.includes(from.type) && types.indexOf(from.type) < types.indexOf(to.type),
  )
  return (
    (from.type === to.type || isPromoted) &&
    avroLogicalTypeOf(from) === avroLogicalTypeOf(to) &&
    [...LIMITS, ...Object.keys(from.parameters ?? {})].every(
      (key) => from.parameters?.[key] === to.parameters?.[key],
    )
  )
}

function mayBeAbsent(schema: Schema): boolean {
  return schema.isOptional || (schema.defaultValue ?? null) !== null
}
