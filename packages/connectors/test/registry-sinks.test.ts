// Records pass through a converter with a schema registry, and on into the S3 sink and the SQL sink.
import {
  type ConnectRecord,
  type Field,
  logicalTypes,
  type Properties,
  type Schema,
  type Value,
} from '@samsa/connect/api'
import { frame } from '@samsa/serde'
import { AvroSchema } from '@samsa/serde/avro'
import { parquetMetadata, parquetReadObjects } from 'hyparquet'
import { describe, expect, test } from 'vitest'
import { createConverter, passThrough, startRegistry } from './sinks/converters.ts'
import { FakeSession } from './sinks/fake-session.ts'
import { startHttpServer } from './sinks/http-server.ts'
import { MemoryStore, readAvroObject, runS3Sink } from './sinks/memory-store.ts'
import { of, struct } from './sinks/schemas.ts'
import { place, runSink } from './sinks/sink-run.ts'
import { createSqlSink } from './sinks/sql-sink.ts'

type Records = readonly Partial<ConnectRecord>[]

const long = (logicalType: string) => ({ type: 'long', logicalType })
const fixed = (size: number, logicalType: string) => ({
  type: 'fixed',
  name: 'F',
  size,
  logicalType,
})
const array = (items: unknown) => ({ type: 'array', items })
const toFile = (bytes: Buffer) => new Uint8Array(bytes).buffer
const BY_FIELD = {
  'partitioner.class': 'io.confluent.connect.storage.partitioner.FieldPartitioner',
  'partition.field.name': 'a',
}

/** Creates an AvroConverter whose registry has one schema, a record with the field `x`. */
async function serveAvro(type: unknown) {
  const text = JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'x', type }] })
  const { url } = await startHttpServer(() => ({ body: JSON.stringify({ schema: text }) }))
  const warnings: string[] = []
  const properties = {
    'schema.registry.url': url,
    'auto.register.schemas': 'false',
    'use.schema.id': '1',
  }
  return {
    converter: createConverter('Avro', properties, warnings),
    avro: new AvroSchema({ format: 'AVRO', text }),
    warnings,
  }
}

async function readAvro(type: unknown, x: unknown): Promise<Records> {
  const { converter, avro } = await serveAvro(type)
  const { value, schema } = await converter.decode('t', frame(1, avro.encode({ x })))
  return [{ value, valueSchema: schema }]
}

async function writeS3(
  format: 'Parquet' | 'Avro' | 'Json',
  records: Records,
  more: Properties = {},
) {
  const store = new MemoryStore()
  const sink = await runS3Sink(store, format, { 'flush.size': '100', ...more })
  await sink.write(place(records))
  // A repeated offset makes the sink upload its open objects.
  await sink.write(place(records.slice(0, 1)))
  const readRows = () =>
    Promise.all(store.list().map((bytes) => parquetReadObjects({ file: toFile(bytes) })))
  return { ...sink, store, readRows }
}

describe('schema.compatibility', () => {
  const int = of('int32')
  const alternate = (records: Records) =>
    Array.from({ length: 6 }, (_, index) => records[index % 2]!)
  const older = { topic: 't', value: { a: 1 }, valueSchema: struct({ a: int }, 'R') }
  const newer = { topic: 't', value: { a: 1, b: 2 }, valueSchema: struct({ a: int, b: int }, 'R') }
  const BACKWARD = { 'schema.compatibility': 'BACKWARD' }

  test.for(['Avro', 'Protobuf', 'JsonSchema'])(
    'two versions from %s alternate within one object',
    async (name) => {
      const converter = createConverter(name, await startRegistry())
      const records = alternate([
        await passThrough(converter, older),
        await passThrough(converter, newer),
      ])
      for (const mode of ['BACKWARD', 'FORWARD', 'FULL']) {
        const { readRows } = await writeS3('Parquet', records, { 'schema.compatibility': mode })
        expect(await readRows()).toEqual([
          [{ a: 1 }],
          [2, null, 2, null, 2].map((b) => ({ a: 1, b })),
        ])
      }
      expect((await writeS3('Parquet', records)).store.objects.size).toBe(6)
    },
  )

  test.for<[string, Schema, Value]>([
    ['a field is replaced', struct({ c: int }, 'R'), { c: 3 }],
    ['a float would round an integer', struct({ a: of('float32') }, 'R'), { a: 0.5 }],
    [
      'a default would replace a null',
      struct({ a: { ...int, isOptional: false, defaultValue: 7 } }, 'R'),
      { a: 2 },
    ],
  ])('each version gets one object if %s', async ([, valueSchema, value]) => {
    const { readRows } = await writeS3(
      'Parquet',
      alternate([older, { value, valueSchema }]),
      BACKWARD,
    )
    expect(await readRows()).toEqual([older.value, value].map((row) => [row, row, row]))
  })

  test('an older record that opens a directory does not cause another rotation', async () => {
    const records = alternate([newer, older]).map((record, index) => ({
      ...record,
      value: { a: (index + 1) >> 1 },
    }))
    expect((await writeS3('Json', records, { ...BACKWARD, ...BY_FIELD })).store.objects.size).toBe(
      4,
    )
  })

  test('a field that is dropped because of a version number is named once', async () => {
    const records = [older, newer].map((each, version) => ({
      ...each,
      valueSchema: { ...each.valueSchema, version },
    }))
    const { store, logs } = await writeS3('Json', alternate(records), {
      'schema.compatibility': 'FORWARD',
    })
    expect([store.objects.size, logs]).toEqual([1, [expect.stringContaining('the field b,')]])
  })
})

describe('the S3 sink', () => {
  test.for([
    ['timestamp-micros', 'TIMESTAMP', 'MICROS', true],
    ['timestamp-nanos', 'TIMESTAMP', 'NANOS', true],
    ['local-timestamp-millis', 'TIMESTAMP', 'MILLIS', false],
    ['time-micros', 'TIME', 'MICROS', false],
  ] as const)(
    'keeps the type %s in Parquet and Avro',
    async ([name, type, unit, isAdjustedToUTC]) => {
      const records = await readAvro(long(name), 1)
      const { schema } = parquetMetadata(
        toFile((await writeS3('Parquet', records)).store.list()[0]!),
      )
      expect(schema[1]!.logical_type).toEqual({ type, unit, isAdjustedToUTC })
      expect(String((await writeS3('Avro', records)).store.list()[0])).toContain(
        JSON.stringify(long(name)),
      )
    },
  )

  test('partitions by the time of a timestamp-micros', async () => {
    const { store } = await writeS3('Json', await readAvro(long('timestamp-micros'), 86_400e6), {
      'partitioner.class': 'io.confluent.connect.storage.partitioner.DailyPartitioner',
      'timestamp.extractor': 'RecordField',
      'timestamp.field': 'x',
      timezone: 'UTC',
    })
    expect([...store.objects.keys()][0]).toContain('year=1970/month=01/day=02')
  })

  test('writes recursive and empty structs, as JSON text in Parquet', async () => {
    const fields: Field[] = [{ name: 'empty', schema: struct({}) }]
    const createNode = () => of('struct', 'Node', { fields })
    // Unrolling these references in every order would never end.
    for (let index = 0; index < 20; index++)
      fields.push({ name: `n${index}`, schema: createNode() })
    const records = [
      { value: { empty: {}, n0: { n1: { empty: null } } }, valueSchema: createNode() },
    ]
    expect(await (await writeS3('Parquet', records)).readRows()).toMatchObject([
      [{ empty: '{}', n0: '{"n1":{"empty":null}}', n1: null }],
    ])
    expect(JSON.parse(String((await writeS3('Json', records)).store.list()[0]))).toMatchObject(
      records[0]!.value,
    )
  })

  test('keeps the branch of a union of a string and two enums of one simple name', async () => {
    const enums = ['a.E', 'b.E'].map((name) => ({ type: 'enum', name, symbols: ['A'] }))
    const { store } = await writeS3('Avro', await readAvro(['string', ...enums], { 'b.E': 'A' }))
    expect(readAvroObject(store.list()[0]!)).toEqual({
      x: { string: null, 'a.E': null, 'b.E': 'A' },
    })
  })
})

describe('the SQL sink', () => {
  const writeSql = async (column: string, type: unknown, x: unknown) => {
    const session = new FakeSession('postgres')
    if (column !== 'new') session.tables.set('t', `x ${column}`)
    const sink = await runSink(createSqlSink(session, 'confluent'), {
      'connection.url': 'unused',
      'auto.create': 'true',
    })
    await sink.write(place(await readAvro(type, x)))
    return { cell: session.committed[0]?.[1], reports: [...sink.rejected, ...sink.logs] }
  }

  test.for<[string, string, unknown, unknown]>([
    ['1970-01-01 00:00:00.000001', 'new', long('timestamp-micros'), 1],
    ['294247-01-10 04:00:54.775807', 'new', long('local-timestamp-micros'), 2n ** 63n - 1n],
    ['1', 'int8', long('timestamp-micros'), 1],
    ['1001', 'new', long('timestamp-nanos'), 1001],
    ['00:00:00.000001', 'new', long('time-micros'), 1],
    ['ab'.repeat(16), 'uuid', fixed(16, 'uuid'), Buffer.alloc(16, 0xab)],
    [
      '1 months 2 days 3 milliseconds',
      'interval',
      fixed(12, 'duration'),
      Buffer.from('010000000200000003000000', 'hex'),
    ],
    [
      '12.34',
      'numeric',
      { type: 'bytes', logicalType: 'big-decimal' },
      Buffer.from('0404d204', 'hex'),
    ],
    ['"k"=>"[1,2]"', 'hstore', { type: 'map', values: array('int') }, { k: [1, 2] }],
    ['{"{}"}', 'new', array({ type: 'map', values: 'int' }), [{}]],
  ])('writes %s to a column that is %s', async ([cell, ...given]) => {
    expect(await writeSql(...given)).toEqual({ cell, reports: [] })
  })

  test.for<[string, string, unknown, unknown]>([
    ['no nanoseconds', 'timestamp', long('timestamp-nanos'), 1],
    ['no date', 'time', long('timestamp-millis'), 1e12],
    ['infinity', 'new', long('timestamp-millis'), 2n ** 63n - 1n],
    ['out of range', 'new', long('timestamp-micros'), -(2n ** 63n)],
    ['empty array', 'new', array(array('int')), [[], []]],
  ])('reports "%s" with the field', async ([problem, ...given]) => {
    expect((await writeSql(...given)).reports).toEqual([
      expect.stringMatching(`field x .*${problem}`),
    ])
  })
})

describe('AvroConverter with a given schema', () => {
  const write = async (type: unknown, schema: Schema, x: Value) => {
    const { converter, avro, warnings } = await serveAvro(type)
    const bytes = await converter.encode('t', { x }, struct({ x: schema }))
    return { ...(avro.decode(Buffer.from(bytes!).subarray(5)) as object), warnings }
  }

  test("converts a time to the schema's unit, or names the field", async () => {
    const timestamp = of('int64', logicalTypes.timestamp)
    expect(await write(long('timestamp-micros'), timestamp, 5)).toEqual({ x: 5000, warnings: [] })
    await expect(write(long('timestamp-nanos'), timestamp, 1e15)).rejects.toThrow('Field x')
    await expect(write({ type: 'int', logicalType: 'date' }, timestamp, 5)).rejects.toThrow(
      'Field x',
    )
  })

  test('avoids a branch that rounds, and otherwise names the field', async () => {
    expect(await write(['float', 'double'], of('float64'), Math.PI)).toEqual({
      x: { double: Math.PI },
      warnings: [],
    })
    expect((await write('float', of('float64'), Math.PI)).warnings).toEqual([
      expect.stringContaining(': x.'),
    ])
  })
})
