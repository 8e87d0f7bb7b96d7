/** What the registry needs from Avro, JSON Schema and Protobuf. Everything here is pure and synchronous. */
import type { SchemaFormat, SchemaSource } from '@samsa/serde'

/** The deepest nesting of a schema, counting the schemas that it references. */
export const SCHEMA_DEPTH_MAX = 200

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

/** A schema is malformed, or refers to something that is not among its references. The message says where. */
export class InvalidSchemaError extends Error {
  override readonly name = 'InvalidSchemaError'
}

/** A schema or a comparison needs more work than one request may use. */
export class SchemaTooComplexError extends Error {
  override readonly name = 'SchemaTooComplexError'
}

/** Bounds the work on one request, because unions and references can make it exponential in a schema's size. */
export class StepBudget {
  readonly #stepsMax: number
  #steps = 0

  /** A step is about a microsecond of work, such as visiting one node of a schema. */
  constructor(stepsMax: number = 5_000_000) {
    this.#stepsMax = stepsMax
  }

  spend(steps: number = 1): void {
    this.#steps += steps
    if (this.#steps <= this.#stepsMax) return
    throw new SchemaTooComplexError(
      `the schema needs more than ${this.#stepsMax} steps to check. Split it, or use fewer nested unions.`,
    )
  }
}
