/** A parsed Avro schema. All uses of a named type share one object, so a recursive type forms a cycle. */
import type { JsonMembers, JsonNode } from './schema-json.ts'

export const PRIMITIVES = [
  'null',
  'boolean',
  'int',
  'long',
  'float',
  'double',
  'bytes',
  'string',
] as const

export interface Name {
  readonly simple: string
  /** Empty if there is none. */
  readonly namespace: string
  readonly full: string
}

interface Annotated {
  /** The members that Avro's specification does not reserve, such as `logicalType`, in the order of the source. */
  readonly properties: JsonMembers
}

export interface Named extends Annotated {
  readonly name: Name
  readonly doc: string | undefined
  /** By full name. */
  readonly aliases: ReadonlyMap<string, Name>
}

export interface Field extends Annotated {
  readonly name: string
  readonly type: AvroType
  readonly doc: string | undefined
  readonly default: JsonNode | undefined
  readonly order: string
  readonly aliases: readonly string[]
}

export interface RecordType extends Named {
  readonly kind: 'record'
  readonly isError: boolean
  readonly fields: ReadonlyMap<string, Field>
}

export interface EnumType extends Named {
  readonly kind: 'enum'
  readonly symbols: ReadonlySet<string>
  readonly default: string | undefined
}

export interface FixedType extends Named {
  readonly kind: 'fixed'
  readonly size: number
}

export interface PrimitiveType extends Annotated {
  readonly kind: (typeof PRIMITIVES)[number]
}

export interface CollectionType extends Annotated {
  readonly kind: 'array' | 'map'
  readonly element: AvroType
}

export interface UnionType {
  readonly kind: 'union'
  readonly branches: readonly AvroType[]
}

export type NamedType = RecordType | EnumType | FixedType
export type AvroType = NamedType | PrimitiveType | CollectionType | UnionType

export function isNamed(type: AvroType): type is NamedType {
  return type.kind === 'record' || type.kind === 'enum' || type.kind === 'fixed'
}

export function isCollection(type: AvroType): type is CollectionType {
  return type.kind === 'array' || type.kind === 'map'
}

/** Lists the types of a record's fields, of a union's branches or of a collection's elements. */
export function listInnerTypes(type: AvroType): readonly AvroType[] {
  if (type.kind === 'record') return [...type.fields.values()].map((field) => field.type)
  if (type.kind === 'union') return type.branches
  return isCollection(type) ? [type.element] : []
}

/** The name that identifies a type among the branches of a union. */
export function branchNameOf(type: AvroType): string {
  return isNamed(type) ? type.name.full : type.kind
}

/** The member of an array's or a map's schema that holds the type of its elements. */
export function elementKeyOf({ kind }: Pick<CollectionType, 'kind'>): string {
  return kind === 'array' ? 'items' : 'values'
}

/** Whether `samsa consume` prints a union's values inside an object with the name of their branch. */
export function namesBranches({ branches }: UnionType): boolean {
  return branches.length > 2 || branches.filter(({ kind }) => kind !== 'null').length > 1
}

/** The types that each logical type other than `decimal` may annotate. A fixed is followed by its size. */
const LOGICAL_TYPES: ReadonlyMap<JsonNode | undefined, readonly string[]> = new Map([
  ['big-decimal', ['bytes']],
  ['uuid', ['string', 'fixed 16']],
  ['duration', ['fixed 12']],
  ['date', ['int']],
  ['time-millis', ['int']],
  ['time-micros', ['long']],
  ['timestamp-millis', ['long']],
  ['timestamp-micros', ['long']],
  ['timestamp-nanos', ['long']],
  ['local-timestamp-millis', ['long']],
  ['local-timestamp-micros', ['long']],
  ['local-timestamp-nanos', ['long']],
])

/** Returns a type's logical type, unless it is unknown or on the wrong type. A decimal's digits are not checked. */
export function logicalTypeOf(type: AvroType): string | undefined {
  if (type.kind === 'union') return undefined
  const name = type.properties.get('logicalType')
  if (name === 'decimal') return type.kind === 'bytes' || type.kind === 'fixed' ? name : undefined
  const base = type.kind === 'fixed' ? `fixed ${type.size}` : type.kind
  return LOGICAL_TYPES.get(name)?.includes(base) ? (name as string) : undefined
}

const PRINTED_SCALE_MAX = 20_000

/** The number of decimal places if `samsa consume` prints bytes or a fixed as a number. */
export function printedScaleOf(type: AvroType): number | undefined {
  if (type.kind === 'union' || logicalTypeOf(type) !== 'decimal') return undefined
  const { properties } = type
  const written = properties.has('scale') ? properties.get('scale') : 0
  const scale = typeof written === 'bigint' || typeof written === 'number' ? Number(written) : -1
  return Number.isInteger(scale) && scale >= 0 && scale <= PRINTED_SCALE_MAX ? scale : undefined
}

/** A decimal's number of digits, or NaN if it declares no valid one. */
export function precisionOf(type: AvroType): number {
  const precision = type.kind === 'union' ? NaN : Number(type.properties.get('precision'))
  return Number.isInteger(precision) && precision > 0 ? precision : NaN
}

/** Shortens text from a schema for a message. */
export function shorten(text: string, lengthMax: number = 120): string {
  if (text.length <= lengthMax) return text
  return `${text.slice(0, lengthMax / 2)}…${text.slice(-lengthMax / 2)}`
}
