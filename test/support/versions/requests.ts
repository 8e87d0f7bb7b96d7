import {
  includesVersion,
  type Field,
  type Fields,
  type Json,
  type JsonObject,
} from '@samsa/protocol/schema'
import { batch } from '../inputs/batches.ts'
import { schemaOf } from '../schema-client.ts'

/** Values to fill into a request's string, UUID and int64 fields. */
export interface Names {
  readonly text: string
  readonly topicId: string
  /** Value for every int64 field. If absent, those fields keep their defaults. */
  readonly long?: bigint
}

/** Overrides for request fields whose defaults would make a request time out immediately or get no response. */
const settings: Readonly<Record<string, Json>> = { timeoutMs: 10_000, acks: 1 }

/** Builds a request with default values, except for `timeoutMs` and `acks` if the version has them. */
export function emptyRequest(api: string, version: number): JsonObject {
  const { fields } = schemaOf(api).request
  const set = Object.entries(settings).filter(
    ([name]) => fields[name] !== undefined && includesVersion(fields[name].versions, version),
  )
  return Object.fromEntries(set)
}

/**
 * Builds a request with one element in each array, the given values in its string and UUID fields, and defaults
 * elsewhere.
 */
export function filledRequest(api: string, version: number, names: Names): JsonObject {
  return filled(schemaOf(api).request.fields, version, names)
}

function filled(fields: Fields, version: number, names: Names): JsonObject {
  const json: JsonObject = {}
  for (const [name, field] of Object.entries(fields)) {
    if (!includesVersion(field.versions, version)) continue
    const value = settings[name] ?? valueOf(field, version, names)
    if (value !== undefined) json[name] = value
  }
  return json
}

/** Returns the test value for a request field, or undefined to keep the field's default. */
function valueOf({ type, ...field }: Field, version: number, names: Names): Json | undefined {
  if (type.kind === 'structs') return [filled(type.shape.fields, version, names)]
  if (type.kind === 'struct') return undefined
  const value = scalarOf(type.scalar, names)
  if (type.kind === 'scalars') return [value ?? 0]
  if (value !== undefined && type.scalar.startsWith('int64')) return value
  const isOptional = field.default !== undefined || field.nullable !== null
  return isOptional && type.scalar !== 'records' ? undefined : value
}

function scalarOf(scalar: string, { text, topicId, long }: Names): Json | undefined {
  if (scalar === 'string') return text
  if (scalar === 'uuid') return topicId
  if (scalar.startsWith('int64')) return long
  return scalar === 'records' ? batch().toString('base64') : undefined
}

/** Drops the fields that this version of the API's request lacks. */
export function inVersion(api: string, version: number, request: JsonObject): JsonObject {
  return keepFields(request, schemaOf(api).request.fields, version) as JsonObject
}

function keepFields(json: Json, fields: Fields, version: number): Json {
  if (json === null) return null
  if (Array.isArray(json)) return json.map((item) => keepFields(item, fields, version))
  const kept: JsonObject = {}
  for (const [name, value] of Object.entries(json as JsonObject)) {
    const field = fields[name]
    if (field === undefined || !includesVersion(field.versions, version)) continue
    kept[name] = 'shape' in field.type ? keepFields(value, field.type.shape.fields, version) : value
  }
  return kept
}
