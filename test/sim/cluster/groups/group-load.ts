import { partitionName, partitionNameOf, type TopicPartition } from '@samsa/base'
import { type ClientError, Consumer, valueOf as resultOf } from '@samsa/client'
import { CONSUMER_OFFSETS, ErrorCode } from '@samsa/protocol'
import type { Prng } from '@samsa/testkit'
import type { ClientIncarnation, ClusterClient } from '../cluster-client.ts'
import type { ClusterWorld } from '../cluster-world.ts'
import { PARTITIONS, TOPIC } from '../producing.ts'
import { GROUP } from '../reading.ts'
import { OUTPUT } from '../transactions/workloads.ts'
import {
  type CommitterLedger,
  committerEvents,
  COMMITTERS_GROUP,
  committerWorkload,
  LATE_TOPIC,
} from './committer.ts'
import { GroupLog, logEvents } from './group-log.ts'
import {
  type GroupRun,
  HEARTBEAT_MS,
  memberEvents,
  SESSION_MS,
  type Subscription,
} from './member.ts'

/** A broker replaces a silent connection to the controller only when a forwarded request times out. */
const CREATE_MS_MAX = 90_000
const GROUP_VERSION = 'group.version'
const COMMITTERS = ['committer1', 'committer2', 'committer3']
const CONVERGED_MS_MAX = 60_000

const loadEvents = {
  classic: 'the groups use the classic protocol',
  consumer: 'the groups use the consumer protocol',
  mixed: 'the groups change their protocol back and forth',
  raised: 'group.version is raised to 1',
} as const

/** Events that must occur at least once across a multi-seed run; otherwise they are untested. */
export const groupEvents: readonly string[] = [
  loadEvents,
  memberEvents,
  committerEvents,
  logEvents,
].flatMap((it) => Object.values(it))

export function groupProperties(seed: number): readonly string[] {
  return [
    `group.consumer.session.timeout.ms=${SESSION_MS}`,
    `group.consumer.min.session.timeout.ms=${SESSION_MS}`,
    `group.consumer.heartbeat.interval.ms=${HEARTBEAT_MS}`,
    `group.consumer.min.heartbeat.interval.ms=${HEARTBEAT_MS}`,
    ...(seed % 3 === 0 ? ['group.consumer.assignment.interval.ms=0'] : []),
  ]
}

/**
 * The consumer group workload of a simulation. There are two groups: one only commits offsets, and the other copies
 * records in transactions. This class runs the first, chooses the group protocol for both, and checks both at the
 * end.
 */
export class GroupLoad {
  readonly run: GroupRun
  /** The clients that the simulation may crash. */
  clients: readonly ClusterClient[] = []
  readonly #world: ClusterWorld
  readonly #random: Prng
  readonly #copiers: readonly string[]
  readonly #mode: 'classic' | 'consumer' | 'mixed'
  readonly #ledger: CommitterLedger = { nextOffset: 1, acknowledged: [], unfenced: [] }
  #deployer: ClusterClient | undefined
  #replicationFactor = 1

  constructor(world: ClusterWorld, copiers: readonly string[]) {
    const random = world.simulation.random('groups')
    this.#world = world
    this.#random = random
    this.#copiers = copiers
    this.#mode = random.pick(['classic', 'consumer', 'consumer', 'mixed', 'mixed'] as const)
    this.run = {
      protocol: this.#mode === 'consumer' ? 'consumer' : 'classic',
      isSettling: false,
      staticMembers: new Set([...copiers, ...COMMITTERS].filter(() => random.chance(0.35))),
      members: new Map(),
      freeze: (client, ms) => world.simulation.host(client).freeze(ms),
      countEvent: (what) => world.countEvent(what),
      trace: (what) => world.trace(what),
    }
  }

  /**
   * Starts the group members that only commit offsets. Call this after creating the topics and before starting
   * other consumers.
   */
  async start(replicationFactor: number): Promise<void> {
    const world = this.#world
    this.#replicationFactor = replicationFactor
    world.countEvent(loadEvents[this.#mode])
    const startsDisabled = this.#mode !== 'classic' && this.#random.chance(0.3)
    if (startsDisabled)
      await world.admin.updateFeatures([{ name: GROUP_VERSION, level: 0, isDowngrade: true }])
    this.clients = COMMITTERS.map((name) =>
      world.client(name, committerWorkload(this.run, this.#ledger, name)),
    )
    this.#deployer = world.client('deployer', async (incarnation) => {
      if (startsDisabled) await this.#raiseLevel(incarnation)
      while (this.#mode === 'mixed') {
        await incarnation.sleep(this.#random.between(1000, 9000))
        if (this.run.isSettling) return
        this.run.protocol = this.run.protocol === 'classic' ? 'consumer' : 'classic'
      }
    })
  }

  /**
   * Stops the group members' random misbehavior, and creates a new topic for the members that subscribe by pattern.
   * Call this after all faults have ended.
   */
  async settle(): Promise<void> {
    this.run.isSettling = true
    const { admin } = this.#world
    const topic = { name: LATE_TOPIC, partitions: PARTITIONS }
    await this.#world.eventually(`${LATE_TOPIC} is created`, CREATE_MS_MAX, async () => {
      try {
        await admin.createTopic({ ...topic, replicationFactor: this.#replicationFactor })
      } catch (error) {
        const { code, errorCode, message } = error as ClientError
        if (code === 'CLIENT_TIMED_OUT') return message
        // An attempt that timed out may have created the topic.
        if (errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) throw error
      }
      return undefined
    })
  }

  /**
   * Waits until both test groups have stable assignments, then stops the members that only commit offsets. The
   * other group's members must still be running.
   */
  async finish(): Promise<void> {
    await this.#deployer?.finish()
    const groups = { [GROUP]: this.#copiers, [COMMITTERS_GROUP]: COMMITTERS }
    for (const [groupId, clients] of Object.entries(groups)) {
      await this.#world.eventually(`group ${groupId} converges`, CONVERGED_MS_MAX, () =>
        this.#findUnconverged(groupId, clients),
      )
    }
    await Promise.all(this.clients.map((client) => client.finish()))
  }

  /**
   * Checks the test groups' records in `__consumer_offsets`, and that no acknowledged commit was lost and no
   * outdated heartbeat accepted.
   */
  async checkLog(): Promise<void> {
    const { admin, operator } = this.#world
    const names = new Map((await admin.listTopics()).map(({ name, topicId }) => [topicId, name]))
    const [copiers, committers] = [GROUP, COMMITTERS_GROUP].map(
      (groupId) => new GroupLog(groupId, names, (what) => this.#world.countEvent(what)),
    ) as [GroupLog, GroupLog]
    await using consumer = new Consumer({ ...operator.options, offsetReset: 'earliest' })
    await consumer.assignTopics([CONSUMER_OFFSETS])
    for await (const records of consumer.readToEnd()) {
      for (const record of records) for (const log of [copiers, committers]) log.replay(record)
    }
    const [unfenced] = this.#ledger.unfenced
    if (unfenced !== undefined) throw new Error(`an outdated heartbeat of ${unfenced} was accepted`)
    const lost = this.#ledger.acknowledged.find((offset) => !committers.offsets.has(offset))
    if (lost !== undefined) throw new Error(`the acknowledged commit of offset ${lost} is lost`)
    const served = resultOf(
      (await admin.listGroupOffsets([COMMITTERS_GROUP])).get(COMMITTERS_GROUP)!,
    )
    for (const [name, offset] of committers.lastOffsets) {
      const found = served.find((it) => partitionNameOf(it) === name)?.offset
      if (found !== offset) throw new Error(`${name} has offset ${found}, but ${offset} in the log`)
    }
  }

  async #raiseLevel(incarnation: ClientIncarnation): Promise<void> {
    const world = this.#world
    await incarnation.sleep(this.#random.integer(8000))
    for (;;) {
      try {
        await world.admin.updateFeatures([{ name: GROUP_VERSION, level: 1 }])
        world.trace(loadEvents.raised)
        return world.countEvent(loadEvents.raised)
      } catch (error) {
        if ((error as ClientError).code !== 'CLIENT_TIMED_OUT') throw error
      }
    }
  }

  /**
   * Describes why a group has not converged, if it has not. A group has converged when the coordinator and the
   * members agree on the assignment, and each partition has exactly one owner.
   */
  async #findUnconverged(groupId: string, clients: readonly string[]): Promise<string | undefined> {
    const described = (await this.#world.admin.describeGroups([groupId])).get(groupId)!
    if (!described.ok) return described.failure.message
    const { members, state, type } = described.value
    if (state !== 'Stable' || type !== this.run.protocol) return `it is a ${type} group in ${state}`
    if (members.length !== clients.length) return `it has ${members.length} members`
    const [owned, subscribed] = [[] as string[], new Set<string>()]
    for (const client of clients) {
      const member = this.run.members.get(client)
      const memberId = member?.consumer.groupMetadata().memberId
      const known = members.find((it) => it.memberId === memberId)
      if (member === undefined || known === undefined) return `${client} is not a member`
      const [own, assigned] = [namesOf(member.consumer.assignment), namesOf(known.assignment)]
      if (own.join() !== assigned.join())
        return `${client} has ${own.join()}, not ${assigned.join()}`
      const wanted = partitionsOf(member.subscription)
      if (!own.every((name) => wanted.includes(name))) return `${client} has ${own.join()}`
      owned.push(...own)
      for (const name of wanted) subscribed.add(name)
    }
    const isExact = owned.sort().join() === [...subscribed].sort().join()
    return isExact ? undefined : `its members have ${owned.join()}`
  }
}

function namesOf(partitions: readonly TopicPartition[]): readonly string[] {
  return partitions.map(partitionNameOf).sort()
}

function partitionsOf(subscription: Subscription): readonly string[] {
  const topics =
    subscription instanceof RegExp
      ? [TOPIC, OUTPUT, LATE_TOPIC].filter((topic) => subscription.test(topic))
      : subscription
  return topics.flatMap((topic) =>
    Array.from({ length: PARTITIONS }, (_, index) => partitionName(topic, index)),
  )
}
