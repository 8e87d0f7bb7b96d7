import { type Clock, partitionNameOf } from '@samsa/base'
import {
  applyMoves,
  brokerLoads,
  type ClusterModel,
  describeLowFactor,
  type GoalName,
  goalsFor,
  isHardGoal,
  type Operation,
  type Proposal,
  type ProposalRequest,
  propose,
  rackGoalFor,
  type Thresholds,
} from '@samsa/reassignment'
import { BalancerError } from '../balancer-error.ts'
import type { GoalConfig } from '../config/balancer-config.ts'
import type { TopicFilter } from '../pattern.ts'
import type { History } from './history.ts'
import { Timings } from './timings.ts'

/** The options with which a REST request or self-healing asks for a proposal, before the cluster is read. */
export interface PlanOrder {
  operationFor(model: ClusterModel): Operation
  readonly goals?: readonly GoalName[] | undefined
  readonly skipsHardGoalCheck?: boolean
  readonly skipsRackCheck?: boolean
  readonly isExcludedTopic?: TopicFilter | undefined
  readonly excludesRemoved?: boolean
  readonly excludesDemoted?: boolean
  /** The only brokers that may get new replicas. An empty list means no restriction. */
  readonly destinations?: readonly number[]
  /** Whether demoting a broker leaves under-replicated partitions unchanged (`skip_urp_demotion`). */
  readonly skipsUnderReplicated?: boolean
  /** Whether demoting a broker skips the partitions in which only the order of the followers would change. */
  readonly keepsFollowers?: boolean
}

export interface Plan {
  readonly model: ClusterModel
  readonly request: ProposalRequest
  readonly proposal: Proposal
  /** A message about the partitions that the proposal could not move because they have no leader. */
  readonly shortfall: string | undefined
  readonly durationMs: number
}

/** How long the planner computes before it yields to the event loop, so that HTTP requests are still served. */
const SLICE_MS = 10
const rackGoals: readonly GoalName[] = ['RackAwareGoal', 'RackAwareDistributionGoal']

export function topicsOf(
  model: ClusterModel,
  filter: TopicFilter | undefined,
): ReadonlySet<string> {
  if (filter === undefined) return new Set()
  return new Set(new Set(model.partitions.map(({ topic }) => topic)).values().filter(filter))
}

/** Computes proposals with the configured goals. */
export class Planner {
  readonly timings: Timings = new Timings()
  readonly #config: GoalConfig
  readonly #history: Pick<History, 'recentBrokers'>
  readonly #clock: Clock

  constructor(config: GoalConfig, history: Pick<History, 'recentBrokers'>, clock: Clock) {
    this.#config = config
    this.#history = history
    this.#clock = clock
  }

  defaultGoals(model: ClusterModel, operation: Operation): readonly GoalName[] {
    const { allowed, defaults, intraBroker } = this.#config
    if (operation.kind === 'rebalance-disks') return intraBroker
    const usual = goalsFor(model, operation)
    if (operation.kind === 'remove-disks' || operation.kind === 'demote-brokers') return usual
    return defaults ?? usual.filter((goal) => allowed.includes(goal))
  }

  thresholds(model: ClusterModel): Thresholds {
    const { thresholds, needsMinLeaders } = this.#config
    return { ...thresholds, topicsWithMinLeaders: topicsOf(model, needsMinLeaders) }
  }

  /** Computes a proposal. Rejects with `BalancerError` or `ProposalError`, or with the signal's reason if aborted. */
  async plan(model: ClusterModel, order: PlanOrder, signal: AbortSignal): Promise<Plan> {
    const clock = this.#clock
    const request = this.#buildRequest(model, order)
    const startMs = clock.monotonicMs()
    const steps = propose(model, request)
    let sliceMs = startMs
    let step = steps.next()
    while (step.done !== true) {
      if (clock.monotonicMs() - sliceMs >= SLICE_MS) {
        await new Promise<void>((resolve) => clock.afterIo(resolve))
        signal.throwIfAborted()
        sliceMs = clock.monotonicMs()
      }
      step = steps.next()
    }
    const durationMs = clock.monotonicMs() - startMs
    this.timings.add(durationMs)
    const proposal =
      request.operation.kind === 'demote-brokers'
        ? limitDemotion(model, step.value, order)
        : step.value
    checkFactors(model, proposal)
    const { leaderless } = proposal
    const shortfall =
      leaderless.length === 0
        ? undefined
        : `Partitions without a leader cannot move: ${leaderless.slice(0, 3).map(partitionNameOf).join(', ')} (${leaderless.length} in all).`
    return { model, request, proposal, shortfall, durationMs }
  }

  #buildRequest(model: ClusterModel, order: PlanOrder): ProposalRequest {
    const { destinations = [] } = order
    const operation = order.operationFor(model)
    const all = model.brokers.map(({ id }) => id)
    const named = 'brokerIds' in operation ? operation.brokerIds : []
    const withDisks = 'directories' in operation ? (operation.directories ?? []) : []
    const unknown = [
      ...named,
      ...destinations,
      ...withDisks.map(({ brokerId }) => brokerId),
    ].filter((id) => !all.includes(id))
    // Keep the wording "Broker … does not exist", because Strimzi's operator searches error messages for it.
    if (unknown.length > 0)
      throw new BalancerError('invalid', `Broker [${unknown.join(', ')}] does not exist.`)
    const wanted = operation.kind === 'add-brokers' ? named : destinations
    const recent = (kind: 'removed' | 'demoted', applies = false): readonly number[] =>
      applies
        ? this.#history.recentBrokers(kind).filter((id) => all.includes(id) && !wanted.includes(id))
        : []
    const goals = order.goals ?? this.defaultGoals(model, operation)
    if (order.goals !== undefined && order.skipsHardGoalCheck !== true)
      this.#checkHardGoals(model, operation, goals)
    const relaxed = goals.map((goal) =>
      goal === 'RackAwareGoal' && order.skipsRackCheck ? rackGoalFor(model, operation) : goal,
    )
    return {
      operation,
      goals: [...new Set(relaxed)],
      thresholds: this.thresholds(model),
      excludedTopics: topicsOf(model, order.isExcludedTopic ?? this.#config.isExcludedTopic),
      excludedForReplicas:
        destinations.length > 0
          ? all.filter((id) => !destinations.includes(id))
          : recent('removed', order.excludesRemoved),
      excludedForLeadership: recent('demoted', order.excludesDemoted),
    }
  }

  #checkHardGoals(model: ClusterModel, operation: Operation, goals: readonly GoalName[]): void {
    if (operation.kind === 'rebalance-disks' || goals.join() === 'PreferredLeaderElectionGoal')
      return
    const { hard, needsMinLeaders } = this.#config
    const isImplied = (goal: GoalName): boolean =>
      (goal === 'MinTopicLeadersPerBrokerGoal' && needsMinLeaders === undefined) ||
      (rackGoals.includes(goal) && rackGoals.some((other) => goals.includes(other)))
    const required =
      hard ??
      this.defaultGoals(model, operation).filter((goal) => isHardGoal(goal) && !isImplied(goal))
    const missing = required.filter((goal) => !goals.includes(goal))
    if (missing.length === 0) return
    throw new BalancerError(
      'invalid',
      `Missing hard goals [${missing.join(', ')}]. Add them to goals, or set skip_hard_goal_check=true.`,
    )
  }
}

/** Rejects lowering a replication factor below `min.insync.replicas` in a dry run, just as the execution would. */
function checkFactors(model: ClusterModel, { moves }: Proposal): void {
  const lowering = moves.filter(({ from, replicas }) => replicas.length < from.length)
  if (lowering.length === 0) return
  const minIsrs = new Map(model.partitions.map(({ topic, minIsr }) => [topic, minIsr]))
  for (const { topic, replicas } of lowering) {
    const reason = describeLowFactor(replicas.length, minIsrs.get(topic)!)
    if (reason !== undefined) throw new BalancerError('invalid', `Topic ${topic}: ${reason}`)
  }
}

function limitDemotion(model: ClusterModel, proposal: Proposal, order: PlanOrder): Proposal {
  const underReplicated = new Set(
    model.partitions
      .filter(({ isr, replicas }) => isr.length < replicas.length)
      .map(partitionNameOf),
  )
  const moves = proposal.moves.filter(({ from, fromLeader, replicas: [leader], ...partition }) => {
    if (order.keepsFollowers && leader === fromLeader && leader === from[0]) return false
    return !(order.skipsUnderReplicated && underReplicated.has(partitionNameOf(partition)))
  })
  const leaderMoves = moves.filter(({ fromLeader, replicas }) => replicas[0] !== fromLeader).length
  return {
    ...proposal,
    moves,
    cost: { ...proposal.cost, leaderMoves },
    after: brokerLoads(applyMoves(model, moves)),
  }
}
