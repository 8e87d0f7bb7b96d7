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

test.for([
  ['date', '2024-08-13', 'For 2024-08-13, write 19948.'],
  ['date', '1969-12-31', 'write -1.'],
  ['date', '2024-02-30', 'days since 1970.'],
  ['date', '13.08.2024', 'days since 1970.'],
  ['time-millis', '11:42', 'write 42120000.'],
  ['time-millis', '24:00', 'to 86399999.'],
  ['time-micros', '00:00:01.000002', 'write 1000002.'],
  ['timestamp-millis', '2024-08-13T11:42:00+02:00', '+02:00, write 1723542120000.'],
  ['timestamp-millis', '2024-08-13 09:42:00', ':00 in UTC, write 1723542120000.'],
  ['timestamp-millis', '2024-08-13T09:42:00.0001Z', 'milliseconds since 1970.'],
  ['timestamp-nanos', '2024-08-13T09:42:00.123456789Z', 'write 1723542120123456789.'],
  ['local-timestamp-micros', '2024-08-13 09:42', '09:42, write 1723542120000000.'],
  ['local-timestamp-micros', '2024-08-13T09:42+02:00', 'microseconds since 1970.'],
] as const)('the error for the %s %s ends with "%s"', async ([logicalType, text, end]) => {
  const type = ['date', 'time-millis'].includes(logicalType) ? 'int' : 'long'
  const encoder = await createEncoder(record(['null', { type, logicalType }]))
  expect(() => encoder.encode(`{"a":"${text}"}`)).toThrow(
    expect.objectContaining({ message: expect.toSatisfy((it: string) => it.endsWith(end)) }),
  )
})
