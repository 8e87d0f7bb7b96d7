import { NodeClock } from '@samsa/base/node'
import { ClientError, type OffsetQuery } from '@samsa/client'
import { expect, test } from 'vitest'
import type { OperationContext } from '../src/api/frame/operation.ts'
import { listTopics } from '../src/api/topics/list-topics.ts'

const ok = <Value>(value: Value) => ({ ok: true, value })
const denied = { ok: false, failure: new ClientError('CLIENT_REFUSED', 'not authorized') }

const topic = (name: string, leaderId = 1, inSyncReplicas = [1, 2]) => ({
  name,
  isInternal: false,
  partitions: [0, 1].map((partition) => ({
    partition,
    leaderId,
    offlineReplicas: [],
    replicas: [1, 2],
    inSyncReplicas,
  })),
})

function fakeCluster(
  topics: readonly object[],
  endOf: (name: string) => number,
  sizes: readonly object[] = [],
) {
  const queried = new Set<string>()
  const admin = {
    listTopics: async () => topics,
    describeLogDirs: async () => new Map(sizes.entries()),
    describeConfigs: async (queries: readonly object[]) => queries.map(() => denied),
    listOffsets: async (queries: readonly OffsetQuery[]) =>
      queries.map(({ at, topic }) => {
        queried.add(topic)
        return ok({ offset: at === 'latest' ? endOf(topic) : 0 })
      }),
  }
  const kafka = { admin, cached: (_key: string, _ms: number, load: () => unknown) => load() }
  const context = {
    kafka,
    service: { doors: { clock: new NodeClock() } },
  } as unknown as OperationContext
  return { context, queried }
}

test('offsets are read only for the shown page, unless the list is sorted by records', async () => {
  const topics = Array.from({ length: 5000 }, (_, index) => topic(`t${1000 + index}`))
  const { context, queried } = fakeCluster(topics, (name) => Number(name.slice(1)))
  const last = await listTopics.run({ page: 999 }, context)
  expect([last.page, last.total, last.rows[0]!.name, queried.size]).toEqual([
    100,
    5000,
    't5950',
    50,
  ])
  const largest = await listTopics.run({ sort: 'records', isDescending: true }, context)
  expect(largest.rows[0]).toMatchObject({ name: 't5999', recordsMax: '11998' })
})

test('a figure that is denied or offline is unknown, not zero, and a large one is exact', async () => {
  const topics = [topic('_schemas'), topic('behind', 1, [1]), topic('offline', -1, [])]
  const sizes = [ok([{ replicas: [{ topic: 'behind', sizeBytes: 5 }] }]), denied]
  const { context } = fakeCluster(topics, () => Number.MAX_SAFE_INTEGER, sizes)
  expect(await listTopics.run({ sort: 'records' }, context)).toMatchObject({
    hiddenInternal: 1,
    summary: { topics: 2, offlinePartitions: 2, underReplicatedPartitions: 2, sizeBytes: null },
    rows: [
      { name: 'behind', recordsMax: '18014398509481982', sizeBytes: null, cleanupPolicy: null },
      { name: 'offline', recordsMax: null },
    ],
  })
})
