import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { AssertionError } from '@samsa/base'
import { defaultValue } from '@samsa/base/settings'
import { expect, test } from 'vitest'
import { brokerAbout, topicAbout, topicKeysWithoutEffect } from '../src/keys/about.table.ts'
import {
  clientMetricsKeys,
  dynamicOnlyKeys,
  findBrokerKey,
  groupKeys,
  listenerBaseName,
  quotaKeys,
  staticKeys,
  synonymsOf,
  topicKeys,
} from '../src/keys/key-tables.ts'
import { describedKeys } from '../src/keys/catalogue.ts'
import { parseBrokerRows, parseTopicRows } from '../src/keys/parse-rows.ts'

test('the tables hold every key of Kafka 4.4.0 and of Samsa', () => {
  const keys = [...staticKeys.values()]
  expect(keys.filter(({ isOurs }) => !isOurs)).toHaveLength(381)
  expect(keys.filter(({ isInternal }) => isInternal)).toHaveLength(31)
  expect(keys.filter(({ isOurs }) => isOurs).every(({ name }) => name.startsWith('samsa.'))).toBe(
    true,
  )
  expect([dynamicOnlyKeys.size, topicKeys.size, groupKeys.size]).toEqual([3, 38, 29])
  expect([clientMetricsKeys.size, quotaKeys.size]).toEqual([3, 5])
})

test('every default is valid for its key', () => {
  for (const table of [staticKeys, dynamicOnlyKeys, topicKeys, clientMetricsKeys, quotaKeys]) {
    for (const key of table.values()) {
      const value = defaultValue(key)
      expect(value === null, key.name).toBe(key.defaultText === null)
      if (value !== null && key.type !== 'double') expect(value.text).toBe(key.defaultText)
    }
  }
})

test('every Samsa key and topic config has a description, and every description has a key', () => {
  for (const key of staticKeys.values()) if (key.isOurs) expect(key.about, key.name).not.toBeNull()
  for (const key of topicKeys.values()) expect(key.about, key.name).not.toBeNull()
  for (const name of Object.keys(brokerAbout)) {
    expect(staticKeys.has(name) || dynamicOnlyKeys.has(name), name).toBe(true)
  }
  for (const name of Object.keys(topicAbout)) expect(topicKeys.has(name), name).toBe(true)
  for (const name of topicKeysWithoutEffect) expect(topicKeys.has(name), name).toBe(true)
})

test('every key has a description', () => {
  expect(describedKeys().length).toBeGreaterThan(420)
  for (const { name, meaning } of describedKeys()) expect(meaning, name).toMatch(/^[A-Z].+\.$/)
})

test('broker defaults of unused topic configs count as unused', () => {
  expect(staticKeys.get('compression.lz4.level')?.about).toBeNull()
  expect(staticKeys.get('log.retention.minutes')?.about).toContain('retention.ms')
  expect(staticKeys.get('num.io.threads')?.about).toBeNull()
})

const packages: string = fileURLToPath(new URL('../../', import.meta.url))
/** The Samsa packages whose source code may read configs. */
const readers: readonly string[] = [
  'security',
  'config',
  'metadata',
  'replica',
  'coordinator',
  'broker',
]

function sources(isWanted: (path: string) => boolean = () => true): string[] {
  return readers.flatMap((name) =>
    readdirSync(`${packages}${name}/src`, { recursive: true, encoding: 'utf8' })
      .map((path) => `${name}/src/${path}`)
      .filter((path) => path.endsWith('.ts') && isWanted(path))
      .map((path) => readFileSync(`${packages}${path}`, 'utf8')),
  )
}

test('every key that the sources read is documented as used', () => {
  const asked = sources().flatMap((text) =>
    [
      ...text.matchAll(
        /\bconfig(?:uration)?\s*\.(?:number|text|flag|list|optionalText)\(\s*'([^']+)'/g,
      ),
    ].map(([, name = '']) => name),
  )
  expect(asked).toContain('num.partitions')
  for (const name of asked) expect(findBrokerKey(name)?.about ?? null, name).not.toBeNull()
})

test('every key documented as used is read somewhere', () => {
  const text = sources((path) => !path.startsWith('config/src/keys/')).join('')
  for (const name of Object.keys(brokerAbout)) expect(text.includes(`'${name}'`), name).toBe(true)
})

test('a listener-prefixed key resolves to its base key', () => {
  expect(listenerBaseName('listener.name.internal.ssl.keystore.type')).toBe('ssl.keystore.type')
  expect(listenerBaseName('listener.name.internal.plain.sasl.jaas.config')).toBe('sasl.jaas.config')
  expect(listenerBaseName('log.dirs')).toBeUndefined()
  expect(findBrokerKey('listener.name.x.max.connections')?.name).toBe('max.connections')
  expect(findBrokerKey('listener.name.x.foo')).toBeUndefined()
})

test('synonyms are ordered by precedence with their units, and the flush scheduler interval has none', () => {
  const names = ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours']
  for (const name of names) expect(synonymsOf(name).map((kin) => kin.name)).toEqual(names)
  expect(synonymsOf('log.retention.hours').map(({ times }) => times)).toEqual([
    1, 60_000, 3_600_000,
  ])
  expect(synonymsOf('log.flush.interval.ms').map((kin) => kin.name)).toEqual([
    'log.flush.interval.ms',
    'log.flush.scheduler.interval.ms',
  ])
  expect(synonymsOf('log.flush.scheduler.interval.ms')).toHaveLength(1)
})

test.each([
  'a | number | 1 | any | low | read-only',
  'a | int | 1 | any | lowest | read-only',
  'a | int | 1 | any | low | sometimes',
  'a | int | 1 | any | low | read-only | hidden',
])('a malformed row fails an assertion: %s', (row) => {
  expect(() => parseBrokerRows(row, {})).toThrow(AssertionError)
})

test('an invalid default fails an assertion', () => {
  const [key] = parseTopicRows('a | int | 0 | [1,...] | low | -', {})
  expect(() => key && defaultValue(key)).toThrow(AssertionError)
})
