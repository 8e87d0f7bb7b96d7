/** Generates two versions of a schema and values of one, and finds what a reader with the other version loses. */
import { isDeepStrictEqual } from 'node:util'
import { type Json, type JsonObject, parseJson } from '@samsa/serde'
import { protobufFromJson, ProtobufSchema } from '@samsa/serde/protobuf'
import { choose, type Pick } from './protobuf-files.ts'

/** A field is named after its number, so a reader's JSON can be compared with the writer's. */
export interface FieldSpec {
  readonly number: number
  readonly type: string
  /** A label, `map`, or `oneof a`. */
  readonly shape: string
}

export interface FileSpec {
  readonly syntax: string
  readonly messages: Readonly<Record<string, readonly FieldSpec[]>>
}

/** The changes that Confluent documents as compatible, although a reader can lose or misread data. */
export const RULES = {
  removed: 'a field may be removed',
  integers: 'integer types with the same encoding, bool and enums may replace each other',
  bytes: 'string and bytes may replace each other',
  repeated: 'a string, bytes or message field may change between singular and repeated',
} as const

const INTEGER_FAMILIES = [
  ['int32', 'uint32', 'int64', 'uint64', 'bool', 'Color'],
  ['sint32', 'sint64'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
]
const SCALAR_TYPES = [...INTEGER_FAMILIES.flat(), 'string', 'bytes', 'float', 'double']
const MESSAGE_NAMES = ['Root', 'Branch', 'Leaf']

function generateField(pick: Pick, syntax: string, message: string, number: number): FieldSpec {
  const deeper = MESSAGE_NAMES.slice(MESSAGE_NAMES.indexOf(message) + 1)
  const type = choose(pick, deeper.length > 0 && pick(3) === 0 ? deeper : SCALAR_TYPES)
  return {
    number,
    type,
    shape: choose(pick, [
      'optional',
      'repeated',
      'map',
      'oneof a',
      'oneof b',
      syntax === 'proto2' ? 'required' : '',
    ]),
  }
}

export function generateVersions(pick: Pick): [FileSpec, FileSpec] {
  const syntax = choose(pick, ['proto3', 'proto2'])
  const before = Object.fromEntries(
    MESSAGE_NAMES.map((name) => [
      name,
      [1, 2, 3, 4].map((number) => generateField(pick, syntax, name, number)),
    ]),
  )
  const after = { ...before }
  for (let edits = 1 + pick(2); edits > 0; edits--) {
    const name = choose(pick, ['Root', ...MESSAGE_NAMES])
    const fresh = generateField(pick, syntax, name, 1 + pick(5))
    const old = after[name]!.find(({ number }) => number === fresh.number) ?? fresh
    const relative = choose(
      pick,
      [...INTEGER_FAMILIES, ['string', 'bytes']].find((family) => family.includes(old.type)) ?? [
        fresh.type,
      ],
    )
    const replacement = choose(pick, [
      [],
      [{ ...old, type: fresh.type }],
      [{ ...old, type: relative }],
      [{ ...old, shape: fresh.shape }],
      [{ ...old, shape: fresh.shape }],
    ])
    after[name] = [...after[name]!.filter((field) => field !== old), ...replacement]
  }
  return [
    { syntax, messages: before },
    { syntax, messages: after },
  ]
}

export function writeSpec({ syntax, messages }: FileSpec): string {
  const writeField = ({ number, type, shape }: FieldSpec): string => {
    const field = `${shape === 'map' ? `map<string, ${type}>` : type} f${number} = ${number};`
    return shape === 'map' || shape.startsWith('oneof') ? field : `${shape} ${field}`
  }
  const bodies = Object.entries(messages).map(([name, fields]) => {
    const parts = [...Map.groupBy(fields, ({ shape }) => shape)].map(([shape, members]) => {
      const text = members.map(writeField).join(' ')
      return shape.startsWith('oneof') ? `${shape} { ${text} }` : text
    })
    return `message ${name} { ${parts.join(' ')} }`
  })
  return `syntax = "${syntax}";\n${bodies.join('\n')}\nenum Color { RED = 0; BLUE = 1; }`
}

/** No scalar has its default value, because JSON shows a default only for a field with presence. */
function generateScalar(pick: Pick, type: string): Json {
  if (type === 'Color') return 'BLUE'
  if (type === 'bool') return true
  if (type === 'string' || type === 'bytes') return choose(pick, ['YWJj', '//79'])
  if (type === 'float' || type === 'double') return 1.5
  const sign = /^[uf]/.test(type) || pick(2) === 0 ? 1 : -1
  return type.endsWith('64')
    ? String(sign * choose(pick, [1, 2 ** 40]))
    : sign * choose(pick, [1, 2 ** 30])
}

export function generateValue(pick: Pick, spec: FileSpec, type: string = 'Root'): Json {
  const fields = spec.messages[type]
  if (fields === undefined) return generateScalar(pick, type)
  const value: Record<string, Json> = {}
  const setOneofs = new Set<string>()
  for (const { number, type: member, shape } of fields) {
    if ((shape !== 'required' && pick(4) === 0) || setOneofs.has(shape)) continue
    if (shape.startsWith('oneof')) setOneofs.add(shape)
    const element = generateValue(pick, spec, member)
    if (shape === 'repeated') value[`f${number}`] = [generateValue(pick, spec, member), element]
    else value[`f${number}`] = shape === 'map' ? { key: element } : element
  }
  return value
}

/** Returns a function that writes a value with one schema and reads it with another, or returns the reader's error. */
export function connect(
  writerText: string,
  readerText: string,
  messageName?: string,
): (value: Json) => Json | Error {
  const compile = (text: string) => new ProtobufSchema({ format: 'PROTOBUF', text })
  const [writer, reader] = [compile(writerText), compile(readerText)]
  const type = writer.findMessage(messageName)!
  return (value) => {
    const bytes = writer.encode(type, protobufFromJson(type, value))
    try {
      const read = reader.decode(bytes)
      return parseJson(reader.toJson(read.message, read.value), Number)
    } catch (error) {
      return error as Error
    }
  }
}

/** Lists, for each difference between a written and a read value, the rule that allows it, or else the field. */
export function explainLosses(
  writer: FileSpec,
  reader: FileSpec,
  written: Json,
  read: Json,
  type: string = 'Root',
): string[] {
  return writer.messages[type]!.flatMap((field): string[] => {
    const key = `f${field.number}`
    const [before, after] = [(written as JsonObject)[key], (read as JsonObject)[key]]
    if (before === undefined || isDeepStrictEqual(before, after)) return []
    const other = reader.messages[type]!.find(({ number }) => number === field.number)
    if (other === undefined) return [RULES.removed]
    const areBothIn = (family: readonly string[]): boolean =>
      family.includes(field.type) && family.includes(other.type)
    const isMessage = field.type === other.type && field.type in writer.messages
    const unexplained = [`unexplained: ${type}.${key}`]
    if ((field.shape === 'map') !== (other.shape === 'map')) return unexplained
    if ((field.shape === 'repeated') !== (other.shape === 'repeated'))
      return isMessage || areBothIn(['string', 'bytes']) ? [RULES.repeated] : unexplained
    if (field.type !== other.type && areBothIn(['string', 'bytes'])) return [RULES.bytes]
    if (field.type !== other.type && INTEGER_FAMILIES.some(areBothIn)) return [RULES.integers]
    if (!isMessage || after === undefined) return unexplained
    const listElements = (value: Json): Json[] =>
      field.shape === 'map' || field.shape === 'repeated'
        ? Object.values(value as Record<string, Json>)
        : [value]
    return listElements(before).flatMap((element, index) =>
      explainLosses(writer, reader, element, listElements(after)[index]!, field.type),
    )
  })
}

/** Returns the rule that lets a reader reject a value, or else the error's message. */
export function explainError(writer: FileSpec, reader: FileSpec, { message }: Error): string {
  for (const [name, fields] of Object.entries(writer.messages))
    for (const { number, type } of fields) {
      const other = reader.messages[name]!.find((field) => field.number === number)
      if (type === 'bytes' && other?.type === 'string' && /utf-?8/i.test(message))
        return RULES.bytes
      // An enum of proto2 drops a number that it has no name for.
      if (
        type !== 'Color' &&
        other?.type === 'Color' &&
        message.includes(`required field ${name}.f${number} `)
      )
        return RULES.integers
    }
  return message
}
