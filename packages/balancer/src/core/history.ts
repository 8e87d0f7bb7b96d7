import type { Clock } from '@samsa/base'
import type { Operation } from '@samsa/reassignment'
import type { UserTaskStatus } from '../api/index.ts'
import type { BalancerConfig } from '../config/balancer-config.ts'
import type { SharedState } from './shared-state.ts'

/** Describes what started a task: a REST request, or self-healing. */
export interface TaskOrigin {
  readonly id: string
  readonly endpoint: string
  /** A hash of the endpoint, parameters, body and user, by which a repeated request finds its task. */
  readonly requestKey: string
  readonly url: string
  readonly client: string
  readonly startMs: number
}

export interface TaskResponse {
  readonly status: number
  readonly isJson: boolean
  readonly body: string
}

/** A task's record in the state topic. Once it is written with status `InExecution`, any balancer can resume it. */
export interface StoredTask extends TaskOrigin {
  readonly reason: string
  readonly isSelfHealing: boolean
  readonly status: UserTaskStatus
  readonly response: TaskResponse
  /** A message about the partitions that the proposal could not move because they have no leader. */
  readonly shortfall?: string | undefined
  readonly outcome?: string | undefined
  readonly endMs?: number | undefined
}

export type RecentKind = 'removed' | 'demoted'

const TASK = 'task/'
const STOP = 'stop/'

/** Keeps current and past executions, and the recently removed or demoted brokers, in the balancer's state topic. */
export class History {
  readonly #state: SharedState
  readonly #clock: Clock
  readonly #config: BalancerConfig

  constructor(state: SharedState, clock: Clock, config: BalancerConfig) {
    this.#state = state
    this.#clock = clock
    this.#config = config
  }

  /** The stored tasks that are unfinished or within their retention time, oldest first. */
  get tasks(): readonly StoredTask[] {
    const sinceMs = this.#clock.wallMs() - this.#config.tasks.finishedMsMax
    return this.#allTasks().filter(({ endMs = Infinity }) => endMs >= sinceMs)
  }

  /** The execution in progress on any balancer, or waiting for one to resume it. */
  get unfinished(): StoredTask | undefined {
    return this.#allTasks().find(({ status }) => status === 'InExecution')
  }

  /**
   * Whether the state topic has no user tasks. The balancer never deletes the latest task, so this means that no
   * proposal was ever executed, or that the topic was deleted and recreated.
   */
  get isEmpty(): boolean {
    return this.#state.list(TASK).size === 0
  }

  recentBrokers(kind: RecentKind): readonly number[] {
    const { removedMsMax, demotedMsMax } = this.#config.executor
    const sinceMs = this.#clock.wallMs() - (kind === 'removed' ? removedMsMax : demotedMsMax)
    return [...this.#state.list<number>(`${kind}/`)]
      .filter(([, { value }]) => value > sinceMs)
      .map(([id]) => Number(id))
      .sort((one, other) => one - other)
  }

  forgetBrokers(kind: RecentKind, brokerIds: readonly number[]): Promise<void> {
    return this.#state.write(brokerIds.map((id) => [`${kind}/${id}`, null]))
  }

  /** Stores a new task, updates the recently removed and demoted brokers, and deletes the oldest tasks. */
  begin(task: StoredTask, operation: Operation): Promise<void> {
    const mark = (kind: RecentKind, value: number | null) =>
      ('brokerIds' in operation ? operation.brokerIds : []).map(
        (id) => [`${kind}/${id}`, value] as const,
      )
    const marks: Partial<Record<Operation['kind'], ReturnType<typeof mark>>> = {
      'remove-brokers': mark('removed', task.startMs),
      'demote-brokers': mark('demoted', task.startMs),
      'add-brokers': [...mark('removed', null), ...mark('demoted', null)],
    }
    const kept = new Set(this.tasks.toReversed().slice(0, this.#config.tasks.finishedMax - 1))
    return this.#state.write([
      ...this.#allTasks()
        .filter((old) => !kept.has(old))
        .map(({ id }) => [TASK + id, null] as const),
      ...this.#state
        .list(STOP)
        .keys()
        .map((id) => [STOP + id, null] as const),
      ...(marks[operation.kind] ?? []),
      [TASK + task.id, task],
    ])
  }

  restore(task: StoredTask): Promise<void> {
    return this.#state.write([[TASK + task.id, task]])
  }

  finish(task: StoredTask, status: UserTaskStatus, outcome: string): Promise<void> {
    return this.#state.write([
      [TASK + task.id, { ...task, status, outcome, endMs: this.#clock.wallMs() }],
    ])
  }

  /** Writes a stop request to the state topic, so that it reaches whichever balancer executes or resumes the task. */
  requestStop(taskId: string): Promise<void> {
    return this.#state.write([[STOP + taskId, true]])
  }

  isStopRequested(taskId: string): boolean {
    return this.#state.list(STOP).has(taskId)
  }

  #allTasks(): readonly StoredTask[] {
    return [...this.#state.list<StoredTask>(TASK).values()]
      .map(({ value }) => value)
      .sort((one, other) => one.startMs - other.startMs)
  }
}
