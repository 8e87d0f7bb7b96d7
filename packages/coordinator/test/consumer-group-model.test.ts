import { ErrorCode } from '@samsa/protocol'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import { deepStrictEqual as same, ok } from 'node:assert/strict'
import { scaled } from '@samsa/testkit/scale'
import { expect, test, vi } from 'vitest'
import type { ConsumerGroup } from '../src/group/consumer/consumer-group.ts'
import { hasSamePartitions, partitionsOf } from '../src/group/modern/assignment.ts'
import { LATEST } from '../src/group/offsets/offset-store.ts'
import { GroupShard, type GroupShardOptions } from '../src/group/shard/group-shard.ts'
import type { CoordinatorRecord, ShardContext } from '../src/runtime/operation.ts'
import { SnapshotRegistry } from '../src/runtime/snapshot-registry.ts'
import { checkApacheCanLoad, compact, readRecords } from './support/apache-replay.ts'
import { GroupBench, topicIdOf } from './support/group-bench.ts'
import {
  ClassicConsumer,
  HeartbeatConsumer,
  type ModelConsumer,
  SESSION_MS,
} from './support/model-consumers.ts'

/** With five seeds, several planted bugs survive. */
const SEEDS = scaled(25)
const STEPS = 400
const SLOTS = 4
const SUBSCRIPTIONS = [['a'], ['a', 'b'], ['a', 'b'], ['b']]

/** Replays `__consumer_offsets` records into a group coordinator's state, which by default starts empty. */
function replay(
  records: readonly CoordinatorRecord[],
  shard: GroupShard = emptyShard(),
): GroupShard {
  for (const record of records) shard.replay(record, { offset: 0, producerId: -1 })
  return shard
}

function emptyShard(): GroupShard {
  const context = { registry: new SnapshotRegistry(0) } as ShardContext<GroupShard>
  return new GroupShard(context, {} as GroupShardOptions)
}

function storedState(shard: GroupShard, version: number = LATEST): unknown {
  const group = shard.groups.getAt('g', version)
  if (group?.type !== 'consumer') return group
  const maps = [group.members, group.targets, group.resolvedRegexes, group.regexCounts]
  return [
    group.epochs.getAt(version),
    ...maps.map((map) => new Map<string, unknown>(map.entriesAt(version))),
  ]
}

/** Checks that the coordinator's state of a consumer group satisfies the invariants of KIP-848. */
function checkGroup(group: ConsumerGroup): void {
  const { groupEpoch, assignmentEpoch } = group.epochs.get()
  ok(assignmentEpoch <= groupEpoch, 'the assignment epoch is ahead of the group epoch')
  const targeted = [...group.targets.values()].flatMap((target) =>
    [...partitionsOf(target)].map(String),
  )
  ok(new Set(targeted).size === targeted.length, 'a partition is in two targets')
  const isStable = group.stateAt(LATEST) === 'Stable'
  for (const member of group.members.values()) {
    const { id, current, metadata } = member
    ok(current.epoch <= assignmentEpoch, `${id} is ahead of the target assignment`)
    for (const partition of [
      ...partitionsOf(current.assigned),
      ...partitionsOf(current.revoking),
    ]) {
      same(group.ownerOf(...partition), id)
    }
    if (metadata.instanceId !== null) ok(group.staticMember(metadata.instanceId) === member)
    if (isStable) ok(hasSamePartitions(current.assigned, group.targetOf(id)), `${id} is off target`)
  }
}

class World {
  readonly consumers: (ModelConsumer | undefined)[] = Array.from({ length: SLOTS })
  readonly bench: GroupBench
  readonly #random: SeededRandom
  readonly #shardOf: () => GroupShard
  #rebuilt = emptyShard()
  #replayedCount = 0
  #idsCount = 1

  constructor(bench: GroupBench, random: SeededRandom, shardOf: () => GroupShard) {
    this.bench = bench
    this.#random = random
    this.#shardOf = shardOf
    bench.publish([['a', topicIdOf(1), 3]])
  }

  #pick<Value>(values: readonly Value[]): Value {
    return values[this.#random.integer(values.length)]!
  }

  async step(): Promise<void> {
    const { bench } = this
    const slot = this.#pick([...this.consumers.keys()])
    const consumer = this.consumers[slot]
    const dice = this.#random.fraction() * 100
    if (dice < 58) consumer?.step()
    else if (dice < 64 && consumer instanceof HeartbeatConsumer) consumer.revoke()
    else if (dice < 64) consumer?.step()
    else if (dice < 68) consumer?.loseResponse()
    else if (dice < 74) this.#restartConsumer(slot)
    else if (dice < 76 && consumer !== undefined) {
      consumer.topics = this.#pick(SUBSCRIPTIONS)
      consumer.refresh()
    } else if (dice < 77) this.#changeTopics()
    else if (dice < 88) await bench.clock.advance(this.#pick([100, 100, 500, 500, 1000, 5500]))
    else if (dice < 89) await this.#failOver()
    else this.#disturbLog()
  }

  /**
   * Stops a simulated consumer, which may or may not leave its group first. May then start a replacement that uses
   * either group protocol.
   */
  #restartConsumer(slot: number): void {
    if (this.#pick([true, true, true, false])) this.consumers[slot]?.leave()
    const instance = slot === 0 ? 'static' : undefined
    const start = [this.bench, instance, this.#pick(SUBSCRIPTIONS)] as const
    const kind = this.#pick(['names', 'regex', 'eager', 'cooperative', 'cooperative', 'none'])
    if (kind === 'none') this.consumers[slot] = undefined
    else if (kind === 'names' || kind === 'regex') {
      const fields = { id: `m${this.#idsCount++}`, usesRegex: kind === 'regex' }
      this.consumers[slot] = Object.assign(new HeartbeatConsumer(...start), fields)
    } else {
      const fields = { isCooperative: kind === 'cooperative' }
      this.consumers[slot] = Object.assign(new ClassicConsumer(...start), fields)
    }
  }

  #changeTopics(): void {
    const { bench } = this
    const { topics } = bench.image
    if (this.#pick([true, false]))
      bench.publish([['a', topicIdOf(1), topics.byName('a')!.partitions.length + 1]])
    else if (topics.byName('b') === undefined)
      bench.publish([['b', topicIdOf(1000 + this.#idsCount++), 2]])
    else bench.publish([], ['b'])
    for (const consumer of this.consumers)
      if (consumer instanceof ClassicConsumer) consumer.refresh()
  }

  async #failOver(): Promise<void> {
    const { bench } = this
    const uncommitted = this.#pick([0, 1, Infinity])
    await bench.restart(bench.partition.failedOver({ uncommitted }))
    for (const consumer of this.consumers) consumer?.loseResponse()
    this.#rebuilt = emptyShard()
    this.#replayedCount = 0
  }

  #disturbLog(): void {
    const { partition } = this.bench
    const fault = this.#pick(['hold', 'lag', 'reject', 'reject', 'heal', 'heal', 'heal'])
    if (fault === 'hold') partition.isHolding = true
    else if (fault === 'lag') partition.catchUp(1)
    else if (fault === 'heal') this.healLog()
    else {
      partition.appendError = ErrorCode.NOT_ENOUGH_REPLICAS
      partition.release()
    }
  }

  healLog(): void {
    const { partition } = this.bench
    partition.appendError = 0
    partition.isHolding = false
    partition.release()
    partition.catchUp()
  }

  check(): void {
    for (const consumer of this.consumers) consumer?.checkLease()
    const owned = this.#owned()
    ok(new Set(owned).size === owned.length, `a partition has two owners: ${owned.join()}`)
    const { batches, logEndOffset } = this.bench.partition
    const shard = this.#shardOf()
    replay(readRecords(batches.slice(this.#replayedCount)), this.#rebuilt)
    this.#replayedCount = batches.length
    same(storedState(shard, logEndOffset), storedState(this.#rebuilt))
    const group = shard.consumerGroup('g')
    const isLive = shard.live.get('g') !== undefined
    ok(group === undefined || !isLive, 'a consumer group has classic members in memory')
    ok(
      isLive || group !== undefined || owned.length === 0,
      'a partition is owned by a member of no group',
    )
    if (group !== undefined) checkGroup(group)
  }

  #owned(): string[] {
    return this.consumers.flatMap((consumer) => [...(consumer?.owned ?? [])]).sort()
  }

  /** Runs the simulated consumers without faults, then checks that every subscribed partition has exactly one owner. */
  async converge(): Promise<void> {
    const { bench } = this
    this.healLog()
    for (let second = 0; second < 45; second++) {
      for (const consumer of [...this.consumers, ...this.consumers, ...this.consumers]) {
        if (consumer instanceof HeartbeatConsumer) consumer.revoke()
        consumer?.step()
      }
      await bench.clock.advance(1000)
      this.check()
    }
    const running = this.consumers.filter((consumer) => consumer !== undefined)
    const expected = [...new Set(running.flatMap(({ topics }) => topics))]
      .flatMap((name) => bench.image.topics.byName(name) ?? [])
      .flatMap(({ id, partitions }) => partitions.map((_partition, index) => `${id}-${index}`))
    same(this.#owned(), expected.sort())
    const shard = this.#shardOf()
    const group = shard.consumerGroup('g') ?? shard.live.get('g')?.group
    same(group?.members.size ?? 0, running.length)
    const state = shard.consumerGroup('g')?.stateAt(LATEST) ?? bench.state('g')
    if (running.length > 0) same(state, 'Stable')
  }

  checkCompaction(): void {
    const { batches } = this.bench.partition
    const records = readRecords(batches)
    const half = readRecords(batches.slice(0, batches.length >> 1)).length
    for (const count of [0, half, records.length]) {
      const compacted = compact(records, count)
      checkApacheCanLoad(compacted)
      same(storedState(replay(compacted)), storedState(this.#rebuilt))
    }
  }
}

test(
  'under any faults no partition has two owners, the log matches the state, and the group converges',
  async () => {
    using onLoaded = vi.spyOn(GroupShard.prototype, 'onLoaded')
    const transitions = new Set<string>()
    for (let seed = 1; seed <= SEEDS; seed++) {
      onLoaded.mockClear()
      const bench = await GroupBench.start({
        'group.consumer.assignment.interval.ms': seed % 2 === 0 ? 0 : 1000,
        'group.consumer.session.timeout.ms': SESSION_MS,
        'group.initial.rebalance.delay.ms': 0,
      })
      const shardOf = () => onLoaded.mock.contexts.at(-1) as GroupShard
      const world = new World(bench, new SeededRandom(seed), shardOf)
      let step = 0
      try {
        for (; step < STEPS; step++) {
          const before = shardOf().live.get('g')?.group.members.size ?? 0
          const wasConsumer = (shardOf().consumerGroup('g')?.members.size ?? 0) > 1
          await world.step()
          world.check()
          if (before > 0 && shardOf().consumerGroup('g')) transitions.add('upgrade')
          if (wasConsumer && shardOf().live.get('g')) transitions.add('downgrade')
        }
        await world.converge()
        world.checkCompaction()
      } catch (error) {
        throw new Error(`seed ${seed} failed in step ${step}`, { cause: error })
      } finally {
        bench.coordinator.close()
      }
    }
    expect([...transitions].sort()).toEqual(['downgrade', 'upgrade'])
  },
  180_000 + SEEDS * 2000,
)
