// Converts values between Connect's data model and the objects that the Avro codec encodes and decodes.
import { toBuffer } from '@samsa/base'
import { setMember } from '@samsa/serde'
import {
  type AvroType,
  branchNameOf,
  logicalTypeOf,
  readAvroDefault,
  type RecordType,
  roundsNumber,
} from '@samsa/serde/avro-schema'
import {
  DataError,
  Decimal,
  getField,
  isStruct,
  logicalTypes,
  type Schema,
  setField,
  type Struct,
  type StructSchema,
  type Value,
} from '../api/index.ts'
import { avroLogicalTypeOf, unitNanosOf } from '../converters/logical-types.ts'
import {
  applyDefault,
  describeType,
  encodeDecimal,
  entriesOf,
  fitsInteger,
  isList,
  joinPath,
  scaleOf,
  timeMsOf,
} from '../converters/values.ts'
import { scrubName, simpleNameOf } from './names.ts'

/** The name of a struct that stands for a union, with one optional field for each branch. */
export const AVRO_UNION = 'io.confluent.connect.avro.Union'

/**
 * Whether an Avro record represents one entry of a Connect map. Avro maps allow only non-null strings as keys, so a map
 * with any other key type is written as an array of key-value records.
 */
export function isMapEntry(type: AvroType): type is RecordType {
  if (type.kind !== 'record') return false
  const isMarked =
    type.name.full === 'io.confluent.connect.avro.MapEntry' ||
    type.properties.get('connect.internal.type') === 'MapEntry'
  return isMarked && [...type.fields.keys()].join() === 'key,value'
}

/** Converts a decoded Avro value to a Connect value. The Connect schema must come from `fromAvroSchema`. */
export function readAvroValue(type: AvroType, schema: Schema, datum: unknown): Value {
  if (datum === null) return null
  const members = datum as Record<string, unknown>
  if (type.kind === 'union') {
    const branches = type.branches.filter(({ kind }) => kind !== 'null')
    if (branches.length === 1)
      return readAvroValue(branches[0]!, schema, members[branchNameOf(branches[0]!)])
    const entries = (schema as StructSchema).fields.map((field, index) => {
      const branch = branches[index]!
      const isChosen = Object.hasOwn(members, branchNameOf(branch))
      return [
        field.name,
        isChosen ? readAvroValue(branch, field.schema, members[branchNameOf(branch)]) : null,
      ]
    })
    return Object.fromEntries(entries) as Struct
  }
  if (type.kind === 'record' && schema.type === 'struct') {
    const struct: Record<string, Value> = {}
    let index = 0
    for (const { name, type: child } of type.fields.values())
      setField(struct, name, readAvroValue(child, schema.fields[index++]!.schema, members[name]))
    return struct
  }
  if (type.kind === 'map' && schema.type === 'map')
    return new Map(
      Object.entries(members).map(([key, item]) => [
        key,
        readAvroValue(type.element, schema.values, item),
      ]),
    )
  if (type.kind === 'array' && schema.type === 'array')
    return (datum as unknown[]).map((item) => readAvroValue(type.element, schema.items, item))
  if (type.kind === 'array' && schema.type === 'map') {
    const [keys, values] = (type.element as RecordType).fields.values()
    return new Map(
      (datum as { key: unknown; value: unknown }[]).map(({ key, value }) => [
        readAvroValue(keys!.type, schema.keys, key),
        readAvroValue(values!.type, schema.values, value),
      ]),
    )
  }
  const isDecimal = schema.name === logicalTypes.decimal && datum instanceof Uint8Array
  return isDecimal ? Decimal.fromBytes(datum, scaleOf(schema)) : (datum as Value)
}

/** Reports a field that the Avro schema lacks, or whose number it rounds. */
export type OnAvroLoss = (loss: 'field' | 'versions' | 'digits', field: string) => void

export type AvroWriter = (value: Value | undefined) => unknown

/**
 * Compiles a function that converts Connect values for an Avro schema. Fields are matched by name, so the Avro schema
 * may be another version than the one that the Connect schema maps to.
 */
export function compileAvroWriter(
  root: AvroType,
  rootSchema: Schema | undefined,
  replacesNull: boolean,
  onLoss?: OnAvroLoss,
): AvroWriter {
  const compile = (type: AvroType, schema: Schema | undefined, path: string): AvroWriter => {
    // Each Avro type's writer is compiled on first use, because compiling a recursive schema up front would never end.
    let write: ((value: Value) => unknown) | undefined
    const isNullable = type.kind === 'union' && type.branches.some(({ kind }) => kind === 'null')
    return (given) => {
      const value =
        schema === undefined ? (given ?? null) : applyDefault(given, schema, replacesNull)
      if (value === null && (isNullable || type.kind === 'null')) return null
      write ??=
        type.kind === 'record'
          ? compileRecord(type, schema, path, compile, onLoss)
          : compilePresent(type, schema, path, compile)
      const datum = value === null ? undefined : write(value)
      if (isRounded(type, datum, schema)) onLoss?.('digits', path || 'the value')
      if (datum !== undefined) return datum
      const where = path === '' ? 'The value' : `Field ${path}`
      throw new DataError(
        `${where} is ${describeType(value)}, which is not valid for the Avro type ${logicalTypeOf(type) ?? branchNameOf(type)}.`,
      )
    }
  }
  return compile(root, rootSchema, '')
}

function isRounded(type: AvroType, value: unknown, schema: Schema | undefined): boolean {
  return (
    type.kind === 'float' &&
    schema?.type !== 'float32' &&
    typeof value === 'number' &&
    roundsNumber(type, value)
  )
}

type Compile = (type: AvroType, schema: Schema | undefined, path: string) => AvroWriter
/** Converts a non-null Connect value for Avro. Returns undefined if it does not fit the Avro type. */
type WritePresent = (value: Value) => unknown

function compilePresent(
  type: AvroType,
  schema: Schema | undefined,
  path: string,
  compile: Compile,
): WritePresent {
  if (type.kind === 'union') return compileUnion(type.branches, schema, path, compile)
  if (type.kind !== 'array' && type.kind !== 'map')
    return (value) => writeScalar(type, value, schema, path)
  const map = schema?.type === 'map' ? schema : undefined
  if (type.kind === 'array' && isMapEntry(type.element)) {
    const writeKey = compile(type.element.fields.get('key')!.type, map?.keys, path)
    const writeValue = compile(type.element.fields.get('value')!.type, map?.values, path)
    return (value) =>
      entriesOf(value)?.map(([key, item]) => ({ key: writeKey(key), value: writeValue(item) }))
  }
  const writeItem = compile(
    type.element,
    schema?.type === 'array' ? schema.items : map?.values,
    path,
  )
  if (type.kind === 'array') return (value) => (isList(value) ? value.map(writeItem) : undefined)
  return (value) => {
    const entries = entriesOf(value)
    if (entries === undefined || entries.some(([key]) => typeof key !== 'string')) return undefined
    return Object.fromEntries(entries.map(([key, item]) => [key as string, writeItem(item)]))
  }
}

function compileRecord(
  type: RecordType,
  schema: Schema | undefined,
  path: string,
  compile: Compile,
  onLoss: OnAvroLoss | undefined,
): WritePresent {
  const sources = schema?.type === 'struct' ? schema.fields : []
  const fields = [...type.fields.values()].map(({ name, type: child, default: written }) => {
    const source =
      sources.find((each) => each.name === name) ??
      sources.find((each) => scrubName(each.name) === name)
    const write = compile(child, source?.schema, joinPath(path, name))
    const fallback = source === undefined ? written : undefined
    return { name, child, sourceName: source?.name ?? name, write, fallback }
  })
  const kept = new Set(fields.map(({ sourceName }) => sourceName))
  const mayDrop = schema?.type !== 'struct' || sources.some(({ name }) => !kept.has(name))
  return (value) => {
    if (!isStruct(value)) return undefined
    if (mayDrop)
      for (const name of Object.keys(value))
        if (!kept.has(name) && (value[name] ?? null) !== null)
          onLoss?.('field', joinPath(path, name))
    const datum: Record<string, unknown> = {}
    for (const { name, child, sourceName, write, fallback } of fields) {
      const member = getField(value, sourceName)
      const isMissing = member === undefined && fallback !== undefined
      setMember(
        datum,
        name,
        isMissing ? readAvroDefault(child, fallback, `.${joinPath(path, name)}`) : write(member),
      )
    }
    return datum
  }
}

function compileUnion(
  all: readonly AvroType[],
  schema: Schema | undefined,
  path: string,
  compile: Compile,
): WritePresent {
  const branches = all.filter(({ kind }) => kind !== 'null')
  const wrap = (branch: AvroType, branchSchema: Schema | undefined): WritePresent => {
    const write = compile(branch, branchSchema, path)
    return (value) => ({ [branchNameOf(branch)]: write(value) })
  }
  if (schema?.type === 'struct' && schema.name === AVRO_UNION) {
    const choices = schema.fields.map((field, index) => {
      const branch =
        branches.find((each) => branchNameOf(each) === field.name) ??
        branches.find((each) => simpleNameOf(branchNameOf(each)) === field.name) ??
        branches[index]
      return { name: field.name, write: branch && wrap(branch, field.schema) }
    })
    return (value) => {
      if (!isStruct(value)) return undefined
      const chosen = choices.find(({ name }) => (getField(value, name) ?? null) !== null)
      if (chosen !== undefined) return chosen.write?.(value[chosen.name]!)
      return branches.length < all.length ? null : undefined
    }
  }
  const named =
    branches.length === 1
      ? branches[0]
      : branches.find((each) => branchNameOf(each) === schema?.name)
  if (named !== undefined) return wrap(named, schema)
  const choices = branches.map((branch) => ({ branch, write: wrap(branch, schema) }))
  const fits = (branch: AvroType, value: Value): boolean => {
    if (branch.kind === 'array') return isList(value)
    if (branch.kind === 'map' || branch.kind === 'record') return entriesOf(value) !== undefined
    return writeScalar(branch, value, schema, path) !== undefined
  }
  return (value) => {
    const exact = choices.find(
      ({ branch }) => fits(branch, value) && !isRounded(branch, value, schema),
    )
    return (exact ?? choices.find(({ branch }) => fits(branch, value)))?.write(value)
  }
}

/** Converts a time to the unit of its Avro type, or returns undefined if that would round it. Other values stay. */
function convertTimeUnit(
  type: AvroType,
  value: Value,
  schema: Schema | undefined,
): Value | undefined {
  const dateMs = timeMsOf(value, undefined)
  const given = dateMs ?? value
  const to = unitNanosOf(logicalTypeOf(type))
  if (to === undefined) return given
  const from = unitNanosOf(
    dateMs === undefined ? schema && avroLogicalTypeOf(schema) : 'timestamp-millis',
  )
  if (from === undefined || from === to || !fitsInteger(given, 64)) return given
  const nanos = BigInt(given) * from
  return nanos % to === 0n ? nanos / to : undefined
}

function writeScalar(
  type: AvroType,
  value: Value,
  schema: Schema | undefined,
  path: string,
): unknown {
  const { kind } = type
  if (kind === 'string' || kind === 'boolean') return typeof value === kind ? value : undefined
  if (kind === 'enum') return type.symbols.has(value as string) ? value : undefined
  if (kind === 'int' || kind === 'long') {
    const integer = convertTimeUnit(type, value, schema)
    if (!fitsInteger(integer, kind === 'int' ? 32 : 64)) return undefined
    return kind === 'int' ? Number(integer) : integer
  }
  if (kind === 'float' || kind === 'double') return typeof value === 'number' ? value : undefined
  if (kind !== 'bytes' && kind !== 'fixed') return undefined
  if (value instanceof Uint8Array)
    return type.kind !== 'fixed' || value.length === type.size ? toBuffer(value) : undefined
  if (!(value instanceof Decimal)) return undefined
  const scale = type.properties.get('scale') ?? 0
  const bytes = encodeDecimal(
    value,
    logicalTypeOf(type) === 'decimal' || !schema ? Number(scale) : scaleOf(schema),
    path,
  )
  if (type.kind !== 'fixed') return bytes
  const padding = type.size - bytes.length
  return padding < 0
    ? undefined
    : Buffer.concat([Buffer.alloc(padding, value.unscaled < 0n ? 0xff : 0), bytes])
}
