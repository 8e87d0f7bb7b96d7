import { partitionNameOf, success, uuid } from '@samsa/base'
import type { PartitionDescription, Reassignment } from '@samsa/client'
import { expect, test } from 'vitest'
import { nextAction } from '../../src/executor/next-action.ts'
import type { Observation } from '../../src/executor/observation.ts'
import {
  defaultSettings,
  type ExecutionOptions,
  type MovementStrategy,
  parseMovementStrategy,
  withOptions,
} from '../../src/executor/options.ts'
import { Schedule } from '../../src/executor/schedule.ts'
import { sortTasks } from '../../src/executor/strategies.ts'
import { createTask, type Task } from '../../src/executor/task.ts'

const topicId = uuid('Xn4T2NfGSnq7zQqTzP3uWg')

function taskOf(partition: number, from: number[], replicas: number[], sizeBytes = 1): Task {
  const rest = { fromLeader: from[0]!, directories: [], reasons: [] }
  return createTask({ topic: 't', partition, from, replicas, sizeBytes, ...rest }, topicId)
}

/** Topic `t` with a min ISR of 2. A partition's first replica leads, and all are in sync unless stated. */
function observe(
  states: readonly (Partial<PartitionDescription> & { replicas: readonly number[] })[],
  listed: readonly Omit<Reassignment, 'topic'>[] = [],
): Observation {
  const partitions = states.map((state, partition) => ({
    ...{ partition, leaderId: state.replicas[0]!, leaderEpoch: 0, offlineReplicas: [] },
    ...{ inSyncReplicas: state.replicas, ...state },
  }))
  const reassignments = listed.map((it) => ({ topic: 't', ...it }))
  return {
    online: new Set([1, 2, 3, 4, 5, 6]),
    reassignments: new Map(reassignments.map((it) => [partitionNameOf(it), it])),
    topics: new Map([['t', success({ name: 't', topicId, isInternal: false, partitions })]]),
    minIsr: new Map([['t', 2]]),
    directories: new Map(),
  }
}

/** Makes the decisions of one step, and returns the partitions that get a request. */
function step(
  schedule: Schedule,
  observation: Observation,
  options: ExecutionOptions = {},
  nowMs = 0,
): readonly number[] {
  schedule.adopt(observation)
  const round = schedule.begin(observation, withOptions(defaultSettings, options), undefined, nowMs)
  const decisions = [...schedule.decide([...schedule.window], round)]
  for (let next = schedule.admitNext(round); next.length > 0; next = schedule.admitNext(round)) {
    decisions.push(...schedule.decide(next, round))
  }
  return decisions.map(({ task }) => task.move.partition)
}

const ON_1_2 = { replicas: [1, 2] }
const ONE_PER_BROKER = { concurrency: { replicaMovesPerBroker: 1 } }

test('a busy broker does not hold up the moves between other brokers', () => {
  const tasks = [taskOf(0, [1, 2], [3, 2]), taskOf(1, [1, 2], [4, 2]), taskOf(2, [5, 2], [6, 2])]
  const observation = observe([ON_1_2, ON_1_2, { replicas: [5, 2] }])
  expect(step(new Schedule(tasks), observation, ONE_PER_BROKER)).toEqual([0, 2])
})

test.for([
  { leaderId: 4, started: [] },
  { leaderId: -1, started: [0] },
])("another client's reassignment takes a slot only if it has a leader: $leaderId", (row) => {
  const listed = { partition: 1, replicas: [3, 4], addingReplicas: [3], removingReplicas: [4] }
  const observation = observe([ON_1_2, { replicas: [3, 4], leaderId: row.leaderId }], [listed])
  const schedule = new Schedule([taskOf(0, [1, 2], [3, 2])])
  expect(step(schedule, observation, ONE_PER_BROKER)).toEqual(row.started)
  expect(schedule.waitingFor).toBe(
    row.started.length > 0
      ? undefined
      : 'Other reassignments in progress use up the concurrency limits.',
  )
})

test('a partition without a leader waits without a slot, and is skipped after the grace time', () => {
  const tasks = [0, 1].map((partition) => taskOf(partition, [1, 2], [3, 2]))
  const schedule = new Schedule(tasks)
  const observation = observe([{ ...ON_1_2, leaderId: -1 }, ON_1_2])
  expect(step(schedule, observation, ONE_PER_BROKER)).toEqual([1])
  expect(schedule.waitingFor).toBe('t-0: The partition has no leader.')
  step(schedule, observation, ONE_PER_BROKER, defaultSettings.graceMs)
  expect(tasks[0]!.state).toBe('skipped')
})

test('a move is done only when the metadata shows it, and stale metadata does not fail it', () => {
  const task = taskOf(0, [1, 2], [3, 2])
  const schedule = new Schedule([task])
  const listed = { partition: 0, replicas: [3, 2, 1], addingReplicas: [3], removingReplicas: [1] }
  expect(step(schedule, observe([ON_1_2], [listed]))).toEqual([])
  for (const replicas of [[1, 2], listed.replicas]) {
    expect(step(schedule, observe([{ replicas }]), {}, 5000)).toEqual([])
    expect(task.state).toBe('moving')
  }
  expect(step(schedule, observe([{ replicas: [3, 2], leaderId: 2 }]), {}, 6000)).toEqual([0])
  expect(task.state).toBe('moving')
  step(schedule, observe([{ replicas: [3, 2] }]), {}, 7000)
  expect(task.state).toBe('done')
})

test("a leader move does not adopt another client's reassignment to the same replicas", () => {
  const task = taskOf(0, [3, 2], [2, 3])
  const listed = { partition: 0, replicas: [3, 2, 1], addingReplicas: [3], removingReplicas: [1] }
  step(new Schedule([task]), observe([listed], [listed]))
  expect(task.state).toBe('skipped')
})

test('a change of the replication factor is skipped unless it is allowed', () => {
  const create = () => new Schedule([taskOf(0, [1, 2], [1, 2, 3])])
  expect(step(create(), observe([ON_1_2]))).toEqual([])
  expect(step(create(), observe([ON_1_2]), { allowsReplicationFactorChange: true })).toEqual([0])
})

test.for([
  { isr: [1, 2, 4], minIsr: 2, kind: 'cancel' },
  { isr: [1], minIsr: 2, kind: 'cancel' },
  { isr: [1, 4], minIsr: 2, kind: 'watch' },
  { isr: [4], minIsr: 1, kind: 'watch' },
  { isr: [], minIsr: 1, kind: 'watch' },
  { isr: [1, 2, 4], minIsr: undefined, kind: 'watch' },
  { isr: [1, 2, 3, 4], minIsr: undefined, kind: 'cancel' },
])('a stop with ISR $isr of 1, 2, 3 and the new 4, and min ISR $minIsr: $kind', (row) => {
  const replicas = [4, 5, 3, 1, 2]
  const listed = { partition: 0, replicas, addingReplicas: [4, 5], removingReplicas: [1, 2] }
  const observation = observe([{ replicas, inSyncReplicas: row.isr }], [listed])
  observation.minIsr.set('t', row.minIsr)
  const situation = { observation, settings: defaultSettings, lost: new Set<number>() }
  const action = nextAction(taskOf(0, [1, 2, 3], [4, 5, 3]), { ...situation, stop: 'cancel' })
  expect(action.kind).toBe(row.kind)
})

test('a redirected reassignment is not cancelled, because the partition would keep both sets of replicas', () => {
  // The replicas were 1 and 2, then moving to 4 and 2, and are now moving to 7 and 2.
  const replicas = [7, 2, 1, 4]
  const listed = { partition: 0, replicas, addingReplicas: [7], removingReplicas: [1, 4] }
  const observation = observe([{ replicas, inSyncReplicas: [1, 2] }], [listed])
  const task: Task = { ...taskOf(0, [4, 2], [7, 2]), state: 'moving' }
  const decide = (stop: 'cancel' | undefined, lost: readonly number[]) =>
    nextAction(task, { observation, settings: defaultSettings, stop, lost: new Set(lost) })
  expect(decide('cancel', []).kind).toBe('wait')
  expect(decide(undefined, [7])).toEqual({
    kind: 'end',
    state: 'failed',
    reason:
      'Broker 7 has been offline for 300 s. The reassignment stays in progress, because cancelling it would raise the replication factor to 3.',
  })
})

test('an order of replicas that the user chose does not wait for its offline preferred leader', () => {
  const create = () => new Schedule([taskOf(0, [1, 7], [7, 1])])
  const observation = observe([{ replicas: [1, 7], inSyncReplicas: [1] }])
  expect(step(create(), observation)).toEqual([])
  expect(step(create(), observation, { isManual: true })).toEqual([0])
})

test.for<[MovementStrategy[], number[]]>([
  [['BaseReplicaMovementStrategy'], [0, 1, 2, 3]],
  [['PrioritizeSmallReplicaMovementStrategy'], [1, 3, 0, 2]],
  [['PrioritizeMinIsrWithOfflineReplicasStrategy'], [3, 2, 0, 1]],
  [['PrioritizeOneAboveMinIsrWithOfflineReplicasStrategy'], [1, 0, 2, 3]],
  [
    ['PostponeUrpReplicaMovementStrategy', 'PrioritizeLargeReplicaMovementStrategy'],
    [0, 2, 3, 1],
  ],
])('%s starts the partitions in the order %s', ([strategies, order]) => {
  const replicas = [1, 2, 3, 4]
  const tasks = [3, 1, 4, 2].map((size, partition) => taskOf(partition, replicas, [5], size))
  const states = [4, 3, 2, 1].map((inSync) => ({
    replicas,
    inSyncReplicas: replicas.slice(0, inSync),
    offlineReplicas: replicas.slice(inSync),
  }))
  const sorted = sortTasks(tasks, strategies, observe(states))
  expect(sorted.map(({ move }) => move.partition)).toEqual(order)
})

test('a step visits the moves that can start, not all moves', () => {
  const tasks = Array.from({ length: 5000 }, (_, partition) => taskOf(partition, [1, 2], [3, 2]))
  const visited = new Set<Task>()
  const watch = (task: Task): Task =>
    new Proxy(task, { get: (_, key: keyof Task) => visited.add(task) && task[key] })
  const schedule = new Schedule(tasks.map(watch))
  visited.clear()
  expect(step(schedule, observe(tasks.map(() => ON_1_2)))).toEqual([0, 1, 2, 3, 4])
  expect(visited.size).toBeLessThan(10)
})

test('a strategy is named by its simple or full class name', () => {
  const name = 'PostponeUrpReplicaMovementStrategy'
  const prefix = 'com.linkedin.kafka.cruisecontrol.executor.strategy'
  expect(parseMovementStrategy(`${prefix}.${name}`)).toBe(name)
  expect(parseMovementStrategy('Fastest')).toBeUndefined()
})

test('a limit of 0 is rejected, because the moves would never end', () => {
  expect(() => withOptions(defaultSettings, { concurrency: { leaderMovesPerCluster: 0 } })).toThrow(
    'leaderMovesPerCluster must be at least 1, but is 0.',
  )
})
