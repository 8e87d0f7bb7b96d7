import { backoffMs, type Clock, type Logger } from '@samsa/base'
import {
  balancedness,
  checkGoals,
  type ClusterModel,
  type GoalName,
  type Operation,
  type Thresholds,
} from '@samsa/reassignment'
import type { AnomalyDetails } from '../api/index.ts'
import { BalancerError, explainError } from '../balancer-error.ts'
import type { AnomalyConfig, HealedType } from '../config/balancer-config.ts'
import type { Planner, PlanOrder } from './planner.ts'

export interface AnomalyDetectorOptions {
  readonly config: AnomalyConfig
  readonly clock: Clock
  readonly logger: Logger
  readonly planner: Planner
  readonly signal: AbortSignal
  createId(): string
  isBusy(): boolean
  /** Plans and executes the moves that fix an anomaly. Resolves once the execution has started. */
  fix(order: PlanOrder, reason: string): Promise<void>
}

/** The detection history and the self-healing retry state for one type of anomaly, such as broker failures. */
export class AnomalyTrack {
  /** The most recently detected anomalies of one type, oldest first. */
  readonly recent: AnomalyDetails[] = []
  count = 0
  /** Identifies the ongoing anomaly, for example by its offline brokers, so that it is recorded only once. */
  key: string | undefined = undefined
  /** Counts self-healing attempts, for backoff. Reset when the anomaly ends or the failed brokers or disks change. */
  attempts = 0
  retryAtMs = 0
}

interface Finding {
  readonly type: HealedType
  readonly key: string
  readonly problem: string
  readonly details: Partial<AnomalyDetails>
  readonly operation: Operation
  /** If self-healing must not start for the anomaly, the status and the explanation to report instead. */
  readonly hold: readonly [AnomalyDetails['status'], string] | undefined
}

const RETRY_MS_MAX = 24 * 3_600_000
const usualDetectionGoals: readonly GoalName[] = [
  'RackAwareGoal',
  'RackAwareDistributionGoal',
  'MinTopicLeadersPerBrokerGoal',
  'ReplicaCapacityGoal',
  'DiskCapacityGoal',
]

/** Finds offline brokers, failed log directories and violated goals, and starts their fixes if self-healing is on. */
export class AnomalyDetector {
  readonly healed: Set<HealedType>
  readonly tracks: Readonly<Record<HealedType, AnomalyTrack>> = {
    BROKER_FAILURE: new AnomalyTrack(),
    DISK_FAILURE: new AnomalyTrack(),
    GOAL_VIOLATION: new AnomalyTrack(),
  }
  readonly fixes: { started: number; failed: number; delayMs: number } = {
    started: 0,
    failed: 0,
    delayMs: 0,
  }
  balancedness = 100
  readonly #options: AnomalyDetectorOptions
  /** When each broker was first seen offline. Self-healing uses monotonic time, so a clock jump cannot start it. */
  #offlineSince = new Map<
    number,
    { readonly wallMs: number; readonly monotonicMs: number; isLogged: boolean }
  >()
  #goalsDueMs = 0

  constructor(options: AnomalyDetectorOptions) {
    this.#options = options
    this.healed = new Set(options.config.healed)
  }

  async check(model: ClusterModel): Promise<void> {
    const { clock, config } = this.#options
    const brokers = this.#findFailedBrokers(model)
    await this.#handle('BROKER_FAILURE', brokers)
    const disks = this.#findFailedDisks(model, brokers !== undefined)
    await this.#handle('DISK_FAILURE', disks)
    // Do not check for goal violations while replicas are offline or moving: the brokers' loads are only temporary.
    const isUnsettled =
      this.#options.isBusy() || model.partitions.some((it) => it.offlineReplicas.length > 0)
    if (isUnsettled || clock.monotonicMs() < this.#goalsDueMs) return
    this.#goalsDueMs = clock.monotonicMs() + config.goalIntervalMs
    await this.#handle('GOAL_VIOLATION', await this.#findViolations(model))
  }

  /**
   * Forgets how long each broker has been offline, which restarts its grace period before self-healing. Call it when
   * the cluster is unreachable, because a broker may come back during that time without the balancer seeing it.
   */
  forgetOfflineBrokers(): void {
    this.#offlineSince.clear()
  }

  #findFailedBrokers(model: ClusterModel): Finding | undefined {
    const { clock, config, logger } = this.#options
    const hosting = new Set(model.partitions.flatMap(({ replicas }) => replicas))
    const brokers = model.brokers.filter(({ id, isOnline }) => isOnline || hosting.has(id))
    const failed = brokers.filter(({ isOnline }) => !isOnline).map(({ id }) => id)
    const now = { wallMs: clock.wallMs(), monotonicMs: clock.monotonicMs(), isLogged: false }
    this.#offlineSince = new Map(failed.map((id) => [id, this.#offlineSince.get(id) ?? { ...now }]))
    if (failed.length === 0) return undefined
    const overdue: number[] = []
    for (const [id, since] of this.#offlineSince) {
      const offlineMs = Math.round(now.monotonicMs - since.monotonicMs)
      if (offlineMs >= config.healAfterMs) overdue.push(id)
      if (offlineMs < config.alertAfterMs || since.isLogged) continue
      since.isLogged = true
      logger.log('warn', `broker ${id} has been offline for ${offlineMs} ms`)
    }
    let hold: Finding['hold']
    if (
      failed.length > config.failedBrokersMax ||
      failed.length / brokers.length > config.failedShareMax
    ) {
      hold = [
        'IGNORED',
        `${failed.length} of ${brokers.length} brokers are too many for self-healing.`,
      ]
    } else if (overdue.length === 0) {
      hold = [
        'CHECK_WITH_DELAY',
        `Self-healing waits until a broker has been offline for ${config.healAfterMs} ms.`,
      ]
    }
    return {
      type: 'BROKER_FAILURE',
      key: failed.join(),
      problem: `Offline brokers: ${failed.join(', ')}.`,
      details: {
        failedBrokersByTimeMs: Object.fromEntries(
          this.#offlineSince.entries().map(([id, { wallMs }]) => [id, wallMs]),
        ),
      },
      operation: { kind: 'remove-brokers', brokerIds: overdue },
      hold,
    }
  }

  #findFailedDisks(model: ClusterModel, hasFailedBrokers: boolean): Finding | undefined {
    const { clock, config } = this.#options
    const failed = model.brokers
      .map(({ id, directories }) => ({
        id,
        paths: directories.filter((it) => !it.isOnline).map((it) => it.path),
      }))
      .filter(({ paths }) => paths.length > 0)
    if (failed.length === 0) return undefined
    const track = this.tracks.DISK_FAILURE
    const known = track.key === undefined ? undefined : track.recent.at(-1)?.failedDisksByTimeMs
    const times = failed.map(
      ({ id, paths }) =>
        [
          id,
          Object.fromEntries(paths.map((path) => [path, known?.[id]?.[path] ?? clock.wallMs()])),
        ] as const,
    )
    const key = failed.map(({ id, paths }) => `${paths.join(', ')} on broker ${id}`).join('; ')
    let hold: Finding['hold']
    // Postpone self-healing of a failed disk while a broker is offline. The fix replaces all offline replicas, so it
    // would also move that broker's replicas without giving the broker its grace period to come back.
    if (hasFailedBrokers) hold = ['CHECK_WITH_DELAY', 'Self-healing waits for the offline brokers.']
    else if (model.partitions.every((it) => it.offlineReplicas.length === 0))
      hold = ['IGNORED', 'No replica is offline.']
    else if (
      failed.length > config.failedBrokersMax ||
      (failed.length > 1 && failed.length / model.brokers.length > config.failedShareMax)
    ) {
      hold = [
        'IGNORED',
        `Disks of ${failed.length} of ${model.brokers.length} brokers are too many for self-healing.`,
      ]
    }
    return {
      type: 'DISK_FAILURE',
      key,
      problem: `Failed log directories: ${key}.`,
      details: { failedDisksByTimeMs: Object.fromEntries(times) },
      operation: { kind: 'fix-offline-replicas' },
      hold,
    }
  }

  async #findViolations(model: ClusterModel): Promise<Finding | undefined> {
    const { config, planner, signal } = this.#options
    const operation = { kind: 'rebalance' } as const
    const goals =
      config.detectionGoals ??
      planner.defaultGoals(model, operation).filter((goal) => usualDetectionGoals.includes(goal))
    const results = checkGoals(
      model,
      goals,
      widen(planner.thresholds(model), config.thresholdMultiplier),
    )
    this.balancedness = balancedness(results)
    const violated = results.filter(({ violation }) => violation !== undefined)
    if (violated.length === 0) return undefined
    let met: readonly GoalName[] = []
    let obstacle = 'No proposal meets these goals.'
    try {
      const { proposal } = await planner.plan(model, this.#orderFor(operation), signal)
      met = proposal.goals
        .filter(({ violation }) => violation === undefined)
        .map(({ goal }) => goal)
    } catch (error) {
      const known = explainError(error)
      if (known === undefined) throw error
      obstacle = known.message
    }
    const names = violated.map(({ goal }) => goal)
    const fixable = names.filter((goal) => met.includes(goal))
    return {
      type: 'GOAL_VIOLATION',
      key: names.join(),
      problem: violated.map(({ goal, violation }) => `${goal}: ${violation}`).join(' '),
      details: {
        fixableViolatedGoals: fixable,
        unfixableViolatedGoals: names.filter((goal) => !met.includes(goal)),
      },
      operation,
      hold: fixable.length === 0 ? ['IGNORED', obstacle] : undefined,
    }
  }

  #orderFor(operation: Operation): PlanOrder {
    const { excludesDemoted, excludesRemoved, healingGoals } = this.#options.config
    return {
      // Abandon the self-healing attempt if a broker has come back or failed since the anomaly was detected.
      operationFor({ brokers, partitions }) {
        const offline = new Set(brokers.filter(({ isOnline }) => !isOnline).map(({ id }) => id))
        const hasChanged =
          operation.kind === 'remove-brokers'
            ? operation.brokerIds.some((id) => !offline.has(id))
            : partitions.some(({ replicas }) => replicas.some((id) => offline.has(id)))
        if (hasChanged)
          throw new BalancerError('busy', 'A broker has started or stopped meanwhile.')
        return operation
      },
      goals: healingGoals,
      skipsHardGoalCheck: true,
      excludesDemoted,
      excludesRemoved,
    }
  }

  async #handle(type: HealedType, finding: Finding | undefined): Promise<void> {
    const { clock, config, logger } = this.#options
    const track = this.tracks[type]
    if (finding === undefined) {
      Object.assign(track, { key: undefined, attempts: 0, retryAtMs: 0 })
      return
    }
    if (track.key !== finding.key) {
      const nowMs = clock.wallMs()
      track.key = finding.key
      track.count++
      // Reset the self-healing backoff, so that a new failure does not wait up to a day because of an earlier one.
      if (type !== 'GOAL_VIOLATION') Object.assign(track, { attempts: 0, retryAtMs: 0 })
      const anomalyId = this.#options.createId()
      track.recent.push({
        anomalyId,
        detectionMs: nowMs,
        statusUpdateMs: nowMs,
        status: 'DETECTED',
        description: finding.problem,
        ...finding.details,
      })
      if (track.recent.length > config.recentMax) track.recent.shift()
      logger.log('info', `anomaly detected: ${finding.problem}`, { type })
    }
    const decision = await this.#heal(track, finding)
    if (decision === undefined) return
    const [status, sentence] = decision
    const last = track.recent.pop()!
    const statusUpdateMs = status === last.status ? last.statusUpdateMs : clock.wallMs()
    track.recent.push({
      ...last,
      ...finding.details,
      status,
      statusUpdateMs,
      description: `${finding.problem} ${sentence}`,
    })
  }

  /** Starts self-healing if allowed. Resolves with the anomaly's new status, or undefined if that is unchanged. */
  async #heal(
    track: AnomalyTrack,
    { type, hold, operation, problem }: Finding,
  ): Promise<Finding['hold']> {
    const { clock, config, logger } = this.#options
    const { detectionMs, status } = track.recent.at(-1)!
    const isWaiting = this.#options.isBusy() || clock.monotonicMs() < track.retryAtMs
    if (
      status.startsWith('FIX_') &&
      (isWaiting || (status === 'FIX_STARTED' && hold?.[0] === 'IGNORED'))
    )
      return undefined
    if (!this.healed.has(type)) return ['IGNORED', 'Self-healing is off.']
    if (hold !== undefined) return hold
    if (isWaiting)
      return ['CHECK_WITH_DELAY', 'Self-healing waits because of an earlier execution.']
    let result: Finding['hold'] = ['FIX_STARTED', 'Self-healing has started.']
    try {
      await this.#options.fix(this.#orderFor(operation), `Self-healing for ${type}: ${problem}`)
      this.fixes.started++
      this.fixes.delayMs += clock.wallMs() - detectionMs
    } catch (error) {
      const known = explainError(error)
      if (known === undefined) throw error
      if (known.kind === 'busy') return ['CHECK_WITH_DELAY', known.message]
      this.fixes.failed++
      logger.log('warn', `self-healing cannot start: ${known.message}`, { type })
      result = ['FIX_FAILED_TO_START', known.message]
    }
    // If the anomaly persists, self-healing is retried with exponential backoff.
    track.retryAtMs =
      clock.monotonicMs() + backoffMs(++track.attempts, 2 * config.goalIntervalMs, RETRY_MS_MAX)
    return result
  }
}

function widen(thresholds: Thresholds, multiplier: number): Thresholds {
  const balance = Object.entries(thresholds.balance).map(([name, ratio]) => [
    name,
    ratio * multiplier,
  ])
  return { ...thresholds, balance: Object.fromEntries(balance) as Thresholds['balance'] }
}
