/** Transforms on values that the registry converters read, where Apache Kafka's would change or drop them. */
import { expect, test } from 'vitest'
import type { Properties, Schema, Value } from '../../src/api/index.ts'
import { createTransform } from './plugins.ts'

const TIME_MS = Date.parse('2026-03-04T05:06:07.120Z')
const convertTime = (value: Value, valueSchema?: Schema, more?: Properties) =>
  createTransform('TimestampConverter$Value', { 'target.type': 'unix', ...more })({
    topic: 't',
    value,
    valueSchema,
  })

test.for([
  [{ parameters: { logicalType: 'timestamp-micros' } }, 1000n],
  [{ parameters: { logicalType: 'local-timestamp-nanos' } }, 1_000_000n],
  [{ name: 'io.debezium.time.MicroTimestamp' }, 1000n],
  [{ name: 'io.debezium.time.NanoTimestamp' }, 1_000_000n],
] as const)('TimestampConverter takes the unit from the schema %j', ([type, factor]) => {
  const schema: Schema = { type: 'int64', isOptional: false, ...type }
  expect(convertTime(BigInt(TIME_MS) * factor, schema)).toMatchObject({ value: TIME_MS })
})

test('TimestampConverter reads and writes the digits after a point as a fraction of a second', () => {
  const format = "yyyy-MM-dd'T'HH:mm:ss.SSSSSSX"
  for (const fraction of ['120456', '12', '120456789'])
    expect(convertTime(`2026-03-04T05:06:07.${fraction}Z`, undefined, { format })).toMatchObject({
      value: TIME_MS,
    })
  expect(convertTime(TIME_MS, undefined, { format, 'target.type': 'string' })).toMatchObject({
    value: '2026-03-04T05:06:07.120000Z',
  })
})

const struct = (fields: Record<string, Schema>): Schema => ({
  type: 'struct',
  isOptional: true,
  fields: Object.entries(fields).map(([name, schema]) => ({ name, schema })),
})
const flatten = (inner: Value, schema: Schema) =>
  createTransform('Flatten$Value')({
    topic: 't',
    value: { inner },
    valueSchema: struct({ inner: schema }),
  })

test('Flatten keeps a map in one field', () => {
  const text: Schema = { type: 'string', isOptional: false }
  const tags = new Map([['a', 'b']])
  const schema = struct({ tags: { type: 'map', isOptional: false, keys: text, values: text } })
  expect(flatten({ tags }, schema)).toMatchObject({ value: { 'inner.tags': tags } })
})

test('Flatten keeps which of several empty structs is set', () => {
  expect(flatten({ gift: {} }, struct({ cash: struct({}), gift: struct({}) }))).toMatchObject({
    value: { 'inner.cash': null, 'inner.gift': '{}' },
    valueSchema: { fields: [{ schema: { type: 'string' } }, { schema: { type: 'string' } }] },
  })
})
