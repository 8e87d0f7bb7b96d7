import { type Clock, partitionNameOf } from '@samsa/base'
import { ClientError } from '@samsa/client'
import {
  type ClusterModel,
  Execution,
  type ExecutionAdmin,
  ProposalError,
  readModel,
} from '@samsa/reassignment'
import type { KafkaTopic, ReplicasChange } from '../resources/topic.ts'
import type { AdminOf } from '../runtime/context.ts'
import { proposeRequiredMoves } from '../runtime/propose-moves.ts'
import { claimedName } from './claims.ts'
import type { LiveTopic } from './plan-topic.ts'

export type ReplicaAdmin = ExecutionAdmin & AdminOf<'listTopics'>

export interface ReplicaProgress {
  readonly change: ReplicasChange
  /** False if only a change of the spec or the cluster can help, which the periodic reconciliation notices. */
  readonly isPolled: boolean
}

interface Target {
  readonly topic: string
  readonly targetReplicas: number
  readonly reported: ReplicasChange | undefined
}

/** Changes the replication factors of topics. It stores nothing, and plans again in each reconciliation. */
export class ReplicaChanger {
  readonly #admin: ReplicaAdmin
  readonly #clock: Clock

  constructor(admin: ReplicaAdmin, clock: Clock) {
    this.#admin = admin
    this.#clock = clock
  }

  /** Starts the next reassignments, and returns the unfinished changes by topic name. */
  async advance(
    topics: readonly (readonly [KafkaTopic, LiveTopic])[],
  ): Promise<ReadonlyMap<string, ReplicaProgress>> {
    const targets = topics.flatMap(([resource, { replicaCounts }]): Target[] => {
      const [targetReplicas, reported] = [resource.spec?.replicas, resource.status?.replicasChange]
      if (targetReplicas === undefined) return []
      const isSettled = !reported && replicaCounts.every((count) => count === targetReplicas)
      return isSettled ? [] : [{ topic: claimedName(resource), targetReplicas, reported }]
    })
    if (targets.length === 0) return new Map()
    try {
      return await this.#advance(targets)
    } catch (error) {
      if (!(error instanceof ClientError || error instanceof ProposalError)) throw error
      return new Map(targets.map((it) => [it.topic, progressOf(it, 'pending', error.message)]))
    }
  }

  async #advance(targets: readonly Target[]): Promise<ReadonlyMap<string, ReplicaProgress>> {
    const moving = new Set((await this.#admin.listPartitionReassignments()).map((it) => it.topic))
    const model = await readModel(this.#admin)
    const progress = new Map<string, ReplicaProgress>()
    const due: Target[] = []
    for (const target of targets) {
      const { topic, targetReplicas, reported } = target
      // The model has the target replicas of reassignments, so a partition that only moves does not differ.
      const differs = model.partitions.some(
        (it) => it.topic === topic && it.replicas.length !== targetReplicas,
      )
      const obstacle = differs ? findObstacle(model, target) : undefined
      if (!differs) {
        if (reported && moving.has(topic)) progress.set(topic, progressOf(target, 'ongoing'))
      } else if (obstacle !== undefined) {
        progress.set(topic, { ...progressOf(target, 'pending', obstacle), isPolled: false })
      } else if (reported?.targetReplicas !== targetReplicas) {
        // The status comes first, so that the change is still followed to its end after a restart.
        progress.set(topic, progressOf(target, 'pending'))
      } else due.push(target)
    }
    const problems = due.length === 0 ? undefined : await this.#startMoves(model, due)
    for (const target of due) {
      const problem = problems?.get(target.topic)
      progress.set(target.topic, progressOf(target, problem ? 'pending' : 'ongoing', problem))
    }
    return progress
  }

  /** Returns, by topic, why a partition cannot be changed. */
  async #startMoves(model: ClusterModel, due: readonly Target[]): Promise<Map<string, string>> {
    const [admin, clock] = [this.#admin, this.#clock]
    const topics = new Map(due.map(({ topic, targetReplicas }) => [topic, targetReplicas]))
    const operation = { kind: 'change-replication-factor', topics } as const
    const { moves, leaderless, stranded } = await proposeRequiredMoves(clock, model, operation)
    const execution = await Execution.start(
      { admin, clock },
      moves.filter(({ topic, from }) => from.length !== (topics.get(topic) ?? from.length)),
      { allowsReplicationFactorChange: true },
    )
    await execution.step()
    const problems = [
      ...leaderless.map((move) => ({ move, reason: 'The partition has no leader.' })),
      ...stranded.map((move) => ({ move, reason: 'Too few brokers can take a replica.' })),
      ...execution.results().filter(({ state }) => state === 'failed' || state === 'skipped'),
    ]
    return new Map(
      problems.map(({ move, reason }) => [move.topic, `${partitionNameOf(move)}: ${reason}`]),
    )
  }
}

function progressOf(
  { targetReplicas }: Target,
  state: ReplicasChange['state'],
  problem?: string,
): ReplicaProgress {
  const message = problem && `Replicas change failed, ${problem}`
  return { change: { state, targetReplicas, message }, isPolled: true }
}

function findObstacle(
  { brokers, partitions }: ClusterModel,
  { topic, targetReplicas }: Target,
): string | undefined {
  if (targetReplicas > brokers.length) {
    return `spec.replicas is ${targetReplicas}, but the cluster has ${brokers.length} brokers. Add brokers, or lower it.`
  }
  const lowered = partitions.find((it) => it.topic === topic && it.replicas.length > targetReplicas)
  if (lowered === undefined || lowered.minIsr <= targetReplicas) return undefined
  return `spec.replicas is ${targetReplicas}, but min.insync.replicas is ${lowered.minIsr}. Lower that in spec.config first.`
}
