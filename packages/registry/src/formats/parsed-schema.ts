/** What the registry needs from Avro, JSON Schema and Protobuf. Everything here is pure and synchronous. */
import type { SchemaFormat, SchemaSource, StepBudget } from '@samsa/serde'
import type { MessageLayout } from '@samsa/serde/protobuf-parser'

export {
  InvalidSchemaError,
  SCHEMA_DEPTH_MAX,
  SchemaTooComplexError,
  StepBudget,
} from '@samsa/serde'

/** Confluent's `compatibilityPolicy`. It affects only JSON Schema. */
export type CompatibilityPolicy = 'STRICT' | 'LENIENT'

/** Parses a schema, or throws `InvalidSchemaError`. Reads no file and nothing from the network. */
export type ParseSchema = (source: SchemaSource, budget: StepBudget) => ParsedSchema

export interface ParsedSchema {
  readonly format: SchemaFormat
  /** The text that Confluent's registry stores and returns for this schema. Parsing it gives the same text again. */
  readonly text: string
  /** Returns the text for `normalize=true`, which is equal for schemas that differ only in order or spelling. */
  normalize(): string
  /** Returns the text for a `format` parameter, such as `serialized` or `resolved`; `text` for an unknown one. */
  render(format: string): string
  /** Lists why this schema cannot read all data of `writer`, which has the same format. */
  compare(writer: ParsedSchema, options: CompareOptions): readonly Incompatibility[]
  /** Lists the changes that `compare` accepts, as Confluent does, although this schema alters or rejects values of `writer`. */
  listWarnings(writer: ParsedSchema, options: CompareOptions): readonly Incompatibility[]
  /** Only Protobuf has a layout. */
  describeLayout?(): MessageLayout
  /** Returns TypeScript declarations for the JSON that `samsa consume` prints. `name` is for a root type without one. */
  toTypeScript(name: string): string
}

export interface CompareOptions {
  readonly policy: CompatibilityPolicy
  /** Whether the reader is the proposed schema (BACKWARD) or the earlier one (FORWARD). Texts and fixes depend on it. */
  readonly isReaderNew: boolean
  readonly budget: StepBudget
}

export interface Incompatibility {
  /** Confluent's `errorType`, such as `READER_FIELD_MISSING_DEFAULT_VALUE`. */
  readonly type: string
  /** The location as Confluent reports it, such as `/fields/1` or `#/properties/price`. */
  readonly path: string
  /** The location as a user names it, such as `Order.items[].price`. */
  readonly field: string
  /** One sentence that says what has changed. */
  readonly description: string
  /**
   * The JSON text of a whole value that the writer's schema allows and that the reader rejects or misreads. Undefined
   * if none was found, as for a rule that is stricter than it needs to be.
   */
  readonly example: string | undefined
  /** One sentence with the smallest change to the proposed schema that removes this incompatibility. */
  readonly fix: string
}
