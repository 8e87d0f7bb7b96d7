import { Decimal, type Schema, type Struct } from '@samsa/connect/api'
import { avroLogicalTypeOf } from '@samsa/connect/formats'
import { VarintReader } from '@samsa/serde/wire'

export const VARIABLE_DECIMAL = 'io.debezium.data.VariableScaleDecimal'

/** Recognizes Debezium's struct types by their short name and fields, which are all that ProtobufConverter keeps. */
const structNames: ReadonlyMap<string, string> = new Map([
  ['VariableScaleDecimal scale,value', VARIABLE_DECIMAL],
  ['SparseDoubleVector dimensions,vector', 'io.debezium.data.SparseDoubleVector'],
  ['Point x,y,wkb,srid', 'io.debezium.data.geometry.Point'],
  ['Geometry wkb,srid', 'io.debezium.data.geometry.Geometry'],
  ['Geometry wkb,srid,extensions', 'io.debezium.data.geometry.Geometry'],
  ['Geography wkb,srid', 'io.debezium.data.geometry.Geography'],
])

/**
 * Returns a schema's logical type name, restoring one that ProtobufConverter shortened, or '' if it has none. A logical
 * type that only Avro has is named like `avro.timestamp-micros`.
 */
export function logicalNameOf(schema: Schema): string {
  const { name = '' } = schema
  const avroName = avroLogicalTypeOf(schema)
  if (avroName !== undefined && !/^(org\.apache\.kafka|io\.debezium)\./.test(name))
    return `avro.${avroName}`
  if (schema.type !== 'struct') return name
  const fields = schema.fields.map((field) => field.name).join()
  return structNames.get(`${name.slice(name.lastIndexOf('.') + 1)} ${fields}`) ?? name
}

/**
 * Whether a field comes from ProtobufConverter and has no logical type. It may have had one at the source, such as
 * Debezium's MicroTime, because Protobuf does not preserve those.
 */
export function isProtobufScalar({ name, parameters }: Schema): boolean {
  return name === undefined && parameters?.['io.confluent.connect.protobuf.Tag'] !== undefined
}

export function readVariableDecimal({ value, scale }: Struct): Decimal {
  if (Math.abs(scale as number) > 200_000) throw new RangeError('the scale is out of range')
  return Decimal.fromBytes(value as Uint8Array, scale as number)
}

/** Avro's `big-decimal` holds the unscaled value as Avro bytes, followed by the scale as an Avro int. */
export function readBigDecimal(bytes: Buffer): Decimal {
  const reader = new VarintReader(bytes)
  const length = reader.read()
  reader.skip(length)
  return readVariableDecimal({
    value: bytes.subarray(reader.at - length, reader.at),
    scale: reader.read(),
  })
}
