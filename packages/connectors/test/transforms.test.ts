import {
  type ConnectRecord,
  Decimal,
  logicalTypes,
  type Properties,
  type Schema,
  type Struct,
  testTransform,
  type TransformPlugin,
  type Value,
} from '@samsa/connect/api'
import { describe, expect, test } from 'vitest'
import { findField } from '../src/cdc-transforms/envelope.ts'
import { extractChangedRecordState } from '../src/cdc-transforms/extract-changed-record-state.ts'
import { headerToValue } from '../src/cdc-transforms/header-to-value.ts'
import { hashAsJava } from '../src/cdc-transforms/java-hash.ts'
import { partitionRouting } from '../src/cdc-transforms/partition-routing.ts'
import { timezoneConverter } from '../src/cdc-transforms/timezone-converter.ts'
import { of, struct } from './sinks/schemas.ts'

function eventOf(columns: Record<string, Schema>, value: Struct): ConnectRecord {
  const row = struct(columns)
  const source = struct({ table: of('string'), ts_ms: of('int64') })
  return {
    topic: 'db.orders',
    valueSchema: struct({ before: row, after: row, source, op: of('string') }, 'db.Envelope'),
    value: { before: null, after: null, source: { table: 'orders', ts_ms: 0 }, op: 'c', ...value },
  }
}

const apply = (plugin: TransformPlugin, properties: Properties, record: ConnectRecord) =>
  testTransform(plugin, properties)(record)!

describe('TimezoneConverter', () => {
  const prague = { 'converted.timezone': 'Europe/Prague' }
  const ms = (text: string) => Date.parse(`${text}Z`)

  test.for<[string, Value, Value]>([
    ['ZonedTimestamp', '2024-07-01T23:30:00.120000Z', '2024-07-02T01:30:00.12+02:00'],
    ['ZonedTimestamp', '2024-01-01T00:00:00.000-05:30', '2024-01-01T06:30:00+01:00'],
    ['ZonedTimestamp', '-infinity', '-infinity'],
    ['Timestamp', ms('2024-01-01T12:00:00'), ms('2024-01-01T11:00:00')],
    // The clocks skip the first of these times and repeat the third.
    ['Timestamp', ms('2024-03-31T02:30:00'), ms('2024-03-31T01:30:00')],
    ['Timestamp', ms('2024-03-31T03:00:00'), ms('2024-03-31T01:00:00')],
    ['Timestamp', ms('2024-10-27T02:30:00'), ms('2024-10-27T00:30:00')],
    ['Timestamp', ms('2024-10-27T03:00:00'), ms('2024-10-27T02:00:00')],
    ['MicroTimestamp', -1, -3_600_000_001],
    ['MicroTimestamp', 2n ** 63n - 1n, 2n ** 63n - 1n],
    ['NanoTimestamp', 1_704_070_800_000_000_001n, 1_704_067_200_000_000_001n],
    ['MicroTime', 5, 5],
  ])('converts the %s %s to %s', ([type, at, expected]) => {
    const schema = of(typeof at === 'string' ? 'string' : 'int64', `io.debezium.time.${type}`)
    const { value } = apply(timezoneConverter, prague, eventOf({ at: schema }, { after: { at } }))
    expect(value).toMatchObject({ after: { at: expected }, source: { ts_ms: 0 } })
  })

  test.for([
    ['include.list', 'source:orders', 'ab'],
    ['include.list', 'source:other', ''],
    ['include.list', 'topic:other,db.orders:b', 'b'],
    ['include.list', 'orders:after.a,orders:source.ts_ms', 'as'],
    ['exclude.list', 'source:orders', ''],
    ['exclude.list', 'source:orders:a', 'b'],
    ['exclude.list', 'topic:other', 'ab'],
  ] as const)('with %s=%s converts "%s"', ([key, list, fields]) => {
    const time = of('string', 'io.debezium.time.ZonedTime')
    const event = eventOf({ a: time, b: time }, { after: { a: '23:00:00Z', b: '23:00:00Z' } })
    const [a, b] = ['a', 'b'].map((name) =>
      fields.includes(name) ? '04:30:00+05:30' : '23:00:00Z',
    )
    expect(
      apply(timezoneConverter, { 'converted.timezone': '+05:30', [key]: list }, event).value,
    ).toMatchObject({ after: { a, b }, source: { ts_ms: fields.includes('s') ? 19_800_000 : 0 } })
  })

  test.for<[Properties, string]>([
    [{ 'converted.timezone': 'Mars/Base' }, 'must be a time zone'],
    [{ ...prague, 'include.list': 'orders' }, 'Invalid entry orders'],
    [{ ...prague, 'include.list': 'topic:a', 'exclude.list': 'topic:b' }, 'only one'],
  ])('rejects %o', ([properties, message]) => {
    expect(() => testTransform(timezoneConverter, properties)).toThrow(message)
  })
})

describe('PartitionRouting', () => {
  const columns = { id: of('int64'), name: of('string') }
  const row = { id: 1, name: 'orange' }
  const route = (fields: string, value: Struct, hash = 'java') =>
    apply(
      partitionRouting,
      {
        'partition.payload.fields': fields,
        'partition.topic.num': '100',
        'partition.hash.function': hash,
      },
      eventOf(columns, value),
    ).partition

  test.for([
    ['java', 39],
    ['murmur', 65],
  ] as const)(
    "with %s, a row's insert and delete have Debezium's partition",
    ([hash, partition]) => {
      const fields = 'change.id, change.name, change.absent'
      expect(route(fields, { after: row }, hash)).toBe(partition)
      expect(route(fields, { op: 'd', before: row }, hash)).toBe(partition)
    },
  )

  test("a tombstone follows its delete, so that it cannot overtake the row's next insert", () => {
    const transform = testTransform(partitionRouting, {
      'partition.payload.fields': 'change.id, change.name',
      'partition.topic.num': '100',
    })
    const remove = { ...eventOf(columns, { op: 'd', before: row }), key: { id: 1 } }
    const tombstone = (id: number) => ({ topic: remove.topic, key: { id }, value: null })
    expect(
      [remove, tombstone(1), tombstone(2)].map((record) => transform(record)!.partition),
    ).toEqual([39, 39, undefined])
  })

  test('an event without the fields keeps its partition, unless that would split a row', () => {
    expect(route('change.id', { op: 't' })).toBeUndefined()
    expect(route('change.id', { after: { id: null } })).toBeUndefined()
    expect(() => route('after.id', { op: 'd', before: row })).toThrow('Use change')
    expect(() => route('after', { after: row })).toThrow('cannot hash the struct')
  })

  test.for<[Value, Schema, number]>([
    ['polygenelubricants', of('string'), -(2 ** 31)],
    [-1, of('int32'), -1],
    [-1, of('int64'), 0],
    [2n ** 62n + 3n, of('int64'), 2 ** 30 + 3],
    [1, of('float32'), 0x3f800000],
    [1, of('float64'), 0x3ff00000],
    [50, of('int32', logicalTypes.date), (50 * 86_400_000 - 2 ** 32) ^ 1],
    [Decimal.parse('-1.50'), of('bytes'), -150 * 31 + 2],
    [new Decimal(2n ** 32n + 5n, 0), of('bytes'), 36 * 31],
    [Uint8Array.of(255, 2), of('bytes'), 33 * 31 - 1],
    [[true, null], of('array', undefined, { items: of('boolean') }), (31 + 1231) * 31],
  ])("%o has Java's hash code", ([value, schema, hash]) => {
    expect(hashAsJava(value, schema)).toBe(hash)
  })
})

describe('ExtractChangedRecordState and HeaderToValue', () => {
  const columns = { id: of('bytes'), note: of('string') }
  const names = { 'header.changed.name': 'changed', 'header.unchanged.name': 'same' }
  const move = { headers: 'changed,same', fields: 'after.changed,meta.same', operation: 'move' }
  const listChanges = (value: Struct) =>
    apply(extractChangedRecordState, names, eventOf(columns, value))
  const before = { id: Buffer.of(1), note: 'a' }
  const after = { id: Buffer.of(1), note: null }

  test("an update's changed columns become nested fields, with one schema for all records", () => {
    const update = listChanges({ op: 'u', before, after })
    const transform = testTransform(headerToValue, move)
    const moved = transform(update)!
    expect(moved).toMatchObject({
      value: { before, after: { ...after, changed: ['note'] }, meta: { same: ['id'] } },
      headers: [],
    })
    const typeOf = (parent: string, name: string) =>
      findField(findField(moved.valueSchema, parent), name)?.type
    expect([
      typeOf('before', 'changed'),
      typeOf('after', 'changed'),
      typeOf('meta', 'same'),
    ]).toEqual([undefined, 'array', 'array'])
    expect(transform(update)!.valueSchema).toBe(moved.valueSchema)
    expect(apply(headerToValue, { ...move, operation: 'copy' }, update).headers).toHaveLength(2)
  })

  test('a delete has empty lists, and keeps a header whose struct is null', () => {
    expect(apply(headerToValue, move, listChanges({ op: 'd', before }))).toMatchObject({
      value: { after: null, meta: { same: [] } },
      headers: [{ key: 'changed', value: [] }],
    })
  })

  test.for([
    ['op,x', 'into the STRING field op'],
    ['op.x,x', 'not a struct'],
    ['x', 'as many entries'],
  ])('fields=%s is an error', ([fields, message]) => {
    expect(() => apply(headerToValue, { ...move, fields: fields! }, listChanges({}))).toThrow(
      message,
    )
  })
})
