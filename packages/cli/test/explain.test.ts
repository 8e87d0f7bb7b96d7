import { describedKeys } from '@samsa/broker'
import { expect, test } from 'vitest'
import { formatKeyList } from '../src/node/load-config.ts'
import { formatFoundKeys as textOf, findKeys } from '../src/node/explain-key.ts'

const explained = (word: string): string => textOf(findKeys(word))

test('a topic config is explained with its broker fallbacks', () => {
  expect(explained('retention.ms')).toBe(`retention.ms (topic config)
  Age after which a segment is deleted, measured from its newest timestamp; -1 for no limit.

  type     long
  default  604800000 (7 days)
  fallback the broker's log.retention.ms, then log.retention.minutes, then log.retention.hours
  values   an integer from -1
  update   immediate: samsa config alter --topic NAME retention.ms=VALUE
  in use   yes
`)
})

test('a broker config says whether a change needs a restart, and whether the key has an effect', () => {
  expect(explained('node.id')).toContain('  update   requires a restart\n')
  expect(explained('listener.name.inside.ssl.provider')).toContain(
    '  in use   no: accepted, but has no effect in Samsa\n',
  )
  expect(explained('leader.replication.throttled.rate')).toContain(
    '; cannot be set in server.properties\n',
  )
})

test('a key that exists for brokers and topics is explained for both', () => {
  const heads = explained('compression.type').match(/^compression\.type \(.*$/gm)
  expect(heads).toEqual(['compression.type (broker config)', 'compression.type (topic config)'])
})

test('a partial name lists the matching keys, prefix matches first', () => {
  const names = explained('flush.ms').split('\n')
  expect(names[0]).toMatch(/^flush\.ms \(topic config\)$/)
  const listed = explained('retention.b')
    .trimEnd()
    .split('\n')
    .map((line) => line.split(' ')[0])
  expect(listed).toEqual([
    'retention.bytes',
    'local.retention.bytes',
    'log.local.retention.bytes',
    'log.retention.bytes',
    'metadata.max.retention.bytes',
    'samsa.truncated.retention.bytes',
  ])
  expect(explained('').split('\n')).toHaveLength(describedKeys().length + 1)
})

test('a long list of unused keys is grouped by prefix', () => {
  const ssl = Array.from({ length: 12 }, (_, index) => `ssl.k${index}`)
  expect(formatKeyList(['num.io.threads', 'ssl.protocol'])).toBe('num.io.threads, ssl.protocol')
  expect(formatKeyList(['background.threads', ...ssl])).toBe('background.threads, ssl.* (12 keys)')
})

test('the alter command for a keystore key has a listener prefix', () => {
  expect(explained('ssl.keystore.key')).toContain('listener.name.NAME.ssl.keystore.key=VALUE')
})
