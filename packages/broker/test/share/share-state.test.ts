import {
  Completion,
  leaderEpoch,
  MemoryBudget,
  nodeId,
  silentLogger,
  sleep,
  Wheel,
} from '@samsa/base'
import { shareGroupConfig } from '@samsa/config'
import { startupWith } from '@samsa/config/test-support'
import { ShareCoordinator } from '@samsa/coordinator'
import { MemoryPartition } from '@samsa/coordinator/test-support'
import { emptyImage, type MetadataDelta, type SortedTopicsImage } from '@samsa/metadata'
import { partitionImage } from '@samsa/metadata/test-support'
import * as protocol from '@samsa/protocol'
import { ErrorCode, errorName, SHARE_GROUP_STATE } from '@samsa/protocol'
import { Simulation } from '@samsa/testkit'
import { ManualClock, testUuid } from '@samsa/testkit/by-hand'
import { describe, expect, test } from 'vitest'
import { LayeredNodeConfig } from '../../src/node/layered-node-config.ts'
import { ShareStateClient } from '../../src/share/state-client.ts'
import { AdminNode, type AdminNodeOptions, allowing } from '../handlers/support/admin-node.ts'
import { tools } from '../replica/support/batches.ts'
import { channelOptionsIn, listenAsBroker } from './support/fake-broker.ts'

const jobs = { name: 'jobs', id: testUuid(1), partitions: [1, 1].map((it) => partitionImage([it])) }
const first = { groupId: 'g', topicId: jobs.id, partition: 0 }
const noChanges = { topics: { changed: [], deleted: [] } } as unknown as MetadataDelta
const configWith = (properties: Readonly<Record<string, string>> = {}): LayeredNodeConfig =>
  new LayeredNodeConfig(startupWith(properties), silentLogger)

/** Returns metadata with the topic `jobs` and, if it has a leader, one partition of `__share_group_state`. */
function imageWith(leader: number | undefined) {
  const state = {
    name: SHARE_GROUP_STATE,
    id: testUuid(2),
    partitions: [{ ...partitionImage(), leader: nodeId(leader ?? -1) }],
  }
  const topics = leader === undefined ? [jobs] : [state, jobs]
  return { ...emptyImage, topics: (emptyImage.topics as SortedTopicsImage).with(topics, []) }
}

describe('the share state handlers', () => {
  function start(options: AdminNodeOptions = {}): AdminNode {
    const clock = new ManualClock()
    const parts = { clock, wheel: new Wheel(clock), logger: silentLogger, tools }
    const shareCoordinator = new ShareCoordinator({
      budget: new MemoryBudget(),
      ...parts,
      config: configWith(),
    })
    shareCoordinator.publish(noChanges, imageWith(1))
    shareCoordinator.onLeader(new MemoryPartition())
    return new AdminNode({ ...options, services: { shareCoordinator } })
  }

  /** Sends a request for the given partitions of `jobs`, and returns their results. */
  async function ask(
    node: AdminNode,
    api: object,
    fields: object,
    partitions: readonly number[] = [0],
  ): Promise<object[]> {
    const anyApi = api as protocol.Api<object, { results: { partitions: object[] }[] }>
    const entries = partitions.map((partition) => ({
      partition,
      ...fields,
      unknownTaggedFields: null,
    }))
    const topics = [{ topicId: jobs.id, partitions: entries, unknownTaggedFields: null }]
    const request = { groupId: 'g', topics, unknownTaggedFields: null }
    const { results } = await node.ask(anyApi, anyApi.versionMax, request)
    return results.flatMap((result) => result.partitions)
  }

  const stateBatches = [
    {
      firstOffset: 7,
      lastOffset: 8,
      deliveryState: 2,
      deliveryCount: 1,
      unknownTaggedFields: null,
    },
  ]
  const fields = {
    stateEpoch: 3,
    leaderEpoch: 2,
    startOffset: 5,
    deliveryCompleteCount: 2,
    stateBatches,
  }
  const apis = [
    protocol.initializeShareGroupStateApi,
    protocol.readShareGroupStateApi,
    protocol.writeShareGroupStateApi,
    protocol.deleteShareGroupStateApi,
    protocol.readShareGroupStateSummaryApi,
  ] as const

  test('give each partition its own result', async () => {
    using node = start()
    const [initialize, read, write, remove, summarize] = apis
    expect(await ask(node, initialize, { stateEpoch: 3, startOffset: -1 }, [2, 0])).toMatchObject([
      { partition: 2, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
      { partition: 0, errorCode: ErrorCode.NONE },
    ])
    expect(await ask(node, write, fields)).toMatchObject([{ errorCode: ErrorCode.NONE }])
    expect(await ask(node, read, fields)).toMatchObject([
      { stateEpoch: 3, startOffset: 5, stateBatches },
    ])
    expect(await ask(node, summarize, fields)).toMatchObject([
      { stateEpoch: 3, leaderEpoch: 2, startOffset: 5, deliveryCompleteCount: 2 },
    ])
    expect(await ask(node, remove, {})).toMatchObject([{ errorCode: ErrorCode.NONE }])
    expect(await ask(node, summarize, fields)).toMatchObject([{ errorCode: 0, startOffset: -1 }])
    expect(await ask(node, read, fields, [])).toEqual([])
  })

  test('need ClusterAction', async () => {
    using node = start({ authorizer: allowing() })
    const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED
    for (const api of apis) expect(await ask(node, api, fields)).toMatchObject([{ errorCode }])
  })

  const find = async (node: AdminNode, key: string): Promise<string> => {
    const request = protocol.findCoordinatorRequest({ keyType: 2, coordinatorKeys: [key] })
    const { coordinators } = await node.ask(protocol.findCoordinatorApi, 6, request)
    return errorName(coordinators[0]!.errorCode)
  }

  test.for(['g', `:${jobs.id}:0`, 'g:jobs:0', `g:${jobs.id}:`, `g:${jobs.id}:2147483648`])(
    'FindCoordinator for the key %s is INVALID_REQUEST',
    async (key) => {
      using node = start()
      expect(await find(node, key)).toBe('INVALID_REQUEST')
    },
  )

  const REPLICAS = 'share.coordinator.state.topic.replication.factor'
  const OFFSETS = 'offsets.topic.replication.factor'
  test.for([
    [3, {}, 3, 2],
    [4, { [OFFSETS]: '1' }, 3, 2],
    [2, { [OFFSETS]: '2' }, 2, 1],
    [2, { [OFFSETS]: '2', 'share.coordinator.state.topic.min.isr': '2' }, 2, 2],
    [1, { [OFFSETS]: '1' }, 1, 1],
    [3, { [REPLICAS]: '2' }, 2, 2],
    [1, {}, 0, 0],
    [1, { [OFFSETS]: '1', [REPLICAS]: '3' }, 0, 0],
  ] as const)(
    'FindCoordinator among %i brokers with %j creates the topic with %i replicas and a min ISR of %i',
    async ([brokers, given, replicas, minIsr]) => {
      const properties = {
        'share.coordinator.state.topic.num.partitions': '4',
        'share.coordinator.state.topic.segment.bytes': '20000000',
        ...given,
      }
      using node = start({ brokers, properties })
      expect(await find(node, `a:b:${jobs.id}:0`)).toBe('COORDINATOR_NOT_AVAILABLE')
      const { topics, configs } = node.bench.image
      const created = topics.byName(SHARE_GROUP_STATE)?.partitions.map((it) => it.replicas.length)
      expect(created).toEqual(replicas === 0 ? undefined : Array(4).fill(replicas))
      if (replicas === 0) return
      expect(Object.fromEntries(configs.of(2, SHARE_GROUP_STATE))).toEqual({
        'cleanup.policy': 'delete',
        'compression.type': 'producer',
        'min.insync.replicas': String(minIsr),
        'retention.ms': '-1',
        'segment.bytes': '20000000',
      })
    },
  )
})

describe('the share state client', () => {
  const write = {
    stateEpoch: 0,
    leaderEpoch: leaderEpoch(0),
    startOffset: 4,
    deliveryCompleteCount: 0,
    stateBatches: [],
  }

  /** Starts broker 1 with a real coordinator, and brokers 2 and 3, which respond with the next of `errors`. */
  async function inCluster(
    leader: number | undefined,
    run: (cluster: ReturnType<typeof createCluster>) => Promise<void>,
  ): Promise<void> {
    const simulation = new Simulation({ seed: 1 })
    await simulation.complete(async () => {
      const cluster = createCluster(simulation)
      for (const id of [2, 3]) {
        await listenAsBroker(
          simulation,
          id,
          protocol.writeShareGroupStateApi,
          ({ groupId, topics }) => {
            const [{ topicId, partitions }] = topics as [(typeof topics)[0]]
            cluster.requests.push(`${id} ${groupId} ${partitions.map((it) => it.partition).join()}`)
            const errorCode = cluster.errors.shift() ?? ErrorCode.NONE
            const results = partitions.map((it) => ({ ...it, errorCode, errorMessage: null }))
            return protocol.writeShareGroupStateResponse({
              results: [{ topicId, partitions: results, unknownTaggedFields: null }],
            })
          },
        )
      }
      cluster.elect(leader)
      await run(cluster)
      cluster.client.close()
    })
  }

  function createCluster(simulation: Simulation) {
    let image = imageWith(undefined)
    const options = channelOptionsIn(simulation, () => image)
    const { clock } = options
    const wheel = new Wheel(clock)
    const coordinator = new ShareCoordinator({
      budget: new MemoryBudget(),
      clock,
      wheel,
      config: configWith(),
      logger: silentLogger,
      tools,
    })
    const creations: Completion<unknown>[] = []
    const createStateTopic = (): Completion<unknown> =>
      creations[creations.push(new Completion()) - 1]!
    const client = new ShareStateClient(options, { wheel, coordinator, createStateTopic })
    return {
      clock,
      client,
      creations,
      errors: [] as number[],
      requests: [] as string[],
      write: async (id = first) =>
        errorName((await client.writeState(id, write).toPromise()).errorCode),
      elect(leader: number | undefined): void {
        image = imageWith(leader)
        coordinator.publish(noChanges, image)
        if (leader === 1) coordinator.onLeader(new MemoryPartition())
        client.publish(noChanges, image)
      },
    }
  }

  test("combines a turn's writes into one request for each group", () =>
    inCluster(2, async (cluster) => {
      const ids = [first, { ...first, groupId: 'h' }, { ...first, partition: 1 }, first]
      expect(await Promise.all(ids.map(cluster.write))).toEqual(['NONE', 'NONE', 'NONE', 'NONE'])
      expect(cluster.requests).toEqual(['2 g 0,1', '2 h 0', '2 g 0'])
    }))

  test('calls the local coordinator directly, but never resolves synchronously', () =>
    inCluster(1, async ({ client, requests, write }) => {
      const summary = client.readSummary(first)
      expect(summary.isSettled).toBe(false)
      expect((await summary.toPromise()).startOffset).toBe(-1)
      await client.initializeState(first, 0, 0).toPromise()
      expect(await write()).toBe('NONE')
      expect((await client.readState(first, leaderEpoch(0)).toPromise()).startOffset).toBe(4)
      expect(requests).toEqual([])
    }))

  test('retries while the coordinator loads or lacks the partition, but not after fencing', () =>
    inCluster(2, async ({ errors, requests, write }) => {
      const { COORDINATOR_LOAD_IN_PROGRESS, UNKNOWN_TOPIC_OR_PARTITION, FENCED_STATE_EPOCH } =
        ErrorCode
      errors.push(COORDINATOR_LOAD_IN_PROGRESS, UNKNOWN_TOPIC_OR_PARTITION, FENCED_STATE_EPOCH)
      expect([await write(), requests.length]).toEqual(['FENCED_STATE_EPOCH', 3])
      errors.push(UNKNOWN_TOPIC_OR_PARTITION)
      expect(await write({ ...first, partition: 9 })).toBe('UNKNOWN_TOPIC_OR_PARTITION')
    }))

  test('creates the state topic once, and sends as soon as the metadata has a leader', () =>
    inCluster(undefined, async (cluster) => {
      const written = cluster.client.writeState(first, write)
      await sleep(cluster.clock, 2000)
      expect(cluster.creations).toHaveLength(1)
      const fromMs = cluster.clock.monotonicMs()
      cluster.elect(3)
      expect((await written.toPromise()).errorCode).toBe(ErrorCode.NONE)
      expect(cluster.clock.monotonicMs() - fromMs).toBeLessThan(30)
      expect(cluster.requests).toEqual(['3 g 0'])
    }))

  test('gives up on an unreachable coordinator after 20 seconds, or when it is closed', () =>
    inCluster(4, async ({ client, clock, write }) => {
      const fromMs = clock.monotonicMs()
      expect(await write()).toBe('COORDINATOR_NOT_AVAILABLE')
      const pending = write()
      await sleep(clock, 100)
      client.close()
      expect(await pending).toBe('COORDINATOR_NOT_AVAILABLE')
      expect(Math.floor((clock.monotonicMs() - fromMs) / 1000)).toBe(20)
    }))
})

describe("a share group's configs", () => {
  const configOf = (own: Record<string, string>, broker: Record<string, string> = {}) =>
    shareGroupConfig({ of: () => new Map(Object.entries(own)) }, configWith(broker), 'g')

  test.for([
    [
      'assignmentIntervalMs',
      {
        'group.share.min.assignment.interval.ms': 500,
        'group.share.assignment.interval.ms': 1000,
        'group.share.max.assignment.interval.ms': 2000,
      },
    ],
    [
      'deliveryCountLimit',
      {
        'group.share.min.delivery.count.limit': 3,
        'group.share.delivery.count.limit': 4,
        'group.share.max.delivery.count.limit': 6,
      },
    ],
    [
      'heartbeatIntervalMs',
      {
        'group.share.min.heartbeat.interval.ms': 100,
        'group.share.heartbeat.interval.ms': 200,
        'group.share.max.heartbeat.interval.ms': 300,
      },
    ],
    [
      'recordLocksMax',
      {
        'group.share.min.partition.max.record.locks': 200,
        'group.share.partition.max.record.locks': 300,
        'group.share.max.partition.max.record.locks': 2000,
      },
    ],
    [
      'recordLockDurationMs',
      {
        'group.share.min.record.lock.duration.ms': 2000,
        'group.share.record.lock.duration.ms': 3000,
        'group.share.max.record.lock.duration.ms': 30_000,
      },
    ],
    [
      'sessionTimeoutMs',
      {
        'group.share.min.session.timeout.ms': 10_000,
        'group.share.session.timeout.ms': 20_000,
        'group.share.max.session.timeout.ms': 30_000,
      },
    ],
  ] as const)("take %s from the broker, or within the broker's bounds", ([field, numbers]) => {
    const entries = Object.entries<number>(numbers)
    const [min, value, max] = entries.map(([, number]) => number) as [number, number, number]
    const key = entries[1]![0].replace('group.', '')
    const broker = Object.fromEntries(entries.map(([name, number]) => [name, String(number)]))
    const given = [{}, ...[min - 1, min + 1, max + 1].map((it) => ({ [key]: String(it) }))]
    expect(given.map((own) => configOf(own, broker)[field])).toEqual([value, min, min + 1, max])
  })

  test.for([
    ['share.auto.offset.reset', 'earliest', { offsetReset: 'earliest' }],
    ['share.auto.offset.reset', 'by_duration:PT1M0.5S', { offsetReset: 60_500 }],
    ['share.isolation.level', 'read_committed', { isReadCommitted: true }],
    ['share.renew.acknowledge.enable', 'FALSE', { isRenewEnabled: false }],
    ['samsa.share.skip.finished.records', 'true', { skipsFinishedRecords: true }],
    ['samsa.share.leader.grace.ms', '5000', { leaderGraceMs: 5000 }],
    ['errors.deadletterqueue.topic.name', ' dlq.a ', { deadLetterTopic: 'dlq.a' }],
  ] as const)('with %s=%s change only %j', ([key, value, changed]) => {
    expect(configOf({ [key]: value })).toEqual({ ...configOf({}), ...changed })
    expect(configOf({})).not.toMatchObject(changed)
  })
})
