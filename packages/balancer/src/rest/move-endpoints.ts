import { isObject } from '@samsa/base'
import {
  type BrokerDirectory,
  type ClusterModel,
  type ExecutionLimits,
  type ExecutionOptions,
  intraBrokerGoals,
  movementStrategies,
  type Operation,
  parseGoalName,
  parseMovementStrategy,
} from '@samsa/reassignment'
import type { OptimizationResult } from '../api/index.ts'
import { BalancerError } from '../balancer-error.ts'
import type { TaskResponse } from '../core/history.ts'
import { type Plan, type PlanOrder, topicsOf } from '../core/planner.ts'
import { compileTopicRegex, type TopicFilter } from '../pattern.ts'
import {
  executionProposalOf,
  optimizationResultOf,
  optimizationResultText,
} from '../views/proposal-view.ts'
import type { View } from '../views/text.ts'
import { type Call, type Endpoint, names, reasonOf, render, type TaskWork } from './endpoint.ts'
import { badRequest, type Parameters, parseInteger } from './parameters.ts'
import type { RunningTask } from './user-tasks.ts'

/** Limits the length of a stored response, so that it still fits into a 1 MB Kafka record after JSON escaping. */
const STORED_LENGTH_MAX = 600_000
const REPLICATION_FACTOR_MAX = 32_767

export const limitParameters: readonly string[] = names(`
  concurrent_partition_movements_per_broker max_partition_movements_in_cluster concurrent_intra_broker_partition_movements
  concurrent_leader_movements broker_concurrent_leader_movements execution_progress_check_interval_ms replication_throttle`)

const executionParameters = [
  ...limitParameters,
  ...names('dryrun stop_ongoing_execution replica_movement_strategies review_id'),
]
const optimizationParameters = names(
  'verbose allow_capacity_estimation exclude_recently_demoted_brokers',
)
const goalParameters = [
  ...optimizationParameters,
  ...names(
    'goals skip_hard_goal_check excluded_topics exclude_recently_removed_brokers use_ready_default_goals data_from fast_mode kafka_assigner',
  ),
]
const rebalanceParameters = [
  ...goalParameters,
  ...names('destination_broker_ids ignore_proposal_cache rebalance_disk'),
]

/** Reads a request's concurrency limits, throttle and progress check interval. Omitted ones are undefined. */
export function readLimits({ core, parameters }: Call): ExecutionLimits {
  const limit = (name: string) => parameters.integer(name, 1, core.config.executor.concurrencyMax)
  return {
    concurrency: {
      replicaMovesPerBroker: limit('concurrent_partition_movements_per_broker'),
      replicaMovesPerCluster: limit('max_partition_movements_in_cluster'),
      directoryMovesPerBroker: limit('concurrent_intra_broker_partition_movements'),
      leaderMovesPerCluster: limit('concurrent_leader_movements'),
      leaderMovesPerBroker: limit('broker_concurrent_leader_movements'),
    },
    throttleBytesPerSecond: parameters.integer('replication_throttle', 1, Number.MAX_SAFE_INTEGER),
    pollMs: parameters.integer('execution_progress_check_interval_ms', 10),
  }
}

function readExecutionOptions(call: Call): ExecutionOptions {
  const defaults = call.core.config.executor.options
  const { concurrency = {}, pollMs, throttleBytesPerSecond } = readLimits(call)
  const strategies = call.parameters.choices(
    'replica_movement_strategies',
    movementStrategies,
    parseMovementStrategy,
  )
  return {
    ...defaults,
    concurrency: {
      ...defaults.concurrency,
      ...Object.fromEntries(Object.entries(concurrency).filter(([, limit]) => limit !== undefined)),
    },
    throttleBytesPerSecond: throttleBytesPerSecond ?? defaults.throttleBytesPerSecond,
    pollMs: pollMs ?? defaults.pollMs,
    strategies: strategies.length > 0 ? strategies : defaults.strategies,
  }
}

function readOrder({ core, parameters }: Call, operationFor: PlanOrder['operationFor']): PlanOrder {
  const usable = parameters.flag('rebalance_disk')
    ? intraBrokerGoals
    : core.config.goals.allowed.filter((goal) => !intraBrokerGoals.includes(goal))
  const goals = parameters.choices('goals', usable, parseGoalName)
  return {
    operationFor,
    goals: goals.length > 0 ? goals : undefined,
    skipsHardGoalCheck: parameters.flag('skip_hard_goal_check'),
    skipsRackCheck: parameters.flag('skip_rack_awareness_check'),
    isExcludedTopic: parameters.pattern('excluded_topics'),
    excludesRemoved: parameters.flag('exclude_recently_removed_brokers', true),
    excludesDemoted: parameters.flag('exclude_recently_demoted_brokers'),
    destinations: parameters.brokerIds('destination_broker_ids'),
    skipsUnderReplicated: parameters.flag('skip_urp_demotion', true),
    keepsFollowers: parameters.flag('exclude_follower_demotion', true),
  }
}

function viewOf(result: OptimizationResult): View {
  return { json: () => result, text: () => optimizationResultText(result) }
}

/** Renders a proposal's response for the state topic. The brokers' loads are dropped if they would not fit a record. */
function renderForStorage(result: OptimizationResult, isJson: boolean): TaskResponse {
  const whole = render(viewOf(result), isJson)
  if (whole.body.length <= STORED_LENGTH_MAX) return whole
  const { version, goalSummary, summary } = result
  return render(
    viewOf({
      version,
      goalSummary,
      summary: { ...summary, excludedTopics: [] },
      loadAfterOptimization: { hosts: [], brokers: [] },
    }),
    isJson,
  )
}

function prepareMoves(
  call: Call,
  operationFor: PlanOrder['operationFor'],
  changesFactor = false,
): TaskWork {
  const { core, parameters } = call
  const order = readOrder(call, operationFor)
  const options = { ...readExecutionOptions(call), allowsReplicationFactorChange: changesFactor }
  const [isVerbose, isDryRun, stopsOngoing] = [
    parameters.flag('verbose'),
    parameters.flag('dryrun', true),
    parameters.flag('stop_ongoing_execution'),
  ]
  if (isDryRun && stopsOngoing) throw badRequest('stop_ongoing_execution=true needs dryrun=false.')
  if (!isDryRun && core.config.tasks.needsReason && parameters.text('reason') === undefined) {
    throw badRequest(
      'An execution needs the parameter reason, because request.reason.required is set.',
    )
  }
  let view: View
  const compute = async (
    task: RunningTask,
    signal: AbortSignal,
  ): Promise<[Plan, OptimizationResult]> => {
    task.beginStep('GENERATING_CLUSTER_MODEL', 'Reading the load of the partitions.')
    await core.waitForState()
    const model = await core.sampler.model()
    task.beginStep('OPTIMIZING', 'Computing the proposal.')
    const plan = await core.planner.plan(model, order, signal)
    const result = optimizationResultOf(plan, core.sampler.state.monitoredShare, isVerbose)
    view = viewOf(
      isVerbose ? { ...result, proposals: plan.proposal.moves.map(executionProposalOf) } : result,
    )
    return [plan, result]
  }
  return async (task) => {
    if (isDryRun) return compute(task, core.signal).then(() => view)
    task.beginStep('WAITING_FOR_EXECUTOR', 'Making sure that no other execution is in progress.')
    await core.executor.execute({
      origin: task.origin,
      reason: reasonOf(call),
      isSelfHealing: false,
      stopsOngoing,
      options,
      async prepare(signal) {
        const [{ proposal, request, shortfall }, result] = await compute(task, signal)
        task.beginStep('STARTING_EXECUTION', 'Saving the moves.')
        return {
          moves: proposal.moves,
          operation: request.operation,
          shortfall,
          response: renderForStorage(result, parameters.wantsJson),
        }
      },
    })
    task.markStored()
    return view
  }
}

function requireBrokers(parameters: Parameters): readonly number[] {
  const brokerIds = parameters.brokerIds('brokerid')
  if (brokerIds.length === 0)
    throw badRequest('brokerid is missing. Give broker IDs, as in brokerid=4,5.')
  return brokerIds
}

function readDirectories(parameters: Parameters): readonly BrokerDirectory[] {
  return parameters.list('brokerid_and_logdirs').map((item) => {
    const [, id, path] = /^(\d{1,10})-(.+)$/.exec(item) ?? []
    if (path === undefined)
      throw badRequest(`brokerid_and_logdirs has ${item}. Expected items such as 1-/data/kafka.`)
    return { brokerId: Number(id), path }
  })
}

function readRebalance({ parameters }: Call): Operation {
  if (!parameters.flag('rebalance_disk')) return { kind: 'rebalance' }
  if (parameters.text('destination_broker_ids') === undefined) return { kind: 'rebalance-disks' }
  throw badRequest(
    'rebalance_disk=true moves replicas within each broker, so it cannot have destination_broker_ids.',
  )
}

function readDemotion({ parameters }: Call): Operation {
  const directories = readDirectories(parameters)
  const brokerIds =
    directories.length > 0 ? parameters.brokerIds('brokerid') : requireBrokers(parameters)
  return { kind: 'demote-brokers', brokerIds, directories }
}

function readDiskRemoval({ parameters }: Call): Operation {
  const directories = readDirectories(parameters)
  if (directories.length > 0) return { kind: 'remove-disks', directories }
  throw badRequest('brokerid_and_logdirs is missing. Give items such as 1-/data/kafka.')
}

/** Reads the replication factors from the parameters, or from the JSON body that Strimzi's Topic Operator sends. */
function readFactors({ body, parameters }: Call): readonly (readonly [number, TopicFilter])[] {
  const filter = parameters.pattern('topic')
  const factor = parameters.integer('replication_factor', 1, REPLICATION_FACTOR_MAX)
  if (body === undefined && filter !== undefined && factor !== undefined) return [[factor, filter]]
  const section = isObject(body) ? body['replication_factor'] : undefined
  const patterns = isObject(section) ? section['topic_by_replication_factor'] : undefined
  const entries =
    isObject(patterns) && filter === undefined && factor === undefined
      ? Object.entries(patterns)
      : []
  if (
    entries.length === 0 ||
    entries.length > 20 ||
    entries.some(([, pattern]) => typeof pattern !== 'string')
  ) {
    throw badRequest(
      'Give either topic and replication_factor, or a body such as {"replication_factor":{"topic_by_replication_factor":{"3":"orders|payments"}}}.',
    )
  }
  return entries.map(([text, pattern]) => [
    parseInteger('A replication factor', text, 1, REPLICATION_FACTOR_MAX),
    compileTopicRegex(String(pattern), `The pattern of factor ${text}`),
  ])
}

function matchFactors(model: ClusterModel, factors: ReturnType<typeof readFactors>): Operation {
  const topics = new Map<string, number>()
  for (const [factor, filter] of factors) {
    for (const topic of topicsOf(model, filter)) {
      if (topics.has(topic))
        throw badRequest(`Topic ${topic} matches the patterns of two replication factors.`)
      topics.set(topic, factor)
    }
  }
  if (topics.size === 0) throw new BalancerError('invalid', 'No topic matches the pattern.')
  return { kind: 'change-replication-factor', topics }
}

function moving(
  name: string,
  parameters: readonly string[],
  readOperation: (call: Call) => Operation,
): Endpoint {
  return {
    name,
    method: 'POST',
    role: 'ADMIN',
    parameters: [...executionParameters, ...parameters],
    prepare(call) {
      const operation = readOperation(call)
      return prepareMoves(call, () => operation)
    },
  }
}

/** The endpoints that compute a proposal, and execute it with `dryrun=false`. */
export const moveEndpoints: readonly Endpoint[] = [
  {
    ...moving('proposals', [], readRebalance),
    method: 'GET',
    role: 'USER',
    parameters: rebalanceParameters,
  },
  moving('rebalance', rebalanceParameters, readRebalance),
  moving(
    'add_broker',
    [...goalParameters, 'brokerid', 'throttle_added_broker'],
    ({ parameters }) => ({ kind: 'add-brokers', brokerIds: requireBrokers(parameters) }),
  ),
  moving(
    'remove_broker',
    [...goalParameters, 'brokerid', 'throttle_removed_broker', 'destination_broker_ids'],
    ({ parameters }) => ({ kind: 'remove-brokers', brokerIds: requireBrokers(parameters) }),
  ),
  moving(
    'demote_broker',
    [
      ...optimizationParameters,
      ...names('brokerid brokerid_and_logdirs skip_urp_demotion exclude_follower_demotion'),
    ],
    readDemotion,
  ),
  moving('fix_offline_replicas', goalParameters, () => ({ kind: 'fix-offline-replicas' })),
  moving(
    'remove_disks',
    [...optimizationParameters, 'brokerid_and_logdirs', 'skip_hard_goal_check'],
    readDiskRemoval,
  ),
  {
    name: 'topic_configuration',
    method: 'POST',
    role: 'ADMIN',
    parameters: [
      ...executionParameters,
      ...goalParameters,
      ...names('topic replication_factor skip_rack_awareness_check'),
    ],
    prepare(call) {
      const factors = readFactors(call)
      return prepareMoves(call, (model) => matchFactors(model, factors), true)
    },
  },
]
