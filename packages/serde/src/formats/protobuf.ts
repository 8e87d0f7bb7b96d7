import protobuf, { type Enum, type Field, type Type } from 'protobufjs'
import protojson from 'protobufjs/ext/protojson.js'
import { isJsonArray, isJsonObject, type Json, JsonNumber } from '../json.ts'
import type { SchemaSource } from '../schema-source.ts'
import { SerdeError, translateErrors } from '../serde-error.ts'
import { VarintReader, writeVarints } from '../wire.ts'
import { KNOWN_FILES } from '../protobuf/known-files.table.ts'

export type { Enum as ProtobufEnum, Field as ProtobufField, Type as ProtobufMessage }

/** These files only declare options or Protobuf's own types, so a registered copy of one is not parsed. */
const FIXED_FILE = /^(google\/protobuf\/|confluent\/meta\.proto$)/

/** The first byte of field 1. As a count of message indexes, it would mean four levels of nesting. */
const FIELD_TAG_MIN = 8

function messagesIn(parent: protobuf.NamespaceBase): Type[] {
  return parent.nestedArray.filter((each) => each instanceof protobuf.Type)
}

/** A compiled `.proto` file. Messages are protobufjs objects whose field names are not converted to camel case. */
export class ProtobufSchema {
  /** The full name of the first message type in the `.proto` file, which the record name strategies use. */
  readonly recordName: string
  readonly #messages: readonly Type[]
  readonly #hasOneMessage: boolean

  /**
   * Compiles a Protobuf schema. The `prepare` callback may modify each message type, including imported ones, before
   * the references between types are resolved.
   */
  constructor(source: SchemaSource, prepare?: (message: Type) => void) {
    this.#messages = translateErrors('schema', 'Invalid Protobuf schema', () =>
      compile(source, prepare),
    )
    this.recordName = this.#messages[0]!.fullName.slice(1)
    this.#hasOneMessage = this.#messages.length === 1 && messagesIn(this.#messages[0]!).length === 0
  }

  /** Finds a message type in the `.proto` file by its short or full name. Without a name, returns the first. */
  findMessage(name?: string): Type | undefined {
    const all = (messages: readonly Type[]): Type[] => [
      ...messages,
      ...messages.flatMap((each) => all(messagesIn(each))),
    ]
    return all(this.#messages).find(
      (each) => name === undefined || each.fullName.endsWith(`.${name}`),
    )
  }

  /** Encodes a Protobuf message, prefixed with Confluent's message indexes. A single 0 means the file's first type. */
  encode(message: Type, value: object): Buffer {
    const indexes: number[] = []
    let outer = message
    for (; outer.parent instanceof protobuf.Type; outer = outer.parent)
      indexes.unshift(messagesIn(outer.parent).indexOf(outer))
    indexes.unshift(this.#messages.indexOf(outer))
    const isFirst = indexes.length === 1 && indexes[0] === 0
    const bytes = translateErrors('record', `Invalid ${message.name}`, () =>
      message.encode(value).finish(),
    )
    return Buffer.concat([writeVarints(isFirst ? [0] : [indexes.length, ...indexes]), bytes])
  }

  decode(payload: Buffer): { readonly message: Type; readonly value: object } {
    const reader = new VarintReader(payload)
    // @kafkajs/confluent-schema-registry writes no indexes. With one message, a field's tag cannot be taken for them.
    const mayLackIndexes = (payload[0] ?? FIELD_TAG_MIN) >= FIELD_TAG_MIN
    const count = mayLackIndexes && this.#hasOneMessage ? 0 : reader.read()
    let found = count === 0 ? this.#messages[0] : undefined
    for (let level = 0; level < count && (level === 0 || found !== undefined); level++)
      found = (found === undefined ? this.#messages : messagesIn(found))[reader.read()]
    const message = found
    if (message === undefined) {
      throw new SerdeError(
        'record',
        mayLackIndexes
          ? 'The data does not say which message of its Protobuf schema it is. If @kafkajs/confluent-schema-registry has written it, use @confluentinc/schemaregistry, or a schema with one message.'
          : 'The data names a Protobuf message that its schema lacks.',
      )
    }
    const read = (): object => message.decode(payload.subarray(reader.at))
    return { message, value: translateErrors('record', 'Invalid Protobuf data', read) }
  }
}

function compile({ text, references }: SchemaSource, prepare?: (message: Type) => void): Type[] {
  const root = new protobuf.Root()
  const loaded = new Set<string>()
  const load = (file: string): void => {
    const { imports = [], weakImports = [] } = protobuf.parse(file, root, { keepCase: true })
    for (const name of [...imports, ...weakImports]) {
      if (loaded.has(name)) continue
      loaded.add(name)
      const common = protobuf.common.get(name)
      const known = KNOWN_FILES.get(name)
      const imported = (FIXED_FILE.test(name) ? known : undefined) ?? references?.get(name) ?? known
      if (common?.nested) root.addJSON(common.nested)
      else if (imported !== undefined) load(imported)
      else throw new Error(`it imports ${name}, which must be registered and listed as a reference`)
    }
  }
  load(text)
  const visit = (parent: protobuf.NamespaceBase): void => {
    for (const each of [...parent.nestedArray]) {
      if (each instanceof protobuf.Namespace) visit(each)
      if (each instanceof protobuf.Type) prepare?.(each)
    }
  }
  visit(root)
  root.resolveAll()
  // Parse the `.proto` file again without its imports, to list only the messages that it declares itself. In the full
  // schema, they are mixed with imported messages of the same Protobuf package.
  const alone = protobuf.parse(text, { keepCase: true })
  const own = messagesIn(alone.package ? alone.root.define(alone.package) : alone.root)
  if (own.length === 0) throw new Error('it has no message')
  return own.map(({ fullName }) => root.lookupType(fullName))
}

/** Replaces Protobuf maps with repeated entry messages. The bytes are equal, and keys keep their type and order. */
export function expandMaps(message: Type): void {
  const fields = [...message.fieldsArray].filter((field) => !field.partOf)
  if (!fields.some((field) => field.map)) return
  for (const field of fields) {
    message.remove(field)
    if (!(field instanceof protobuf.MapField)) {
      message.add(field)
      continue
    }
    const name = `${field.name.replace(/(?:^|_)(.)/g, (_, first: string) => first.toUpperCase())}Entry`
    const entry = new protobuf.Type(name)
    entry
      .add(new protobuf.Field('key', 1, field.keyType))
      .add(new protobuf.Field('value', 2, field.type))
    message.add(entry).add(new protobuf.Field(field.name, field.id, name, 'repeated'))
  }
}

/** Converts bigints to strings, which is how Protobuf's JSON mapping represents 64-bit integers. */
function quoteLongs(json: Json | undefined): unknown {
  if (typeof json === 'bigint') return String(json)
  if (json instanceof JsonNumber) return Number(json.text)
  if (isJsonArray(json)) return json.map(quoteLongs)
  if (!isJsonObject(json)) return json
  return Object.fromEntries(Object.entries(json).map(([key, member]) => [key, quoteLongs(member)]))
}

export function protobufFromJson(message: Type, json: Json): object {
  return translateErrors('record', `Invalid ${message.name}`, () =>
    protojson.fromJson(message, quoteLongs(json)),
  )
}

export function protobufToJson(message: Type, value: object): string {
  return translateErrors('record', `Invalid ${message.name}`, () =>
    protojson.toJsonString(message, value),
  )
}
