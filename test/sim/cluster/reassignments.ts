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
const CHANGE_DELAY_MS_MAX = 150
const ZERO_RATE_MS_MAX = 1500
const SIDES = ['leader', 'follower'] as const

/**
 * Expected errors when cancelling a reassignment: it has already completed, or only its new replicas are in the
 * ISR.
 */
const expectedCancelErrors: ReadonlySet<number | undefined> = new Set([
  ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
  ErrorCode.INVALID_REPLICA_ASSIGNMENT,
])

/**
 * Expected errors of AlterReplicaLogDirs: the broker does not have the topic or replica yet, no longer has it, or
 * has a failed or full disk.
 */
const expectedDirectoryErrors: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.REPLICA_NOT_AVAILABLE,
  ErrorCode.KAFKA_STORAGE_ERROR,
])

export interface ReplicaAssignment extends NewReassignment {
  readonly replicas: readonly number[]
}

export interface ReassignmentLimits {
  /** Smallest replication factor to assign. At least 2, because a power loss may cost one replica its unsynced data. */
  readonly replicasMin: number
  /** Approximate total write rate of the producers. */
  readonly loadBytesPerSecond: number
}

export async function listAssignments({
  admin,
}: OperatedCluster): Promise<readonly ReplicaAssignment[]> {
  return (await admin.listTopics()).flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, replicas }) => ({ topic, partition, replicas })),
  )
}

/**
 * Keeps reassigning partitions of all topics to random brokers and log directories, under changing throttles and
 * regardless of faults. Some reassignments are immediately cancelled, replaced or reverted.
 */
export class RandomReassigner {
  /** The node that the test is draining. It gets no new replicas. */
  leaving: OperatedNode | undefined
  readonly #cluster: OperatedCluster
  readonly #random: Prng
  readonly #limits: ReassignmentLimits
  readonly #view: ClusterView
  readonly #startMs: number

  constructor(cluster: OperatedCluster, random: Prng, limits: ReassignmentLimits) {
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
      if (random.chance(0.4)) await this.#ignoreTimeout(this.#changeThrottles())
      await this.#ignoreTimeout(this.#reassignSome())
      await this.#cluster.operator.sleep(random.integer(PAUSE_MS_MAX))
    }
    this.#view.close()
  }

  /** Picks random replicas for each of these partitions. */
  pickReplicas(assignments: readonly ReplicaAssignment[]): readonly ReplicaAssignment[] {
    const random = this.#random
    return assignments.map((assignment) => {
      const ids = this.#stayingIds()
      const length = random.between(Math.min(this.#limits.replicasMin, ids.length), ids.length)
      const replicas = Array.from({ length }, () => ids.splice(random.integer(ids.length), 1)[0]!)
      return { ...assignment, replicas }
    })
  }

  async reassign(what: string, reassignments: readonly NewReassignment[]): Promise<void> {
    const cluster = this.#cluster
    if (reassignments.length === 0) return
    cluster.trace(`reassignments are ${what}: ${JSON.stringify(reassignments.map(Object.values))}`)
    const outcomes = await cluster.admin.alterPartitionReassignments(reassignments)
    for (const [index, outcome] of outcomes.entries()) {
      const { replicas } = reassignments[index]!
      if (outcome.ok) cluster.countEvent(`a reassignment is ${what}`)
      else if (replicas === null && expectedCancelErrors.has(outcome.failure.errorCode)) continue
      else if (replicas?.every((id) => this.#stayingIds().includes(id)) !== false) {
        throw outcome.failure
      }
    }
  }

  #stayingIds(): number[] {
    return this.#cluster.nodes.filter((node) => node !== this.leaving).map(({ id }) => id)
  }

  async #ignoreTimeout(work: Promise<void>): Promise<boolean> {
    try {
      await work
      return true
    } catch (error) {
      if (!(error instanceof ClientError) || error.code !== 'CLIENT_TIMED_OUT') throw error
      this.#cluster.countEvent('an admin request times out')
      return false
    }
  }

  async #reassignSome(): Promise<void> {
    const random = this.#random
    const assignments = await listAssignments(this.#cluster)
    const staying = this.#stayingIds()
    const astray = assignments.filter(({ replicas }) =>
      replicas.some((id) => !staying.includes(id)),
    )
    if (astray.length > 0) return this.reassign('started', this.pickReplicas(astray))
    const chosen = assignments.filter(() => random.chance(0.4))
    await this.reassign('started', this.pickReplicas(chosen))
    await this.#cluster.operator.sleep(random.integer(CHANGE_DELAY_MS_MAX))
    const cancels = chosen.map((assignment) => ({ ...assignment, replicas: null }))
    if (random.chance(0.2)) await this.reassign('cancelled', cancels)
    if (random.chance(0.2)) await this.reassign('replaced', this.pickReplicas(chosen))
    if (random.chance(0.2)) await this.reassign('reverted', chosen)
    for (const assignment of assignments)
      if (random.chance(0.25)) await this.#changeDirectory(assignment)
  }

  async #changeDirectory({ partition, replicas, topic }: ReplicaAssignment): Promise<void> {
    const cluster = this.#cluster
    const node = cluster.nodeOf(this.#random.pick(replicas))
    if (node?.isServing !== true) return
    const path = this.#random.pick(node.directories)
    cluster.trace(`moving ${topic}-${partition} to ${path} on ${node.name}`)
    const topics = [alterReplicaLogDirsRequestDirTopic({ name: topic, partitions: [partition] })]
    const dirs = [alterReplicaLogDirsRequestDir({ path, topics })]
    const request = alterReplicaLogDirsRequest({ dirs })
    const response = await this.#view.send(node.address, alterReplicaLogDirsApi, request)
    const errorCode = response?.results[0]?.partitions[0]?.errorCode
    if (errorCode === ErrorCode.NONE)
      cluster.countEvent('a move between log directories is started')
    else if (errorCode !== undefined && !expectedDirectoryErrors.has(errorCode)) {
      throw new Error(
        `${node.name} rejected moving ${topic}-${partition} to ${path}: ${errorName(errorCode)}`,
      )
    }
  }

  /** Sets new throttle rates. Sometimes the rate is first set to 0 for a while. */
  async #changeThrottles(): Promise<void> {
    const random = this.#random
    if (random.chance(0.2)) {
      await this.#ignoreTimeout(this.#throttle(0))
      await this.#cluster.operator.sleep(random.integer(ZERO_RATE_MS_MAX))
    }
    // The throttle rate must cover the produce traffic to each follower, plus enough to copy all existing data in a
    // few seconds.
    const seconds = (this.#cluster.operator.nowMs() - this.#startMs) / 1000
    const loads = 2 * this.#cluster.nodes.length + seconds * (0.15 + random.fraction() / 2)
    const rate = Math.round(this.#limits.loadBytesPerSecond * loads)
    while (!(await this.#ignoreTimeout(this.#throttle(rate))));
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
    cluster.trace(
      `throttle rate is ${rate} bytes/s for replicas ${JSON.stringify(Object.values(lists))}`,
    )
    const outcomes = await cluster.admin.alterConfigs([
      { type: 'broker', name: '', set: rates },
      { type: 'topic', name: TOPIC, set: lists },
    ])
    for (const outcome of outcomes) valueOf(outcome)
    cluster.countEvent('throttles are changed')
  }
}
