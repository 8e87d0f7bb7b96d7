import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import {
  DataError,
  Decimal,
  parseConfig,
  type Properties,
  type Schema,
  type TypedValue,
} from '../../src/api/index.ts'
import { findPlugin } from '../../src/common/index.ts'
import { corePlugins } from '../../src/core-plugins.ts'
import { apicurioAvroConverter } from '../../src/registry-converters/apicurio.ts'
import { createAvroEncoder, createAvroMapping } from '../../src/registry-converters/avro.ts'
import { createJsonSchemaMapping } from '../../src/registry-converters/json-schema.ts'
import { createProtobufMapping } from '../../src/registry-converters/protobuf.ts'
import { apacheCases, ROW, runCase } from './apache-cases.ts'
import { createConverter, createPredicate, createTransform } from './plugins.ts'

const recorded = readFileSync(new URL('apache-output.txt', import.meta.url), 'utf8').split('\n')
const read = (text: string, converter = createConverter('JsonConverter')): TypedValue =>
  converter.decode('t', Buffer.from(text)) as TypedValue

test.for(apacheCases.map((each, index) => ({ ...each, index })))(
  "case $index ($transform) gives Apache's bytes",
  async (each) => expect(await runCase(each)).toBe(recorded[each.index]),
)

describe('JsonConverter', () => {
  const start = '{"schema":{"type":"int8","optional":true,"default":5},"payload":'

  test('a repeated schema is the same object, and the rest of its record is still validated', () => {
    const converter = createConverter('JsonConverter')
    const { schema } = read(`${start}1}`, converter)
    expect(read(`${start}2}`, converter).schema).toBe(schema)
    expect(() => read(`${start}1,"more":2}`, converter)).toThrow('schemas.enable=false')
    expect(() => read(`${start}128}`, converter)).toThrow(DataError)
    expect(() => read(`${start}${'['.repeat(5000)}}`, converter)).toThrow('nesting')
  })

  test('a field that repeats is written again if it is a changed object or another zero', async () => {
    const converter = createConverter('JsonConverter', { 'schemas.enable': 'false' })
    const double: Schema = { type: 'float64', isOptional: false }
    const fields = [
      { name: 'x', schema: double },
      { name: 'list', schema: { type: 'array', isOptional: false, items: double } },
    ] as const
    const schema: Schema = { type: 'struct', isOptional: false, fields }
    const list: number[] = []
    const write = async (x: number) => String(await converter.encode('t', { x, list }, schema))
    expect(await write(0)).toBe('{"x":0.0,"list":[]}')
    list.push(1)
    expect(await write(0)).toBe('{"x":0.0,"list":[1.0]}')
    expect(await write(-0)).toBe('{"x":-0.0,"list":[1.0]}')
  })

  test('null stays null unless replace.null.with.default is set', () => {
    expect(read(`${start}null}`).value).toBe(null)
    const replacing = createConverter('JsonConverter', { 'replace.null.with.default': 'true' })
    expect(read(`${start}null}`, replacing).value).toBe(5)
  })

  test('schema.content and decimal.format=NUMERIC keep every digit', async () => {
    const converter = createConverter('JsonConverter', {
      'decimal.format': 'numeric',
      'schema.content':
        '{"type":"bytes","name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"3"}}',
    })
    const { value, schema } = read('12345678901234567890.5', converter)
    expect(value).toEqual(new Decimal(12345678901234567890500n, 3))
    expect(String(await converter.encode('t', value, schema))).toContain(
      '"payload":12345678901234567890.500}',
    )
  })
})

test('LongConverter keeps 64 bits and rejects another length', async () => {
  const converter = createConverter('LongConverter')
  const bytes = await converter.encode('t', -(2n ** 63n), undefined)
  expect(await converter.decode('t', bytes)).toMatchObject({ value: -(2n ** 63n) })
  expect(() => converter.decode('t', Buffer.alloc(4))).toThrow(DataError)
})

test.for(['3.141592653589793', '123,abc', '2024-02-29', '99999999999999999999', '{"a":[1,2]}'])(
  'the header %s is written as it was read',
  async (text) => {
    const converter = createConverter('SimpleHeaderConverter')
    const { value, schema } = read(text, converter)
    expect(String(await converter.encode('t', value, schema))).toBe(text)
  },
)

test('predicates, Filter, DropHeaders and a $Key transform act on the right part', () => {
  const record = { topic: 'orders', key: { id: 1 }, value: null, headers: [{ key: 'h', value: 1 }] }
  expect(createPredicate('RecordIsTombstone')(record)).toBe(true)
  expect(createPredicate('HasHeaderKey', { name: 'h' })(record)).toBe(true)
  expect(createPredicate('TopicNameMatches', { pattern: 'order' })(record)).toBe(false)
  expect(createTransform('Filter')(record)).toBe(null)
  expect(createTransform('DropHeaders', { headers: 'h' })(record)?.headers).toEqual([])
  expect(createTransform('ExtractField$Key', { field: 'id' })(record)?.key).toBe(1)
})

describe('the mappings of the registry converters', () => {
  const common = { replacesNull: false, scrubsNames: false, isEnhanced: false, hasMetadata: true }
  const mappings = {
    AVRO: createAvroMapping(common),
    JSON: createJsonSchemaMapping({
      ...common,
      decimalFormat: 'NUMERIC',
      allowsAdditionalProperties: true,
      validates: true,
    }),
    PROTOBUF: createProtobufMapping({ ...common, nullables: 'optional' }),
  }
  const roundTrip = (format: keyof typeof mappings, { value, schema }: TypedValue): TypedValue => {
    const source = { format, text: mappings[format].describe(schema!).text }
    return mappings[format].createReader(source)(
      Buffer.from(mappings[format].createWriter(source, schema)(value)),
    )
  }

  test.for(['AVRO', 'JSON', 'PROTOBUF'] as const)('%s keeps values, nulls and maps', (format) => {
    const row = read(ROW)
    const back = roundTrip(format, row)
    expect(back.value).toEqual(row.value)
    if (format !== 'PROTOBUF') expect(back.schema).toEqual(row.schema)
    const values: Schema = { type: 'string', isOptional: true }
    const map: Schema = {
      type: 'map',
      isOptional: false,
      keys: { type: 'int64', isOptional: false },
      values,
    }
    const schema: Schema = {
      type: 'struct',
      isOptional: false,
      fields: [{ name: 'm', schema: map }],
    }
    const value = {
      m: new Map<bigint | number, string | null>([
        [2n ** 60n, 'x'],
        [-1, null],
      ]),
    }
    expect(roundTrip(format, { value, schema }).value).toEqual(value)
  })

  test('an Avro record that contains itself, with a union and an enum, can be read and written again', () => {
    const text = `{"type":"record","name":"List","fields":[{"name":"next","type":["null","List"]},
      {"name":"u","type":["int","string"]},{"name":"e","type":{"type":"enum","name":"E","symbols":["A","B"]}}]}`
    const typed = mappings.AVRO.createReader({ format: 'AVRO', text })(
      Buffer.from('02000004020202780' + '0', 'hex'),
    )
    expect(typed.value).toEqual({
      next: { next: null, u: { int: 2, string: null }, e: 'B' },
      u: { int: null, string: 'x' },
      e: 'A',
    })
    expect(roundTrip('AVRO', typed).value).toEqual(typed.value)
  })

  test("an Avro schema has Confluent's attributes", () => {
    const { fields } = JSON.parse(createAvroEncoder(read(ROW).schema!, common).schemaText) as {
      fields: unknown[]
    }
    expect(fields[0]).toEqual({
      name: 'tiny',
      type: ['null', { type: 'int', 'connect.type': 'int8' }],
      default: null,
    })
    expect(fields[6]).toMatchObject({
      type: [
        'null',
        { logicalType: 'decimal', precision: 64, scale: 2, 'connect.parameters': { scale: '2' } },
      ],
    })
  })

  test('a Protobuf map, oneof and enum can be read and written again', () => {
    const text =
      'syntax="proto3"; message M { map<int64,string> m=1; oneof o { int32 a=2; string b=3; } E e=4; enum E { X=0; Y=1; } }'
    const typed = mappings.PROTOBUF.createReader({ format: 'PROTOBUF', text })(
      Buffer.from('000a05080712017810002001', 'hex'),
    )
    expect(typed.value).toEqual({ o_0: { a: 0, b: null }, m: new Map([[7, 'x']]), e: 'Y' })
    expect(roundTrip('PROTOBUF', typed).value).toEqual(typed.value)
  })
})

describe("Confluent's transforms", () => {
  const value = {
    op: 'u',
    id: 2n ** 63n - 1n,
    price: Decimal.parse('0.10'),
    before: null,
    after: { 'first name': 'Ann', tags: ['a', 'b'], lines: [{ n: 1 }, { n: 5 }] },
    map: new Map([['k', true]]),
  }
  const filter = (condition: string, more: Properties = {}) =>
    createTransform('Filter$Value', {
      'filter.condition': condition,
      'filter.type': 'include',
      ...more,
    })

  test.for<[string, boolean | 'missing']>([
    [`$[?(@.op == 'u')]`, true],
    [`$.[?(@.op != "u")]`, false],
    [`$[?(@.id == 9223372036854775807 && @.id > 9223372036854775806)]`, true],
    [`$[?(@.price == 0.1 && @.price == '0.1' && @.price !== '0.1')]`, true],
    [`$[?(@.op IN ['c', 'u'] && @.op nin ['d'] && @.before == null)]`, true],
    [`$.after[?(@['first name'] =~ /a.*/i)]`, true],
    [`$.after[?(@['first name'] =~ /n/)]`, false],
    [`$.after.lines[?(@.n >= 5 && $.map.k == true)]`, true],
    [`$.after.lines[?(@.n < 1)]`, false],
    [`$.after[?(@.tags contains 'b' && @.tags size 2 && @.tags[-1] == 'b')]`, true],
    [`$.after[?(@.lines[*].n anyof [5] && @.tags subsetof ['a'] || @.tags empty true)]`, false],
    [`$..[?(@.n == 5)]`, true],
    [`$..absent`, false],
    [`$[?(!@.absent && !(@.op == 'c' || @.op == 'd'))]`, true],
    [`$[?(@.absent == 1 || @.op == 'u')]`, true],
    [`$[?(@.constructor)]`, false],
    [`$.after.tags`, true],
    [`$[?(@.absent != 1)]`, 'missing'],
    [`$.before[?(@.id == 1)]`, 'missing'],
    [`$.before`, 'missing'],
  ])('Filter with %s gives %s', ([condition, expected]) => {
    const keeps = (more?: Properties) => filter(condition, more)({ topic: 't', value }) !== null
    if (expected === 'missing') {
      expect(keeps).toThrow(DataError)
      const behaviors = ['include', 'exclude'].map((each) => ({ 'missing.or.null.behavior': each }))
      expect(behaviors.map(keeps)).toEqual([true, false])
    } else expect([keeps(), keeps({ 'filter.type': 'exclude' })]).toEqual([expected, !expected])
  })

  test.for([
    '',
    '$.a.length()',
    '$.a[0:2]',
    '$[?(@.a = 1)]',
    `$[?(@.a == 'b)]`,
    '$[?(@.a in [1)]',
    '$[?(@.a =~ /(?=a)/)]',
    `$[?${'('.repeat(40)}@.a${')'.repeat(40)}]`,
  ])('Filter rejects the condition %s', (condition) => {
    expect(() => filter(condition)).toThrow(/filter.condition: at character \d+, expected/)
  })

  test('ExtractTopic reads a key, a nested field or the last header', () => {
    const headers = ['old', 'new'].map((each) => ({ key: 'to', value: each }))
    const extract = (part: string, properties: Properties) =>
      createTransform(`ExtractTopic$${part}`, properties)({ topic: 't', key: 7, value, headers })!
    expect([
      extract('Key', {}),
      extract('Value', { field: 'op' }),
      extract('Value', { field: '["after"]["first name"]', 'field.format': 'JSON_PATH' }),
      extract('Header', { field: 'to' }),
      extract('Value', { field: 'before', 'skip.missing.or.null': 'true' }),
    ]).toMatchObject(['7', 'u', 'Ann', 'new', 't'].map((topic) => ({ topic })))
    expect(() => extract('Value', { field: 'absent' })).toThrow('skip.missing.or.null=true')
    expect(() => extract('Value', { field: 'after' })).toThrow('found an object')
  })

  test('TombstoneHandler drops a tombstone or fails', () => {
    const tombstone = { topic: 't', value: null }
    const failing = createTransform('TombstoneHandler', { behavior: 'fail' })
    expect(createTransform('TombstoneHandler')(tombstone)).toBeNull()
    expect(() => failing(tombstone)).toThrow(DataError)
    expect(failing({ topic: 't', value })).toEqual({ topic: 't', value })
  })
})

describe("Debezium's and Apicurio's converters", () => {
  test.for([
    ['io.debezium.converters.ByteBufferConverter', 'io.debezium.converters.BinaryDataConverter'],
    ['AvroConverter', 'io.confluent.connect.avro.AvroConverter'],
    ['ByteArrayConverter', 'org.apache.kafka.connect.converters.ByteArrayConverter'],
  ])('%s names %s', ([given, name]) => {
    expect(findPlugin(corePlugins, ['converter'], given!)?.name).toBe(name)
  })

  test('BinaryDataConverter passes bytes on, and other values to its delegate', () => {
    const converter = createConverter('BinaryDataConverter', {
      'delegate.converter.type': 'org.apache.kafka.connect.json.JsonConverter',
      'delegate.converter.type.schemas.enable': 'false',
    })
    const bytes = Buffer.of(0, 255)
    expect(converter.encode('t', bytes, { type: 'bytes', isOptional: true })).toBe(bytes)
    expect(converter.encode('t', { a: 1 }, undefined)).toEqual(Buffer.from('{"a":1}'))
    expect(() => createConverter('BinaryDataConverter').encode('t', 'a', undefined)).toThrow(
      'value.converter.delegate.converter.type',
    )
  })

  const v2 = { 'as-confluent': 'true', 'use-id': 'contentId', 'headers.enabled': 'false' }
  test.for<[string, Properties, string | undefined]>([
    ['v2', v2, undefined],
    ['v2', {}, 'global ID of 8 bytes'],
    ['v2', { ...v2, 'use-id': 'globalId' }, 'writes global IDs'],
    ['v3', { 'headers.enabled': 'true' }, 'into a header'],
    ['v3', { 'id-handler': 'io.apicurio.registry.serde.Legacy8ByteIdHandler' }, 'another length'],
    ['v3', { 'tls.trust-all': 'true' }, 'does not support apicurio.registry.tls.trust-all'],
    ['v1', {}, 'ends in /apis/registry/v3'],
  ])("Apicurio's %s with %o has the problem: %s", ([version, settings, problem]) => {
    const entries = Object.entries({
      url: `http://127.0.0.1/apis/registry/${version}`,
      ...settings,
    })
    const create = () =>
      createConverter(
        'utils.converter.AvroConverter',
        Object.fromEntries(entries.map(([name, text]) => [`apicurio.registry.${name}`, text])),
      )
    if (problem === undefined) expect(create).not.toThrow()
    else expect(create).toThrow(problem)
  })

  test("Apicurio 2's login is read, and its OAuth settings are rejected", () => {
    const plugin = apicurioAvroConverter
    const properties = {
      'apicurio.registry.url': 'http://127.0.0.1/apis/registry/v2',
      'apicurio.auth.username': 'ada',
      'apicurio.auth.password': 'secret',
      'apicurio.auth.client.id': 'connect',
    }
    expect(parseConfig(plugin.config, properties, plugin.unsupported)).toMatchObject({
      config: {
        'apicurio.registry.auth.username': 'ada',
        'apicurio.registry.auth.password': 'secret',
      },
      problems: [{ key: 'apicurio.auth.client.id' }],
    })
  })
})
