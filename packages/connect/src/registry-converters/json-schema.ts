// Maps between Connect and JSON Schema as Confluent's converter does.
import {
  getMember,
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
  numberTextOf,
  parseJson,
  stringifyJson,
  translateErrors,
} from '@samsa/serde'
import { JsonSchema } from '@samsa/serde/json-schema'
import {
  DataError,
  type Field,
  getField,
  isStruct,
  logicalTypes,
  type PrimitiveSchema,
  type Schema,
  type Value,
} from '../api/index.ts'
import {
  compileJsonReader,
  type JsonReaderOptions,
  readParameters,
  textOf,
} from '../converters/json-reader.ts'
import {
  compileJsonWriter,
  type JsonWriterOptions,
  writeSchemaless,
} from '../converters/json-writer.ts'
import { entriesOf, failMismatch } from '../converters/values.ts'
import type { Mapping } from './mapping.ts'
import { listSymbols } from './names.ts'

export interface JsonSchemaOptions {
  readonly decimalFormat: 'BASE64' | 'NUMERIC'
  readonly replacesNull: boolean
  readonly allowsAdditionalProperties: boolean
  readonly validates: boolean
}

const NAMESPACE = 'io.confluent.connect.json'
const ONE_OF = `${NAMESPACE}.OneOf`
const ENUM = `${NAMESPACE}.Enum`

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
      const schema = translateErrors('schema', 'The JSON schema has no Connect schema', () =>
        fromJsonSchema(compiled),
      )
      const read = compileJsonReader(schema, { ...options, override: overrideReader })
      return (payload) => {
        const text = payload.toString()
        if (options.validates) compiled.validate(text)
        return {
          value: read(translateErrors('record', 'Invalid JSON', () => parseJson(text))),
          schema,
        }
      }
    },
  }
}

function hasEntryObjects(schema: Schema): boolean {
  return schema.type === 'map' && (schema.keys.type !== 'string' || schema.keys.isOptional)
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
    const chosen = choices.find(({ name }) => (getField(value, name) ?? null) !== null)
    return chosen?.write(value[chosen.name]) ?? 'null'
  }
}

/** Rates how well a JSON value's top level fits a branch of `oneOf` or `anyOf`. Zero means not at all. */
function rateBranch(schema: Schema, json: Json): number {
  if (schema.type === 'struct')
    return isJsonObject(json) &&
      schema.fields.every((field) => field.schema.isOptional || Object.hasOwn(json, field.name))
      ? 1 + schema.fields.filter(({ name }) => Object.hasOwn(json, name)).length
      : 0
  if (schema.type === 'array' || hasEntryObjects(schema)) return Number(isJsonArray(json))
  if (schema.type === 'map') return Number(isJsonObject(json))
  if (schema.type.startsWith('int'))
    return typeof json === 'bigint' || Number.isInteger(json) ? 2 : 0
  if (numberTextOf(json) !== undefined)
    return Number(schema.type.startsWith('float') || schema.name === logicalTypes.decimal)
  return Number(typeof json === (schema.type === 'bytes' ? 'string' : schema.type))
}

const overrideReader: NonNullable<JsonReaderOptions['override']> = (schema, compile) => {
  if (schema.type === 'map' && hasEntryObjects(schema)) {
    const [readKey, readItem] = [compile(schema.keys, 'key'), compile(schema.values, 'value')]
    return (json) =>
      isJsonArray(json) && json.every(isJsonObject)
        ? new Map(json.map((entry) => [readKey(entry['key']), readItem(entry['value'])]))
        : failMismatch(schema, '', json)
  }
  if (schema.type !== 'struct' || schema.name !== ONE_OF) return undefined
  const choices = schema.fields.map((field) => ({
    ...field,
    read: compile(field.schema, field.name),
  }))
  return (json = null) => {
    const ratings = choices.map((choice) => rateBranch(choice.schema, json))
    const best = Math.max(...ratings)
    if (best <= 0) throw new DataError('A value matches no branch of its oneOf or anyOf.')
    const chosen = choices[ratings.indexOf(best)]
    return Object.fromEntries(
      choices.map((each): [string, Value] => [each.name, each === chosen ? each.read(json) : null]),
    )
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

const SCALARS: ReadonlyMap<Json | undefined, readonly PrimitiveSchema['type'][]> = new Map([
  ['integer', ['int64', 'int8', 'int16', 'int32']],
  ['number', ['float64', 'float32', 'int8', 'int16', 'int32', 'int64', 'bytes']],
  ['string', ['string', 'bytes']],
  ['boolean', ['boolean']],
])

/** A schema and the document in which its references are resolved. */
interface Located {
  readonly json: JsonObject
  readonly document: Json
}

function fromJsonSchema({ root, references }: JsonSchema): Schema {
  const fieldsByObject = new Map<Json | undefined, Field[]>()
  const resolve = (json: Json | undefined, document: Json): Located => {
    if (!isJsonObject(json)) throw new Error('a value has no type')
    if (typeof json['$ref'] !== 'string') return { json, document }
    const [name = '', pointer = ''] = json['$ref'].split('#')
    const target = name === '' ? document : references.get(name)
    if (target === undefined) throw new Error(`${name} is not a registered reference`)
    const steps = decodeURIComponent(pointer).split('/').slice(1)
    const found = steps.reduce<Json | undefined>(
      (parent, step) =>
        getMember(parent as JsonObject, step.replaceAll('~1', '/').replaceAll('~0', '~')),
      target,
    )
    return resolve(found, target)
  }
  const readFields = (parts: readonly Located[], identity: Json | undefined): Field[] => {
    const known = fieldsByObject.get(identity)
    if (known !== undefined) return known
    const fields: Field[] = []
    fieldsByObject.set(identity, fields)
    const required = parts.flatMap(({ json }) =>
      isJsonArray(json['required']) ? json['required'] : [],
    )
    const properties = new Map(
      parts.flatMap(({ json, document }) =>
        Object.entries(isJsonObject(json['properties']) ? json['properties'] : {}).map(
          ([name, property]) => [name, { property, document }] as const,
        ),
      ),
    )
    const indexOf = ({ property }: { property: Json | undefined }): number =>
      Number((isJsonObject(property) ? property['connect.index'] : undefined) ?? properties.size)
    for (const [name, each] of [...properties].sort(([, a], [, b]) => indexOf(a) - indexOf(b))) {
      // A property that the JSON schema does not list in `required` becomes an optional field, unless it has a
      // `connect.index`. That keyword shows that the data comes from a Connect converter, which writes every field.
      const mayBeMissing = !required.includes(name) && indexOf(each) === properties.size
      fields.push({ name, schema: read(each.property, each.document, mayBeMissing) })
    }
    return fields
  }
  const read = (given: Json | undefined, outer: Json, isOptional: boolean): Schema => {
    const { json, document } = resolve(given, outer)
    const { type, allOf } = json
    const listed = isJsonArray(type)
      ? type.map((each) => ({ ...json, type: each }))
      : (json['oneOf'] ?? json['anyOf'])
    if (isJsonArray(listed) && (isJsonArray(type) || json['properties'] === undefined))
      return readUnion(listed, isOptional, (branch, flag) => read(branch, document, flag))
    const parts = [
      { json, document },
      ...(isJsonArray(allOf) ? allOf.map((each) => resolve(each, document)) : []),
    ]
    const isStructure =
      json['connect.type'] !== 'map' && parts.some((part) => part.json['properties'] !== undefined)
    if (!isStructure && type === undefined && parts.length > 1)
      return read(parts[1]!.json, parts[1]!.document, isOptional)
    const shape: Schema = isStructure
      ? { type: 'struct', isOptional, fields: readFields(parts, json['properties'] ?? allOf) }
      : readShape(json, isOptional, (child) => read(child, document, false))
    return addMetadata(shape, json)
  }
  return read(root, root, false)
}

function readUnion(
  listed: readonly Json[],
  mayBeMissing: boolean,
  read: (json: Json, isOptional: boolean) => Schema,
): Schema {
  const branches = listed.filter((each) => !isJsonObject(each) || each['type'] !== 'null')
  const isOptional = mayBeMissing || branches.length < listed.length
  if (branches.length === 1) return read(branches[0]!, isOptional)
  const fields = branches.map((each, index) => ({
    name: `${ONE_OF}.field.${index}`,
    schema: read(each, true),
  }))
  return { type: 'struct', name: ONE_OF, isOptional, fields }
}

function readShape(
  json: JsonObject,
  isOptional: boolean,
  read: (json: Json | undefined) => Schema,
): Schema {
  const { type, items, additionalProperties: values, 'connect.type': connectType } = json
  const symbols = json['const'] === undefined ? json['enum'] : [json['const']]
  if (isJsonArray(symbols) && symbols.every((each) => each === null || typeof each === 'string')) {
    const listed = symbols.flatMap((symbol) =>
      symbol === null ? [] : [[`${ENUM}.${symbol}`, symbol]],
    )
    const parameters = { [ENUM]: '', ...(Object.fromEntries(listed) as Record<string, string>) }
    return { type: 'string', isOptional: isOptional || symbols.includes(null), parameters }
  }
  if (type === 'array' && connectType === 'map') {
    const entry = (items as { readonly properties: JsonObject }).properties
    return { type: 'map', isOptional, keys: read(entry['key']), values: read(entry['value']) }
  }
  if (type === 'array') return { type, isOptional, items: read(items) }
  if (type === 'object' && isJsonObject(values))
    return {
      type: 'map',
      isOptional,
      keys: { type: 'string', isOptional: false },
      values: read(values),
    }
  const types = SCALARS.get(type)
  if (types === undefined)
    throw new Error('a value has no type, or is an object without properties')
  return { type: types.find((each) => each === connectType) ?? types[0]!, isOptional }
}

function addMetadata(shape: Schema, json: JsonObject): Schema {
  const { title, description, 'connect.version': version, default: fallback = null } = json
  const schema: Schema = {
    ...shape,
    name: textOf(title),
    version: typeof version === 'number' ? version : undefined,
    doc: textOf(description),
    parameters: shape.parameters ?? readParameters(json['connect.parameters']),
  }
  if (fallback === null) return schema
  try {
    const read = compileJsonReader(schema, { replacesNull: false, override: overrideReader })
    return { ...schema, defaultValue: read(fallback) }
  } catch {
    // An invalid default is dropped, because JSON Schema does not require a default to be valid.
    return schema
  }
}
