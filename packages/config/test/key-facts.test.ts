import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { type ConfigKey, parseValue } from '@samsa/base/settings'
import type { Fallback } from '../src/keys/config-key.ts'
import {
  clientMetricsKeys,
  dynamicOnlyKeys,
  groupKeys,
  quotaKeys,
  staticKeys,
  topicKeys,
} from '../src/keys/key-tables.ts'

type Keys = ReadonlyMap<string, ConfigKey & { readonly update?: string }>

/** Kafka's definition of a config key. */
interface Definition {
  readonly name: string
  readonly type: string
  readonly default?: string | null
  readonly required?: boolean
  readonly importance: string
  readonly internal?: boolean
  readonly update?: string
}

/** A key's definition as reported by Apache Kafka 4.4.0, with values that it accepted and rejected. */
interface Fact extends Definition {
  readonly kind: 'broker' | 'topic' | 'group' | 'clientMetrics'
  readonly good: readonly string[]
  readonly bad: readonly string[]
}

const kinds: readonly (readonly [Fact['kind'], Keys])[] = [
  ['broker', staticKeys],
  ['topic', topicKeys],
  ['group', groupKeys],
  ['clientMetrics', clientMetricsKeys],
]

const facts = readFileSync(new URL('support/apache-keys.jsonl', import.meta.url), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line) as Fact)

function expectDefined(keys: Keys, theirs: readonly Definition[]): void {
  // Exclude these keys from the comparison: Apache Kafka's authorizer reads them, but they have no config
  // definition there.
  const ofAuthorizer = ['allow.everyone.if.no.acl.found', 'super.users']
  const ours = [...keys.values()].filter(
    ({ name }) => !name.startsWith('samsa.') && !ofAuthorizer.includes(name),
  )
  expect(ours.map(({ name }) => name).toSorted()).toEqual(theirs.map(({ name }) => name).toSorted())
  for (const { name, ...fact } of theirs) {
    const key = keys.get(name)
    const { update } = fact
    expect.soft(key, name).toMatchObject({
      type: fact.type,
      defaultText: fact.default ?? null,
      isRequired: fact.required ?? false,
      importance: fact.importance,
      isInternal: fact.internal ?? false,
      ...(update === undefined ? {} : { update }),
    })
  }
}

test.each(kinds)("the %s keys, types and defaults match Apache Kafka's", (kind, keys) => {
  const theirs = facts.filter((fact) => fact.kind === kind)
  expect(theirs.length).toBeGreaterThan(2)
  expectDefined(keys, theirs)
})

test.each(kinds)('%s keys accept and reject the same values as Apache Kafka', (kind, keys) => {
  for (const { name, type, good, bad } of facts.filter((fact) => fact.kind === kind)) {
    const key = keys.get(name)
    if (key === undefined) continue
    const takes = (text: string): boolean => parseValue(key, text).ok
    expect
      .soft(
        good.filter((text) => !takes(text)),
        `${name} takes`,
      )
      .toEqual([])
    // Skip the invalid values of class-valued configs. Apache Kafka rejects them by trying to load the class, which
    // Samsa never does.
    if (type === 'class') continue
    expect
      .soft(
        bad.filter((text) => takes(text)),
        `${name} refuses`,
      )
      .toEqual([])
  }
})

/**
 * Directory with optional reference data for this test: all Kafka configs, each with the broker configs that
 * provide its default.
 */
const reference = process.env['SAMSA_REFERENCE']
const file = reference === undefined ? '' : join(reference, 'protocol-4.4.0/config-keys.json')

type BrokerFallbacks = string | readonly { readonly name: string; readonly times?: number }[]

test('the key tables match the reference data, including broker fallbacks', ({ skip }) => {
  skip(
    !existsSync(file),
    'SAMSA_REFERENCE names no folder that holds protocol-4.4.0/config-keys.json',
  )
  const all = JSON.parse(readFileSync(file, 'utf8')) as Record<
    string,
    readonly (Definition & { readonly broker?: BrokerFallbacks })[]
  >
  const of = (...names: readonly string[]) => names.flatMap((name) => all[name] ?? [])
  expectDefined(staticKeys, of('broker'))
  expectDefined(dynamicOnlyKeys, of('brokerDynamicOnly'))
  expectDefined(quotaKeys, of('quotaUserClient', 'quotaIp'))
  expectDefined(clientMetricsKeys, of('clientMetrics'))
  for (const [keys, theirs] of [
    [topicKeys, of('topic')],
    [groupKeys, of('group')],
  ] as const) {
    expectDefined(keys, theirs)
    for (const { name, broker = [] } of theirs) {
      const behind = typeof broker === 'string' ? [{ name: broker }] : broker
      const fallbacks = behind.map((one): Fallback => ({ times: 1, ...one }))
      expect.soft(keys.get(name)?.fallbacks, name).toEqual(fallbacks)
    }
  }
})
