import { expect, test, vi } from 'vitest'
import { RegistryClient } from '../src/registry/client.ts'
import { TextSerde } from '../src/text.ts'
import { logicalCases } from './logical-cases.ts'

const UUID = { type: 'string', logicalType: 'uuid' }

const record = (type: unknown, more = {}) => ({
  type: 'record',
  name: 'R',
  fields: [{ name: 'a', type, ...more }],
})

async function createEncoder(schema: unknown, style: 'plain' | 'standard' = 'plain') {
  using _ = vi
    .spyOn(RegistryClient.prototype, 'getById')
    .mockReturnValue({ id: 1, format: 'AVRO', text: JSON.stringify(schema) })
  const serde = new TextSerde([['schema.registry.url', 'http://127.0.0.1']], style)
  return await serde.createEncoder({ topic: 't', part: 'value', format: 'AVRO', schemaId: 1 })
}

test.for(logicalCases)('$type takes only its own values', async (each) => {
  const encoder = await createEncoder(record(each.type))
  for (const json of each.allowed) expect(() => encoder.encode(`{"a":${json}}`), json).not.toThrow()
  for (const json of [...each.forbidden, ...each.malformed])
    expect(() => encoder.encode(`{"a":${json}}`), json).toThrow(`Field a is not ${each.expected}`)
  expect(encoder.createExample(1.7e12)).toBeDefined()
})

test.for([
  [UUID, '"x"', 'The value is not a UUID'],
  [record(['null', UUID]), '{"a":"x"}', 'Field a is not a UUID'],
  [record(['int', UUID]), '{"a":{"string":"x"}}', 'Field a is not a UUID'],
  [{ type: 'array', items: record({ type: 'map', values: UUID }) }, '[{"a":{"k":""}}]', '0.a.k is'],
  [record(UUID, { default: '' }), '{}', 'Field a is not a UUID'],
  [
    record({ type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 }, { default: '0.00' }),
    '{}',
    'Field a is not a decimal of 4 digits',
  ],
] as const)('in %j, the error for %s names its place', async ([schema, json, message]) => {
  const encoder = await createEncoder(schema)
  expect(() => encoder.encode(json)).toThrow(message)
})

test("null passes in an optional field, and Avro's JSON encoding takes any value of the underlying type", async () => {
  expect((await createEncoder(record(['null', UUID]))).encode('{"a":null}')).toHaveLength(6)
  expect((await createEncoder(UUID, 'standard')).encode('"x"')).toHaveLength(7)
})

test('the text of a UUID becomes the 16 bytes of a fixed', async () => {
  const encoder = await createEncoder({ type: 'fixed', name: 'F', size: 16, logicalType: 'uuid' })
  const bytes = encoder.encode('"123e4567-e89b-12d3-a456-426614174000"')
  expect(Buffer.from(bytes).toString('hex', 5)).toBe('123e4567e89b12d3a456426614174000')
})
