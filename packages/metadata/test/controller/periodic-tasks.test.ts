import { nodeId, silentLogger } from '@samsa/base'
import { noOpRecordSchema } from '@samsa/protocol'
import { BrokerValues } from '@samsa/config'
import { testUuid } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import type { PeriodicTaskRules } from '../../src/controller/tasks/periodic-tasks.ts'
import { periodicTaskRules, sessionExpiryRules } from '../../src/controller/tasks/task-rules.ts'
import { fenceBroker } from '../../src/controller/operations/broker-state.ts'
import { change, config, partition, topic } from '../support/records.ts'
import { SESSION_MS, TimedController } from '../support/timed-controller.ts'

const TOPIC = testUuid(1)
const rules: PeriodicTaskRules = {
  preferLeadersEveryMs: 60_000,
  electEveryMs: 100_000,
  idleMsMax: 0,
  removeTokensEveryMs: 1000,
}

/** Creates a topic whose partitions are on brokers 1 and 2 and have the given state. */
function withPartitions(
  scene: TimedController,
  count: number,
  fields: Parameters<typeof partition>[2],
): void {
  const partitions = Array.from({ length: count }, (_, number) =>
    partition(TOPIC, number, { replicas: [1, 2], directories: [], ...fields }),
  )
  scene.write([topic('a', TOPIC), ...partitions])
}

const leaders = (scene: TimedController): readonly number[] =>
  scene.image.topics.byId(TOPIC)!.partitions.map(({ leader }) => leader)

/** Advances time while the brokers keep sending heartbeats. */
async function passAlive(scene: TimedController, ms: number): Promise<void> {
  for (let passedMs = 0; passedMs < ms; passedMs += SESSION_MS / 2) {
    await scene.pass(Math.min(SESSION_MS / 2, ms - passedMs))
    for (const id of scene.image.cluster.brokers.keys()) scene.beat(id)
  }
}

test('preferred replicas are re-elected periodically, for any number of partitions', async () => {
  const scene = new TimedController(2, rules)
  withPartitions(scene, 1200, { isr: [2, 1], leader: 2 })
  await passAlive(scene, 59_000)
  expect(new Set(leaders(scene))).toEqual(new Set([2]))
  await passAlive(scene, 1000)
  expect(new Set(leaders(scene))).toEqual(new Set([1]))
})

test('a preferred replica that is out of sync or fenced is not elected', async () => {
  const scene = new TimedController(3, rules)
  withPartitions(scene, 1, { isr: [2], leader: 2 })
  await passAlive(scene, 61_000)
  expect(leaders(scene)).toEqual([2])
  scene.write([change(TOPIC, 0, { isr: [1, 2] })])
  scene.run(fenceBroker(nodeId(1)))
  const { length } = scene.raft.batches
  await scene.pass(1000)
  expect([leaders(scene), scene.raft.batches.length]).toEqual([[2], length])
})

test('a new controller elects leaders for leaderless partitions immediately', async () => {
  const scene = new TimedController(2, rules)
  withPartitions(scene, 3, { isr: [2], leader: -1 })
  scene.elect(2)
  scene.elect(1)
  await scene.pass(0)
  expect(leaders(scene)).toEqual([2, 2, 2])
})

test('out-of-sync replicas are elected periodically if unclean election is enabled', async () => {
  const scene = new TimedController(2, rules)
  await scene.pass(0)
  scene.write([config(2, 'a', 'unclean.leader.election.enable', 'true')])
  withPartitions(scene, 2, { replicas: [2, 3], isr: [3], leader: -1 })
  await passAlive(scene, 99_000)
  expect(leaders(scene)).toEqual([-1, -1])
  await passAlive(scene, 1000)
  expect(leaders(scene)).toEqual([2, 2])
})

test('no-op records are written only while the log is idle', async () => {
  const scene = new TimedController(2, { ...rules, idleMsMax: 500 })
  const noOps = (): number =>
    scene.raft.batches.filter(({ records }) => records[0]?.type === noOpRecordSchema.type).length
  await scene.pass(499)
  expect(noOps()).toBe(0)
  withPartitions(scene, 1, { isr: [1, 2] })
  await scene.pass(499)
  expect(noOps()).toBe(0)
  await scene.pass(1)
  expect(noOps()).toBe(1)
  // The idle interval restarts only once the previous no-op record is committed.
  await scene.pass(500)
  await scene.pass(500)
  expect(noOps()).toBe(3)
})

test('a single broker has only its session timer, and a resigned controller has no timers', async () => {
  const alone = new TimedController(1, { ...rules, idleMsMax: 500 })
  expect(alone.clock.timerCount).toBe(1)
  const scene = new TimedController(2, { ...rules, idleMsMax: 500 })
  await scene.pass(0)
  expect(scene.clock.timerCount).toBe(4)
  scene.elect(2)
  expect(scene.clock.timerCount).toBe(0)
  await scene.pass(1000)
  expect(scene.clock.timerCount).toBe(0)
})

test('intervals come from the node config, and preferred leader election can be disabled', () => {
  const configOf = (given: Readonly<Record<string, string>>): BrokerValues => {
    const nothing: ReadonlyMap<string, string> = new Map()
    const layers = { perBroker: nothing, clusterDefault: nothing }
    return new BrokerValues({ ...layers, given: new Map(Object.entries(given)) })
  }
  const rulesOf = (given: Readonly<Record<string, string>>) => periodicTaskRules(configOf(given))
  const defaults = {
    preferLeadersEveryMs: 300_000,
    electEveryMs: 300_000,
    idleMsMax: 500,
    removeTokensEveryMs: 3_600_000,
  }
  expect(rulesOf({})).toEqual(defaults)
  const given = { 'auto.leader.rebalance.enable': 'false', 'metadata.max.idle.interval.ms': '0' }
  expect(rulesOf(given)).toEqual({
    ...defaults,
    preferLeadersEveryMs: undefined,
    idleMsMax: 0,
  })
  expect(rulesOf({ 'unclean.leader.election.interval.ms': '7' }).electEveryMs).toBe(7)
  const session = configOf({ 'broker.session.timeout.ms': '700' })
  expect(sessionExpiryRules(session, silentLogger).sessionTimeoutMs).toBe(700)
  const centuries = { 'leader.imbalance.check.interval.seconds': '9223372036854775807' }
  expect(rulesOf(centuries).preferLeadersEveryMs).toBe(2 ** 31 - 1)
})
