import type { SchemaSource } from '@samsa/serde'
import type { Schema, TypedValue, Value } from '../api/index.ts'

/** Maps Connect's data model to one of the formats of a schema registry. */
export interface Mapping {
  /** Converts a Connect schema to the text to register in the schema registry. */
  describe(schema: Schema): { readonly text: string; readonly recordName: string | undefined }
  /** Returns an alternative schema text to try if the registry rejects the preferred one. */
  describeFallback?(schema: Schema): string | undefined
  /** Creates an encoder for a registered schema, which with `use.latest.version` may differ from the record's. */
  createWriter(source: SchemaSource, schema: Schema | undefined): (value: Value) => Uint8Array
  createReader(source: SchemaSource): (payload: Buffer) => TypedValue
}
