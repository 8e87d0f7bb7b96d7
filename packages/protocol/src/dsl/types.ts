import type { ListenerKind } from '../api.ts'

/** An inclusive range of versions; `max` is infinite for "3+". */
export interface VersionRange {
  readonly min: number
  readonly max: number
}

/** The protocol's primitive types. `int64Wide` is an int64 that is read as a bigint. */
export type ScalarType =
  | 'bool'
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'uint32'
  | 'int64'
  | 'int64Wide'
  | 'float64'
  | 'string'
  | 'bytes'
  | 'uuid'
  | 'records'

/** Value of a field that is omitted or absent from the version; a bigint for int64Wide. */
export type FieldDefault = number | bigint | boolean | string | null

/** Fields by name, in wire order. */
export type Fields = Readonly<Record<string, Field>>

/** A structure type. A named one can be shared by several fields of its message. */
export interface Shape {
  readonly kind: 'shape'
  readonly name: string | null
  readonly fields: Fields
}

export type FieldType =
  | { readonly kind: 'scalar'; readonly scalar: ScalarType }
  | { readonly kind: 'struct'; readonly shape: Shape; readonly item: string | null }
  | { readonly kind: 'scalars'; readonly scalar: ScalarType }
  | { readonly kind: 'structs'; readonly shape: Shape; readonly item: string | null }

export interface Field {
  readonly type: FieldType
  /** Description of the field, for readers who do not know Kafka's sources. */
  readonly about: string
  /** The message versions that have the field. */
  readonly versions: VersionRange
  /** Versions in which the field may be null; null if it is never nullable. */
  readonly nullable: VersionRange | null
  /** Tag number of a tagged field; null for an ordinary field. */
  readonly tag: number | null
  /** Whether the value may be silently dropped when encoding a version that lacks the field. */
  readonly ignorable: boolean
  /**
   * The field's default value. If undefined, the type's default applies: 0, false, '', empty, the zero UUID or a
   * structure of defaults.
   */
  readonly default: FieldDefault | undefined
  /** Whether a `bytes` field is decoded as a view of the message buffer instead of a copy. */
  readonly view: boolean
  /**
   * Whether the field never uses the compact encoding, even in flexible versions (like the client ID in the request
   * header).
   */
  readonly plain: boolean
}

/** Schema of a request, response, header, stored record or file content. */
export interface MessageSchema {
  /** Kafka's message name, such as `FetchRequest` or `TopicRecord`. */
  readonly name: string
  readonly versions: VersionRange
  readonly flexible: VersionRange | null
  readonly fields: Fields
}

export interface ApiSchema {
  readonly key: number
  readonly name: string
  readonly versions: VersionRange
  readonly versionMaxStable: number
  readonly flexible: VersionRange | null
  readonly listeners: readonly ListenerKind[]
  /** Whether the response header lacks tagged fields even in flexible versions. True only for ApiVersions. */
  readonly responseHeaderPlain: boolean
  readonly request: MessageSchema
  readonly response: MessageSchema
}

/**
 * The component that a stored record type belongs to. It is also the name of the directory with the type's schema
 * file.
 */
export type RecordOrigin =
  | 'metadata'
  | 'group-coordinator'
  | 'transaction'
  | 'share'
  | 'remote-log'
  | 'storage'
  | 'raft'
  | 'clients'

export interface StoredSchema {
  readonly origin: RecordOrigin
  /** Record type id within its log; null if it has none. */
  readonly type: number | null
  readonly message: MessageSchema
}
