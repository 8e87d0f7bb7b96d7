/**
 * Maps a Connect schema to Parquet's. Lists and maps have the three levels of the specification:
 * https://github.com/apache/parquet-format/blob/master/LogicalTypes.md
 */
import {
  type ArraySchema,
  DataError,
  Decimal,
  getField,
  isStruct,
  logicalTypes,
  type MapSchema,
  type PrimitiveSchema,
  type Schema,
  type StructSchema,
  type Value,
} from '@samsa/connect/api'
import {
  applyDefault,
  avroLogicalTypeOf,
  DAY_MS,
  entriesOf,
  failMismatch,
  fitsInteger,
  integerBits,
  isList,
  joinPath,
  listChildren,
  scaleOf,
} from '@samsa/connect/formats'
import type { ParquetWriter } from 'hyparquet-writer'
import { formatJson } from '../../sinks/format-json.ts'
import type { RowReader, RowWriter } from './row-bytes.ts'

type SchemaElement = ParquetWriter['schema'][number]

/** A value of any type in the Parquet schema: a column, or a group of columns. */
export interface Column {
  /** The Parquet schema in depth-first order, starting with the value's own element. */
  readonly elements: readonly SchemaElement[]
  /** Throws `DataError` if the value does not match its schema, so that writing the row group cannot fail. */
  write(value: Value, row: RowWriter): void
  /** Returns the value in the form that hyparquet-writer takes. */
  read(row: RowReader): unknown
}

/** A record's value, whose fields are the file's top-level columns. */
export interface Row extends Column {
  readonly fieldNames: readonly string[]
}

/** Where a schema is in the record's schema. */
interface Position {
  readonly schema: Schema
  readonly name: string
  readonly path: string
  readonly depth: number
  readonly shared: { readonly decimalPrecision: number; elementsLeft: number }
}

const DEPTH_MAX = 64
const ELEMENTS_MAX = 20_000
/** PostgreSQL's largest declared precision. */
const PRECISION_MAX = 1000

/** `decimalPrecision` applies to decimals whose schema has none. Throws `DataError` if Parquet cannot hold the schema. */
export function compileRow(schema: StructSchema, decimalPrecision: number): Row {
  if (schema.fields.length === 0)
    throw new DataError(
      'ParquetFormat cannot write a value without fields. Add one with InsertField, or use AvroFormat.',
    )
  const shared = { decimalPrecision, elementsLeft: ELEMENTS_MAX }
  const position = { schema, name: schema.name ?? 'record', path: '', depth: 0, shared }
  return { ...compileStruct(schema, position), fieldNames: schema.fields.map(({ name }) => name) }
}

function compileChild(
  schema: Schema,
  parent: Position,
  name: string,
  isOptional = schema.isOptional,
): Column {
  const path = joinPath(parent.path, name)
  if (--parent.shared.elementsLeft < 0)
    throw new DataError(
      `ParquetFormat cannot write a schema of more than ${ELEMENTS_MAX} fields, which field ${path} exceeds. Drop some with ReplaceField, or use AvroFormat.`,
    )
  const position = { ...parent, schema, name, path, depth: parent.depth + 1 }
  const column = needsJsonText(schema, parent)
    ? compileJsonText(position)
    : compileValue(schema, position)
  const [own, ...children] = column.elements
  return {
    elements: [{ ...own!, repetition_type: isOptional ? 'OPTIONAL' : 'REQUIRED' }, ...children],
    write(value, row) {
      if (isOptional) row.boolean(value !== null)
      if (value !== null) column.write(value, row)
      else if (!isOptional) failMismatch(schema, path, value)
    },
    read: (row) => (!isOptional || row.boolean() ? column.read(row) : null),
  }
}

/** Parquet has no empty groups and no recursion. A schema is recursive here if it leads back to its parent. */
function needsJsonText(schema: Schema, parent: Position): boolean {
  if (listChildren(schema).length === 0) return schema.type === 'struct'
  if (parent.depth >= DEPTH_MAX) return true
  // The uses of a recursive struct may be different objects, but they share their fields.
  const identityOf = (each: Schema): unknown => (each.type === 'struct' ? each.fields : each)
  const reached = new Map([[identityOf(schema), schema]])
  for (const each of reached.values())
    for (const child of listChildren(each)) reached.set(identityOf(child.schema), child.schema)
  return reached.has(identityOf(parent.schema))
}

function compileJsonText({ schema, name, path }: Position): Column {
  const format = (value: Value): string => {
    try {
      return formatJson(value, schema)
    } catch {
      return failMismatch(schema, path, value)
    }
  }
  return {
    elements: [{ name, type: 'BYTE_ARRAY', converted_type: 'UTF8' }],
    write: (value, row) => row.string(format(value)),
    read: (row) => row.string(),
  }
}

function compileValue(schema: Schema, position: Position): Column {
  if (schema.type === 'struct') return compileStruct(schema, position)
  if (schema.type === 'array') return compileList(schema, position)
  if (schema.type === 'map') return compileMap(schema, position)
  const isDecimal = schema.type === 'bytes' && schema.name === logicalTypes.decimal
  return isDecimal ? compileDecimal(schema, position) : compilePrimitive(schema, position)
}

function compileStruct(schema: StructSchema, position: Position): Column {
  const { name, path } = position
  const fields = schema.fields.map((field) => ({
    ...field,
    column: compileChild(field.schema, position, field.name),
  }))
  return {
    elements: [
      { name, num_children: fields.length },
      ...fields.flatMap(({ column }) => column.elements),
    ],
    write(value, row) {
      if (!isStruct(value)) failMismatch(schema, path, value)
      for (const field of fields)
        field.column.write(applyDefault(getField(value, field.name), field.schema, false), row)
    },
    read(row) {
      // Without a prototype, `__proto__` is an ordinary field name.
      const struct = Object.create(null) as Record<string, unknown>
      for (const field of fields) struct[field.name] = field.column.read(row)
      return struct
    },
  }
}

function compileList(schema: ArraySchema, position: Position): Column {
  const items = compileChild(schema.items, position, 'element')
  return {
    elements: [
      { name: position.name, num_children: 1, converted_type: 'LIST' },
      { name: 'list', num_children: 1, repetition_type: 'REPEATED' },
      ...items.elements,
    ],
    write(value, row) {
      if (!isList(value)) failMismatch(schema, position.path, value)
      row.int32(value.length)
      for (const item of value) items.write(applyDefault(item, schema.items, false), row)
    },
    read: (row) => Array.from({ length: row.int32() }, () => items.read(row)),
  }
}

function compileMap(schema: MapSchema, position: Position): Column {
  // Parquet has no null keys.
  const keys = compileChild(schema.keys, position, 'key', false)
  const values = compileChild(schema.values, position, 'value')
  return {
    elements: [
      { name: position.name, num_children: 1, converted_type: 'MAP' },
      { name: 'key_value', num_children: 2, repetition_type: 'REPEATED' },
      ...keys.elements,
      ...values.elements,
    ],
    write(value, row) {
      const entries = entriesOf(value) ?? failMismatch(schema, position.path, value)
      row.int32(entries.length)
      for (const [key, member] of entries) {
        keys.write(key, row)
        values.write(applyDefault(member, schema.values, false), row)
      }
    },
    read: (row) =>
      Array.from({ length: row.int32() }, () => ({ key: keys.read(row), value: values.read(row) })),
  }
}

const timestamp = (unit: 'MILLIS' | 'MICROS' | 'NANOS', isAdjustedToUTC: boolean) =>
  ({ logical_type: { type: 'TIMESTAMP', unit, isAdjustedToUTC } }) as const

/** The Parquet annotations of times, by Connect type and Avro's name of the logical type. */
const TIME_TYPES = new Map<string, Partial<SchemaElement>>([
  ['int32 date', { converted_type: 'DATE' }],
  ['int32 time-millis', { converted_type: 'TIME_MILLIS' }],
  ['int64 time-micros', { logical_type: { type: 'TIME', unit: 'MICROS', isAdjustedToUTC: false } }],
  ['int64 timestamp-millis', { converted_type: 'TIMESTAMP_MILLIS' }],
  ['int64 timestamp-micros', { converted_type: 'TIMESTAMP_MICROS', ...timestamp('MICROS', true) }],
  ['int64 timestamp-nanos', timestamp('NANOS', true)],
  ['int64 local-timestamp-millis', timestamp('MILLIS', false)],
  ['int64 local-timestamp-micros', timestamp('MICROS', false)],
  ['int64 local-timestamp-nanos', timestamp('NANOS', false)],
])

function compileInteger(schema: PrimitiveSchema, bits: number, { name, path }: Position): Column {
  const logicalType = avroLogicalTypeOf(schema)
  const annotation = TIME_TYPES.get(`${schema.type} ${logicalType}`)
  const isTimeOfDay = annotation !== undefined && logicalType!.startsWith('time-')
  const dayLength = bits === 64 ? DAY_MS * 1000 : DAY_MS
  return {
    elements: [{ name, type: bits === 64 ? 'INT64' : 'INT32', ...annotation }],
    write(value, row) {
      if (!fitsInteger(value, bits)) failMismatch(schema, path, value)
      if (isTimeOfDay && (value < 0 || value > dayLength))
        throw new DataError(
          `The time in field ${path} is not between 00:00 and 24:00, as Parquet requires. Cast it to int64, or use AvroFormat.`,
        )
      if (bits === 64) row.int64(BigInt(value))
      else row.int32(Number(value))
    },
    read: (row) => (bits === 64 ? row.int64() : row.int32()),
  }
}

function compilePrimitive(schema: PrimitiveSchema, position: Position): Column {
  const { name, path } = position
  const fail = (value: Value): never => failMismatch(schema, path, value)
  const { type } = schema
  switch (type) {
    case 'int8':
    case 'int16':
    case 'int32':
    case 'int64':
      return compileInteger(schema, integerBits[type], position)
    case 'float32':
    case 'float64': {
      const round = type === 'float32' ? Math.fround : Number
      return {
        elements: [{ name, type: type === 'float32' ? 'FLOAT' : 'DOUBLE' }],
        write: (value, row) => row.float64(typeof value === 'number' ? round(value) : fail(value)),
        read: (row) => row.float64(),
      }
    }
    case 'boolean':
      return {
        elements: [{ name, type: 'BOOLEAN' }],
        write: (value, row) => row.boolean(typeof value === 'boolean' ? value : fail(value)),
        read: (row) => row.boolean(),
      }
    case 'string':
      return {
        elements: [{ name, type: 'BYTE_ARRAY', converted_type: 'UTF8' }],
        write: (value, row) => row.string(typeof value === 'string' ? value : fail(value)),
        read: (row) => row.string(),
      }
    case 'bytes':
      return {
        elements: [{ name, type: 'BYTE_ARRAY' }],
        write: (value, row) => row.bytes(value instanceof Uint8Array ? value : fail(value)),
        read: (row) => row.bytes(),
      }
  }
}

function compileDecimal(schema: PrimitiveSchema, { name, path, shared }: Position): Column {
  const declared = Number(schema.parameters?.['connect.decimal.precision'])
  const isDeclared = Number.isInteger(declared) && declared > 0
  const ownScale = scaleOf(schema)
  // Parquet's scale is between 0 and the precision, which Connect's need not be.
  const scale = Math.max(ownScale, 0)
  const precision = Math.max(
    isDeclared ? declared + scale - ownScale : shared.decimalPrecision,
    scale,
  )
  if (precision > PRECISION_MAX)
    throw new DataError(
      `ParquetFormat cannot write decimals of more than ${PRECISION_MAX} digits, as in field ${path}. Use AvroFormat.`,
    )
  const limit = 10n ** BigInt(precision)
  const storage: Partial<SchemaElement> =
    precision <= 18
      ? { type: precision <= 9 ? 'INT32' : 'INT64' }
      : { type: 'FIXED_LEN_BYTE_ARRAY', type_length: new Decimal(limit - 1n, 0).toBytes().length }
  const rescale = (value: Decimal): Decimal => {
    try {
      return value.withScale(scale)
    } catch {
      throw new DataError(`The decimal in field ${path} has more than ${scale} places.`)
    }
  }
  return {
    elements: [{ name, ...storage, converted_type: 'DECIMAL', precision, scale }],
    write(value, row) {
      const decimal = value instanceof Decimal ? rescale(value) : failMismatch(schema, path, value)
      if (decimal.unscaled >= limit || decimal.unscaled <= -limit)
        throw new DataError(
          `The decimal in field ${path} has more than ${precision} digits. Raise ${isDeclared ? "its schema's connect.decimal.precision" : 'samsa.parquet.decimal.precision'}.`,
        )
      if (precision <= 18) row.int64(decimal.unscaled)
      else row.bytes(decimal.toBytes())
    },
    read: (row) => (precision <= 18 ? row.int64() : Decimal.fromBytes(row.bytes(), scale).unscaled),
  }
}
