/** Message types as the binary and JSON codecs use them, with all features and options applied. */
import { InvalidSchemaError, type StepBudget } from '../schema-limits.ts'
import { type Scalar, zeroOf } from './literals.ts'
import {
  type Enum,
  type Field,
  hasPresence,
  isDelimited,
  isOpen,
  isPacked,
  isRequired,
  jsonKeyOf,
  listOptionMembers,
  type Message,
  messageOf,
  requiresUtf8,
  toCamelCase,
} from './model.ts'
import { wireTypeOf } from './option-scalars.ts'
import type { Symbols } from './symbols.ts'
import { LENGTH_PREFIXED, START_GROUP } from './wire.ts'

/** The deepest nesting of messages in a record, as in Protobuf's own libraries. */
export const VALUE_DEPTH_MAX = 100

/** The fields of a message that are set, by number. A map is a list of its entry messages. */
export type MessageValue = Map<number, Element | Element[]>
export type Element = Scalar | MessageValue

export interface MessageType {
  readonly name: string
  readonly fullName: string
  readonly isMapEntry: boolean
  /** In the order of their declarations, with extensions last. */
  readonly fields: FieldType[]
  /** In the order of the numbers. */
  readonly byNumber: Map<number, FieldType>
  /** By every name that JSON input may use. */
  readonly byJsonKey: Map<string, FieldType>
  readonly required: FieldType[]
  /** All message types of the schema by full name, for the contents of an `Any`. */
  readonly schemaTypes: ReadonlyMap<string, MessageType>
}

export interface FieldType extends Readonly<
  Pick<Field, 'name' | 'fullName' | 'number' | 'options' | 'oneof' | 'isExtension'>
> {
  /** A scalar type, `enum` or `message`. */
  readonly kind: string
  readonly message: MessageType | undefined
  readonly enum: EnumType | undefined
  /** The wire type of one element. */
  readonly wireType: number
  readonly isRepeated: boolean
  readonly isPacked: boolean
  readonly hasPresence: boolean
  readonly requiresUtf8: boolean
  readonly zero: Scalar
  readonly jsonKey: string
  readonly quotedJsonKey: string
}

export interface EnumType {
  readonly name: string
  readonly fullName: string
  readonly isOpen: boolean
  readonly numbers: ReadonlyMap<string, number>
  /** Of several aliases, the first names the number. */
  readonly names: ReadonlyMap<number, string>
  /** The names that the option `pb.enumvalue.json` gives to numbers. */
  readonly jsonNames: ReadonlyMap<number, string>
}

/** Returns the value of a singular field, or its zero if it is not set. */
export function getElement(value: MessageValue, field: FieldType): Element {
  return (
    (value.get(field.number) as Element | undefined) ??
    (field.message === undefined ? field.zero : new Map())
  )
}

/** Whether a field's value is the same as an unset field. A negative zero is not. */
export function isUnset(field: FieldType, member: Element | Element[]): boolean {
  if (field.hasPresence) return false
  return typeof member === 'object'
    ? (member as Buffer | Element[]).length === 0
    : Object.is(member, field.zero)
}

export function compileTypes(
  symbols: Symbols,
  budget: StepBudget,
): ReadonlyMap<string, MessageType> {
  const schemaTypes = new Map<string, MessageType>()
  const enums = new Map<string, EnumType>()
  const messages: Message[] = []
  for (const type of symbols.listTypes()) {
    const { name, fullName } = type
    budget.spend(type.file.options.length)
    if (type.kind === 'enum') enums.set(fullName, compileEnum(type))
    else {
      messages.push(type)
      schemaTypes.set(fullName, {
        name,
        fullName,
        isMapEntry: type.form === 'map',
        fields: [],
        byNumber: new Map(),
        byJsonKey: new Map(),
        required: [],
        schemaTypes,
      })
    }
  }
  // A message is listed before the entries of its maps, whose strings have the features of the map's field.
  const maps = new Map<Message | undefined, Field>()
  for (const message of messages) {
    const type = schemaTypes.get(message.fullName)!
    const fields = symbols.fieldsOf(message)
    const keys = chooseJsonKeys(message, fields)
    for (const [index, field] of fields.entries()) {
      budget.spend(1 + field.file.options.length)
      if (field.form === 'map') maps.set(messageOf(field), field)
      const { name, fullName, number, options, oneof, isExtension, target } = field
      const isGroup = !type.isMapEntry && isDelimited(field)
      const wireType = target?.kind === 'message' ? LENGTH_PREFIXED : wireTypeOf(field)
      const isRepeated = field.label === 'repeated'
      const compiled: FieldType = {
        name,
        fullName,
        number,
        options,
        oneof,
        isExtension,
        kind: target?.kind ?? field.type,
        message: target && schemaTypes.get(target.fullName),
        enum: target && enums.get(target.fullName),
        wireType: isGroup ? START_GROUP : wireType,
        isRepeated,
        isPacked: isRepeated && wireType !== LENGTH_PREFIXED && isPacked(field),
        hasPresence: type.isMapEntry ? target?.kind === 'message' : hasPresence(field),
        requiresUtf8: requiresUtf8(maps.get(message) ?? field),
        zero: zeroOf(field),
        jsonKey: keys[index]!,
        quotedJsonKey: JSON.stringify(keys[index]),
      }
      type.fields.push(compiled)
      if (isRequired(field)) type.required.push(compiled)
    }
    indexFields(type)
  }
  return schemaTypes
}

/** In proto2, fields such as `a_b` and `aB` may share a JSON name. They keep their own names, so that neither is lost. */
function chooseJsonKeys(message: Message, fields: readonly Field[]): string[] {
  const groups = Map.groupBy(fields, jsonKeyOf)
  const keys = fields.map((field) =>
    groups.get(jsonKeyOf(field))!.length > 1 ? field.name : jsonKeyOf(field),
  )
  if (new Set(keys).size === keys.length) return keys
  throw new InvalidSchemaError(`message ${message.fullName} has two fields with the same name`)
}

function indexFields({ fullName, fields, byNumber, byJsonKey }: MessageType): void {
  for (const field of fields.toSorted((a, b) => a.number - b.number)) {
    if (byNumber.has(field.number))
      throw new InvalidSchemaError(`message ${fullName} has the field number ${field.number} twice`)
    byNumber.set(field.number, field)
    // protobufjs names the field of a group MyGroup myGroup, and protoc names it mygroup.
    if (field.message?.name.toLowerCase() === field.name && field.wireType === START_GROUP)
      byJsonKey.set(toCamelCase(field.name[0]! + field.message.name.slice(1)), field)
  }
  for (const field of fields) if (!field.isExtension) byJsonKey.set(field.name, field)
  for (const field of fields) byJsonKey.set(field.jsonKey, field)
}

function compileEnum(type: Enum): EnumType {
  const [names, jsonNames] = [new Map<number, string>(), new Map<number, string>()]
  for (const { name, number, options } of type.values.toReversed()) {
    names.set(number, name)
    const [custom] = listOptionMembers(options, '(pb.enumvalue.json)', 'string')
    if (custom?.kind === 'string') jsonNames.set(number, custom.bytes.toString())
  }
  const numbers = new Map(type.values.map(({ name, number }) => [name, number]))
  return {
    name: type.name,
    fullName: type.fullName,
    isOpen: isOpen(type),
    numbers,
    names,
    jsonNames,
  }
}
