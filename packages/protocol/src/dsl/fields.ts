import { parseVersions } from './versions.ts'
import type { Field, FieldDefault, Fields, FieldType, ScalarType, Shape } from './types.ts'

/** Options of a schema field. Version numbers refer to the message version. */
export interface FieldOptions {
  /** Description of the field in a sentence or two; becomes the comment in the generated code. */
  readonly about: string
  /** First message version that has this field. Defaults to 0. */
  readonly since?: number
  /** Last message version that has this field. By default there is no limit. */
  readonly until?: number
  /** Versions in which the field may be null, such as '3+'. */
  readonly nullable?: string
  /** Tag number, if this is a tagged field (KIP-482). */
  readonly tag?: number
  /** If true, the value is dropped when encoding a version that lacks the field. Otherwise the encoder throws. */
  readonly ignorable?: boolean
  readonly default?: FieldDefault
}

export interface StructOptions extends FieldOptions {
  /** The generated type name for one element. Defaults to the singular of the field name. */
  readonly item?: string
}

export interface BytesOptions extends FieldOptions {
  /** Decode the field as a view of the message buffer instead of a copy. */
  readonly view?: true
}

export interface StringOptions extends FieldOptions {
  /** Never use the compact encoding, even in flexible versions. */
  readonly plain?: true
}

function field(type: FieldType, options: BytesOptions & StringOptions): Field {
  return {
    type,
    about: options.about,
    versions: { min: options.since ?? 0, max: options.until ?? Number.POSITIVE_INFINITY },
    nullable: options.nullable === undefined ? null : parseVersions(options.nullable),
    tag: options.tag ?? null,
    ignorable: options.ignorable ?? false,
    default: options.default,
    view: options.view ?? false,
    plain: options.plain ?? false,
  }
}

function scalar(type: ScalarType, options: FieldOptions): Field {
  return field({ kind: 'scalar', scalar: type }, options)
}

export const bool = (options: FieldOptions): Field => scalar('bool', options)
export const int8 = (options: FieldOptions): Field => scalar('int8', options)
export const int16 = (options: FieldOptions): Field => scalar('int16', options)
export const uint16 = (options: FieldOptions): Field => scalar('uint16', options)
export const int32 = (options: FieldOptions): Field => scalar('int32', options)
export const uint32 = (options: FieldOptions): Field => scalar('uint32', options)
/** An int64 read as a number, limited to ±(2^53−1). */
export const int64 = (options: FieldOptions): Field => scalar('int64', options)
/** An int64 that uses the full 64-bit range, read as a bigint. */
export const int64Wide = (options: FieldOptions): Field => scalar('int64Wide', options)
export const float64 = (options: FieldOptions): Field => scalar('float64', options)
export const uuid = (options: FieldOptions): Field => scalar('uuid', options)
export const records = (options: FieldOptions): Field => scalar('records', options)
export const string = (options: StringOptions): Field => scalar('string', options)
export const bytes = (options: BytesOptions): Field => scalar('bytes', options)

/** Declares a message field that is an array of scalars. */
export const array = (element: ScalarType, options: FieldOptions): Field =>
  field({ kind: 'scalars', scalar: element }, options)

/** A structure shared by several fields of one message. Its type name is the message name followed by `name`. */
export const shape = (name: string, fields: Fields): Shape => ({ kind: 'shape', name, fields })

function isShape(of: Fields | Shape): of is Shape {
  return of.kind === 'shape'
}

function shapeOf(of: Fields | Shape): Shape {
  return isShape(of) ? of : { kind: 'shape', name: null, fields: of }
}

export const struct = (options: StructOptions, of: Fields | Shape): Field =>
  field({ kind: 'struct', shape: shapeOf(of), item: options.item ?? null }, options)

export const structs = (options: StructOptions, of: Fields | Shape): Field =>
  field({ kind: 'structs', shape: shapeOf(of), item: options.item ?? null }, options)
