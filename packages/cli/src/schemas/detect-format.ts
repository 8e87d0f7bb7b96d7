import { extname } from 'node:path'
import { isObject, tryParseJson } from '@samsa/base'
import type { SchemaFormat } from '@samsa/serde/text'

/** The formats by their names in options, and by file extension. */
export const FORMATS: ReadonlyMap<string, SchemaFormat> = new Map([
  ['avro', 'AVRO'],
  ['.avsc', 'AVRO'],
  ['jsonschema', 'JSON'],
  ['.json', 'JSON'],
  ['protobuf', 'PROTOBUF'],
  ['.proto', 'PROTOBUF'],
])

/** Avro schemas are often kept in `.json` or `.avro` files, and their named types and unions are not valid in JSON Schema. */
export function detectFormat(path: string, text: string): SchemaFormat | undefined {
  const format = FORMATS.get(extname(path).toLowerCase())
  if (format === 'AVRO' || format === 'PROTOBUF') return format
  // Avro for Java allows comments. Those on lines of their own cannot be inside a string.
  const json = tryParseJson(text.replace(/^[ \t]*\/\/.*/gm, ''))
  const type = isObject(json) ? json['type'] : undefined
  const isAvro = Array.isArray(json) || type === 'record' || type === 'enum' || type === 'fixed'
  return isAvro ? 'AVRO' : format
}
