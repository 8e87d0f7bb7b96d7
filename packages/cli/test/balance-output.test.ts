import { brokerLoads, type ClusterModel, type Progress, proposeNow } from '@samsa/reassignment'
import { expect, test } from 'vitest'
import { formatBrokerTables } from '../src/balance/load-tables.ts'
import { formatProposal } from '../src/balance/proposal-text.ts'
import { formatProgress } from '../src/moves/progress-view.ts'
import { proposeOrThrow } from '../src/moves/propose.ts'

/** A cluster with one unreplicated partition of 900 GiB for each of `holders`. */
function modelOf(
  brokerCount: number,
  holders: readonly number[],
  capacityBytes = Infinity,
): ClusterModel {
  const limits = {
    cpuCores: Infinity,
    bytesInPerSecondMax: Infinity,
    bytesOutPerSecondMax: Infinity,
  }
  const directories = [{ path: '/data', capacityBytes, isOnline: true, isCordoned: false }]
  const traffic = {
    recordsInPerSecond: 1,
    bytesInPerSecond: 1_040_000,
    bytesOutPerSecond: 1_040_000,
    leaderCpu: 0,
    followerCpu: 0,
  }
  return {
    brokers: Array.from({ length: brokerCount }, (_, id) => ({
      id,
      host: '',
      rack: undefined,
      isOnline: true,
      directories,
      ...limits,
    })),
    partitions: holders.map((id, partition) => ({
      topic: 'orders',
      partition,
      replicas: [id],
      directories: ['/data'],
      leader: id,
      isr: [id],
      offlineReplicas: [],
      minIsr: 1,
      sizeBytes: 900 * 2 ** 30,
      ...traffic,
    })),
  }
}

const operation = { kind: 'rebalance' } as const
const options = { lineWidth: 80, showsAllBrokers: false, showsMoves: false, throttle: 2 ** 30 }

test('a proposal for 100 brokers shows the extremes on one screen of 80 columns', () => {
  const model = modelOf(
    100,
    Array.from({ length: 200 }, (_, at) => (at < 194 ? at % 97 : 42)),
  )
  const proposal = proposeNow(model, { operation })
  const text = formatProposal(model, operation, proposal, options)
  expect(text).toMatch(
    /^42 .*^97 +0 B.*--all-brokers.*^Cost: copy 6 replicas \(5\.3 TiB\); at least 30m at 1\.0 GiB\/s\.$/ms,
  )
  expect(text.split('\n').length).toBeLessThan(24)
  const all = formatProposal(model, operation, proposal, {
    ...options,
    showsAllBrokers: true,
    showsMoves: true,
  })
  expect(all.match(/^\d+ /gm)).toHaveLength(200)
  expect(all).toMatch(/^orders-\d+ +42 +99 +900 GiB +even replicas$/m)
  expect(Math.max(...all.split('\n').map(({ length }) => length))).toBeLessThanOrEqual(80)
})

test('bars are proportional to the load', () => {
  const model = modelOf(3, [0, 0, 1])
  const loads = brokerLoads(model)
  const text = formatBrokerTables(
    model,
    { before: loads, after: loads, moves: [] },
    { ...options, lineWidth: 200 },
  )
  const firstBars = text
    .split('\n')
    .slice(1, 4)
    .map((row) => /█+/.exec(row)?.[0].length ?? 0)
  expect(firstBars).toEqual([10, 5, 0])
})

test('a demoted broker that keeps leadership is named', () => {
  const model = modelOf(2, [0, 0, 1])
  const demote = { kind: 'demote-brokers', brokerIds: [0] } as const
  const text = formatProposal(model, demote, proposeNow(model, { operation: demote }), options)
  expect(text.match(/Broker \d stays the leader of \d/g)).toEqual([
    'Broker 0 stays the leader of 2',
  ])
})

test('a hard goal that cannot be met is named with the reason', () => {
  expect(() => proposeOrThrow(modelOf(2, [0, 1], 2 ** 40), { operation })).toThrow(
    /^the hard goal "disk capacity" cannot be met, so nothing was moved\.\n.*DiskCapacityGoal/,
  )
})

test('progress has the time left, and the time of day if the end is minutes away', () => {
  const progress = {
    phase: 'moving',
    counts: { all: { done: 3, total: 12 } },
    copiedBytes: 1024,
    totalBytes: 4096,
  }
  const format = (remainingMs?: number): string =>
    formatProgress({ ...progress, remainingMs } as Progress, new Date(2026, 0, 1, 14, 30))
  expect(format()).toBe('3 of 12 moves, 1.0 KiB of 4.0 KiB')
  expect(format(130_000)).toBe('3 of 12 moves, 1.0 KiB of 4.0 KiB, 2m10s left, ends 14:32')
})
