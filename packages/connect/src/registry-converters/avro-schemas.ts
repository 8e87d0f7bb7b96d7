// Maps schemas between Connect and Avro as Confluent's converter does.
import { toBuffer } from '@samsa/base'
import {
  type Json,
  JsonNumber,
  type JsonObject,
  stringifyJson,
  translateErrors,
} from '@samsa/serde'
import {
  type AvroType,
  branchNameOf,
  type Field as AvroField,
  isNamed,
  type JsonNode,
  logicalTypeOf,
  readAvroDefault,
  toPlainJson,
  type UnionType,
} from '@samsa/serde/avro-schema'
import {
  DataError,
  Decimal,
  type Field,
  getField,
  isStruct,
  logicalTypes,
  type Schema,
  type StructSchema,
  type Value,
} from '../api/index.ts'
import { readParameters, textOf } from '../converters/json-reader.ts'
import {
  avroLogicalTypeOf,
  CONNECT_LOGICAL_TYPES,
  LOGICAL_TYPE_PARAMETER,
} from '../converters/logical-types.ts'
import { formatNumber } from '../converters/value-text.ts'
import { encodeDecimal, entriesOf, isList, isValidScale, scaleOf } from '../converters/values.ts'
import { AVRO_UNION, isMapEntry, readAvroValue } from './avro-values.ts'
import {
  chooseTypeName,
  listChildren,
  requireDistinctScrubbedNames,
  listSymbols,
  PRECISION,
  scrubFullName,
  scrubName,
  simpleNameOf,
} from './names.ts'

export interface AvroMappingOptions {
  /** `connect.meta.data`: whether attributes such as `connect.name` are written. */
  readonly hasMetadata: boolean
  /** `enhanced.avro.schema.support`: whether enums stay enums, and union fields have full names. */
  readonly isEnhanced: boolean
  /** `scrub.invalid.names`: whether characters that Avro does not allow in names are replaced. */
  readonly scrubsNames: boolean
}

const NAMESPACE = 'io.confluent.connect.avro'
const DEFAULT_NAME = `${NAMESPACE}.ConnectDefault`
const ENUM = `${NAMESPACE}.Enum`
const RECORD_DOC = `${NAMESPACE}.record.doc`
const FIELD_DOC = `${NAMESPACE}.field.doc.`
const FIELD_DEFAULT = `${NAMESPACE}.field.default`
const FIXED_SIZE = 'connect.fixed.size'
const DEFAULT_PRECISION = 64

const AVRO_TYPES = {
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'string',
  bytes: 'bytes',
} as const

/** Returns the text of the Avro schema for a Connect schema. */
export function toAvroSchema(schema: Schema, options: AvroMappingOptions): string {
  return stringifyJson(new AvroSchemaWriter(options).write(schema, ''))
}

class AvroSchemaWriter {
  readonly #options: AvroMappingOptions
  readonly #defined = new Map<string, readonly Field[]>()
  readonly #generatedNames = new Map<unknown, string>()

  constructor(options: AvroMappingOptions) {
    this.#options = options
  }

  write(schema: Schema, namespace: string): Json {
    if (schema.type === 'struct' && schema.name === AVRO_UNION) {
      // A union can have only one string, so further ones must stay the enums that they were.
      const keepsEnum =
        this.#options.isEnhanced ||
        schema.fields.filter((field) => field.schema.type === 'string').length > 1
      const branches = schema.fields.map((field) =>
        this.#writeRequired(field.schema, namespace, keepsEnum),
      )
      return schema.isOptional ? ['null', ...branches] : branches
    }
    const type = this.#writeRequired(schema, namespace, this.#options.isEnhanced)
    if (!schema.isOptional) return type
    // Avro requires a field's default to match its union's first branch, so null comes last if there is a default.
    return (schema.defaultValue ?? null) === null ? ['null', type] : [type, 'null']
  }

  #writeRequired(schema: Schema, namespace: string, keepsEnum: boolean): Json {
    const shape = this.#writeShape(schema, namespace, keepsEnum)
    if (typeof shape === 'string') return shape
    const logicalType = avroLogicalTypeOf(schema)
    const parameters = Object.entries(schema.parameters ?? {}).filter(
      ([key, value]) => key !== LOGICAL_TYPE_PARAMETER || value !== logicalType,
    )
    const kept = parameters.filter(([key]) => key !== FIELD_DEFAULT)
    const hasDefault = (schema.defaultValue ?? null) !== null && kept.length === parameters.length
    const metadata = {
      'connect.doc': schema.doc,
      'connect.version': schema.version,
      'connect.parameters': kept.length === 0 ? undefined : Object.fromEntries(kept),
      'connect.default': hasDefault ? this.#writeDefault(schema, schema.defaultValue) : undefined,
      'connect.name': schema.name,
      'connect.type': schema.type === 'int8' || schema.type === 'int16' ? schema.type : undefined,
    }
    const json = {
      ...shape,
      ...(schema.name === logicalTypes.decimal && {
        scale: scaleOf(schema),
        precision: choosePrecision(schema),
      }),
      ...(this.#options.hasMetadata && metadata),
      logicalType,
    }
    return Object.values(json).filter((each) => each !== undefined).length > 1
      ? json
      : shape['type']!
  }

  #writeShape(schema: Schema, outer: string, keepsEnum: boolean): JsonObject | string {
    const { parameters = {} } = schema
    if (schema.type === 'array') return { type: 'array', items: this.write(schema.items, outer) }
    if (schema.type === 'struct')
      return this.#define(schema, this.#nameOf(schema), outer, (namespace) => ({
        doc: parameters[RECORD_DOC],
        fields: this.#writeFields(schema.fields, namespace, parameters),
      }))
    if (schema.type === 'map') {
      const { keys, values } = schema
      if (keys.type === 'string' && !keys.isOptional)
        return { type: 'map', values: this.write(values, outer) }
      const entryName = `${NAMESPACE}.MapEntry`
      const items = this.#define(schema, schema.name ?? entryName, outer, (namespace, name) => ({
        fields: this.#writeFields(listChildren(schema), namespace, {}),
        'connect.internal.type': name === entryName ? undefined : 'MapEntry',
      }))
      return { type: 'array', items }
    }
    if (schema.type === 'string' && keepsEnum && parameters[ENUM] !== undefined)
      return this.#define(schema, parameters[ENUM], outer, () => ({
        symbols: listSymbols(parameters, ENUM).map(([symbol]) => symbol),
        default: parameters[`${NAMESPACE}.enum.default.${simpleNameOf(parameters[ENUM]!)}`],
      }))
    // Decimals are always written as Avro `bytes`. A `fixed` type is defined only once for each name, and all Connect
    // decimals have the same schema name, so decimals with different scales would get the same definition.
    if (parameters[FIXED_SIZE] !== undefined && schema.name !== logicalTypes.decimal)
      return this.#define(schema, this.#nameOf(schema), outer, () => ({
        size: Number(parameters[FIXED_SIZE]),
      }))
    return { type: AVRO_TYPES[schema.type] }
  }

  #nameOf(schema: Schema): string {
    const identity = schema.type === 'struct' ? schema.fields : schema
    const count = this.#generatedNames.size
    const name = schema.name ?? this.#generatedNames.get(identity)
    if (name !== undefined) return name
    const generated = DEFAULT_NAME + (count === 0 ? '' : count + 1)
    this.#generatedNames.set(identity, generated)
    return generated
  }

  /** Writes an Avro record, enum or fixed type in full at its first use, and refers to it by name after that. */
  #define(
    schema: Schema,
    given: string,
    outer: string,
    writeBody: (namespace: string, fullName: string) => JsonObject,
  ): JsonObject | string {
    const fields = listChildren(schema)
    const wanted = this.#options.scrubsNames ? scrubFullName(given) : given
    const fullName = chooseTypeName(wanted, fields, (each) => this.#defined.get(each))
    const name = requireValidName(simpleNameOf(fullName))
    const namespace = fullName.slice(0, -name.length - 1)
    if (this.#defined.has(fullName)) return namespace === outer ? name : fullName
    this.#defined.set(fullName, fields)
    return {
      type: schema.type === 'string' ? 'enum' : schema.type === 'bytes' ? 'fixed' : 'record',
      name,
      namespace: namespace === outer ? undefined : namespace,
      ...writeBody(namespace, fullName),
    }
  }

  #writeFields(
    fields: readonly Field[],
    namespace: string,
    parameters: Record<string, string>,
  ): Json {
    if (this.#options.scrubsNames) requireDistinctScrubbedNames(fields)
    return fields.map(({ name, schema }) => ({
      name: this.#fieldName(name),
      type: this.write(schema, namespace),
      doc: parameters[FIELD_DOC + name],
      default:
        this.#writeDefault(schema, schema.defaultValue) ?? (schema.isOptional ? null : undefined),
    }))
  }

  #fieldName(name: string): string {
    return requireValidName(this.#options.scrubsNames ? scrubName(name) : name)
  }

  #writeDefault(schema: Schema, value: Value | undefined): Json {
    if (value === null || value === undefined) return null
    if (value instanceof Decimal)
      return encodeDecimal(value, scaleOf(schema), '').toString('latin1')
    if (value instanceof Uint8Array) return toBuffer(value).toString('latin1')
    if (typeof value === 'number') {
      const text = formatNumber(value, schema)
      return Number.isFinite(value) ? new JsonNumber(text) : text
    }
    if (schema.type === 'array' && isList(value))
      return value.map((item) => this.#writeDefault(schema.items, item))
    if (schema.type === 'struct' && isStruct(value)) return this.#writeStructDefault(schema, value)
    if (schema.type !== 'map') return value as Json
    const entries = (entriesOf(value) ?? []).map(([key, item]) => ({
      key: this.#writeDefault(schema.keys, key),
      value: this.#writeDefault(schema.values, item),
    }))
    if (schema.keys.type !== 'string' || schema.keys.isOptional) return entries
    return Object.fromEntries(entries.map((entry) => [entry.key as string, entry.value]))
  }

  #writeStructDefault(schema: StructSchema, value: Value & object): Json {
    const members = schema.fields.map(({ name, schema: child }): [string, Json] => [
      this.#fieldName(name),
      this.#writeDefault(
        child,
        (isStruct(value) ? getField(value, name) : null) ?? child.defaultValue,
      ),
    ])
    return schema.name === AVRO_UNION ? members[0]![1] : Object.fromEntries(members)
  }
}

/** Returns a precision of at least the decimal's scale, because Avro readers reject or ignore a lower one. */
function choosePrecision(schema: Schema): number {
  const [declared, scale] = [schema.parameters?.[PRECISION], scaleOf(schema)]
  return declared === undefined ? defaultPrecisionOf(scale) : Math.max(Number(declared), scale)
}

function defaultPrecisionOf(scale: number): number {
  return scale > DEFAULT_PRECISION ? scale + DEFAULT_PRECISION : DEFAULT_PRECISION
}

/** Avro 1.11 for Java allows the letters and digits of all scripts in a name, and anything in a namespace. */
function requireValidName(name: string): string {
  if (/^[\p{L}_][\p{L}\p{Nd}_]*$/u.test(name)) return name
  throw new DataError(`'${name}' is not a valid name in Avro. Set scrub.invalid.names=true.`)
}

const CONNECT_TYPES = {
  int: 'int32',
  long: 'int64',
  float: 'float32',
  double: 'float64',
  boolean: 'boolean',
  string: 'string',
  enum: 'string',
  bytes: 'bytes',
  fixed: 'bytes',
} as const

/** Returns the Connect schema for an Avro schema. A record that contains itself becomes a struct that does. */
export function fromAvroSchema(root: AvroType, options: AvroMappingOptions): Schema {
  const fieldsByRecord = new Map<AvroType, Field[]>()
  const readField = ({ name, type, default: json }: AvroField): Field => {
    const schema = read(type, false)
    if (json === undefined || json === null || schema.defaultValue !== undefined)
      return { name, schema }
    const marked = options.hasMetadata
      ? { ...schema.parameters, [FIELD_DEFAULT]: 'true' }
      : schema.parameters
    return { name, schema: addDefault({ ...schema, parameters: marked }, type, json) }
  }
  const readShape = (type: AvroType): Schema => {
    const isOptional = false
    // Avro's null type becomes a string, because Connect has no type for a value that is always null.
    if (type.kind === 'null' || type.kind === 'union') return { type: 'string', isOptional }
    if (type.kind === 'record') {
      const known = fieldsByRecord.get(type)
      const fields = known ?? []
      fieldsByRecord.set(type, fields)
      if (known === undefined)
        for (const field of type.fields.values()) fields.push(readField(field))
      return { type: 'struct', isOptional, fields }
    }
    if (type.kind === 'map')
      return {
        type: 'map',
        isOptional,
        keys: { type: 'string', isOptional },
        values: read(type.element, false),
      }
    if (type.kind === 'array') {
      if (!isMapEntry(type.element))
        return { type: 'array', isOptional, items: read(type.element, false) }
      const [keys, values] = type.element.fields.values().map((field) => read(field.type, false))
      return { type: 'map', isOptional, keys: keys!, values: values! }
    }
    const narrow = type.kind === 'int' ? type.properties.get('connect.type') : undefined
    return {
      type:
        (['int8', 'int16'] as const).find((each) => each === narrow) ?? CONNECT_TYPES[type.kind],
      isOptional,
    }
  }
  const read = (type: AvroType, isOptional: boolean): Schema => {
    if (type.kind !== 'union') {
      const schema = {
        ...readShape(type),
        ...readMetadata(type, options),
        isOptional: isOptional || type.kind === 'null',
      }
      return addDefault(schema, type, type.properties.get('connect.default'))
    }
    const branches = type.branches.filter(({ kind }) => kind !== 'null')
    const hasNull = branches.length < type.branches.length
    if (branches.length === 0) return { type: 'string', isOptional: true }
    if (branches.length === 1) return read(branches[0]!, hasNull)
    const names = nameUnionFields(branches, options.isEnhanced)
    const fields = branches.map((branch, index) => ({
      name: names[index]!,
      schema: read(branch, true),
    }))
    return { type: 'struct', name: AVRO_UNION, isOptional: hasNull, fields }
  }
  return translateErrors('schema', 'The Avro schema has no Connect schema', () => read(root, false))
}

/** Simple names are used only if they tell the branches apart. */
function nameUnionFields(branches: readonly AvroType[], isEnhanced: boolean): string[] {
  const fullNames = branches.map(branchNameOf)
  const simpleNames = new Set(fullNames.map(simpleNameOf))
  return isEnhanced || simpleNames.size < fullNames.length ? fullNames : [...simpleNames]
}

function addDefault(schema: Schema, type: AvroType, json: JsonNode | undefined): Schema {
  if (json === undefined || json === null) return schema
  try {
    return { ...schema, defaultValue: readAvroValue(type, schema, readAvroDefault(type, json)) }
  } catch {
    // An invalid default is dropped: registries hold such Avro schemas, and their records are still readable.
    return schema
  }
}

function readMetadata(
  type: Exclude<AvroType, UnionType>,
  { hasMetadata }: AvroMappingOptions,
): Pick<Schema, 'name' | 'version' | 'doc' | 'parameters'> {
  const properties = toPlainJson(type.properties) as JsonObject
  const { scale = 0, precision, 'connect.version': version } = properties
  const scaleText = textOf(scale) ?? stringifyJson(scale)
  const declared = logicalTypeOf(type)
  const isDecimal = declared === 'decimal' && isValidScale(Number(scaleText))
  // The specification says to read a value of an invalid logical type as its underlying type.
  const logicalType = declared === 'decimal' && !isDecimal ? undefined : declared
  const logical = [...CONNECT_LOGICAL_TYPES].find(([, each]) => each === logicalType)?.[0]
  const parameters: Record<string, string> = {}
  if (logicalType !== undefined && logical === undefined)
    parameters[LOGICAL_TYPE_PARAMETER] = logicalType
  if (isDecimal) parameters['scale'] = scaleText
  if (isDecimal && typeof precision === 'number' && precision !== defaultPrecisionOf(Number(scale)))
    parameters[PRECISION] = String(precision)
  if (type.kind === 'fixed') parameters[FIXED_SIZE] = String(type.size)
  if (type.kind === 'enum') {
    if (type.default !== undefined)
      parameters[`${NAMESPACE}.enum.default.${type.name.simple}`] = type.default
    parameters[ENUM] = type.name.full
    for (const symbol of type.symbols) parameters[`${ENUM}.${symbol}`] = symbol
  }
  if (type.kind === 'record' && hasMetadata) {
    if (type.doc !== undefined) parameters[RECORD_DOC] = type.doc
    for (const { name, doc } of type.fields.values())
      if (doc !== undefined) parameters[FIELD_DOC + name] = doc
  }
  const all = { ...parameters, ...readParameters(properties['connect.parameters']) }
  const ownName =
    isNamed(type) && !type.name.full.startsWith(DEFAULT_NAME) ? type.name.full : undefined
  return {
    name: logical ?? textOf(properties['connect.name']) ?? ownName,
    version: typeof version === 'number' ? version : logical === undefined ? undefined : 1,
    doc: hasMetadata ? textOf(properties['connect.doc']) : undefined,
    parameters: Object.keys(all).length === 0 ? undefined : all,
  }
}
