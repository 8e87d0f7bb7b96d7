// Maps between Connect and JSON Schema as Confluent's converter does.
import { isUtf8 } from 'node:buffer'
import { JsonNumber, type JsonObject, stringifyJson, translateErrors } from '@samsa/serde'
import { JsonSchema } from '@samsa/serde/json-schema'
import {
  DataError,
  type Field,
  getField,
  isStruct,
  logicalTypes,
  type Schema,
} from '../api/index.ts'
import {
  compileJsonWriter,
  type JsonWriterOptions,
  writeSchemaless,
} from '../converters/json-writer.ts'
import { entriesOf, failMismatch } from '../converters/values.ts'
import { ENUM, hasEntryObjects, mapJsonSchema, NAMESPACE, ONE_OF } from './json-schema-types.ts'
import { ValueReader, type ValueReaderOptions } from './json-schema-values.ts'
import type { Mapping } from './mapping.ts'
import { listSymbols } from './names.ts'

export interface JsonSchemaOptions extends ValueReaderOptions {
  readonly decimalFormat: 'BASE64' | 'NUMERIC'
  readonly allowsAdditionalProperties: boolean
  readonly validates: boolean
}

export function createJsonSchemaMapping(options: JsonSchemaOptions): Mapping {
  const writing = { ...options, override: overrideWriter }
  return {
    describe: (schema) => ({
      text: stringifyJson(toJsonSchema(schema, options, writing)),
      recordName: schema.name,
    }),
    createWriter(source, schema) {
      const compiled = new JsonSchema(source)
      const write = schema === undefined ? writeSchemaless : compileJsonWriter(schema, writing)
      return (value) => {
        const text = write(value)
        if (options.validates) compiled.validate(text)
        return Buffer.from(text)
      }
    },
    createReader(source) {
      const compiled = new JsonSchema(source)
      const mapped = translateErrors('schema', 'The JSON schema has no Connect schema', () =>
        mapJsonSchema(source),
      )
      const reader = new ValueReader(mapped, options)
      return (payload) => {
        if (!isUtf8(payload)) throw new DataError('Invalid JSON: it is not UTF-8.')
        const text = payload.toString()
        if (options.validates) compiled.validate(text)
        return { value: reader.read(text), schema: mapped.schema }
      }
    },
  }
}

const overrideWriter: NonNullable<JsonWriterOptions['override']> = (schema, compile) => {
  if (schema.type === 'map' && hasEntryObjects(schema)) {
    const [writeKey, writeItem] = [compile(schema.keys, 'key'), compile(schema.values, 'value')]
    return (value) => {
      const entries = entriesOf(value ?? null) ?? failMismatch(schema, '', value)
      return `[${entries.map(([key, item]) => `{"key":${writeKey(key)},"value":${writeItem(item)}}`).join(',')}]`
    }
  }
  if (schema.type !== 'struct' || schema.name !== ONE_OF) return undefined
  const choices = schema.fields.map((field) => ({
    name: field.name,
    write: compile(field.schema, field.name),
  }))
  return (value) => {
    if (!isStruct(value)) return failMismatch(schema, '', value)
    const [chosen, other] = choices.filter(({ name }) => (getField(value, name) ?? null) !== null)
    if (other !== undefined)
      throw new DataError(
        `A oneOf holds one value, so field ${other.name} cannot be written beside ${chosen!.name}.`,
      )
    return chosen?.write(value[chosen.name]) ?? 'null'
  }
}

function toJsonSchema(
  root: Schema,
  options: JsonSchemaOptions,
  writing: JsonWriterOptions,
): JsonObject {
  const open = new Set<Schema>()
  const writeProperties = (fields: readonly Field[]): JsonObject =>
    Object.fromEntries(
      fields.map(({ name, schema }, index) => [name, { ...write(schema), 'connect.index': index }]),
    )
  const writeShape = (schema: Schema): JsonObject => {
    const { type } = schema
    if (type === 'array') return { type, items: write(schema.items) }
    if (type === 'struct') {
      const additionalProperties = options.allowsAdditionalProperties ? undefined : false
      return { type: 'object', additionalProperties, properties: writeProperties(schema.fields) }
    }
    if (type === 'map') {
      if (!hasEntryObjects(schema))
        return { type: 'object', 'connect.type': type, additionalProperties: write(schema.values) }
      const properties = writeProperties([
        { name: 'key', schema: schema.keys },
        { name: 'value', schema: schema.values },
      ])
      return { type: 'array', 'connect.type': type, items: { type: 'object', properties } }
    }
    const symbols = listSymbols(schema.parameters, ENUM).map(([symbol]) => symbol)
    if (type === 'string' || type === 'boolean')
      return symbols.length > 0 ? { enum: symbols } : { type }
    if (type !== 'bytes')
      return { type: type.startsWith('int') ? 'integer' : 'number', 'connect.type': type }
    const isNumeric = schema.name === logicalTypes.decimal && options.decimalFormat === 'NUMERIC'
    return { type: isNumeric ? 'number' : 'string', 'connect.type': type }
  }
  const write = (schema: Schema): JsonObject => {
    if (open.has(schema))
      throw new DataError(`Schema ${schema.name} contains itself. Set use.latest.version=true.`)
    const nulls = schema.isOptional ? [{ type: 'null' }] : []
    if (schema.type === 'struct' && schema.name === ONE_OF) {
      const branches = schema.fields.map((field, index) => ({
        ...write({ ...field.schema, isOptional: false }),
        'connect.index': index,
      }))
      return { oneOf: [...nulls, ...branches] }
    }
    open.add(schema)
    const parameters = Object.entries(schema.parameters ?? {}).filter(
      ([key]) => !key.startsWith(NAMESPACE),
    )
    const hasDefault = (schema.defaultValue ?? null) !== null
    const json = {
      ...writeShape(schema),
      title: schema.name,
      description: schema.doc,
      default: hasDefault
        ? new JsonNumber(compileJsonWriter(schema, writing)(schema.defaultValue))
        : undefined,
      'connect.version': schema.version,
      'connect.parameters': parameters.length === 0 ? undefined : Object.fromEntries(parameters),
    }
    open.delete(schema)
    return schema.isOptional ? { oneOf: [...nulls, json] } : json
  }
  return write(root)
}
