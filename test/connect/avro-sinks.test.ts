/** Sends the extreme values of Avro's types through AvroConverter into Parquet and PostgreSQL. */
import { createAvroMapping } from '@samsa/connect/avro'
import { findSink, runSink } from '@samsa/connectors/sink-testing'
import { AvroSchema } from '@samsa/serde/avro'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { runSql } from '../peers/databases.ts'
import { type Database, startPeer } from '../peers/start-peer.ts'
import { generatePairs } from '../registry/avro-pairs.ts'
import { generateValues } from '../registry/avro-values.ts'
import { deliverToSinks, type SerializedCase } from './support/converted-sinks.ts'

let postgres: Database

beforeAll(async () => {
  postgres = await startPeer('postgres', { config: { fsync: 'off' } })
})

afterAll(() => postgres.remove())

const record = (name: string, fields: Record<string, unknown>) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
})

const logical = (type: string, logicalType: string, more = {}) => ({ type, logicalType, ...more })
const fixed = (size: number, logicalType: string, more = {}) =>
  logical('fixed', logicalType, { name: `F${size}`, size, ...more })
const array = (items: unknown) => ({ type: 'array', items })
const sourceOf = (schema: unknown) => ({ format: 'AVRO', text: JSON.stringify(schema) }) as const

/** Each type, with the sinks that report some of its extreme values. */
const TYPES: readonly (readonly [type: unknown, reporting?: string])[] = [
  ...['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'].map(
    (type) => [type] as const,
  ),
  [logical('int', 'date'), 'sql'],
  [logical('int', 'time-millis'), 'parquet sql'],
  [logical('long', 'time-micros'), 'parquet sql'],
  ...['timestamp', 'local-timestamp'].flatMap(
    (name) =>
      [
        [logical('long', `${name}-millis`), 'sql'],
        [logical('long', `${name}-micros`), 'sql'],
        [logical('long', `${name}-nanos`)],
      ] as const,
  ),
  [logical('bytes', 'decimal', { precision: 76, scale: 38 })],
  [logical('bytes', 'decimal', { precision: 1, scale: 'none' })],
  [fixed(8, 'decimal', { precision: 18, scale: 18 })],
  [logical('bytes', 'big-decimal')],
  [logical('string', 'uuid')],
  [fixed(16, 'uuid')],
  [fixed(12, 'duration')],
  [{ type: 'map', values: 'int' }],
  [record('Empty', {})],
  [record('List', { id: 'long', next: ['null', 'List'], others: array('List') })],
  [array(array('int')), 'sql'],
]

function serialize(source: SerializedCase['source'], count: number, seed: number): SerializedCase {
  const schema = new AvroSchema(source)
  const values = generateValues(schema.root, count, new SeededRandom(seed))
  return { source, payloads: values.map((value) => schema.encode(value)) }
}

/** Returns the sinks that report anything, for each case. The converter's values must encode to the same bytes again. */
async function listReporting(cases: readonly SerializedCase[]): Promise<string[]> {
  const outcomes = await deliverToSinks(cases, postgres)
  expect(outcomes.flatMap(({ problems }) => problems).slice(0, 5)).toEqual([])
  const mapping = createAvroMapping({
    hasMetadata: true,
    isEnhanced: false,
    scrubsNames: false,
    replacesNull: false,
  })
  return outcomes.map(({ records, reports }, index) => {
    const { source, payloads } = cases[index]!
    const write = mapping.createWriter(source, records[0]?.valueSchema)
    expect(
      records.map(({ value }) => write(value)),
      source.text,
    ).toEqual(payloads)
    return [...new Set(reports.map((report) => /^\w+/.exec(report)![0]))].join(' ')
  })
}

test('only values that a sink cannot hold are reported', async () => {
  const cases = TYPES.map(([cell], seed) => serialize(sourceOf(record('Row', { cell })), 60, seed))
  expect(await listReporting(cases)).toEqual(TYPES.map(([, reporting = '']) => reporting))
})

test('every type is kept or reported inside an array, a map and a union', async () => {
  const nested = TYPES.flatMap(([type]) => [
    array(type),
    { type: 'map', values: type },
    [type, record('Other', {})],
  ])
  const reporting = await listReporting(
    nested.map((cell, seed) => serialize(sourceOf(record('Row', { cell })), 20, seed)),
  )
  expect(reporting.filter((each) => each === '').length).toBeGreaterThan(nested.length * 0.8)
})

test('the values of generated schemas are kept or reported', async () => {
  const sources = generatePairs(200)
    .map(({ writer }) => writer)
    .filter((source) => {
      const { root } = new AvroSchema(source)
      return root.kind === 'record' && root.fields.size > 0
    })
  const reporting = await listReporting(sources.map((source, seed) => serialize(source, 5, seed)))
  expect(reporting.filter((each) => each === '').length).toBeGreaterThan(sources.length * 0.8)
})

test('similar names stay apart, a null is not replaced by a default, and a long name is reported', async () => {
  const withDefault = (type: unknown, value: number) => ({
    ...record('Row', {}),
    fields: [{ name: 'cell', type, default: value }],
  })
  const schemas = [
    record('Row', { id: 'int', ID: 'string', inner: record('Inner', { a: 'int', A: 'long' }) }),
    withDefault(['int', 'null'], 7),
    record('Row', { ['n'.repeat(64)]: 'int' }),
    withDefault(logical('long', 'timestamp-micros'), -9e18),
  ]
  expect(
    await listReporting(schemas.map((schema, seed) => serialize(sourceOf(schema), 60, seed))),
  ).toEqual(['', '', 'sql', 'sql'])
})

test('logical types are converted for the columns of an existing table', async () => {
  await runSql(
    postgres,
    'CREATE TABLE own (a bigint, b timestamptz, c uuid, d interval, e numeric)',
  )
  const micros = logical('long', 'timestamp-micros')
  const source = sourceOf(
    record('Row', {
      a: micros,
      b: micros,
      c: fixed(16, 'uuid'),
      d: fixed(12, 'duration'),
      e: logical('bytes', 'big-decimal'),
    }),
  )
  const payload = Buffer.from(`0202${'ab'.repeat(16)}010000000200000003000000080404d204`, 'hex')
  const [outcome] = await deliverToSinks([{ source, payloads: [payload] }])
  const { host, port, database, user, password } = postgres
  const sink = await runSink(findSink('io.confluent.connect.jdbc.JdbcSinkConnector'), {
    'connection.url': `jdbc:postgresql://${host}:${port}/${database}`,
    'connection.user': user,
    'connection.password': password,
    'table.name.format': 'own',
    'db.timezone': 'Asia/Tokyo',
  })
  await sink.write(outcome!.records)
  expect(
    await runSql(postgres, "SELECT concat_ws(', ', a, extract(epoch FROM b), c, d, e) FROM own"),
  ).toContain('1, 0.000001, abababab-abab-abab-abab-abababababab, 1 mon 2 days 00:00:00.003, 12.34')
})
