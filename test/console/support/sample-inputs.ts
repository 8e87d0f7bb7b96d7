import type { JsonSchema } from '@samsa/service/http'

/** The values to try for a field, by its name. */
export type FieldValues = Readonly<Record<string, readonly unknown[]>>

/** Returns valid inputs for a schema: the smallest one, and variants in which one field differs or is added. */
export function listInputs(
  schema: JsonSchema,
  values: FieldValues,
  name: string = '',
): readonly unknown[] {
  const { anyOf, items, properties, required = [], type } = schema
  if (anyOf !== undefined) return anyOf.flatMap((each) => listInputs(each, values, name))
  if (schema.enum !== undefined) return schema.enum
  if (type === 'null') return [null]
  if (type === 'boolean') return [false, true]
  if (type === 'array')
    return listInputs(items!, values, name.replace(/s$/, '')).map((item) => [item])
  const known = (values[name] ?? []).filter(
    (value) => typeof value === (type === 'integer' ? 'number' : type),
  )
  if (known.length > 0) return known
  if (type === 'integer') return [Math.min(schema.maximum ?? 0, Math.max(schema.minimum ?? 0, 0))]
  if (type === 'string') return [schema.pattern === undefined ? 'text' : '0']
  const choices = Object.entries(properties ?? {}).map(
    ([key, each]) => [key, listInputs(each, values, key)] as const,
  )
  const smallest = Object.fromEntries(
    choices.filter(([key]) => required.includes(key)).map(([key, [first]]) => [key, first]),
  )
  const variants = choices.flatMap(([key, all]) =>
    all.slice(required.includes(key) ? 1 : 0).map((value) => ({ ...smallest, [key]: value })),
  )
  return [smallest, ...variants]
}
