import { expect, test } from 'vitest'
import { StepBudget } from '../src/formats/parsed-schema.ts'
import { parseProtobuf } from '../src/formats/protobuf/protobuf-schema.ts'
import { failureOf, foreign, Registry } from './support/memory-registry.ts'

const schemaType = 'PROTOBUF'
const inMessage = (body: string): string => `syntax = "proto3"; message A { ${body} }`
const BEFORE = inMessage('message B {} map<int32, B> m = 1;')
const AFTER = inMessage('map<int32, B> m = 1; message B {}')

test("a text with a message before a map finds the one in Confluent's layout", () => {
  const registry = new Registry()
  registry.append(foreign('a', 1, 7, AFTER, { schemaType }))
  expect(registry.lookUp('a', { schema: BEFORE, schemaType })).toBe(7)
})

test("a text in Confluent's layout finds the one with a message before a map", () => {
  const registry = new Registry()
  const { id } = registry.register('a', BEFORE, { schemaType })
  expect(registry.lookUp('a', { schema: AFTER, schemaType })).toBe(id)
})

const descriptorOf = (text: string): string =>
  parseProtobuf({ format: 'PROTOBUF', text }, new StepBudget()).render('serialized')

test.each([
  ['a text with a message before a map', AFTER, BEFORE],
  ['a text with a message after a map', BEFORE, AFTER],
  ['a descriptor', AFTER, descriptorOf(BEFORE)],
])('%s is not registered with the ID of other message indexes', (_, stored, schema) => {
  const registry = new Registry()
  registry.append(foreign('a', 1, 7, stored, { schemaType }))
  expect(registry.register('a', schema, { schemaType })).toMatchObject({ id: 8 })
  expect(registry.register('a', descriptorOf(stored), { schemaType })).toMatchObject({ id: 7 })
})

test('other texts match in normal form only with normalize', () => {
  const registry = new Registry()
  registry.register('a', inMessage('map<int32, bool> m = 1; bool b = 2;'), { schemaType })
  const reordered = { schema: inMessage('bool b = 2; map<int32, bool> m = 1;'), schemaType }
  expect(failureOf(() => registry.lookUp('a', reordered))).toMatch(/^schemaNotFound/)
  expect(registry.lookUp('a', reordered, true)).toBe(1)
})
