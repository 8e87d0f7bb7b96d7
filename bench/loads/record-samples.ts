/** Lines of input with their schemas. No field has its type's zero, which Protobuf would leave out of its JSON. */
import { range } from '../kafka/clients.ts'

export const SCHEMA_FORMATS = [
  { name: 'Avro', extension: 'avsc' },
  { name: 'JSON Schema', extension: 'json' },
  { name: 'Protobuf', extension: 'proto' },
] as const

export interface RecordSample {
  readonly count: number
  readonly lineOf: (index: number) => string
  readonly schemas?: Readonly<Record<(typeof SCHEMA_FORMATS)[number]['extension'], string>>
}

const avroRecord = (name: string, fields: Readonly<Record<string, unknown>>): object => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
})

const jsonObject = (fields: Readonly<Record<string, string | object>>): object => ({
  type: 'object',
  properties: Object.fromEntries(
    Object.entries(fields).map(([name, type]) => [
      name,
      typeof type === 'string' ? { type } : type,
    ]),
  ),
  required: Object.keys(fields),
})

const small: RecordSample = {
  count: 500_000,
  lineOf: (index) =>
    JSON.stringify({ id: index + 1, name: `user-${index}`, total: (1 + (index % 1000)) / 4 }),
  schemas: {
    avsc: JSON.stringify(avroRecord('User', { id: 'int', name: 'string', total: 'double' })),
    json: JSON.stringify(jsonObject({ id: 'integer', name: 'string', total: 'number' })),
    proto: 'syntax = "proto3"; message User { int32 id = 1; string name = 2; double total = 3; }',
  },
}

const large: RecordSample = {
  count: 50_000,
  lineOf: (index) =>
    JSON.stringify({
      id: index + 1,
      customer: `Zoë Customer ${index}`,
      paid: true,
      note: `Order ${index}: ${'leave the parcel with the "neighbors" next door. '.repeat(8)}`,
      items: range(8).map((at) => ({
        sku: `SKU-${(index * 31 + at) % 100_000}`,
        title: `Article ${at} of the catalog`,
        quantity: 1 + at,
        price: (1 + ((index + at * 977) % 10_000)) / 100,
      })),
    }),
  schemas: {
    avsc: JSON.stringify(
      avroRecord('Order', {
        id: 'long',
        customer: 'string',
        paid: 'boolean',
        note: ['null', 'string'],
        items: {
          type: 'array',
          items: avroRecord('Item', {
            sku: 'string',
            title: 'string',
            quantity: 'int',
            price: 'double',
          }),
        },
      }),
    ),
    json: JSON.stringify(
      jsonObject({
        id: 'integer',
        customer: 'string',
        paid: 'boolean',
        note: { type: ['null', 'string'] },
        items: {
          type: 'array',
          items: jsonObject({
            sku: 'string',
            title: 'string',
            quantity: { type: 'integer', minimum: 1 },
            price: 'number',
          }),
        },
      }),
    ),
    proto: `syntax = "proto3";
      message Order { int32 id = 1; string customer = 2; bool paid = 3; optional string note = 4; repeated Item items = 5; }
      message Item { string sku = 1; string title = 2; int32 quantity = 3; double price = 4; }`,
  },
}

export const recordSamples: Readonly<Record<string, RecordSample>> = {
  tiny: { count: 1_000_000, lineOf: String },
  small,
  large,
}
