import { type Clock, silentLogger } from '@samsa/base'
import type { ClusterModel, Operation } from '@samsa/reassignment'
import { readSettings, type ServiceContext } from '@samsa/service'
import { expect, test } from 'vitest'
import { BalancerError } from '../src/balancer-error.ts'
import { readBalancerConfig } from '../src/config/balancer-config.ts'
import { AnomalyDetector } from '../src/core/anomaly-detector.ts'
import { Planner } from '../src/core/planner.ts'
import { balancer } from '../src/index.ts'

const MINUTE_MS = 60_000
const ON = 'self.healing.enabled=true'

/** Five brokers, of which the first four each have one partition with the next as its follower. */
function modelOf({ offline = [] as number[], failedDisk = -1, racks = 'abcde' }): ClusterModel {
  const limits = {
    cpuCores: Infinity,
    bytesInPerSecondMax: Infinity,
    bytesOutPerSecondMax: Infinity,
  }
  const load = {
    sizeBytes: 0,
    recordsInPerSecond: 0,
    bytesInPerSecond: 0,
    bytesOutPerSecond: 0,
    leaderCpu: 0,
    followerCpu: 0,
  }
  return {
    brokers: [0, 1, 2, 3, 4].map((id) => ({
      ...limits,
      id,
      host: `b${id}`,
      rack: racks[id],
      isOnline: !offline.includes(id),
      directories: [
        { path: '/data', capacityBytes: 1e9, isOnline: id !== failedDisk, isCordoned: false },
      ],
    })),
    partitions: [0, 1, 2, 3].map((partition) => {
      const replicas = [partition, partition + 1]
      const offlineReplicas = replicas.filter((id) => offline.includes(id) || id === failedDisk)
      const isr = replicas.filter((id) => !offlineReplicas.includes(id))
      return {
        ...load,
        topic: 't',
        partition,
        replicas,
        isr,
        offlineReplicas,
        leader: isr[0] ?? -1,
        minIsr: 1,
        directories: ['/data', '/data'],
      }
    }),
  }
}

async function createDetector(overrides: readonly string[], failure?: Error) {
  const config = await readBalancerConfig({
    settings: readSettings(balancer, { overrides }),
    logger: silentLogger,
  } as unknown as ServiceContext)
  let nowMs = 0
  let current = modelOf({})
  const clock = { wallMs: () => nowMs, monotonicMs: () => nowMs } as Clock
  const fixes: { minute: number; operation: Operation }[] = []
  const detector = new AnomalyDetector({
    config: config.anomalies,
    clock,
    logger: silentLogger,
    planner: new Planner(config.goals, { recentBrokers: () => [] }, clock),
    signal: new AbortController().signal,
    createId: () => 'id',
    isBusy: () => false,
    fix(order) {
      fixes.push({ minute: nowMs / MINUTE_MS, operation: order.operationFor(current) })
      return failure === undefined ? Promise.resolve() : Promise.reject(failure)
    },
  })
  const observe = async (model: ClusterModel, minutes: number): Promise<void> => {
    current = model
    for (let minute = 0; minute < minutes; minute++, nowMs += MINUTE_MS) await detector.check(model)
  }
  return { tracks: detector.tracks, fixes, observe }
}

test('by default an anomaly is reported once and not fixed', async () => {
  const { fixes, observe, tracks } = await createDetector([])
  await observe(modelOf({ offline: [1] }), 60)
  expect(tracks.BROKER_FAILURE.recent).toMatchObject([
    { status: 'IGNORED', failedBrokersByTimeMs: { 1: 0 } },
  ])
  expect(fixes).toEqual([])
})

test('a broker is replaced only after it has been offline for the whole threshold', async () => {
  const { fixes, observe } = await createDetector([ON])
  await observe(modelOf({ offline: [1] }), 29)
  await observe(modelOf({}), 1)
  await observe(modelOf({ offline: [1] }), 20)
  await observe(modelOf({ offline: [1, 3] }), 11)
  expect(fixes).toEqual([{ minute: 60, operation: { kind: 'remove-brokers', brokerIds: [1] } }])
})

test('a new failure does not wait for the retry of an earlier one', async () => {
  const { fixes, observe } = await createDetector([ON])
  await observe(modelOf({ offline: [1] }), 700)
  await observe(modelOf({ offline: [1, 3] }), 31)
  expect(fixes.at(-1)).toEqual({
    minute: 730,
    operation: { kind: 'remove-brokers', brokerIds: [1, 3] },
  })
})

test('nothing is fixed while much of the cluster is offline', async () => {
  const { fixes, observe, tracks } = await createDetector([ON])
  await observe(modelOf({ offline: [0, 2, 4], failedDisk: 1 }), 60)
  expect(fixes).toEqual([])
  expect(tracks.BROKER_FAILURE.recent[0]!.description).toContain('3 of 5 brokers are too many')
  expect(tracks.DISK_FAILURE.recent[0]!.status).toBe('CHECK_WITH_DELAY')
})

test.each([
  ['FIX_STARTED', undefined],
  ['FIX_FAILED_TO_START', new BalancerError('hardGoal', 'No room.')],
])('a disk failure that outlasts %s is retried at doubling intervals', async (status, failure) => {
  const { fixes, observe, tracks } = await createDetector([ON], failure)
  await observe(modelOf({ failedDisk: 1 }), 100)
  expect(fixes).toEqual(
    [0, 10, 30, 70].map((minute) => ({ minute, operation: { kind: 'fix-offline-replicas' } })),
  )
  expect(tracks.DISK_FAILURE.recent).toMatchObject([
    { status, failedDisksByTimeMs: { 1: { '/data': 0 } } },
  ])
})

test.each([
  ['aabcd', 1, { status: 'FIX_STARTED', fixableViolatedGoals: ['RackAwareGoal'] }],
  ['aaaaa', 0, { status: 'IGNORED', unfixableViolatedGoals: ['RackAwareGoal'] }],
])('a goal violation with the racks %s starts %i fixes', async (racks, count, details) => {
  const { fixes, observe, tracks } = await createDetector([ON, 'default.goals=RackAwareGoal'])
  await observe(modelOf({ racks }), 6)
  expect(fixes).toHaveLength(count)
  expect(tracks.GOAL_VIOLATION.recent).toMatchObject([details])
})
