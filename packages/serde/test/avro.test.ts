import avsc from 'avsc'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { avroFromJson, AvroSchema } from '../src/formats/avro.ts'
import { JsonOutput } from '../src/json-output.ts'
import { parseJson } from '../src/json.ts'

const compile = (schema: unknown) =>
  new AvroSchema({
    format: 'AVRO',
    text: typeof schema === 'string' ? schema : JSON.stringify(schema),
  })
const record = (name: string, fields: Record<string, unknown>, more = {}) => ({
  type: 'record',
  name,
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
  ...more,
})

test.for<[string, unknown, string, string]>([
  [
    'a hyphen in a namespace',
    record('R', { a: ['null', 'R', 'int'] }, { namespace: 'my-db.1' }),
    '{"a":{"my-db.1.R":{"a":null}}}',
    '0200',
  ],
  [
    'names outside ASCII',
    record('Größe', { 名前: 'int', 'a-b': 'int' }),
    '{"名前":1,"a-b":2}',
    '0204',
  ],
  ['any symbol', { type: 'enum', name: 'E', symbols: ['é', 'N/A'] }, '"N/A"', '02'],
  [
    'a field __proto__',
    record('class', { ['__proto__']: 'int', constructor: 'int' }),
    '{"__proto__":1,"constructor":2}',
    '0204',
  ],
  [
    'a key __proto__',
    { type: 'map', values: 'int' },
    '{"__proto__":1}',
    '02125f5f70726f746f5f5f0200',
  ],
  ['comments', '/* a */ {"type": "int", "doc": "http://\\"" // b\n}', '1', '02'],
  [
    'a later definition',
    record('R', { a: 'F', b: { type: 'fixed', name: 'F', size: 0 } }),
    '{"a":"","b":""}',
    '',
  ],
  [
    'a null namespace',
    record('n.R', { a: record('S', {}, { namespace: null }), b: 'n.S' }),
    '{"a":{},"b":{}}',
    '',
  ],
  [
    'a union of an array, a recursive map, an int and an enum',
    record('R', {
      a: [
        { type: 'array', items: 'int' },
        { type: 'map', values: 'R' },
        'int',
        { type: 'enum', name: 'E', symbols: ['x', 'y'] },
      ],
    }),
    '{"a":{"map":{"k":{"a":{"E":"y"}}}}}',
    '0202026b060200',
  ],
  [
    'a name that Java resolves to the earlier type without a namespace',
    record('n.R', {
      a: { type: 'fixed', name: '.F', size: 1 },
      b: 'F',
      c: { type: 'fixed', name: 'F', size: 0 },
    }),
    '{"a":"a","b":"b","c":""}',
    '6162',
  ],
  [
    'a later definition without a namespace',
    record('n.R', { a: 'S', b: record('.S', { x: 'int' }) }),
    '{"a":{"x":1},"b":{"x":2}}',
    '0204',
  ],
  [
    'two definitions of a name',
    record('R', { a: record('S', {}), b: record('S', { x: 'int' }) }),
    '{"a":{},"b":{"x":1}}',
    '02',
  ],
  ['a type inside a type', { type: { type: ['null', 'int'] } }, '1', '0202'],
  [
    'invalid attributes',
    {
      ...record('int', {}, { aliases: 1 }),
      fields: [
        { name: 'a', type: 'float', default: '', order: 1 },
        { name: 'e', type: { type: 'enum', name: 'E', symbols: ['A'], default: 'B' } },
      ],
    },
    '{"a":0,"e":"A"}',
    '0000000000',
  ],
  ['a size with a fraction', '{"type":"fixed","name":"F","size":01.0} /*', '"a"', '61'],
  [
    'an optional map with the key null',
    ['null', { type: 'map', values: 'null' }],
    '{"null":null}',
    '0202086e756c6c00',
  ],
  ['an invalid precision', { type: 'bytes', logicalType: 'decimal', precision: -1 }, '12', '0c'],
  ['a long in a union', ['int', 'long'], '{"long":1}', '0202'],
  ['an empty union', { type: 'array', items: [] }, '[]', '00'],
  ['the smallest long', '"long"', '-9223372036854775808', 'ffffffffffffffffff01'],
  ['the largest long', '"long"', '9223372036854775807', 'feffffffffffffffff01'],
  ['the smallest safe integer', '"long"', '-9007199254740991', 'fdffffffffffff1f'],
  ['a negative zero', '"float"', '-0.0', '00000080'],
])('Avro with %s is read and written', ([, given, json, hex]) => {
  const schema = compile(given)
  expect(schema.toJson(Buffer.from(hex, 'hex'), true).toString()).toBe(json)
  expect(schema.decode(Buffer.from(hex, 'hex'))).toEqual(
    avroFromJson(schema.root, parseJson(json), true),
  )
  expect(schema.encode(avroFromJson(schema.root, parseJson(json), true)).toString('hex')).toBe(hex)
})

test('references may come in any order, and an unused one may have undefined types', () => {
  const all = [record('A', { b: 'B' }), record('B', { x: 'int' }), record('C', { d: 'D' })]
  const references = new Map(all.map((each) => [each.name, JSON.stringify(each)]))
  expect(new AvroSchema({ format: 'AVRO', text: '"A"', references }).decode(Buffer.of(2))).toEqual({
    b: { x: 1 },
  })
  expect(() => new AvroSchema({ format: 'AVRO', text: '"C"', references })).toThrow('field C.d')
})

test('a union takes a number as a double if its float branch would round it', () => {
  const { root } = compile(['float', 'double'])
  expect([0.5, Math.PI].map((json) => avroFromJson(root, json, true))).toEqual([
    { float: 0.5 },
    { double: Math.PI },
  ])
})

test('zeros after a value are ignored, and other bytes are an error', () => {
  expect(compile('"int"').decode(Buffer.of(2, 0, 0))).toBe(1)
  expect(() => compile('"int"').decode(Buffer.of(2, 0, 1))).toThrow('trailing data')
})

test('a block may have a negative count and a size', () => {
  expect(compile({ type: 'array', items: 'int' }).decode(Buffer.of(3, 4, 2, 4, 2, 6, 0))).toEqual([
    1, 2, 3,
  ])
})

test('a block with a negative count is printed too', () => {
  const schema = compile({ type: 'array', items: 'int' })
  expect(schema.toJson(Buffer.of(3, 4, 2, 4, 2, 6, 0), true).toString()).toBe('[1,2,3]')
})

test('strings of any bytes and longs of any size are printed exactly, and no later record changes them', () => {
  const writer = compile({ type: 'array', items: record('R', { s: 'bytes', l: 'long' }) })
  const reader = compile({ type: 'array', items: record('R', { s: 'string', l: 'long' }) })
  const piece = fc.oneof(
    fc.uint8Array(),
    fc.string({ unit: 'binary' }).map((text) => Buffer.from(text)),
    fc.nat(40_000).map((length) => Buffer.alloc(length, 'a"\\\n')),
  )
  const long = fc.tuple(fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), fc.bigInt(0n, 63n))
  const item = fc.record({
    s: piece.map((bytes) => Buffer.from(bytes)),
    l: long.map(([value, shift]) => value >> shift),
  })
  const output = new JsonOutput()
  fc.assert(
    fc.property(fc.array(fc.array(item, { maxLength: 3 }), { maxLength: 4 }), (values) => {
      const encoded = values.map((items) => writer.encode(items))
      const printed = encoded.map((payload) => reader.toJson(payload, true, output))
      const expected = values.map((items) => {
        const texts = items.map(({ s, l }) => `{"s":${JSON.stringify(s.toString())},"l":${l}}`)
        return Buffer.from(`[${texts.join()}]`).toString('latin1')
      })
      expect(printed.map((json) => json.toString('latin1'))).toEqual(expected)
    }),
  )
})

test('a number that is too large for a float does not become infinity', () => {
  expect(() => avroFromJson(compile('"float"').root, 1e39, true)).toThrow('not a valid float')
})

test.for([
  '["int","int"]',
  '[["int"]]',
  '"Missing"',
  '{"type":"fixed","name":"F","size":-1}',
  '{"type":"enum","name":"E"}',
])('the schema %s is invalid', (text) => {
  expect(() => compile(text)).toThrow('Invalid Avro schema')
})

test('values have the same bytes as when avsc gets the original schema', () => {
  const given = record('R', {
    b: 'boolean',
    l: 'long',
    f: 'float',
    d: 'double',
    y: 'bytes',
    s: { type: 'array', items: 'string' },
    m: { type: 'map', values: ['null', 'int'] },
  })
  const [ours, theirs] = [
    compile(given),
    avsc.Type.forSchema(given as avsc.Schema, { wrapUnions: true }),
  ]
  const values = fc.record({
    b: fc.boolean(),
    l: fc.integer({ min: -(2 ** 51), max: 2 ** 51 }),
    f: fc.float({ noNaN: true }),
    d: fc.double({ noNaN: true }),
    y: fc.uint8Array({ size: 'medium' }).map((bytes) => Buffer.from(bytes)),
    s: fc.array(fc.string({ unit: fc.constantFrom('a', 'é', '😀'), size: 'medium' })),
    m: fc.dictionary(fc.constantFrom('', 'a', 'é'), fc.option(fc.record({ int: fc.integer() }))),
  })
  fc.assert(
    fc.property(values, (value) => {
      const bytes = theirs.toBuffer(value)
      expect(ours.encode(value)).toEqual(bytes)
      expect(ours.decode(bytes)).toEqual(value)
    }),
  )
})

test('half of a surrogate pair is written as valid UTF-8', () => {
  const schema = new AvroSchema({ format: 'AVRO', text: '{"type":"map","values":"string"}' })
  expect(schema.encode({ '\ud83d': '\ud83d' }).toString('hex')).toBe('0206efbfbd06efbfbd00')
})

const optionalPrice = () =>
  compile({
    type: 'record',
    name: 'R',
    fields: [
      {
        name: 'd',
        type: [{ type: 'bytes', logicalType: 'decimal', precision: 15, scale: 2 }, 'null'],
        default: '0',
      },
    ],
  })

test("in Avro's JSON encoding, digits in a union are a decimal's bytes only if wrapped or a default", () => {
  const schema = optionalPrice()
  const read = (json: string) =>
    schema.toJson(schema.encode(avroFromJson(schema.root, parseJson(json), false)), true).toString()
  expect(['{"d":"12.34"}', '{"d":{"bytes":"12"}}', '{}'].map(read)).toEqual([
    '{"d":12.34}',
    '{"d":125.94}',
    '{"d":0.48}',
  ])
})

test.for([1.234, { bytes: 1.234 }])(
  'the error for the optional value %j says what is wrong',
  (d) => {
    expect(() => avroFromJson(optionalPrice().root, { d }, true)).toThrow(
      'Field d is not a decimal of 15 digits with 2 places',
    )
  },
)
