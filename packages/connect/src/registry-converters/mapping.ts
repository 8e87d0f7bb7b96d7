import type { SchemaSource } from '@samsa/serde'
import type { Schema, TypedValue, Value } from '../api/index.ts'

/** Maps Connect's data model to one of the formats of a schema registry. */
export interface Mapping {
  /** Returns the schema to register. */
  describe(schema: Schema): { readonly text: string; readonly recordName: string | undefined }
  /** Returns the schema to use if the registry refuses that of `describe`. */
  describeFallback?(schema: Schema): string | undefined
  /** With `use.latest.version` or `use.schema.id`, the source is not the one that `describe` returned. */
  createWriter(source: SchemaSource, schema: Schema | undefined): (value: Value) => Uint8Array
  createReader(source: SchemaSource): (payload: Buffer) => TypedValue
}
