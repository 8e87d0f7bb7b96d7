/**
 * Encodes and decodes messages. Only scalars are left to protobufjs, whose messages are objects with a property for
 * each field: they cannot have every field name, and they drop or replace values without a trace.
 */
import { isUtf8 } from 'node:buffer'
import { toBuffer } from '@samsa/base'
import protobuf, { type Long, type Reader, type Writer } from 'protobufjs/minimal.js'
import type { Scalar } from './literals.ts'
import type { Oneof } from './model.ts'
import {
  type Element,
  type FieldType,
  isUnset,
  type MessageType,
  type MessageValue,
  VALUE_DEPTH_MAX,
} from './types.ts'
import { END_GROUP, LENGTH_PREFIXED, START_GROUP } from './wire.ts'

/** Receives the name of a field whose value in a record does not match the schema, and is skipped or altered. */
export type OnMismatch = (field: string) => void

export function checkDepth({ fullName }: MessageType, depth: number): void {
  if (depth > VALUE_DEPTH_MAX)
    throw new Error(`${fullName} is nested more than ${VALUE_DEPTH_MAX} messages deep`)
}

function checkRequired({ required }: MessageType, value: MessageValue): void {
  for (const { number, fullName } of required)
    if (!value.has(number)) throw new Error(`the required field ${fullName} is missing`)
}

/** Writes fields in the order of their numbers, as other serializers do, so that equal keys have equal bytes. */
export function encodeMessage(type: MessageType, value: MessageValue): Buffer {
  const writer = protobuf.Writer.create()
  writeFields(writer, type, value, 0)
  return toBuffer(writer.finish())
}

function writeFields(writer: Writer, type: MessageType, value: MessageValue, depth: number): void {
  checkDepth(type, depth)
  checkRequired(type, value)
  let chosen: Map<Oneof, FieldType> | undefined
  for (const field of type.byNumber.values()) {
    const member = value.get(field.number)
    if (member === undefined || (!type.isMapEntry && isUnset(field, member))) continue
    if (field.oneof !== undefined) {
      const other = (chosen ??= new Map()).get(field.oneof)
      if (other !== undefined)
        throw new Error(
          `${other.name} and ${field.name} are both set, but the oneof ${type.fullName}.${field.oneof.name} holds only one`,
        )
      chosen.set(field.oneof, field)
    }
    if (!Array.isArray(member)) writeElement(writer, field, member, depth)
    else if (field.isPacked) {
      writer.uint32(field.number * 8 + LENGTH_PREFIXED).fork()
      for (const element of member) writeScalar(writer, field, element as Scalar)
      writer.ldelim()
    } else for (const element of member) writeElement(writer, field, element, depth)
  }
}

function writeElement(writer: Writer, field: FieldType, element: Element, depth: number): void {
  writer.uint32(field.number * 8 + field.wireType)
  if (!(element instanceof Map)) writeScalar(writer, field, element)
  else if (field.wireType === START_GROUP) {
    writeFields(writer, field.message!, element, depth + 1)
    writer.uint32(field.number * 8 + END_GROUP)
  } else {
    writeFields(writer.fork(), field.message!, element, depthOf(field.message!, depth))
    writer.ldelim()
  }
}

/** A map's entry is no level of its own, as in JSON. */
function depthOf(type: MessageType, parentDepth: number): number {
  return type.isMapEntry ? parentDepth : parentDepth + 1
}

/** The reader and the writer have a method with the name of each scalar type. */
function writeScalar(writer: Writer, { kind, fullName }: FieldType, value: Scalar): void {
  if (typeof value === 'string' && !value.isWellFormed())
    throw new Error(`field ${fullName} has an unpaired surrogate, which UTF-8 cannot hold`)
  if (typeof value === 'bigint') {
    const [low, high] = [Number(BigInt.asIntN(32, value)), Number(BigInt.asIntN(32, value >> 32n))]
    writer[kind as 'int64']({ low, high, unsigned: false })
  } else writer[kind === 'enum' ? 'int32' : (kind as 'int32')](value as number)
}

export function decodeMessage(
  type: MessageType,
  bytes: Buffer,
  onMismatch: OnMismatch,
): MessageValue {
  return new Decoder(bytes, onMismatch).decode(type)
}

class Decoder {
  readonly #reader: Reader
  readonly #onMismatch: OnMismatch
  /** A message may come in several parts, so its required fields are checked at the end. */
  readonly #unchecked: [MessageType, MessageValue][] = []

  constructor(bytes: Buffer, onMismatch: OnMismatch) {
    this.#reader = protobuf.Reader.create(bytes)
    this.#onMismatch = onMismatch
  }

  decode(type: MessageType): MessageValue {
    const value: MessageValue = new Map()
    this.#readFields(type, value, 0)
    for (const each of this.#unchecked) checkRequired(...each)
    return value
  }

  /** Reads up to the reader's limit, or to a group's end tag. Returns false if it has skipped the value of an enum. */
  #readFields(type: MessageType, into: MessageValue, depth: number, endTag?: number): boolean {
    const reader = this.#reader
    let isWhole = true
    checkDepth(type, depth)
    if (type.required.length > 0) this.#unchecked.push([type, into])
    while (reader.pos < reader.len) {
      const tag = reader.tag()
      if (tag === endTag) return isWhole
      const number = tag >>> 3
      const wireType = tag & 7
      const field = type.byNumber.get(number)
      if (field?.wireType === wireType) {
        const element =
          field.message === undefined
            ? this.#readScalar(field)
            : this.#readMessage(field, into, depth)
        if (element === undefined) isWhole = false
        else addElement(type, into, field, element)
      } else if (wireType === LENGTH_PREFIXED && field?.isRepeated && field.message === undefined) {
        const outerEnd = this.#limit(field)
        while (reader.pos < reader.len) {
          const element = this.#readScalar(field)
          if (element !== undefined) addElement(type, into, field, element)
        }
        reader.len = outerEnd
      } else {
        reader.skipType(wireType, depth, number)
        this.#onMismatch(field?.fullName ?? `number ${number} of ${type.fullName}`)
      }
    }
    if (endTag !== undefined || reader.pos > reader.len)
      throw new Error(`${type.fullName} is truncated`)
    return isWhole
  }

  /** Reads a length, and limits the reader to it. Returns the previous limit. */
  #limit(field: FieldType): number {
    const reader = this.#reader
    const { len } = reader
    reader.len = reader.size() + reader.pos
    if (reader.len > len) throw new Error(`field ${field.fullName} is truncated`)
    return len
  }

  #readMessage(field: FieldType, parent: MessageValue, depth: number): MessageValue | undefined {
    const type = field.message!
    const earlier = parent.get(field.number)
    const value: MessageValue = earlier instanceof Map ? earlier : new Map()
    if (field.wireType === START_GROUP) {
      this.#readFields(type, value, depth + 1, field.number * 8 + END_GROUP)
      return value
    }
    const outerEnd = this.#limit(field)
    const isWhole = this.#readFields(type, value, depthOf(type, depth))
    this.#reader.len = outerEnd
    return isWhole || !type.isMapEntry ? value : undefined
  }

  /** Returns undefined for a number that a closed enum lacks. */
  #readScalar(field: FieldType): Scalar | undefined {
    const reader = this.#reader
    if (field.kind === 'string') return this.#readString(field)
    if (field.enum !== undefined) {
      const number = reader.int32()
      if (field.enum.isOpen || field.enum.names.has(number)) return number
      this.#onMismatch(field.fullName)
      return undefined
    }
    if (typeof field.zero !== 'bigint') return reader[field.kind as 'int32']()
    const { low, high, unsigned }: Long = reader[field.kind as 'int64']()
    return (BigInt(unsigned ? high >>> 0 : high) << 32n) | BigInt(low >>> 0)
  }

  #readString(field: FieldType): string {
    const reader = this.#reader
    const start = reader.pos
    const text = reader.string()
    if (!text.includes('\ufffd')) return text
    reader.pos = start
    if (isUtf8(reader.bytes())) return text
    if (field.requiresUtf8) throw new Error(`field ${field.fullName} is not UTF-8`)
    this.#onMismatch(field.fullName)
    return text
  }
}

function addElement(
  type: MessageType,
  into: MessageValue,
  field: FieldType,
  element: Element,
): void {
  if (field.oneof !== undefined)
    for (const number of into.keys())
      if (type.byNumber.get(number)!.oneof === field.oneof) into.delete(number)
  if (!field.isRepeated) into.set(field.number, element)
  else if (into.has(field.number)) (into.get(field.number) as Element[]).push(element)
  else into.set(field.number, [element])
}
