import { type Json, setMember } from '../json.ts'
import { type FieldType, type MessageType, VALUE_DEPTH_MAX } from '../protobuf/types.ts'
import { specialFormOf } from '../protobuf/well-known.ts'
import { EXAMPLE_TEXT, type ExampleOptions } from './example.ts'

const SCALARS: Readonly<Record<string, Json>> = {
  bool: true,
  string: EXAMPLE_TEXT,
  bytes: btoa(EXAMPLE_TEXT),
  float: 1.5,
  double: 1.5,
}
const MAP_KEYS: Readonly<Record<string, string>> = { bool: 'true', string: 'key' }

/** Returns Protobuf's JSON mapping, or undefined if required fields form a cycle. */
export function buildProtobufExample(
  root: MessageType,
  { budget, nowMs, optionalDepthMax }: ExampleOptions,
): Json | undefined {
  const wellKnown: Readonly<Record<string, Json>> = {
    Any: {},
    Duration: '1.5s',
    FieldMask: 'id',
    Timestamp: new Date(nowMs).toISOString(),
    Value: EXAMPLE_TEXT,
  }
  const open = new Set<MessageType>()
  const buildElement = (field: FieldType): Json | undefined => {
    if (field.message !== undefined) return buildMessage(field.message)
    if (field.enum === undefined) return SCALARS[field.kind] ?? 1
    // By convention, the number 0 means that the value is unspecified.
    return (
      field.enum.numbers.entries().find(([, number]) => number !== 0)?.[0] ??
      field.enum.names.get(0)
    )
  }
  const buildField = (field: FieldType): Json | undefined => {
    budget.spend(field.jsonKey.length)
    const [key, value = field] =
      field.isRepeated && field.message?.isMapEntry ? field.message.fields : []
    const element = buildElement(value)
    if (!field.isRepeated) return element
    if (element === undefined) return key === undefined ? [] : {}
    return key === undefined ? [element] : { [MAP_KEYS[key.kind] ?? '1']: element }
  }
  const buildMessage = (type: MessageType): Json | undefined => {
    if (open.has(type) || open.size >= VALUE_DEPTH_MAX) return undefined
    budget.spend(1 + type.fields.length)
    open.add(type)
    const message =
      specialFormOf(type) === undefined
        ? buildFields(type)
        : (wellKnown[type.name] ?? buildField(type.fields[0]!))
    open.delete(type)
    return message
  }
  const buildFields = ({ fields, required }: MessageType): Json | undefined => {
    const message: Record<string, Json> = {}
    const setOneofs = new Set<FieldType['oneof']>()
    for (const field of open.size > optionalDepthMax ? required : fields) {
      const value = setOneofs.has(field.oneof) ? undefined : buildField(field)
      if (value === undefined) continue
      setMember(message, field.jsonKey, value)
      if (field.oneof !== undefined) setOneofs.add(field.oneof)
    }
    return required.every(({ jsonKey }) => Object.hasOwn(message, jsonKey)) ? message : undefined
  }
  return buildMessage(root)
}
