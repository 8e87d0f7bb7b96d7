import { describedKeys } from '@samsa/broker'
import { expect, test } from 'vitest'
import { toldKeys } from '../src/config-of.ts'
import { explained as textOf, foundKeys } from '../src/explain-key.ts'

const explained = (word: string): string => textOf(foundKeys(word))

test('a config of topics is explained with what counts where it is not set', () => {
  expect(explained('retention.ms')).toBe(`retention.ms, of topics
  Age after which segments are deleted, counted from their newest timestamp; -1 keeps them for
  ever.

  type     long
  default  604800000 (7 days)
  not set  log.retention.ms, else log.retention.minutes, else log.retention.hours of the broker
  takes    a whole number from -1
  changes  at once: samsa config alter --topic NAME retention.ms=VALUE
  in use   yes
`)
})

test('a key of brokers says whether a change takes a restart, and whether it does anything', () => {
  expect(explained('node.id')).toContain('  changes  at the next start\n')
  expect(explained('listener.name.inside.ssl.provider')).toContain(
    '  in use   no: accepted, and without effect here\n',
  )
  expect(explained('leader.replication.throttled.rate')).toContain(', and in no file\n')
})

test('a key that brokers and topics have is explained for both', () => {
  const heads = explained('compression.type').match(/^compression\.type, .*$/gm)
  expect(heads).toEqual(['compression.type, of brokers', 'compression.type, of topics'])
})

test('part of a name lists the keys that have it, those that begin with it first', () => {
  const names = explained('flush.ms').split('\n')
  expect(names[0]).toMatch(/^flush\.ms, of topics$/)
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

test('many keys without effect are told by families', () => {
  const ssl = Array.from({ length: 12 }, (_, index) => `ssl.k${index}`)
  expect(toldKeys(['num.io.threads', 'ssl.protocol'])).toBe('num.io.threads, ssl.protocol')
  expect(toldKeys(['background.threads', ...ssl])).toBe('background.threads, ssl.* (12 keys)')
})

test('a key of a keystore is altered with the prefix of a listener', () => {
  expect(explained('ssl.keystore.key')).toContain('listener.name.NAME.ssl.keystore.key=VALUE')
})
