// Maps schemas between Connect and Protobuf as Confluent's converter does.
import type { EnumType, FieldType, MessageType } from '@samsa/serde/protobuf'
import { listOptionMembers } from '@samsa/serde/protobuf-parser'
import {
  DataError,
  type Field,
  logicalTypes,
  type PrimitiveSchema,
  type Schema,
  type StructSchema,
} from '../api/index.ts'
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

export interface ProtobufOptions {
  readonly replacesNull: boolean
  readonly scrubsNames: boolean
  readonly isEnhanced: boolean
  /**
   * How a nullable scalar field is represented in Protobuf: with the `optional` label, in a `wrapper` message such as
   * StringValue, or with `none` of these, so that null becomes zero or empty. `auto` adds the `optional` label when
   * writing, but like `none` treats every scalar field as nullable when reading.
   */
  readonly nullables: 'none' | 'auto' | 'optional' | 'wrapper'
  readonly countsMapEntries?: boolean | undefined
  /** The full names of the messages, and the 64-bit integer types, that are read as strings. */
  readonly textTypes?: ReadonlySet<string>
  /** Called if a value is altered, because Connect has no equivalent of its Protobuf type. */
  readonly onInexact?: (field: string, type: string) => void
  /** Called if a record has a value that its own schema does not allow. */
  readonly onMismatch?: (field: string) => void
  /** Called if a double is written to a float that has too few digits for it. */
  readonly onRounded?: (field: string) => void
  /** Called if a value is dropped, because the registered schema has no field for it. */
  readonly onLostField?: (field: string) => void
  /** Called if a null is written to a field that cannot hold one. */
  readonly onLostNull?: (field: string) => void
}

const NAMESPACE = 'io.confluent.connect.protobuf'
const PROTOBUF_UNION = 'io.confluent.connect.protobuf.Union'
const ENUM = `${NAMESPACE}.Enum`
export const TAG: string = `${NAMESPACE}.Tag`
export const TYPE: string = `${NAMESPACE}.Type`
export const DECIMAL_MESSAGE = 'confluent.type.Decimal'

const LOGICAL = [
  {
    name: logicalTypes.decimal,
    type: 'bytes',
    message: DECIMAL_MESSAGE,
    file: 'confluent/type/decimal',
  },
  { name: logicalTypes.date, type: 'int32', message: 'google.type.Date', file: 'google/type/date' },
  {
    name: logicalTypes.time,
    type: 'int32',
    message: 'google.type.TimeOfDay',
    file: 'google/type/timeofday',
  },
  {
    name: logicalTypes.timestamp,
    type: 'int64',
    message: 'google.protobuf.Timestamp',
    file: 'google/protobuf/timestamp',
  },
] as const

const SCALARS = {
  int8: 'int32',
  int16: 'int32',
  int32: 'int32',
  int64: 'int64',
  float32: 'float',
  float64: 'double',
  boolean: 'bool',
  string: 'string',
  bytes: 'bytes',
} as const

function capitalize(name: string): string {
  return name.replace(/(?:^|_)(.)/g, (_, first: string) => first.toUpperCase())
}

export function isWrapper(message: MessageType): boolean {
  return /^google\.protobuf\.(Double|Float|U?Int(32|64)|Bool|String|Bytes)Value$/.test(
    message.fullName,
  )
}

/** Whether a message type holds free-form JSON, which Connect carries as text. */
export function isJsonType(message: MessageType): boolean {
  return /^google\.protobuf\.(Struct|Value|ListValue)$/.test(message.fullName)
}

export function isUnion(schema: Schema): schema is StructSchema & { readonly name: string } {
  return schema.type === 'struct' && schema.name?.startsWith(PROTOBUF_UNION) === true
}

/** A number that has no name in an enum is read as this prefix and the number, as in Java. */
export function unknownSymbolPrefixOf({ name }: EnumType): string {
  return `UNKNOWN_ENUM_VALUE_${name}_`
}

/** The nested and enclosing types that a Protobuf message can refer to by a simple name. */
interface Scope {
  readonly nested: Map<string, string>
  readonly enclosing: ReadonlyMap<string, readonly Field[]>
  readonly nestedFields: Map<string, readonly Field[]>
}

export function toProtobufSchema(schema: Schema, options: ProtobufOptions): string {
  if (schema.type === 'array' || schema.type === 'map')
    throw new DataError(
      'ProtobufConverter cannot write an array or a map alone. Wrap it with HoistField.',
    )
  if (schema.type !== 'struct') {
    const type = SCALARS[schema.type]
    return `syntax = "proto3";\npackage google.protobuf;\n\nmessage ${capitalize(type)}Value {\n  ${type} value = 1;\n}\n`
  }
  return new ProtoWriter(options).writeFile(schema, schema.fields)
}

class ProtoWriter {
  readonly #options: ProtobufOptions
  readonly #imports = new Set<string>()
  #unnamedCount = 0

  constructor(options: ProtobufOptions) {
    this.#options = options
  }

  writeFile(schema: Schema, fields: readonly Field[]): string {
    const fullName = this.#check(schema.name ?? this.#generateName(), scrubFullName)
    const name = simpleNameOf(fullName)
    const message = this.#writeMessage(name, fields, new Map())
    const namespace = name === fullName ? '' : `package ${fullName.slice(0, -name.length - 1)};\n`
    const imports = [...this.#imports].sort().map((file) => `import "${file}.proto";\n`)
    return `syntax = "proto3";\n${namespace}\n${imports.join('')}${imports.length > 0 ? '\n' : ''}${message}\n`
  }

  #generateName(): string {
    return `ConnectDefault${++this.#unnamedCount}`
  }

  #check(given: string, scrub: (name: string) => string = scrubName): string {
    const name = this.#options.scrubsNames ? scrub(given) : given
    const parts = scrub === scrubName ? [name] : name.split('.')
    if (parts.every((part) => /^[A-Za-z_]\w*$/.test(part))) return name
    throw new DataError(
      `'${name}' is not a valid name in Protobuf. Set scrub.invalid.names=true for the converter.`,
    )
  }

  #writeMessage(name: string, fields: readonly Field[], enclosing: Scope['enclosing']): string {
    if (this.#options.scrubsNames) requireDistinctScrubbedNames(fields)
    const scope: Scope = {
      nested: new Map(),
      nestedFields: new Map(),
      enclosing: new Map(enclosing).set(name, fields),
    }
    const tagOf = (field: Field): number | undefined =>
      Number(field.schema.parameters?.[TAG]) || undefined
    const membersOf = (field: Field): readonly Field[] | undefined =>
      isUnion(field.schema) ? field.schema.fields : undefined
    const taken = new Set(fields.flatMap((field) => (membersOf(field) ?? [field]).map(tagOf)))
    let next = 1
    const write = (field: Field, isInOneof: boolean): string => {
      while (taken.has(next)) next++
      return this.#writeField(field, tagOf(field) ?? next++, scope, isInOneof)
    }
    const lines = fields.map((field) => {
      const members = membersOf(field)?.map((member) => write(member, true))
      if (members === undefined) return write(field, false)
      return block(`oneof ${this.#check(simpleNameOf(field.schema.name!))}`, members)
    })
    return block(`message ${name}`, [...lines, ...scope.nested.values()])
  }

  #writeField({ name, schema }: Field, tag: number, scope: Scope, isInOneof: boolean): string {
    const item = schema.type === 'array' ? schema.items : schema
    const isRepeated = schema.type === 'array' || schema.type === 'map'
    if (schema.type === 'array' && (item.type === 'array' || item.type === 'map'))
      throw new DataError(
        `Field ${name} is an array of arrays or maps, which Protobuf does not have.`,
      )
    const { nullables } = this.#options
    // A Protobuf field of a message type can be absent even without the `optional` label.
    const isMessage = item.type === 'struct' || LOGICAL.some((each) => each.name === item.name)
    const hasLabel = nullables === 'optional' || (nullables === 'auto' && !isMessage)
    const isOptional = hasLabel && schema.isOptional && !isInOneof
    const label = isRepeated ? 'repeated ' : isOptional ? 'optional ' : ''
    const params = Object.entries({
      ...((item.type === 'int8' || item.type === 'int16') && { 'connect.type': item.type }),
      ...(item.name === logicalTypes.decimal && {
        precision: item.parameters?.[PRECISION],
        scale: item.parameters?.['scale'],
      }),
    }).flatMap(([key, value]) =>
      value === undefined ? [] : [`{ key: "${key}", value: ${JSON.stringify(value)} }`],
    )
    if (params.length > 0) this.#imports.add('confluent/meta')
    const meta =
      params.length === 0 ? '' : ` [(confluent.field_meta) = { params: [${params.join(', ')}] }]`
    return `${label}${this.#writeType(item, name, scope, isInOneof)} ${this.#check(name)} = ${tag}${meta};`
  }

  #writeType(schema: Schema, fieldName: string, scope: Scope, isInOneof: boolean): string {
    const logical = LOGICAL.find(({ name }) => name === schema.name)
    if (logical !== undefined) {
      this.#imports.add(logical.file)
      return logical.message
    }
    const declare = (name: string, write: () => string): string => {
      if (!scope.nested.has(name)) scope.nested.set(name, write())
      return name
    }
    const nameOf = (): string => this.#check(simpleNameOf(schema.name ?? this.#generateName()))
    if (schema.type === 'map') {
      const name = `${capitalize(nameOf())}Entry`
      return declare(name, () => this.#writeMessage(name, listChildren(schema), scope.enclosing))
    }
    if (schema.type === 'struct') {
      const wanted = nameOf().replace(/.+/, (given) =>
        given === fieldName ? `${given}Message` : given,
      )
      const name = chooseTypeName(
        wanted,
        schema.fields,
        (each) => scope.enclosing.get(each) ?? scope.nestedFields.get(each),
      )
      if (scope.enclosing.has(name)) return name
      scope.nestedFields.set(name, schema.fields)
      return declare(name, () => this.#writeMessage(name, schema.fields, scope.enclosing))
    }
    const symbols = listSymbols(schema.parameters, ENUM)
    if (symbols.length > 0) {
      const name = nameOf()
      const lines = symbols.map(([symbol, number]) => `${this.#check(symbol)} = ${Number(number)};`)
      return declare(name, () => block(`enum ${name}`, lines))
    }
    const given = schema.parameters?.[TYPE] ?? ''
    const type = /^(s|u)?(int|fixed)(32|64)$/.test(given)
      ? given
      : SCALARS[schema.type as PrimitiveSchema['type']]
    if (this.#options.nullables !== 'wrapper' || !schema.isOptional || isInOneof) return type
    this.#imports.add('google/protobuf/wrappers')
    const wrapped = type.replace(/^(uint|fixed)/, 'UInt').replace(/^s(int|fixed)/, 'int')
    return `google.protobuf.${capitalize(wrapped)}Value`
  }
}

function block(head: string, lines: readonly string[]): string {
  return `${head} {\n${lines.map((line) => `${line.replace(/^/gm, '  ')}\n`).join('')}}`
}

export function isMapField({ isRepeated, message }: FieldType): boolean {
  return (
    isRepeated &&
    message?.name.endsWith('Entry') === true &&
    message.fields.map(({ name }) => name).join() === 'key,value'
  )
}

/** An extension has its full name, because its short name may be that of another field. */
export function connectNameOf(field: FieldType): string {
  return field.isExtension ? `.${field.fullName}` : field.name
}

/** Reads the parameters of the option `confluent.field_meta`. */
function paramsOf(field: FieldType): ReadonlyMap<string, string> {
  const params = new Map<string, string>()
  for (const param of listOptionMembers(field.options, '(confluent.field_meta)', 'params')) {
    const { key, value } = Object.fromEntries(param.kind === 'message' ? param.entries : [])
    if (key?.kind === 'string' && value?.kind === 'string')
      params.set(key.bytes.toString(), value.bytes.toString())
  }
  return params
}

function readScalar(field: FieldType, { textTypes }: ProtobufOptions): Schema {
  const isOptional = false
  if (field.kind.endsWith('64') && textTypes?.has(field.kind)) return { type: 'string', isOptional }
  const parameters = /^(s|u|fixed).*\d$/.test(field.kind) ? { [TYPE]: field.kind } : undefined
  if (/^s?(int|fixed)32$/.test(field.kind) && field.kind !== 'fixed32') {
    const narrow = paramsOf(field).get('connect.type')
    return {
      type: narrow === 'int8' || narrow === 'int16' ? narrow : 'int32',
      isOptional,
      parameters,
    }
  }
  const type = Object.entries(SCALARS).find(([, each]) => each === field.kind)?.[0] ?? 'int64'
  return { type: type as PrimitiveSchema['type'], isOptional, parameters }
}

function readLogical(field: FieldType, message: MessageType): Schema | undefined {
  const logical = LOGICAL.find((each) => each.message === message.fullName)
  if (logical === undefined) return undefined
  const { scale = '0', precision } = Object.fromEntries(paramsOf(field))
  const parameters =
    logical.type === 'bytes' ? { scale, ...(precision && { [PRECISION]: precision }) } : undefined
  return { type: logical.type, name: logical.name, version: 1, isOptional: true, parameters }
}

function readEnum(enumeration: EnumType, name: string): Schema {
  const symbols = [...enumeration.numbers].map(([symbol, number]) => [
    `${ENUM}.${symbol}`,
    String(number),
  ])
  const parameters = {
    [ENUM]: enumeration.name,
    ...(Object.fromEntries(symbols) as Record<string, string>),
  }
  return { type: 'string', name: name, isOptional: true, parameters }
}

function nameMap(entry: MessageType): string {
  return entry.name
    .slice(0, -'Entry'.length)
    .replace(/(?<=.)[A-Z]/g, '_$&')
    .toLowerCase()
}

/** Adds a message's fields to its struct, with each oneof as a struct before the others. */
function addFields(
  message: MessageType,
  fields: Field[],
  readField: (field: FieldType) => Schema,
): void {
  const groups = Map.groupBy(message.fields, ({ oneof }) => oneof)
  const plain = groups.get(undefined) ?? []
  for (const [oneof, group] of groups) {
    if (oneof === undefined) continue
    const members = group.map((field) => ({
      name: field.name,
      schema: { ...readField(field), isOptional: true },
    }))
    let name = `${oneof.name}_${fields.length}`
    while (plain.some((field) => field.name === name)) name += '_'
    fields.push({
      name,
      schema: {
        type: 'struct',
        name: `${PROTOBUF_UNION}.${oneof.name}`,
        isOptional: true,
        fields: members,
      },
    })
  }
  for (const field of plain) fields.push({ name: connectNameOf(field), schema: readField(field) })
}

export function fromProtobufSchema(root: MessageType, options: ProtobufOptions): Schema {
  const fieldsByMessage = new Map<MessageType, Field[]>()
  const nameOf = (type: MessageType | EnumType): string =>
    options.isEnhanced ? type.fullName : type.name
  const readMessage = (message: MessageType): Schema => {
    const known = fieldsByMessage.get(message)
    const fields = known ?? []
    fieldsByMessage.set(message, fields)
    if (known === undefined) addFields(message, fields, readField)
    return { type: 'struct', name: nameOf(message), isOptional: false, fields }
  }
  const readItem = (field: FieldType): Schema => {
    const { message, enum: enumeration } = field
    if (enumeration !== undefined) return readEnum(enumeration, nameOf(enumeration))
    if (message === undefined) return readScalar(field, options)
    if (isJsonType(message) || options.textTypes?.has(message.fullName))
      return { type: 'string', isOptional: true }
    const logical = readLogical(field, message)
    if (logical !== undefined) return logical
    const isUnwrapped = options.nullables === 'wrapper' && isWrapper(message)
    return {
      ...(isUnwrapped ? readScalar(message.fields[0]!, options) : readMessage(message)),
      isOptional: true,
    }
  }
  const readField = (field: FieldType): Schema => {
    const tag = { [TAG]: String(field.number) }
    const entry = field.message
    // An entry that contains its own type stays a struct, because only a struct's schema can be recursive.
    if (
      entry &&
      isMapField(field) &&
      !options.textTypes?.has(entry.fullName) &&
      !entry.fields.some((each) => each.message === entry && each.isRepeated)
    ) {
      const [keys, values] = entry.fields.map(readField)
      return {
        type: 'map',
        name: nameMap(entry),
        isOptional: true,
        keys: keys!,
        values: values!,
        parameters: tag,
      }
    }
    const item = readItem(field)
    if (field.isRepeated)
      return {
        type: 'array',
        isOptional: true,
        items: { ...item, isOptional: true },
        parameters: tag,
      }
    const isOptional =
      item.isOptional || ['none', 'auto'].includes(options.nullables) || field.hasPresence
    return { ...item, isOptional, parameters: { ...item.parameters, ...tag } }
  }
  return isWrapper(root) ? readScalar(root.fields[0]!, options) : readMessage(root)
}
