import { SocketAddress } from 'node:net'
import type { Schema, Value } from '@samsa/connect/api'
import { mapBinary } from '../../cdc/modes.ts'
import { buildGeometrySchema, buildPointSchema, logical, required } from '../../cdc/schemas.ts'
import { ColumnCode } from '../binlog/column-codes.table.ts'
import { BinlogError, Cursor } from '../binlog/cursor.ts'
import { formatUuid, inflate, type StoredColumn } from '../binlog/events.ts'
import { formatBinaryJson } from '../binlog/json.ts'
import type { ColumnDefinition } from '../ddl/column-definition.ts'
import type { MySqlConfig } from '../keys.table.ts'
import { createTextDecode, decodeUtf8 } from './charsets.ts'
import type { CellReader, Codec } from './codec.ts'
import { shortenFloat } from './numbers.ts'

type Convert = Codec['fromResult']
const C = ColumnCode

/** Returns a reader of length-prefixed binlog values, or undefined if the column is not a string or blob there. */
function readString({ code, meta }: StoredColumn, convert: Convert): CellReader | undefined {
  const isShort = code === C.string || code === C.varchar || code === C.compressedVarchar
  if (!isShort && code !== C.blob && code !== C.compressedBlob) return undefined
  const size = isShort ? (meta > 255 ? 2 : 1) : meta
  if (code !== C.compressedVarchar && code !== C.compressedBlob)
    return (cursor) => convert(cursor.bytes, cursor.skip(cursor.uint(size)), cursor.at)
  return (cursor) => {
    // The first byte of a MariaDB COMPRESSED value is 0 if compression did not pay.
    const stored = cursor.slice(cursor.uint(size))
    const bytes = stored[0] ? inflate(new Cursor(stored)) : stored.subarray(1)
    return convert(bytes, 0, bytes.length)
  }
}

/** Restores the trailing zero bytes that the binlog omits from a fixed-length value, such as a BINARY(16). */
function readPadded(stored: StoredColumn, convert: (bytes: Buffer) => Value) {
  return readString(stored, (bytes, start, end) => {
    const value = bytes.subarray(start, end)
    return convert(stored.code === C.string ? Buffer.concat([value], stored.meta) : value)
  })
}

export function createTextCodec({ name, charset = '' }: ColumnDefinition): Codec {
  return {
    schema: required('string'),
    fromResult: decodeUtf8,
    createReader(stored) {
      const decode = createTextDecode(charset)
      if (decode !== undefined) return readString(stored, decode)
      throw new BinlogError(
        `Column ${name} has the character set ${charset}, which is not supported. Convert it to utf8mb4, or exclude the column.`,
      )
    },
  }
}

export function createBinaryCodec(config: MySqlConfig): Codec {
  const { schema, convert } = mapBinary(config['binary.handling.mode'])
  return {
    schema,
    fromResult: (bytes, start, end) => convert(bytes.subarray(start, end)),
    createReader: (stored) => readPadded(stored, convert),
  }
}

export function createMembersCodec({ type, members = [] }: ColumnDefinition): Codec {
  const isEnum = type.kind === 'enum'
  const allowed = members.map((member) => member.replaceAll(',', '\\,')).join(',')
  const unknown = () => new BinlogError(`A value is not a member of ${type.names}(${allowed}).`)
  const readEnum = (size: number) => (cursor: Cursor) => {
    const index = cursor.uint(size)
    if (index > members.length) throw unknown()
    // MySQL stores an invalid ENUM value as index 0, which reads as the empty string.
    return members[index - 1] ?? ''
  }
  const readSet = (size: number) => (cursor: Cursor) => {
    const at = cursor.skip(size)
    return members.filter((_, bit) => cursor.bytes[at + (bit >> 3)]! & (1 << (bit & 7))).join(',')
  }
  return {
    schema: logical('string', `io.debezium.data.${isEnum ? 'Enum' : 'EnumSet'}`, { allowed }),
    fromResult: decodeUtf8,
    createReader: ({ code, meta }) =>
      code === (isEnum ? C.enum : C.set) ? (isEnum ? readEnum : readSet)(meta) : undefined,
  }
}

/** Reads a JSON column, which the binlog has in a binary format in MySQL, and as text in MariaDB. */
export function createJsonCodec(): Codec {
  return {
    schema: logical('string', 'io.debezium.data.Json'),
    fromResult: decodeUtf8,
    createReader: (stored) =>
      stored.code === C.json
        ? (cursor) => formatBinaryJson(cursor.slice(cursor.uint(stored.meta)))
        : readString(stored, decodeUtf8),
  }
}

/** Builds the codec of a geometry or vector column, which has the same bytes in query results and in the binlog. */
function createBlobCodec(schema: Schema, code: number, convert: (bytes: Buffer) => Value): Codec {
  const fromResult: Convert = (bytes, start, end) =>
    start === end ? null : convert(bytes.subarray(start, end))
  return {
    schema,
    fromResult,
    createReader: (stored) =>
      readString(stored.code === code ? { ...stored, code: C.blob } : stored, fromResult),
  }
}

/** MySQL stores a geometry as a 4-byte spatial reference ID (SRID), followed by its well-known binary form (WKB). */
export function createGeometryCodec({ type }: ColumnDefinition): Codec {
  const split = (bytes: Buffer) => ({ wkb: bytes.subarray(4), srid: bytes.readInt32LE(0) || null })
  if (type.kind === 'geometry') return createBlobCodec(buildGeometrySchema(), C.geometry, split)
  return createBlobCodec(buildPointSchema(), C.geometry, (bytes) => ({
    // A point's coordinates follow its SRID (4 bytes), byte order (1) and geometry type (4).
    x: bytes.readDoubleLE(9),
    y: bytes.readDoubleLE(17),
    ...split(bytes),
  }))
}

export function createVectorCodec(): Codec {
  const name = 'io.debezium.data.FloatVector'
  return createBlobCodec(
    { type: 'array', items: required('float32'), isOptional: false, name, version: 1 },
    C.vector,
    (bytes) =>
      Array.from({ length: bytes.length >> 2 }, (_, at) => shortenFloat(bytes.readFloatLE(at * 4))),
  )
}

/** Reads MariaDB's UUID, INET4 and INET6, which are text in query results and bytes in the binlog. */
export function createIdentifierCodec({ type: { kind } }: ColumnDefinition): Codec {
  const formatInet6 = (bytes: Buffer) => {
    const address = bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:')
    return new SocketAddress({ address, family: 'ipv6' }).address
  }
  const formatInet = (bytes: Buffer) => (bytes.length === 4 ? bytes.join('.') : formatInet6(bytes))
  return {
    schema: kind === 'uuid' ? logical('string', 'io.debezium.data.Uuid') : required('string'),
    fromResult: decodeUtf8,
    createReader: (stored) => readPadded(stored, kind === 'uuid' ? formatUuid : formatInet),
  }
}
