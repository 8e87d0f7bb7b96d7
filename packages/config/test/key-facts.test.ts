import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { ConfigKey, Fallback } from '../src/keys/config-key.ts'
import {
  clientMetricsKeys,
  dynamicOnlyKeys,
  groupKeys,
  quotaKeys,
  staticKeys,
  topicKeys,
} from '../src/keys/key-tables.ts'
import { parseValue } from '../src/values/parse-value.ts'

type Keys = ReadonlyMap<string, ConfigKey & { readonly update?: string }>

/** What a definition of Kafka's says of a key. */
interface Definition {
  readonly name: string
  readonly type: string
  readonly default?: string | null
  readonly required?: boolean
  readonly importance: string
  readonly internal?: boolean
  readonly update?: string
}

/** What Apache Kafka 4.3.1 said itself, and which texts it took or refused. */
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

/** Listeners do not change while a node of ours runs. */
const fixedHere: readonly string[] = ['listeners', 'listener.security.protocol.map']

function expectDefined(keys: Keys, theirs: readonly Definition[]): void {
  // Apache Kafka's authorizer reads them without a definition.
  const ofAuthorizer = ['allow.everyone.if.no.acl.found', 'super.users']
  const ours = [...keys.values()].filter(
    ({ name }) => !name.startsWith('samsa.') && !ofAuthorizer.includes(name),
  )
  expect(ours.map(({ name }) => name).toSorted()).toEqual(theirs.map(({ name }) => name).toSorted())
  for (const { name, ...fact } of theirs) {
    const key = keys.get(name)
    const update = fixedHere.includes(name) ? 'read-only' : fact.update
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

test.each(kinds)(
  'the %s keys are those of Apache Kafka, with its types and defaults',
  (kind, keys) => {
    const theirs = facts.filter((fact) => fact.kind === kind)
    expect(theirs.length).toBeGreaterThan(2)
    expectDefined(keys, theirs)
  },
)

test.each(kinds)(
  'a %s key takes what Apache Kafka takes, and refuses what it refuses',
  (kind, keys) => {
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
      // Java has to find a class by its name. Here no class is loaded from a configuration.
      if (type === 'class') continue
      expect
        .soft(
          bad.filter((text) => takes(text)),
          `${name} refuses`,
        )
        .toEqual([])
    }
  },
)

/** All keys of Kafka as data, with the broker keys that stand behind others; where it is at all. */
const reference = process.env['SAMSA_REFERENCE']
const file = reference === undefined ? '' : join(reference, 'protocol/config-keys.json')

type Behind = string | readonly { readonly name: string; readonly times?: number }[]

test('the tables say what the reference says, the broker keys behind others included', ({
  skip,
}) => {
  skip(!existsSync(file), 'SAMSA_REFERENCE names no folder that holds protocol/config-keys.json')
  const all = JSON.parse(readFileSync(file, 'utf8')) as Record<
    string,
    readonly (Definition & { readonly broker?: Behind })[]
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
