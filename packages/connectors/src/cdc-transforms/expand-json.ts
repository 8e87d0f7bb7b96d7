import {
  isStruct,
  type ConfigOf,
  type Field,
  type Schema,
  type TypedValue,
  type Value,
} from '@samsa/connect/api'
import { adjustFieldName } from '../cdc/names.ts'
import { optional } from '../cdc/schemas.ts'
import { cacheByName } from './envelope.ts'
import type { outboxKeys } from './keys.table.ts'

type Config = ConfigOf<typeof outboxKeys>

/**
 * Returns a function that turns a JSON object into a struct with an inferred schema, and throws if it cannot.
 * Integers are bigints while the schema is inferred, which tells `1` from `1.0` and keeps all their digits.
 */
export function createJsonExpander(config: Config): (text: string) => TypedValue {
  const share = cacheByName((json) => JSON.parse(json) as Schema)
  return (text) => {
    const parsed = JSON.parse(
      text,
      function revive(_name, value: Value, context?: { source?: string }) {
        if (typeof value === 'number')
          return /^-?\d+$/.test(context?.source ?? String(value))
            ? BigInt(context?.source ?? value)
            : value
        if (!isStruct(value) || config['field.name.adjustment.mode'] === 'none') return value
        return Object.fromEntries(
          Object.entries(value).map(([name, each]) => [
            adjustFieldName(config['field.name.adjustment.mode'], name),
            each,
          ]),
        )
      },
    ) as Value
    if (!isStruct(parsed)) throw new Error('it is not a JSON object')
    const schema = share(
      JSON.stringify(inferSchema(config, config['table.field.event.payload'], [parsed])),
    )
    return { schema, value: fit(parsed, schema) }
  }
}

/**
 * Infers one Connect schema that fits all JSON values of a field or array. Returns undefined to omit the field, as when
 * all its values are null and `table.json.payload.null.behavior` is `ignore`.
 */
function inferSchema(config: Config, name: string, all: readonly Value[]): Schema | undefined {
  const values = all.filter((value) => value !== null)
  if (values.length === 0)
    return config['table.json.payload.null.behavior'] === 'ignore' ? undefined : optional('bytes')
  if (values.every((value) => typeof value === 'string')) return optional('string')
  if (values.every((value) => typeof value === 'boolean')) return optional('boolean')
  const fits = (bits: number) =>
    values.every((value) => typeof value === 'bigint' && BigInt.asIntN(bits, value) === value)
  if (values.every((value) => typeof value === 'bigint' || typeof value === 'number'))
    return optional(fits(32) ? 'int32' : fits(64) ? 'int64' : 'float64')
  if (values.every((value) => Array.isArray(value))) {
    const elements = (values as Value[][]).flat()
    const empty =
      config['table.json.payload.empty.array.behavior'] === 'ignore'
        ? undefined
        : optional('string')
    const items = elements.length === 0 ? empty : inferSchema(config, name, elements)
    return items && { type: 'array', isOptional: true, items }
  }
  if (!values.every((value) => isStruct(value)))
    throw new Error(`${name} has values of different types`)
  const fields = [
    ...Map.groupBy(
      values.flatMap((value) => Object.entries(value)),
      ([field]) => field,
    ),
  ].flatMap(([field, entries]): Field[] => {
    const schema = inferSchema(
      config,
      `${name}.${field}`,
      entries.map(([, value]) => value ?? null),
    )
    return schema === undefined ? [] : [{ name: field, schema }]
  })
  return { type: 'struct', isOptional: true, name, fields }
}

function fit(value: Value | undefined, schema: Schema): Value {
  if (value === undefined || value === null) return null
  if (schema.type === 'array') return (value as Value[]).map((each) => fit(each, schema.items))
  if (schema.type === 'struct' && isStruct(value))
    return Object.fromEntries(
      schema.fields.map((field) => [
        field.name,
        fit(Object.hasOwn(value, field.name) ? value[field.name] : null, field.schema),
      ]),
    )
  return typeof value === 'bigint' && schema.type !== 'int64' ? Number(value) : value
}
