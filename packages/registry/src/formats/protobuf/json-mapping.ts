/** The facts of Protobuf's JSON mapping that examples and TypeScript types share. */
import type { Json } from '@samsa/serde'

export interface JsonForm {
  readonly typeScript: string
  /** A value that differs from the default, so that a serializer writes it. */
  readonly sample: Json
}

export function scalarFormOf(type: string): JsonForm {
  if (type === 'string') return { typeScript: 'string', sample: 'abc' }
  if (type === 'bytes') return { typeScript: 'string', sample: 'YWJj' }
  if (type === 'bool') return { typeScript: 'boolean', sample: true }
  if (type === 'float' || type === 'double')
    return { typeScript: "number | 'NaN' | 'Infinity' | '-Infinity'", sample: 1.5 }
  return type.endsWith('64')
    ? { typeScript: 'string', sample: '1' }
    : { typeScript: 'number', sample: 1 }
}

/** The types of google/protobuf whose JSON is not an object with their fields. */
export const SPECIAL_FORMS: ReadonlyMap<string, JsonForm> = new Map(
  Object.entries<JsonForm>({
    Any: { typeScript: "{ '@type'?: string; [name: string]: unknown }", sample: {} },
    Duration: { typeScript: 'string', sample: '1s' },
    FieldMask: { typeScript: 'string', sample: 'abc' },
    ListValue: { typeScript: 'unknown[]', sample: ['abc'] },
    NullValue: { typeScript: 'null', sample: 'NULL_VALUE' },
    Struct: { typeScript: 'Record<string, unknown>', sample: { key: 'abc' } },
    Timestamp: { typeScript: 'string', sample: '2024-01-01T00:00:00Z' },
    Value: { typeScript: 'unknown', sample: 'abc' },
    ...Object.fromEntries(
      'Double Float Int64 UInt64 Int32 UInt32 Bool String Bytes'
        .split(' ')
        .map((name) => [`${name}Value`, scalarFormOf(name.toLowerCase())]),
    ),
  }).map(([name, form]) => [`google.protobuf.${name}`, form]),
)
