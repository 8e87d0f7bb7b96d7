/**
 * A record names its message type with message indexes: the position of the message in its file, and in each message
 * around it. Serializers disagree on whether the entry type of a map has a position. Confluent's for Python counts
 * entries, and its serializer for JavaScript does not. So indexes can name two types, and the data must decide.
 */
import type { Json } from '../json.ts'
import { decodeMessage, encodeMessage, type OnMismatch } from '../protobuf/binary.ts'
import { loadFile } from '../protobuf/load.ts'
import { type Message, recordFileOf, type Scope } from '../protobuf/model.ts'
import { readMessage } from '../protobuf/read-json.ts'
import { compileTypes, type MessageType, type MessageValue } from '../protobuf/types.ts'
import { JsonWriter } from '../protobuf/write-json.ts'
import { StepBudget } from '../schema-limits.ts'
import type { SchemaSource } from '../schema-source.ts'
import { SerdeError, translateErrors } from '../serde-error.ts'
import { VarintReader, writeVarints } from '../wire.ts'

export {
  type Element,
  type EnumType,
  type FieldType,
  getElement,
  type MessageType,
  type MessageValue,
} from '../protobuf/types.ts'

/** The first byte of field 1. As a count of message indexes, it would mean four levels of nesting. */
const FIELD_TAG_MIN = 8
/** More than Samsa's registry allows, because another may store larger schemas. */
const STEPS_MAX = 20_000_000

export interface ProtobufSettings {
  /** If this is undefined, records are read with either count, and written with that of the schema's `message` statements. */
  readonly countsMapEntries?: boolean | undefined
  readonly onMismatch?: OnMismatch | undefined
  /** Receives a warning if a record fits both types that its indexes can name. Without this callback, that is an error. */
  readonly onAmbiguity?: ((warning: string) => void) | undefined
}

/** A compiled `.proto` file. */
export class ProtobufSchema {
  /** The full name of the first message type in the `.proto` file, which the record name strategies use. */
  readonly recordName: string
  readonly #settings: ProtobufSettings
  readonly #onMismatch: OnMismatch
  /** The encoded indexes of the file's messages, with outer messages first. */
  readonly #prefixes = new Map<MessageType, Buffer>()
  /** The types that indexes such as `0,1` can name, beginning with the one for which `encode` writes them. */
  readonly #byIndexes = new Map<string, MessageType[]>()

  constructor({ text, references = new Map() }: SchemaSource, settings: ProtobufSettings = {}) {
    this.#settings = settings
    this.#onMismatch = settings.onMismatch ?? (() => {})
    const { file, types } = translateErrors('schema', 'Invalid Protobuf schema', () => {
      const budget = new StepBudget(STEPS_MAX)
      const loaded = loadFile(text, references, budget, { isLenient: true })
      return { file: recordFileOf(loaded.file), types: compileTypes(loaded.symbols, budget) }
    })
    if (file.messages.length === 0)
      throw new SerdeError('schema', 'Invalid Protobuf schema: it has no message.')
    this.recordName = file.messages[0]!.fullName
    const { countsMapEntries } = settings
    for (const counts of countsMapEntries === undefined
      ? [undefined, true, false]
      : [countsMapEntries])
      for (const [message, indexes] of listIndexes(file, counts, [])) {
        const [type, key] = [types.get(message.fullName)!, indexes.join()]
        this.#byIndexes.set(key, [...new Set(this.#byIndexes.get(key)).add(type)])
        if (!this.#prefixes.has(type))
          this.#prefixes.set(type, writeVarints(key === '0' ? [0] : [indexes.length, ...indexes]))
      }
  }

  /** The full names of the file's message types, with outer messages first. */
  get messageNames(): readonly string[] {
    return Array.from(this.#prefixes.keys(), ({ fullName }) => fullName)
  }

  /** Finds a message type in the `.proto` file by its short or full name. Without a name, returns the first. */
  findMessage(name: string = this.recordName): MessageType | undefined {
    const all = [...this.#prefixes.keys()]
    return (
      all.find(({ fullName }) => fullName === name) ??
      all.find(({ fullName }) => `.${fullName}`.endsWith(`.${name}`))
    )
  }

  /** Encodes a message after its message indexes. */
  encode(message: MessageType, value: MessageValue): Buffer {
    const bytes = translateErrors('record', `Invalid ${message.name}`, () =>
      encodeMessage(message, value),
    )
    return Buffer.concat([this.#prefixes.get(message)!, bytes])
  }

  decode(
    payload: Buffer,
    onMismatch: OnMismatch = this.#onMismatch,
  ): { readonly message: MessageType; readonly value: MessageValue } {
    const reader = new VarintReader(payload)
    // @kafkajs/confluent-schema-registry writes no indexes. With one message, a field's tag cannot be taken for them.
    const mayLackIndexes = (payload[0] ?? FIELD_TAG_MIN) >= FIELD_TAG_MIN
    const count = mayLackIndexes && this.#prefixes.size === 1 ? 0 : reader.read()
    let key = count > 0 ? `${reader.read()}` : `${count}`
    for (let level = 1; level < count && this.#byIndexes.has(key); level++)
      key += `,${reader.read()}`
    const types = this.#byIndexes.get(key)
    if (types === undefined) {
      throw new SerdeError(
        'record',
        mayLackIndexes
          ? 'The data does not say which message of its Protobuf schema it is. If @kafkajs/confluent-schema-registry has written it, use @confluentinc/schemaregistry, or a schema with one message.'
          : 'The data names a Protobuf message that its schema lacks.',
      )
    }
    const bytes = payload.subarray(reader.at)
    const message = types.length === 1 ? types[0]! : this.#chooseType(types, bytes)
    const read = (): MessageValue => decodeMessage(message, bytes, onMismatch)
    return { message, value: translateErrors('record', 'Invalid Protobuf data', read) }
  }

  /** Returns a message in Protobuf's JSON mapping. `field` names the message in errors. */
  toJson(
    message: MessageType,
    value: MessageValue,
    field: string = message.fullName,
    onMismatch: OnMismatch = this.#onMismatch,
  ): string {
    return translateErrors('record', `Invalid ${message.name}`, () =>
      new JsonWriter(onMismatch).writeMessage(message, value, field, 0),
    )
  }

  #chooseType(types: readonly MessageType[], bytes: Buffer): MessageType {
    const fitting = types.filter((type) => fits(type, bytes))
    if (fitting.length === 1) return fitting[0]!
    const candidates = fitting.length === 0 ? types : fitting
    const problem = `A record's message indexes can mean ${candidates.map(({ fullName }) => fullName).join(' or ')}, because only some serializers count the entry types of maps.`
    const advice =
      "Set schema.registry.protobuf.count.map.entries to true if the producer counts them, like Confluent's Python client, or to false if not, like its JavaScript client and Samsa."
    const { onAmbiguity } = this.#settings
    if (onAmbiguity === undefined) throw new SerdeError('record', `${problem} ${advice}`)
    onAmbiguity(`${problem} Such records are shown as ${candidates[0]!.name}. ${advice}`)
    return candidates[0]!
  }
}

function listIndexes(
  scope: Scope,
  countsMapEntries: boolean | undefined,
  outer: readonly number[],
): (readonly [Message, readonly number[]])[] {
  const own = scope.messages
    .filter(({ form, isDeclaredEntry }) => form !== 'map' || (countsMapEntries ?? isDeclaredEntry))
    .map((message, index) => [message, [...outer, index]] as const)
    .filter(([{ form }]) => form !== 'map')
  return [
    ...own,
    ...own.flatMap(([message, indexes]) => listIndexes(message, countsMapEntries, indexes)),
  ]
}

function fits(type: MessageType, bytes: Buffer): boolean {
  let mismatches = 0
  try {
    decodeMessage(type, bytes, () => mismatches++)
  } catch {
    return false
  }
  return mismatches === 0
}

/** Reads a message from Protobuf's JSON mapping. `field` names the message in errors. */
export function protobufFromJson(
  message: MessageType,
  json: Json,
  field: string = message.fullName,
): MessageValue {
  return translateErrors('record', `Invalid ${message.name}`, () =>
    readMessage(message, json, field, 0),
  )
}
