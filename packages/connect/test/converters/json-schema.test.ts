import { expect, test } from 'vitest'
import type { StructSchema } from '../../src/api/index.ts'
import { createJsonSchemaMapping } from '../../src/registry-converters/json-schema.ts'

const string = { type: 'string' }
const integer = { type: 'integer' }
const DRAFT_2020 = { $schema: 'https://json-schema.org/draft/2020-12/schema' }
const object = (properties: object, rest = {}) => ({ type: 'object', properties, ...rest })
const [hasA, hasB] = [object({ a: string }), object({ b: integer })]
const branches = (...values: unknown[]) =>
  Object.fromEntries(
    values.map((value, index) => [`io.confluent.connect.json.OneOf.field.${index}`, value]),
  )

function read(schema: object, text: string) {
  const losses: string[] = []
  const mapping = createJsonSchemaMapping({
    decimalFormat: 'BASE64',
    replacesNull: false,
    allowsAdditionalProperties: true,
    validates: false,
    onLoss: (kind, field) => losses.push(`${kind} ${field}`),
  })
  return {
    ...mapping.createReader({ format: 'JSON', text: JSON.stringify(schema) })(Buffer.from(text)),
    losses,
  }
}

test.each<[string, object]>([
  ['in a nested allOf', { allOf: [hasA, { allOf: [hasB] }] }],
  ['in oneOf', { ...hasA, oneOf: [hasB, { required: ['c'] }] }],
  ['in else', { ...hasA, if: { required: ['c'] }, else: hasB }],
  ['in a dependent schema', { ...hasA, dependencies: { a: hasB } }],
  ['beside $ref', { ...DRAFT_2020, ...hasB, $ref: '#/$defs/a', $defs: { a: hasA } }],
  ['beside a $ref of draft 7', { ...hasB, $ref: '#/$defs/a', $defs: { a: hasA } }],
  ['behind an anchor', { ...hasA, allOf: [{ $ref: '#b' }], $defs: { b: { $id: '#b', ...hasB } } }],
  ['in a subtype that includes its parent', { ...hasA, oneOf: [{ allOf: [{ $ref: '#' }, hasB] }] }],
  [
    'beside malformed keywords',
    object({ a: { ...string, maxLength: '1' }, b: integer }, { required: true }),
  ],
])('a property %s is kept', (_, schema) => {
  expect(read(schema, '{"a":"x","b":1}')).toMatchObject({ value: { a: 'x', b: 1 }, losses: [] })
})

test.each<[unknown, string]>([
  [true, '"x"'],
  [{}, '123456789012345678901234567890.123'],
  [{ type: 'object' }, '{"a":[1]}'],
  [object({}), '{"a":1}'],
  [{ type: 'array' }, '[1,"x"]'],
  [{ type: 'array', items: [integer, string] }, '[1,"x"]'],
  [{ type: 'array', items: { $ref: '#/properties/v' } }, '[[[]]]'],
  [{ type: ['object', 'string'] }, '{"a":1}'],
  [{ enum: [1, 'x'] }, '1'],
  [{ const: 1e20 }, '100000000000000000000'],
])('a value of %j is JSON text', (v, text) => {
  expect(read(object({ v }), `{"v":${text}}`)).toMatchObject({
    value: { v: text },
    schema: { fields: [{ schema: { type: 'string', name: 'io.debezium.data.Json' } }] },
  })
})

test.each<[object, string, unknown]>([
  [{ ...string, nullable: true }, 'null', null],
  [{ const: 2 }, '2', 2],
  [{ ...hasA, additionalProperties: false, anyOf: [hasB] }, '{}', { a: null }],
  [{ ...string, anyOf: [{ format: 'date' }, { maxLength: 1 }] }, '"x"', 'x'],
  [
    { allOf: [object({ o: hasA }), object({ o: hasB })] },
    '{"o":{"a":"x","b":1}}',
    { o: { a: 'x', b: 1 } },
  ],
  [
    { ...hasA, patternProperties: { '^x': integer } },
    '{"x1":1}',
    { a: null, additionalProperties: '{"x1":1}' },
  ],
  [
    { type: 'object', patternProperties: { '^x': integer }, additionalProperties: false },
    '{"x":1}',
    new Map([['x', 1]]),
  ],
  [{ oneOf: [hasA, object({ a: integer })] }, '{"a":1}', branches(null, { a: 1 })],
  [{ anyOf: [hasA, hasB] }, '{"a":"x","b":1}', branches({ a: 'x' }, { b: 1 })],
  [{ type: ['integer', 'number'] }, '100000000000000000000', branches(null, 1e20)],
  [{ type: 'number' }, '0.10000000000000001', 0.1],
])('%j keeps %s', (v, text, expected) => {
  const { value, losses } = read(object({ v }, { required: ['v'] }), `{"v":${text}}`)
  expect({ value, losses }).toEqual({ value: { v: expected }, losses: [] })
})

test('a value that cannot be kept is named by its field', () => {
  const schema = object({
    list: { type: 'array', items: object({ n: { type: 'number' }, i: integer }) },
  })
  const readItem = (text: string) => read(schema, `{"list":[${text}]}`)
  expect(readItem('{"n":9007199254740993,"x":1}').losses).toEqual([
    'rounded list.*.n',
    'undeclared list.*.x',
  ])
  expect(() => readItem('{"i":9223372036854775808}')).toThrow('field list.*.i does not fit INT64')
  expect(() => readItem('{"n":1e400}')).toThrow('field list.*.n does not fit FLOAT64')
})

test('a struct may contain itself', () => {
  const { value, schema } = read(object({ next: { $ref: '#' } }), '{"next":{"next":{}}}')
  const { fields } = schema as StructSchema
  expect(value).toEqual({ next: { next: { next: null } } })
  expect((fields[0]!.schema as StructSchema).fields).toBe(fields)
})

test('the deep levels of a schema that sinks could not expand are JSON text', () => {
  const schema = object(
    Object.fromEntries(Array.from('abcdefghijklmnop', (name) => [name, { $ref: '#' }])),
  )
  expect(read(schema, '{"a":{"b":{"c":{"d":{}}}}}').value).toMatchObject({
    a: { b: { c: '{"d":{}}' } },
  })
})
