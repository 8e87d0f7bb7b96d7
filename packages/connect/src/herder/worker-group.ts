import { backoffMs, type Logger, messageOf, type Timer } from '@samsa/base'
import { type GroupAssignor, ProtocolMember } from '@samsa/client'
import type { ServiceContext } from '@samsa/service'
import type { ClusterConfig } from '../settings/worker-config.ts'
import type { ConfigState } from '../storage/config-state.ts'
import { type Job, jobKey, jobsOf, without } from '../storage/job.ts'
import type { Log } from '../storage/log.ts'
import { assignWithPinned, type AssignorState } from './assign-jobs.ts'
import {
  decodeAssignment,
  decodeMetadata,
  encodeAssignment,
  encodeMetadata,
  protocolNames,
} from './group-protocol.ts'

/** Decides which connectors and tasks this worker runs, and which worker writes configs. */
export interface Group {
  readonly jobs: readonly Job[]
  readonly generation: number
  readonly isLeader: boolean
  /** The REST URL of the group's leader. Undefined while this worker is not in the group. */
  readonly leaderUrl: string | undefined
  readonly isSessioned: boolean
  readonly isRebalancing: boolean
  /** Returns the URL of the worker that runs a connector or task. Only the leader knows it. */
  ownerOf(job: Job): string | undefined
  /** Whether all workers have stopped the connectors and tasks that no longer exist. Only the leader knows it. */
  readonly isSettled: boolean
  onConfigChange(): void
  close(): Promise<void>
}

function configuredJobs(config: ConfigState): Job[] {
  return [...config.connectors].flatMap(([name, { tasks }]) => jobsOf(name, tasks.length))
}

export function createStandaloneGroup(config: ConfigState, url: string): Group {
  return {
    get jobs() {
      return configuredJobs(config)
    },
    generation: 0,
    isLeader: true,
    leaderUrl: url,
    isSessioned: false,
    isRebalancing: false,
    isSettled: true,
    ownerOf: () => url,
    onConfigChange() {},
    close: () => Promise.resolve(),
  }
}

export interface WorkerGroupOptions {
  readonly context: ServiceContext
  readonly logger: Logger
  readonly cluster: ClusterConfig
  readonly url: string
  readonly config: ConfigState
  readonly configLog: Log
  /** Whether a connector or task may run only on the group's leader. */
  readonly isPinned: (job: Job) => boolean
  /** Called when the assignment or the leader changes. Resolves once the revoked connectors and tasks have stopped. */
  onChange(): Promise<void>
}

const RETRY_MS = 50
const RETRY_MS_MAX = 2000

/** A distributed worker's membership in its group. It first joins when `onConfigChange` is called. */
export class WorkerGroup implements Group {
  jobs: readonly Job[] = []
  generation = -1
  isLeader = false
  leaderUrl: string | undefined
  isSessioned = false
  isRebalancing = false
  readonly #options: WorkerGroupOptions
  readonly #member: ProtocolMember
  #isEager = false
  /** The offset in the config topic that the current assignment is based on. */
  #configOffset = -Infinity
  #mustRejoin = false
  /** Whether the last assignment that this worker computed as the leader revokes a connector or task. */
  #hasRevoked = false
  #failures = 0
  #assignor: (AssignorState & { readonly generation: number }) | undefined
  #timer: Timer | undefined
  #isClosed = false

  constructor(options: WorkerGroupOptions) {
    const { kafka, settings } = options.context
    this.#options = options
    this.#member = new ProtocolMember({
      ...kafka.admin,
      groupId: options.cluster.groupId,
      protocolType: 'connect',
      sessionTimeoutMs: settings.number('session.timeout.ms'),
      heartbeatIntervalMs: settings.number('heartbeat.interval.ms'),
      rebalanceTimeoutMs: settings.number('rebalance.timeout.ms'),
      onRebalance: () => this.#rejoin(),
      onLost: () => this.#onLost(),
    })
  }

  /**
   * Whether all workers have stopped the connectors and tasks that were removed. A worker rejoins the group only after
   * stopping what was revoked from it, so this holds once a rebalance after the removal has nothing left to revoke.
   */
  get isSettled(): boolean {
    const isCurrent = this.#options.config.jobsOffset <= this.#configOffset
    return isCurrent && !this.#hasRevoked
  }

  ownerOf(job: Job): string | undefined {
    return this.#assignor?.owners.get(jobKey(job))
  }

  onConfigChange(): void {
    if (!this.isRebalancing && this.#options.config.jobsOffset > this.#configOffset) this.#rejoin()
  }

  close(): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    return this.#member.close()
  }

  #onLost(): void {
    if (this.leaderUrl !== undefined) {
      this.#options.logger.log(
        'warn',
        'Lost contact with the group coordinator. Stopping all connectors and tasks, because other workers may take them over.',
      )
    }
    this.jobs = []
    this.isLeader = false
    this.leaderUrl = undefined
    void this.#options.onChange()
    this.#rejoin()
  }

  #rejoin(): void {
    this.#mustRejoin = true
    if (!this.isRebalancing && !this.#isClosed) void this.#rebalance()
  }

  #rejoinAfter(delayMs: number): void {
    this.#timer?.cancel()
    if (!this.#isClosed)
      this.#timer = this.#options.context.doors.clock.setTimer(delayMs, () => this.#rejoin())
  }

  async #rebalance(): Promise<void> {
    const { config, logger } = this.#options
    this.isRebalancing = true
    try {
      while (!this.#isClosed && (this.#mustRejoin || config.jobsOffset > this.#configOffset)) {
        this.#mustRejoin = false
        if (!(await this.#join())) this.#mustRejoin = true
      }
    } catch (error) {
      const delayMs = backoffMs(++this.#failures, RETRY_MS, RETRY_MS_MAX)
      // The first failures to join the group are not logged, because a new cluster has no coordinator yet.
      if (!this.#isClosed && delayMs === RETRY_MS_MAX)
        logger.log('warn', `Cannot join the group of workers: ${messageOf(error)}`)
      this.#rejoinAfter(delayMs)
    } finally {
      this.isRebalancing = false
    }
  }

  /** Joins the group and applies the assignment. Returns false if the worker must join again at once. */
  async #join(): Promise<boolean> {
    const { cluster, config, configLog, logger, url } = this.#options
    if (this.#isEager) this.jobs = []
    await this.#options.onChange()
    const owned = this.jobs
    const protocols = protocolNames
      .slice(0, cluster.protocolVersion + 1)
      .map(
        (name, version) =>
          [name, encodeMetadata(version, { url, configOffset: config.offset, owned })] as const,
      )
    const joined = await this.#member.join(new Map(protocols.toReversed()), (...group) =>
      this.#assign(...group),
    )
    if (joined === undefined) return false
    const assignment = decodeAssignment(joined.assignment)
    if (assignment.isFailed || config.offset < assignment.configOffset) await configLog.readToEnd()
    // If the worker lost its membership while joining, it no longer runs the tasks that it reported to the leader.
    if (assignment.isFailed || this.jobs !== owned || this.#isClosed) return false
    const { assigned, configOffset, delayMs, revoked } = assignment
    this.#isEager = joined.protocol === 'default'
    this.jobs = this.#isEager
      ? assigned
      : [...without(owned, [...revoked, ...assigned]), ...assigned]
    this.generation = joined.generation
    this.isLeader = assignment.leader === joined.memberId
    this.leaderUrl = assignment.leaderUrl
    this.isSessioned = joined.protocol === 'sessioned'
    this.#configOffset = configOffset
    this.#failures = 0
    this.#timer?.cancel()
    if (delayMs > 0) this.#rejoinAfter(delayMs)
    const fields = {
      leader: this.leaderUrl,
      assigned: assigned.length,
      revoked: revoked.length,
      delayMs,
    }
    logger.log(
      'info',
      `Joined group at generation ${joined.generation} with protocol ${joined.protocol}`,
      fields,
    )
    logger.log('info', `Starting connectors and tasks using config offset ${configOffset}`)
    await this.#options.onChange()
    return revoked.length === 0
  }

  async #assign(...[members, group]: Parameters<GroupAssignor>): ReturnType<GroupAssignor> {
    const { config, configLog, context, isPinned, url } = this.#options
    const workers = [...members.values()].map(decodeMetadata)
    if (workers.some(({ configOffset }) => configOffset > config.offset))
      await configLog.readToEnd()
    const version = protocolNames.indexOf(group.protocol)
    // After a generation with another leader, the assignment that this worker last computed is out of date.
    const isCurrent =
      version > 0 &&
      this.#assignor !== undefined &&
      (this.isLeader || this.#assignor.generation === group.generation - 1)
    const input = {
      workers,
      jobs: configuredJobs(config),
      previous: isCurrent ? this.#assignor : undefined,
      nowMs: context.doors.clock.monotonicMs(),
      delayMsMax: context.settings.number('scheduled.rebalance.max.delay.ms'),
    }
    const leader = [...members.keys()].indexOf(group.memberId)
    const { changes, delayMs, state } = assignWithPinned(input, leader, isPinned)
    this.#assignor = { ...state, generation: group.generation }
    this.#hasRevoked = changes.some(({ revoked }) => revoked.length > 0)
    const common = {
      isFailed: false,
      leader: group.memberId,
      leaderUrl: url,
      configOffset: config.offset,
      delayMs,
    }
    return new Map(
      [...members.keys()].map((id, at) => [
        id,
        encodeAssignment(version, { ...common, ...changes[at]! }),
      ]),
    )
  }
}
