import type { Uuid } from '@samsa/base'
import type { Reader } from './reader.ts'
import type { Writer } from './writer.ts'

// Readers and writers for arrays of scalars. The caller reads or writes the element count and, when reading, checks
// it against the remaining bytes. Scalars count towards the reader's element limit, because a handler may build a
// response structure for each one.

export function readInt8s(reader: Reader, count: number): number[] {
  reader.numbers(count)
  const items = new Array<number>(count)
  for (let index = 0; index < count; index++) items[index] = reader.int8()
  return items
}

export function writeInt8s(writer: Writer, items: readonly number[]): void {
  for (let index = 0; index < items.length; index++) writer.int8(items[index]!)
}

export function readInt16s(reader: Reader, count: number): number[] {
  reader.numbers(count)
  const items = new Array<number>(count)
  for (let index = 0; index < count; index++) items[index] = reader.int16()
  return items
}

export function writeInt16s(writer: Writer, items: readonly number[]): void {
  for (let index = 0; index < items.length; index++) writer.int16(items[index]!)
}

export function readInt32s(reader: Reader, count: number): number[] {
  reader.numbers(count)
  return reader.int32s(count)
}

export function writeInt32s(writer: Writer, items: readonly number[]): void {
  for (let index = 0; index < items.length; index++) writer.int32(items[index]!)
}

export function readInt64s(reader: Reader, count: number): number[] {
  reader.numbers(count)
  const items = new Array<number>(count)
  for (let index = 0; index < count; index++) items[index] = reader.int64()
  return items
}

export function writeInt64s(writer: Writer, items: readonly number[]): void {
  for (let index = 0; index < items.length; index++) writer.int64(items[index]!)
}

export function readUuids(reader: Reader, count: number): Uuid[] {
  reader.structs(count)
  const items = new Array<Uuid>(count)
  for (let index = 0; index < count; index++) items[index] = reader.uuid()
  return items
}

export function writeUuids(writer: Writer, items: readonly Uuid[]): void {
  for (let index = 0; index < items.length; index++) writer.uuid(items[index]!)
}

export function readStrings(reader: Reader, count: number): string[] {
  reader.structs(count)
  const items = new Array<string>(count)
  for (let index = 0; index < count; index++) items[index] = reader.string()
  return items
}

export function writeStrings(writer: Writer, items: readonly string[]): void {
  for (let index = 0; index < items.length; index++) writer.string(items[index]!)
}

export function readCompactStrings(reader: Reader, count: number): string[] {
  reader.structs(count)
  const items = new Array<string>(count)
  for (let index = 0; index < count; index++) items[index] = reader.compactString()
  return items
}

export function writeCompactStrings(writer: Writer, items: readonly string[]): void {
  for (let index = 0; index < items.length; index++) writer.compactString(items[index]!)
}
