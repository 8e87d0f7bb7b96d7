import { expect, test, vi } from 'vitest'
import { decideSetConfig } from '../src/decide/configs.ts'
import { failureOf, foreign, Registry } from './support/memory-registry.ts'

test("a request's metadata is not serialized again for each version of its subject", () => {
  const countSerializations = (versions: number): number => {
    const registry = new Registry()
    for (let at = 1; at <= versions; at++)
      registry.append(foreign('a', at, at, '"int"', { deleted: at % 2 === 0 }))
    const stringify = vi.spyOn(JSON, 'stringify')
    registry.register('a', '"long"', { metadata: { properties: { large: '1' } } })
    const texts = stringify.mock.results.map(({ value }) => String(value))
    stringify.mockRestore()
    return texts.filter((text) => text.includes('large')).length
  }
  expect(countSerializations(20)).toBe(countSerializations(2))
})

test('a config is rejected if it is too large together with its stored members', () => {
  const registry = new Registry()
  const metadata = { properties: { text: 'x'.repeat(60_000) } }
  registry.apply(decideSetConfig(registry, 'a', { defaultMetadata: metadata }))
  const grow = () => decideSetConfig(registry, 'a', { overrideMetadata: metadata })
  expect(failureOf(grow)).toMatch(/^tooLarge: The config takes/)
})

test.each(['x'.repeat(2000), 'a\nb', ':.eu:'])('an alias must be a subject name (%#)', (alias) => {
  expect(failureOf(() => decideSetConfig(new Registry(), 'a', { alias }))).toMatch(
    /^invalidSubject/,
  )
})

test('a level under the name that responses use is rejected, unless it changes nothing', () => {
  const send = (compatibilityLevel: string) =>
    failureOf(() => decideSetConfig(new Registry(), 'a', { compatibilityLevel, normalize: true }))
  expect(send('NONE')).toMatch(/^invalidCompatibility.*"compatibility"/)
  expect(send('BACKWARD')).toBe('no error')
})

test.each([
  ['syntax = "proto3"; message M {}', /Send "schemaType": "PROTOBUF"/],
  ['{"type":"object"}', /Send "schemaType": "JSON"/],
  ['{"type":"record","name":"R"}', /needs "fields", an array$/],
  ['', /with the schema as a JSON string/],
])('the error for the schema %j without a type says what to send', (schema, expected) => {
  expect(failureOf(() => new Registry().register('a', schema))).toMatch(expected)
})

test('a byte order mark before a schema is ignored', () => {
  expect(new Registry().register('a', '\uFEFF"int"')['schema']).toBe('"int"')
})

test.each(['name', 'subject'])('a reference with a very long %s is rejected briefly', (member) => {
  const references = [{ name: 'a', subject: 'a', version: 1, [member]: 'x'.repeat(5000) }]
  const failure = failureOf(() => new Registry().register('b', '"int"', { references }))
  expect(failure).toMatch(/^invalidSchema.{1,200}$/)
})
