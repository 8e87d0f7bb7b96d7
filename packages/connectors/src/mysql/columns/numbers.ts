import { Decimal, type PrimitiveSchema, type Value } from '@samsa/connect/api'
import { mapDecimal } from '../../cdc/modes.ts'
import { logical, required } from '../../cdc/schemas.ts'
import { ColumnCode } from '../binlog/column-codes.table.ts'
import { createDecimalReader } from '../binlog/decimal.ts'
import type { ColumnDefinition } from '../ddl/column-definition.ts'
import type { MySqlConfig } from '../keys.table.ts'
import type { CellReader, Codec, Fail } from './codec.ts'

const INTEGER_CODES: Readonly<Record<number, number>> = {
  1: ColumnCode.tiny,
  2: ColumnCode.short,
  3: ColumnCode.int24,
  4: ColumnCode.long,
  8: ColumnCode.longLong,
}

function parseInteger(bytes: Buffer, start: number, end: number): number | bigint {
  if (end - start > 15) {
    const text = bytes.toString('latin1', start, end)
    return Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text)
  }
  const isNegative = bytes[start] === 0x2d
  let value = 0
  for (let at = isNegative ? start + 1 : start; at < end; at++) value = value * 10 + bytes[at]! - 48
  return isNegative ? -value : value
}

export function createIntegerCodec(
  column: ColumnDefinition,
  config: MySqlConfig,
  fail: Fail,
): Codec {
  const { isUnsigned } = column
  const size = column.type.bytes!
  const bits = size * 8 + (isUnsigned ? 1 : 0)
  const type = bits <= 8 ? 'int8' : bits <= 16 ? 'int16' : bits <= 32 ? 'int32' : 'int64'
  const read: CellReader =
    size === 8
      ? (cursor) => cursor.int64(isUnsigned)
      : (cursor) => (isUnsigned ? cursor.uint(size) : cursor.int(size))
  const codec: Codec = {
    schema: required(type),
    fromResult: parseInteger,
    createReader: ({ code }) => (code === INTEGER_CODES[size] ? read : undefined),
  }
  const convert = (schema: Codec['schema'], to: (value: Value) => Value): Codec => ({
    schema,
    fromResult: (bytes, start, end) => to(parseInteger(bytes, start, end)),
    createReader: (stored) => codec.createReader(stored) && ((cursor) => to(read(cursor))),
  })
  if (column.type.kind === 'boolean') return convert(required('boolean'), (value) => value !== 0)
  if (bits <= 64) return codec
  if (config['bigint.unsigned.handling.mode'] === 'long')
    return convert(codec.schema, (value) => {
      if (typeof value !== 'bigint' || value < 2n ** 63n) return value
      return fail('it exceeds int64. Set bigint.unsigned.handling.mode=precise')
    })
  const { schema } = mapDecimal('precise', 20, 0)
  return convert(schema, (value) => new Decimal(BigInt(value as number | bigint), 0))
}

/** Returns the number with the fewest digits that is the same 32-bit float, such as 1.1 for 1.100000023841858. */
export function shortenFloat(value: number): number {
  for (let digits = 6; digits < 9; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return short
  }
  return Number(value.toPrecision(9))
}

export function createFloatCodec({ type, length = 0, scale }: ColumnDefinition): Codec {
  // FLOAT(p) is a double if it has more than 24 bits of precision.
  const isSingle = type.kind === 'float' && (scale !== undefined || length <= 24)
  const schemaType: PrimitiveSchema['type'] =
    isSingle && scale === undefined ? 'float32' : 'float64'
  return {
    schema: required(schemaType),
    fromResult(bytes, start, end) {
      const value = Number(bytes.toString('latin1', start, end))
      return isSingle ? shortenFloat(Math.fround(value)) : value
    },
    createReader({ code }) {
      if (code === ColumnCode.float)
        return (cursor) => shortenFloat(cursor.bytes.readFloatLE(cursor.skip(4)))
      if (code !== ColumnCode.double) return undefined
      return (cursor) => cursor.bytes.readDoubleLE(cursor.skip(8))
    },
  }
}

export function createDecimalCodec(column: ColumnDefinition, config: MySqlConfig): Codec {
  const mode = config['decimal.handling.mode']
  const { schema, convert } = mapDecimal(mode, column.length, column.scale)
  return {
    schema,
    fromResult(bytes, start, end) {
      const text = bytes.toString('latin1', start, end)
      // Strips the leading zeros that MySQL sends for a ZEROFILL decimal, which is always UNSIGNED.
      return convert(column.isUnsigned ? text.replace(/^0+(?=\d)/, '') : text)
    },
    createReader({ code, meta }) {
      if (code !== ColumnCode.decimal || meta >> 8 !== column.scale) return undefined
      const read = createDecimalReader(meta & 0xff, meta >> 8)
      return mode === 'precise' ? read : (cursor) => convert(read(cursor).toString())
    },
  }
}

/** Reverses the bytes of a BIT column, because MySQL sends them big-endian and Debezium's Bits are little-endian. */
export function createBitCodec({ length = 1 }: ColumnDefinition): Codec {
  const fromResult: Codec['fromResult'] = (bytes, start, end) =>
    length === 1 ? bytes[start] !== 0 : Buffer.from(bytes.subarray(start, end).toReversed())
  const size = (length + 7) >> 3
  const parameters = { length: String(length) }
  return {
    schema:
      length > 1 ? logical('bytes', 'io.debezium.data.Bits', parameters) : required('boolean'),
    fromResult,
    createReader: ({ code, meta }) =>
      code === ColumnCode.bit && (meta >> 8) * 8 + (meta & 0xff) === length
        ? (cursor) => fromResult(cursor.bytes, cursor.skip(size), cursor.at)
        : undefined,
  }
}
