import { ClientError, type NewReassignment, valueOf } from '@samsa/client'
import {
  alterReplicaLogDirsApi,
  alterReplicaLogDirsRequest,
  alterReplicaLogDirsRequestDir,
  alterReplicaLogDirsRequestDirTopic,
  ErrorCode,
  errorName,
} from '@samsa/protocol'
import type { Prng } from '@samsa/testkit'
import { ClusterView } from './cluster-view.ts'
import type { OperatedCluster } from './operated-cluster.ts'
import type { OperatedNode } from './operated-node.ts'
import { TOPIC } from './producing.ts'

const PAUSE_MS_MAX = 2500
/**
 * Longest delay before a reassignment is cancelled, replaced or reverted. Some reassignments complete within it and
 * others do not.
 */
const SECOND_THOUGHT_MS_MAX = 150
const STANDSTILL_MS_MAX = 1500
const SIDES = ['leader', 'follower'] as const

/**
 * Expected errors of a cancellation: the reassignment has already completed, or only its new replicas are in the
 * ISR.
 */
const cancelRefusals: ReadonlySet<number | undefined> = new Set([
  ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
  ErrorCode.INVALID_REPLICA_ASSIGNMENT,
])

/**
 * Expected errors of AlterReplicaLogDirs: the broker does not have the topic or replica yet, no longer has it, or
 * has a failed or full disk.
 */
const directoryRefusals: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.KAFKA_STORAGE_ERROR,
])

export interface Place extends NewReassignment {
  readonly replicas: readonly number[]
}

export interface MoveLimits {
  /** Smallest replication factor to assign. At least 2, because a power loss may cost one replica its unsynced data. */
  readonly replicasMin: number
  /** Approximate total write rate of the producers. */
  readonly loadBytesPerSecond: number
}

export async function placesOf({ admin }: OperatedCluster): Promise<readonly Place[]> {
  return (await admin.listTopics()).flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, replicas }) => ({ topic, partition, replicas })),
  )
}

/**
 * Keeps reassigning partitions of all topics to random brokers and log directories, under changing throttles and
 * regardless of faults. Some reassignments are immediately cancelled, replaced or reverted.
 */
export class Moves {
  /** The node that is being drained. It gets no new replicas. */
  leaving: OperatedNode | undefined
  readonly #cluster: OperatedCluster
  readonly #random: Prng
  readonly #limits: MoveLimits
  readonly #view: ClusterView
  readonly #startMs: number

  constructor(cluster: OperatedCluster, random: Prng, limits: MoveLimits) {
    this.leaving = undefined
    this.#cluster = cluster
    this.#random = random
    this.#limits = limits
    this.#view = new ClusterView(cluster.operator.options)
    this.#startMs = cluster.operator.nowMs()
  }

  async run(isOver: () => boolean): Promise<void> {
    const random = this.#random
    while (!isOver()) {
      if (random.chance(0.4)) await this.#unlessUnanswered(this.#changeThrottles())
      await this.#unlessUnanswered(this.#moveSome())
      await this.#cluster.operator.pass(random.integer(PAUSE_MS_MAX))
    }
    this.#view.close()
  }

  /** Picks random replicas for each of these partitions. */
  anywhere(places: readonly Place[]): readonly Place[] {
    const random = this.#random
    return places.map((place) => {
      const ids = this.#stayingIds()
      const length = random.between(Math.min(this.#limits.replicasMin, ids.length), ids.length)
      const replicas = Array.from({ length }, () => ids.splice(random.integer(ids.length), 1)[0]!)
      return { ...place, replicas }
    })
  }

  async order(what: string, moves: readonly NewReassignment[]): Promise<void> {
    const cluster = this.#cluster
    if (moves.length === 0) return
    cluster.tell(`reassignments are ${what}: ${JSON.stringify(moves.map(Object.values))}`)
    const outcomes = await cluster.admin.alterPartitionReassignments(moves)
    for (const [index, outcome] of outcomes.entries()) {
      const { replicas } = moves[index]!
      if (outcome.ok) cluster.saw(`a reassignment is ${what}`)
      else if (replicas === null && cancelRefusals.has(outcome.failure.errorCode)) continue
      else if (replicas?.every((id) => this.#stayingIds().includes(id)) !== false) {
        throw outcome.failure
      }
    }
  }

  #stayingIds(): number[] {
    return this.#cluster.nodes.filter((node) => node !== this.leaving).map(({ id }) => id)
  }

  async #unlessUnanswered(work: Promise<void>): Promise<boolean> {
    try {
      await work
      return true
    } catch (error) {
      if (!(error instanceof ClientError) || error.code !== 'CLIENT_TIMED_OUT') throw error
      this.#cluster.saw('an admin request times out')
      return false
    }
  }

  async #moveSome(): Promise<void> {
    const random = this.#random
    const places = await placesOf(this.#cluster)
    const staying = this.#stayingIds()
    const astray = places.filter(({ replicas }) => replicas.some((id) => !staying.includes(id)))
    if (astray.length > 0) return this.order('started', this.anywhere(astray))
    const chosen = places.filter(() => random.chance(0.4))
    await this.order('started', this.anywhere(chosen))
    await this.#cluster.operator.pass(random.integer(SECOND_THOUGHT_MS_MAX))
    const cancels = chosen.map((place) => ({ ...place, replicas: null }))
    if (random.chance(0.2)) await this.order('cancelled', cancels)
    if (random.chance(0.2)) await this.order('replaced', this.anywhere(chosen))
    if (random.chance(0.2)) await this.order('reverted', chosen)
    for (const place of places) if (random.chance(0.25)) await this.#changeDirectory(place)
  }

  async #changeDirectory({ partition, replicas, topic }: Place): Promise<void> {
    const cluster = this.#cluster
    const node = cluster.nodeOf(this.#random.pick(replicas))
    if (node?.isServing !== true) return
    const path = this.#random.pick(node.directories)
    cluster.tell(`moving ${topic}-${partition} to ${path} on ${node.name}`)
    const topics = [alterReplicaLogDirsRequestDirTopic({ name: topic, partitions: [partition] })]
    const dirs = [alterReplicaLogDirsRequestDir({ path, topics })]
    const request = alterReplicaLogDirsRequest({ dirs })
    const response = await this.#view.ask(node.address, alterReplicaLogDirsApi, request)
    const errorCode = response?.results[0]?.partitions[0]?.errorCode
    if (errorCode === ErrorCode.NONE) cluster.saw('a move between log directories is started')
    else if (errorCode !== undefined && !directoryRefusals.has(errorCode)) {
      throw new Error(
        `${node.name} rejected moving ${topic}-${partition} to ${path}: ${errorName(errorCode)}`,
      )
    }
  }

  /** Sets new throttle rates. Sometimes the rate is first set to 0 for a while. */
  async #changeThrottles(): Promise<void> {
    const random = this.#random
    if (random.chance(0.2)) {
      await this.#unlessUnanswered(this.#throttle(0))
      await this.#cluster.operator.pass(random.integer(STANDSTILL_MS_MAX))
    }
    // A leader sends the produced load to each follower. The rest of the rate copies all existing data in a few
    // seconds.
    const seconds = (this.#cluster.operator.nowMs() - this.#startMs) / 1000
    const loads = 2 * this.#cluster.nodes.length + seconds * (0.15 + random.fraction() / 2)
    const rate = Math.round(this.#limits.loadBytesPerSecond * loads)
    while (!(await this.#unlessUnanswered(this.#throttle(rate))));
  }

  async #throttle(rate: number): Promise<void> {
    const cluster = this.#cluster
    const someReplicas = (): string =>
      cluster.nodes.map(({ id }) => `${this.#random.integer(3)}:${id}`).join()
    const rates: Record<string, string> = {
      'replica.alter.log.dirs.io.max.bytes.per.second': `${rate || this.#limits.loadBytesPerSecond}`,
    }
    const lists: Record<string, string> = {}
    for (const side of SIDES) {
      rates[`${side}.replication.throttled.rate`] = `${rate}`
      lists[`${side}.replication.throttled.replicas`] = this.#random.pick([
        '*',
        '*',
        someReplicas(),
        '',
      ])
    }
    cluster.tell(
      `throttle rate is ${rate} bytes/s for replicas ${JSON.stringify(Object.values(lists))}`,
    )
    const outcomes = await cluster.admin.alterConfigs([
      { type: 'broker', name: '', set: rates },
      { type: 'topic', name: TOPIC, set: lists },
    ])
    for (const outcome of outcomes) valueOf(outcome)
    cluster.saw('throttles are changed')
  }
}
