// The formatting code of converters and transforms that built-in sinks use too.
import type { Schema, Value } from './api/index.ts'
import {
  compileJsonWriter,
  type JsonWriter,
  type JsonWriterOptions,
  writeSchemaless,
} from './converters/json-writer.ts'

export { formatAsJava } from './converters/value-text.ts'
export {
  applyDefault,
  DAY_MS,
  entriesOf,
  failMismatch,
  fitsInteger,
  integerBits,
  isList,
  joinPath,
  scaleOf,
  timeMsOf,
} from './converters/values.ts'
export { compileDateFormat } from './transforms/date-format.ts'

/** Returns a function that writes values as JsonConverter does with `schemas.enable=false`. */
export function createJsonFormatter(
  decimalFormat: JsonWriterOptions['decimalFormat'],
): (value: Value, schema: Schema | undefined) => string {
  const writers = new WeakMap<Schema, JsonWriter>()
  return (value, schema) => {
    if (schema === undefined) return writeSchemaless(value)
    if (!writers.has(schema))
      writers.set(schema, compileJsonWriter(schema, { decimalFormat, replacesNull: false }))
    return writers.get(schema)!(value)
  }
}
