import type { Properties } from '@samsa/connect/api'
import { expect, test } from 'vitest'
import { CLUSTER_ID_KEY, findConflict, type PlannedRun } from '../src/dedicated/conflicts.ts'

const prefix = {
  'replication.policy.class': 'org.apache.kafka.connect.mirror.DefaultReplicationPolicy',
}
const flow = (from: string, to: string, more: Properties = {}): Properties => ({
  'source.cluster.alias': from,
  'target.cluster.alias': to,
  'source.cluster.bootstrap.servers': `${from.toLowerCase()}:9092`,
  'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
  [CLUSTER_ID_KEY]: `id-${from.toLowerCase()}`,
  ...more,
})
type Found = Partial<PlannedRun> & { forth?: Properties; back?: Properties }
const moved = flow('A', 'B', { 'source.cluster.bootstrap.servers': 'old:9092' })
const copied = (id: string): Found => ({ copied: new Map([['orders', id]]), filled: ['orders'] })
const prefixed = { config: flow('A', 'B', prefix) }

function conflictOf({ back, forth, ...more }: Found): string | undefined {
  return findConflict({
    config: flow('A', 'B'),
    topics: ['orders'],
    source: { clusterId: 'id-a', servers: 'a:9092', topicIds: ['t1'], flows: back ? [back] : [] },
    target: { clusterId: 'id-b', servers: 'b:9092', flows: forth ? [forth] : [] },
    copied: new Map(),
    filled: [],
    ...more,
  })
}

test.for<[string, Found]>([
  ['a first run', {}],
  ['a run after a crash before the first offset', { forth: flow('A', 'B'), filled: ['orders'] }],
  ['a return to earlier topics', { forth: flow('A', 'B', { topics: 'other' }), ...copied('t1') }],
  ['a source with a new address', { forth: moved, ...copied('t1') }],
  ['a recreated topic', { forth: flow('A', 'B'), ...copied('t0') }],
  ['prefixes in both directions', { ...prefixed, back: flow('B', 'A', prefix) }],
])('%s is accepted', ([, found]) => {
  expect(conflictOf(found)).toBeUndefined()
})

test.for<[string, Found, RegExp]>([
  ['another cluster ID', { forth: flow('A', 'B', { [CLUSTER_ID_KEY]: 'x' }) }, /another cluster/],
  ['another cluster with the same ID', { forth: moved, ...copied('t0') }, /another cluster/],
  ['a dropped prefix', { forth: flow('A', 'B', prefix) }, /Add --prefix/],
  ['a second alias', { forth: flow('a', 'B') }, /a second time/],
  ['the way back', { back: flow('B', 'A') }, /opposite direction/],
  ['a prefix only on the way back', { back: flow('B', 'A', prefix) }, /opposite direction/],
  ['a prefix only on the way there', { ...prefixed, back: flow('B', 'A') }, /opposite direction/],
  ['other aliases on the way back', { ...prefixed, back: flow('B', 'a', prefix) }, /opposite/],
  ['a remote topic with other records', { filled: ['orders'] }, /has records in orders, .*--merge/],
])('%s is rejected', ([, found, message]) => {
  expect(conflictOf(found)).toMatch(message)
})
