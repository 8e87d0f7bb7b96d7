import { topicNameProblem } from '@samsa/protocol'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  alterOperation,
  applyChanges,
  incrementalAlter,
  fullAlteration,
  invalidConfig,
  validateTopicConfigs,
} from '@samsa/metadata'
import { layersOf, topicKeys } from '@samsa/config'
import { alterRequest, type AlterStep } from './support/apache.ts'
import { Cluster } from '@samsa/metadata/test-support'
import { ConfigClient } from './support/config-client.ts'
import { startupWith } from '@samsa/config/test-support'

const { set, delete: remove, append, subtract } = alterOperation

function decide(cluster: Cluster, alter: AlterStep['alter']) {
  const client = new ConfigClient({ cluster })
  const response = client.alter(alterRequest(alter), 1)
  return { records: client.records, response }
}

function clusterWithTopic(): Cluster {
  const cluster = new Cluster()
  cluster.createTopic('t')
  return cluster
}

const lists = {
  keyOf: (name: string) => topicKeys.get(name),
  notListError: (name: string, operation: string) => invalidConfig(`${operation} ${name}`),
}

function listAfter(current: string | undefined, operation: number, value: string): unknown {
  const before = new Map(current === undefined ? [] : [['cleanup.policy', current]])
  const change = { name: 'cleanup.policy', configOperation: operation, value }
  const result = incrementalAlter(before, [change], lists)
  return result.ok ? result.value.get('cleanup.policy') : result.failure.message
}

test.each<[string | undefined, number, string, string | null]>([
  [undefined, append, 'compact', 'delete,compact'],
  [undefined, append, 'delete', 'delete'],
  [undefined, subtract, 'delete', ''],
  ['', append, 'compact', 'compact'],
  ['a,b', append, 'c,b', 'a,b,c'],
  ['a,b,a', subtract, 'a', 'b,a'],
  ['a, b', subtract, 'b', 'a, b'],
  ['a,b', subtract, 'c,', 'a,b'],
  ['a,,b', append, 'c', 'a,b,c'],
  ['a', set, 'b', 'b'],
  ['a', remove, 'b', null],
])('%s after operation %d of "%s" is "%s"', (current, operation, value, after) => {
  expect(listAfter(current, operation, value)).toBe(after)
})

test('appending and then subtracting an entry restores the list', () => {
  const entry = fc.stringMatching(/^[a-z]{1,4}$/)
  fc.assert(
    fc.property(fc.uniqueArray(entry, { maxLength: 8 }), entry, (entries, extra) => {
      fc.pre(!entries.includes(extra))
      const before = entries.join(',')
      const longer = String(listAfter(before, append, extra))
      expect(longer.split(',').at(-1)).toBe(extra)
      expect(listAfter(longer, subtract, extra)).toBe(before)
    }),
  )
})

test('altering a long list takes linear time', () => {
  const many = Array.from({ length: 50_000 }, (_, index) => `e${index}`).join(',')
  expect(listAfter(many, subtract, many)).toBe('')
  expect(String(listAfter(many, append, many)).length).toBe(many.length)
})

test('new values replace, add and remove configs, and leave the others unchanged', () => {
  const current = new Map([
    ['a', '1'],
    ['b', '2'],
    ['c', '3'],
  ])
  const after = applyChanges(
    current,
    new Map([
      ['b', null],
      ['c', '4'],
      ['d', '5'],
      ['e', null],
    ]),
  )
  expect(after).toEqual(
    new Map([
      ['a', '1'],
      ['c', '4'],
      ['d', '5'],
    ]),
  )
})

test('after AlterConfigs a resource has exactly the configs in the request', () => {
  const configs = fc.dictionary(fc.constantFrom('a', 'b', 'c', 'd'), fc.string({ maxLength: 2 }))
  fc.assert(
    fc.property(configs, configs, (before, named) => {
      const changes = Object.entries(named).map(([name, value]) => ({
        name,
        value,
        configOperation: set,
      }))
      const current = new Map(Object.entries(before))
      const altered = fullAlteration(changes)(current, lists)
      if (!altered.ok) throw new Error(altered.failure.message ?? 'refused')
      expect(applyChanges(current, altered.value)).toEqual(new Map(Object.entries(named)))
    }),
  )
})

test('a topic gets a record only for each config whose value changes', () => {
  const cluster = clusterWithTopic()
  cluster.configure(2, 't', { 'retention.ms': '5', 'segment.ms': '6' })
  const { records } = decide(cluster, [
    [
      2,
      't',
      [
        ['retention.ms', set, '5'],
        ['segment.ms', remove, null],
        ['flush.ms', remove, null],
        ['cleanup.policy', append, 'compact'],
      ],
    ],
  ])
  expect(records.map(({ type, version, message }) => [type, version, message])).toEqual([
    [
      4,
      0,
      expect.objectContaining({
        resourceType: 2,
        resourceName: 't',
        name: 'segment.ms',
        value: null,
      }),
    ],
    [4, 0, expect.objectContaining({ name: 'cleanup.policy', value: 'delete,compact' })],
  ])
})

test('a broker gets a record for every change, under its normalized id', () => {
  const cluster = new Cluster()
  cluster.configure(4, '1', { 'log.retention.ms': '5' })
  const { records, response } = decide(cluster, [[4, '01', [['log.retention.ms', set, '5']]]])
  expect(records.map(({ message }) => message)).toEqual([
    expect.objectContaining({
      resourceType: 4,
      resourceName: '1',
      name: 'log.retention.ms',
      value: '5',
    }),
  ])
  expect(response.responses[0]).toMatchObject({ resourceName: '01', errorCode: 0 })
})

test('a rejected resource does not affect the others', () => {
  const cluster = clusterWithTopic()
  const { records, response } = decide(cluster, [
    [2, 'gone', [['retention.ms', set, '5']]],
    [2, 't', [['retention.ms', set, '5']]],
    [4, '2', [['log.retention.ms', set, '5']]],
  ])
  expect(response.responses.map(({ errorCode }) => errorCode)).toEqual([3, 0, 42])
  expect(records).toHaveLength(1)
})

test('a request that exceeds the record limit of one operation changes nothing', () => {
  const changes = Array.from({ length: 10_001 }, (_, index) => [`k${index}`, set, 'x'] as const)
  const { records, response } = decide(clusterWithTopic(), [
    [4, '', changes],
    [2, 't', [['retention.ms', set, '5']]],
  ])
  expect(records).toEqual([])
  expect(response.responses.map(({ errorCode }) => errorCode)).toEqual([44, 44])
})

test('with eligible leader replicas, min.insync.replicas can only be set cluster-wide and cannot be removed', () => {
  const cluster = new Cluster()
  const outcome = (name: string, operation: number): unknown =>
    decide(cluster, [[4, name, [['min.insync.replicas', operation, '2']]]]).response.responses.map(
      ({ errorCode, errorMessage }) => [errorCode, errorMessage],
    )
  expect([outcome('1', set), outcome('', remove)]).toEqual([[[0, null]], [[0, null]]])
  cluster.setFeature('eligible.leader.replicas.version', 1)
  expect(outcome('1', set)).toEqual([
    [40, 'Broker-level min.insync.replicas cannot be altered while ELR is enabled.'],
  ])
  expect(outcome('', remove)).toEqual([
    [40, 'Cluster-level min.insync.replicas cannot be removed while ELR is enabled.'],
  ])
  expect(outcome('', set)).toEqual([[0, null]])
})

test('an invalid stored value does not block a valid change', () => {
  const cluster = new Cluster()
  cluster.configure(4, '', { 'message.max.bytes': 'x' })
  const { response } = decide(cluster, [[4, '', [['log.retention.ms', set, '5']]]])
  expect(response.responses[0]?.errorCode).toBe(0)
})

test.each([
  [2, 't', 'retention.ms', 'message.format.version'],
  [16, 'm', 'interval.ms', 'from.the.future'],
  [32, 'g', 'consumer.session.timeout.ms', 'consumer.key.of.a.later.release'],
])(
  'resource %d "%s": %s can be altered despite keys stored by other releases',
  (type, name, key, other) => {
    const cluster = clusterWithTopic()
    cluster.configure(type, name, { [other]: 'x' })
    const { records, response } = decide(cluster, [[type, name, [[key, set, '50000']]]])
    expect(response.responses[0]?.errorMessage).toBeNull()
    expect(records).toHaveLength(1)
    expect(
      decide(cluster, [[type, name, [[other, set, 'y']]]]).response.responses[0]?.errorCode,
    ).not.toBe(0)
  },
)

test('remote storage enabled by Apache Kafka can be disabled only if its data is deleted', () => {
  const layers = layersOf(startupWith(), new Cluster().image.configs)
  const existing = new Map([['remote.storage.enable', 'true']])
  const off = new Map([['remote.storage.enable', 'false']])
  expect(validateTopicConfigs(off, layers, existing)).toMatchObject({
    errorCode: 40,
    message: expect.stringContaining(
      'It is invalid to disable remote storage without deleting remote data.',
    ),
  })
  const cleanly = new Map([...off, ['remote.log.delete.on.disable', 'true']])
  expect(validateTopicConfigs(cleanly, layers, existing)).toBeNull()
})

test('the compaction lag is validated against inherited values', () => {
  const cluster = new Cluster()
  cluster.configure(4, '', { 'log.cleaner.max.compaction.lag.ms': '5' })
  const layers = layersOf(startupWith(), cluster.image.configs)
  expect(validateTopicConfigs(new Map([['min.compaction.lag.ms', '6']]), layers)).toEqual({
    errorCode: 40,
    message: 'conflict topic config setting min.compaction.lag.ms (6) > max.compaction.lag.ms (5)',
  })
})

test.each([
  ['', 'Topic name is invalid: the empty string is not allowed'],
  ['.', `Topic name is invalid: '.' is not allowed`],
  ['..', `Topic name is invalid: '..' is not allowed`],
  [
    'ä',
    `Topic name is invalid: 'ä' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'`,
  ],
  [
    'x'.repeat(250),
    `Topic name is invalid: the length of '${'x'.repeat(250)}' is longer than the max allowed length 249`,
  ],
  ['a.b_c-D9', null],
  ['x'.repeat(249), null],
])('topic name "%s" gives the error: %s', (name, message) => {
  expect(topicNameProblem(name)).toBe(message)
})
