import {
  type Properties,
  type Schema,
  testTransform,
  type TransformPlugin,
  type Value,
  RetriableError,
} from '@samsa/connect/api'
import { corePlugins } from '@samsa/connect/plugins'
import { expect, test } from 'vitest'
import { extractNewRecordState } from '../src/cdc-transforms/extract-new-record-state.ts'
import { converterNames, createConverter, passThrough, startRegistry } from './sinks/converters.ts'
import { startHttpServer } from './sinks/http-server.ts'
import { of, struct } from './sinks/schemas.ts'

const pass = async (
  name: string,
  valueSchema: Schema,
  value: Value,
  more: Properties = {},
  warnings: string[] = [],
) =>
  passThrough(createConverter(name, { ...(await startRegistry()), ...more }, warnings), {
    topic: 't',
    value,
    valueSchema,
  })
const int = of('int32')
const envelopeOf = (after: Schema) =>
  struct({ before: after, after, op: of('string') }, 'db.t.Envelope')

test.for(converterNames)(
  'ExtractNewRecordState unwraps a change event in %s, whose nulls stay null',
  async (name) => {
    const after = { a: null, b: 0, c: null, constructor: null, toString: 1 }
    const schema = envelopeOf(
      struct({ a: int, b: int, c: of('string'), constructor: int, toString: int }, 'db.t.Value'),
    )
    expect(
      testTransform(extractNewRecordState)(await pass(name, schema, { op: 'c', after }))?.value,
    ).toEqual(after)
  },
)

test.for(converterNames)('structs of one name keep their own fields in %s', async (name) => {
  const schema = struct(
    { a: struct({ x: int }, 'n.Value'), b: struct({ y: int }, 'n.Value') },
    'n.Value',
  )
  const value = { a: { x: 1 }, b: { y: 2 } }
  expect((await pass(name, schema, value)).value).toEqual(value)
})

test.for(['Avro', 'Protobuf'])(
  '%s names both fields that scrub.invalid.names would merge',
  async (name) => {
    await expect(
      pass(name, struct({ 'a-b': int, a_b: int }), {}, { 'scrub.invalid.names': 'true' }),
    ).rejects.toThrow("both 'a-b' and 'a_b'")
  },
)

test('Protobuf warns of each field that loses a null', async () => {
  const warnings: string[] = []
  const map = of('map', undefined, { keys: of('string'), values: int })
  const schema = struct({ n: int, list: of('array', undefined, { items: int }), missing: int, map })
  const { value } = await pass(
    'Protobuf',
    schema,
    { n: null, list: null, map: new Map([['k', null]]) },
    { 'optional.for.nullables': 'false' },
    warnings,
  )
  expect(value).toEqual({ n: 0, list: [], missing: 0, map: new Map([['k', 0]]) })
  expect(warnings).toEqual([expect.stringContaining(': n, list, missing, map.')])
})

test('the warning about many fields fits in the status', async () => {
  const warnings: string[] = []
  const fields = Array.from(
    { length: 50 },
    (_, index) => [`${'f'.repeat(60)}${index}`, int] as const,
  )
  await pass(
    'Protobuf',
    struct(Object.fromEntries(fields)),
    {},
    { 'optional.for.nullables': 'false' },
    warnings,
  )
  expect(warnings[0]).toContain('and others, which the log names')
  expect(warnings[0]!.length).toBeLessThan(500)
})

test.for(['Avro', 'Protobuf'])(
  '%s warns of a value that the chosen schema has no field for',
  async (name) => {
    const registry = await startRegistry()
    const wide = struct({ a: int, b: int, c: int })
    for (const schema of [struct({ a: int }), wide])
      await createConverter(name, registry).encode('t', { a: 1 }, schema)
    const warningsOf = async (id: string, schema?: Schema) => {
      const warnings: string[] = []
      const properties = { ...registry, 'auto.register.schemas': 'false', 'use.schema.id': id }
      await createConverter(name, properties, warnings).encode('t', { a: 1, b: 2, c: null }, schema)
      return warnings
    }
    for (const schema of [wide, undefined]) {
      expect(await warningsOf('1', schema)).toEqual([expect.stringContaining('schema lacks: b.')])
      expect(await warningsOf('2', schema)).toEqual([])
    }
  },
)

test('JsonConverter does not read a large number as infinity', () => {
  expect(() =>
    createConverter('Json', {}).decode(
      't',
      Buffer.from('{"schema":{"type":"float"},"payload":1e39}'),
    ),
  ).toThrow('FLOAT32')
})

test('a field that a transform creates does not overwrite another', () => {
  const unwrap = testTransform(extractNewRecordState, { 'add.fields': 'op' })
  const event = {
    topic: 't',
    value: { op: 'c', after: { __op: 1 } },
    valueSchema: envelopeOf(struct({ __op: int })),
  }
  expect(() => unwrap(event)).toThrow('overwrite the column __op')
  const flatten = testTransform(
    corePlugins.find(({ name }) => name.endsWith('.Flatten$Value')) as TransformPlugin,
  )
  expect(() => flatten({ topic: 't', value: { 'a.b': 1, a: { b: 2 } } })).toThrow(
    'two fields named a.b',
  )
})

/** A registry's response with a schema that has no `optional`. */
const PLAIN = JSON.stringify({
  id: 1,
  schemaType: 'PROTOBUF',
  schema: 'syntax = "proto3"; message A { int32 n = 1; }',
})

test.for([
  ['key', 200, '{"id":2}'],
  ['value', 409, '{"error_code":409,"message":"incompatible"}'],
] as const)(
  'a Protobuf %s keeps its schema if the registry answers %i to optional fields',
  async ([part, status, answer]) => {
    const { url } = await startHttpServer(({ body }) =>
      body.includes('optional') ? { status, body: answer } : { body: PLAIN },
    )
    const converter = createConverter('Protobuf', { 'schema.registry.url': url }, [], part)
    expect(await converter.encode('t', { n: 7 }, struct({ n: int }))).toEqual(
      Buffer.from('0000000001000807', 'hex'),
    )
  },
)

test('a null that is lost because the registry ignores optional gives a warning', async () => {
  const { url } = await startHttpServer(() => ({ body: PLAIN }))
  const warnings: string[] = []
  const converter = createConverter('Protobuf', { 'schema.registry.url': url }, warnings)
  await converter.encode('t', { n: null }, struct({ n: int }))
  expect(warnings).toEqual([expect.stringContaining('not optional: n.')])
})

test('a null in a Protobuf key becomes zero only with optional.for.nullables=false', async () => {
  const registry = await startRegistry()
  const encode = (more: object) =>
    createConverter('Protobuf', { ...registry, ...more }, [], 'key').encode(
      't',
      { n: null },
      struct({ n: int }),
    )
  await expect(encode({})).rejects.toThrow('keys could become the same')
  expect(await encode({ 'optional.for.nullables': 'false' })).toHaveLength(6)
})

test.for([
  ['true', 409, 409, 'PUT /config/t-value'],
  ['false', 404, 40403, 'auto.register.schemas=true'],
] as const)(
  'with auto.register.schemas=%s, a schema that its subject refuses is no bad record',
  async ([registers, status, code, advice]) => {
    const { url } = await startHttpServer((_, index) =>
      index === 0 ? { status, body: `{"error_code":${code}}` } : { body: '{"id":1}' },
    )
    const converter = createConverter('Avro', {
      'schema.registry.url': url,
      'auto.register.schemas': registers,
    })
    const schema = struct({ n: int })
    const failure = converter.encode('t', { n: 1 }, schema)
    await expect(failure).rejects.toThrow(RetriableError)
    await expect(failure).rejects.toThrow(advice)
    expect(await converter.encode('t', { n: 1 }, schema)).toHaveLength(8)
  },
)

test("Apicurio's AvroConverter has Confluent's bytes, and uses the compatible API", async () => {
  const { url, requests } = await startHttpServer(() => ({ body: '{"id":7}' }))
  const converter = createConverter('utils.converter.Avro', {
    'apicurio.registry.url': `${url}/apis/registry/v3/`,
    'apicurio.registry.auto-register': 'true',
    'apicurio.registry.find-latest': 'true',
    'apicurio.registry.auth.username': 'u',
    'apicurio.registry.auth.password': 'p',
  })
  const bytes = await converter.encode('t', 1, { type: 'int32', isOptional: false })
  expect([...bytes!]).toEqual([0, 0, 0, 0, 7, 2])
  expect(requests).toMatchObject([
    {
      method: 'POST',
      path: expect.stringMatching(/^\/apis\/ccompat\/v7\/subjects\/t-value\/versions/),
      headers: { authorization: 'Basic dTpw' },
    },
  ])
})
