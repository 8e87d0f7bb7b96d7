/** Builds the JSON schemas of inputs, so that the compiler checks each schema against its type in the contract. */
import type { JsonSchema } from '@samsa/service/http'
import type { Int64Text } from './types.ts'

export interface Shape<Value> {
  readonly schema: JsonSchema
  readonly isOptional?: true
  /** Never set. It ties the shape to its type. */
  readonly value?: { readonly type: Value }
}

export type Fields<Value> = { readonly [Name in keyof Required<Value>]: Shape<Value[Name]> }

export function text(maxLength: number = 1000, minLength: number = 0): Shape<string> {
  return { schema: { type: 'string', minLength, maxLength } }
}

/** An integer that JSON carries exactly. A larger one is rejected, not rounded. */
export function integer(
  minimum: number = 0,
  maximum: number = Number.MAX_SAFE_INTEGER,
): Shape<number> {
  return { schema: { type: 'integer', minimum, maximum } }
}

/** Up to 19 digits. The operation checks the range that it needs, on a `bigint`. */
export function int64(): Shape<Int64Text> {
  return { schema: { type: 'string', pattern: '^-?[0-9]{1,19}$' } }
}

export function boolean(): Shape<boolean> {
  return { schema: { type: 'boolean' } }
}

export function oneOf<const Value extends string>(...values: readonly Value[]): Shape<Value> {
  return { schema: { type: 'string', enum: values } }
}

export function list<Item>(item: Shape<Item>, maxItems: number): Shape<readonly Item[]> {
  return { schema: { type: 'array', items: item.schema, maxItems } }
}

export function dictionary<Value>(value: Shape<Value>): Shape<Readonly<Record<string, Value>>> {
  return { schema: { type: 'object', additionalProperties: value.schema } }
}

export function optional<Value>({ schema }: Shape<Value>): Shape<Value | undefined> {
  return { schema, isOptional: true }
}

export function nullable<Value>({ schema }: Shape<Value>): Shape<Value | null> {
  return { schema: { anyOf: [schema, { type: 'null' }] } }
}

export function anyOf<Value>(...shapes: readonly Shape<Value>[]): Shape<Value> {
  return { schema: { anyOf: shapes.map(({ schema }) => schema) } }
}

/** An object with these fields and no others. */
export function object<Value>(fields: Fields<Value>): Shape<Value> {
  const entries = Object.entries<Shape<unknown>>(fields)
  return {
    schema: {
      type: 'object',
      properties: Object.fromEntries(entries.map(([name, { schema }]) => [name, schema])),
      required: entries.filter(([, { isOptional }]) => !isOptional).map(([name]) => name),
      additionalProperties: false,
    },
  }
}
