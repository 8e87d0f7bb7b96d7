import { Decimal, getField, type Schema, type Struct, type Value } from '@samsa/connect/api'
import { shortenFloat } from '@samsa/serde'
import { logicalNameOf, readVariableDecimal, VARIABLE_DECIMAL } from './logical-types.ts'

/** Formats a Connect value as JSON, with all digits of int64s and decimals, and with NaN and infinity as strings. */
export function formatJson(value: Value | undefined, schema: Schema): string {
  if (value === null || value === undefined) return 'null'
  if (typeof value === 'bigint' || value instanceof Decimal) return value.toString()
  if (typeof value === 'number' && !Number.isFinite(value)) return `"${value}"`
  if (Object.is(value, -0)) return '-0.0'
  if (value instanceof Uint8Array) return `"${Buffer.from(value).toString('base64')}"`
  if (schema.type === 'float32') return String(shortenFloat(value as number))
  if (schema.type === 'array')
    return `[${(value as readonly Value[]).map((item) => formatJson(item, schema.items)).join(',')}]`
  if (schema.type === 'map') {
    const entries: [Value, Value][] = value instanceof Map ? [...value] : Object.entries(value)
    const members = entries.map(([key, item]) => {
      const name = typeof key === 'string' ? key : formatJson(key, schema.keys)
      return `${JSON.stringify(name)}:${formatJson(item, schema.values)}`
    })
    return `{${members.join(',')}}`
  }
  if (schema.type !== 'struct') return JSON.stringify(value)
  if (logicalNameOf(schema) === VARIABLE_DECIMAL)
    return readVariableDecimal(value as Struct).toString()
  const members = schema.fields.flatMap((field) => {
    const given = getField(value as Struct, field.name)
    const member = given === undefined ? field.schema.defaultValue : given
    return member === undefined
      ? []
      : `${JSON.stringify(field.name)}:${formatJson(member, field.schema)}`
  })
  return `{${members.join(',')}}`
}
