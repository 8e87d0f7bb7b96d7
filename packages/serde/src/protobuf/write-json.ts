/**
 * Writes messages in Protobuf's JSON mapping. Two kinds of values that the mapping lacks have a form too, which
 * read-json.ts accepts: an `Any` that cannot be decoded has its bytes in `@value`, and a Timestamp, Duration or
 * FieldMask outside its range is an object with its fields.
 */
import { shortenFloat } from '../json.ts'
import { checkDepth, decodeMessage, type OnMismatch } from './binary.ts'
import type { Scalar } from './literals.ts'
import {
  type Element,
  type FieldType,
  getElement,
  isUnset,
  type MessageType,
  type MessageValue,
} from './types.ts'
import { findAnyType, NULL_VALUE, specialFormOf } from './well-known.ts'

export class JsonWriter {
  readonly #onMismatch: OnMismatch

  /** `onMismatch` is called for the contents of an `Any`, which are decoded here. */
  constructor(onMismatch: OnMismatch) {
    this.#onMismatch = onMismatch
  }

  /** `holder` names the nearest field around the message that is not part of a well-known type. */
  writeMessage(type: MessageType, value: MessageValue, holder: string, depth: number): string {
    checkDepth(type, depth)
    const form = specialFormOf(type)
    if (form === 'any') return this.#writeAny(type, value, holder, depth)
    if (form === 'unwrapped') return this.#writeField(type.fields[0]!, value, holder, depth)
    if (form === 'value') {
      const [number] = value.keys()
      if (!Number.isFinite(value.get(2) ?? 0))
        throw new Error(
          `field ${holder} has NaN or infinity in a google.protobuf.Value, which JSON cannot hold`,
        )
      return number === undefined
        ? 'null'
        : this.#writeField(type.byNumber.get(number)!, value, holder, depth)
    }
    const text = form?.write(value)
    return text === undefined
      ? `{${this.#writeMembers(type, value, depth, '')}}`
      : JSON.stringify(text)
  }

  /** Appends the members of an object to those in `head`. */
  #writeMembers(type: MessageType, value: MessageValue, depth: number, head: string): string {
    let text = head
    for (const field of type.fields) {
      const member = value.get(field.number)
      if (member === undefined || isUnset(field, member)) continue
      text += `${text === '' ? '' : ','}${field.quotedJsonKey}:${this.#writeField(field, value, field.fullName, depth)}`
    }
    return text
  }

  #writeField(field: FieldType, parent: MessageValue, holder: string, depth: number): string {
    if (!field.isRepeated)
      return this.#writeElement(field, getElement(parent, field), holder, depth)
    const elements = (parent.get(field.number) ?? []) as Element[]
    if (!field.message?.isMapEntry)
      return `[${elements.map((each) => this.#writeElement(field, each, holder, depth)).join()}]`
    const [keyField, valueField] = field.message.fields
    // The last entry for a key wins.
    const entries = new Map<string, string>()
    for (const entry of elements as MessageValue[]) {
      const key = JSON.stringify(String(getElement(entry, keyField!) as Scalar))
      entries.set(key, `${key}:${this.#writeField(valueField!, entry, holder, depth)}`)
    }
    return `{${[...entries.values()].join()}}`
  }

  #writeElement(field: FieldType, element: Element, holder: string, depth: number): string {
    return element instanceof Map
      ? this.writeMessage(field.message!, element, holder, depth + 1)
      : writeScalar(field, element)
  }

  #writeAny(any: MessageType, value: MessageValue, holder: string, depth: number): string {
    const url = getElement(value, any.byNumber.get(1)!) as string
    const bytes = getElement(value, any.byNumber.get(2)!) as Buffer
    if (url === '' && bytes.length === 0) return '{}'
    const head = `"@type":${JSON.stringify(url)}`
    const type = findAnyType(any, url)
    const content = type && this.#tryDecode(type, bytes)
    if (type === undefined || content === undefined)
      return `{${head},"@value":"${bytes.toString('base64')}"}`
    if (specialFormOf(type) !== undefined)
      return `{${head},"value":${this.writeMessage(type, content, holder, depth + 1)}}`
    return `{${this.#writeMembers(type, content, depth + 1, head)}}`
  }

  #tryDecode(type: MessageType, bytes: Buffer): MessageValue | undefined {
    try {
      return decodeMessage(type, bytes, this.#onMismatch)
    } catch {
      return undefined
    }
  }
}

function writeScalar(field: FieldType, value: Scalar): string {
  if (typeof value === 'bigint') return `"${value}"`
  if (typeof value === 'object') return `"${value.toString('base64')}"`
  if (typeof value !== 'number') return JSON.stringify(value)
  if (field.enum?.fullName === NULL_VALUE && value === 0) return 'null'
  if (field.enum !== undefined)
    return JSON.stringify(field.enum.jsonNames.get(value) ?? field.enum.names.get(value) ?? value)
  if (!Number.isFinite(value)) return `"${value}"`
  // Many parsers read -0 as the integer 0.
  if (Object.is(value, -0)) return '-0.0'
  return String(field.kind === 'float' ? shortenFloat(value) : value)
}
