import { type Clock, sleep } from '@samsa/base'
import type { ProgressResult, UserTaskStatus } from '../api/index.ts'
import { BalancerError } from '../balancer-error.ts'
import type { TaskConfig } from '../config/balancer-config.ts'
import type { History, TaskOrigin, TaskResponse } from '../core/history.ts'

export interface RunningTask {
  readonly origin: TaskOrigin
  /** Names the step that the task has reached, for the response with status 202. */
  beginStep(step: string, description: string): void
  /** Marks the task as saved in the state topic. From then on, its status is read only from that topic. */
  markStored(): void
}

export interface UserTask extends TaskOrigin {
  readonly status: UserTaskStatus
  /** The task's final HTTP response, or undefined while it is still being computed. */
  readonly response: TaskResponse | undefined
  readonly outcome?: string | undefined
}

export type TaskResult = TaskResponse & { readonly problem?: string }

interface LocalTask {
  readonly origin: TaskOrigin
  readonly steps: {
    readonly step: string
    readonly description: string
    readonly startMs: number
  }[]
  readonly finished: AbortController
  result?: TaskResult
  endMs?: number
  isDelivered: boolean
  isStored?: boolean
}

/** Limits the total size of cached task responses. A verbose proposal for a large cluster has over 10 MB. */
const RESPONSES_LENGTH_MAX = 64 * 1024 * 1024

/** Tracks Cruise Control's user tasks: this process's asynchronous requests, and the executions of all balancers. */
export class UserTasks {
  readonly #config: TaskConfig
  readonly #clock: Clock
  readonly #history: Pick<History, 'tasks'>
  /** This process's tasks by ID. Finished tasks are kept in the order in which they ended, for eviction. */
  readonly #local = new Map<string, LocalTask>()

  constructor(config: TaskConfig, clock: Clock, history: Pick<History, 'tasks'>) {
    this.#config = config
    this.#clock = clock
    this.#history = history
  }

  /** Lists this process's user tasks together with those in the state topic, oldest first. */
  list(): readonly UserTask[] {
    this.#evict()
    const tasks = new Map<string, UserTask>(this.#history.tasks.map((task) => [task.id, task]))
    for (const [id, { origin, result, isStored }] of this.#local) {
      const stored = tasks.get(id)
      if (isStored && stored === undefined) continue
      const ended = result?.status === 200 ? 'Completed' : 'CompletedWithError'
      if (stored === undefined)
        tasks.set(id, {
          ...origin,
          status: result ? ended : 'Active',
          response: result,
          outcome: result?.problem,
        })
      // Prefer the response in memory, because the copy in the state topic omits the list of partition moves.
      else if (result?.status === 200) tasks.set(id, { ...stored, response: result })
    }
    return [...tasks.values()].sort((one, other) => one.startMs - other.startMs)
  }

  find(id: string): UserTask | undefined {
    return this.list().find((task) => task.id === id.toLowerCase())
  }

  /**
   * Returns the ID of a user task that an identical request started, and whose result has not been delivered yet. Tasks
   * that ended more than `ageMsMax` ago are ignored.
   */
  findAwaited(requestKey: string, ageMsMax: number): string | undefined {
    const sinceMs = this.#clock.wallMs() - ageMsMax
    return this.#local
      .values()
      .find(
        ({ origin, isDelivered, endMs = Infinity }) =>
          origin.requestKey === requestKey && !isDelivered && endMs >= sinceMs,
      )?.origin.id
  }

  /** Starts a user task, whose work must never reject. Throws `BalancerError` if too many tasks are active. */
  start(origin: TaskOrigin, work: (task: RunningTask) => Promise<TaskResult>): void {
    const active = [...this.#local.values()].filter(({ result }) => result === undefined).length
    if (active >= this.#config.activeMax) {
      // Keep the wording of the "servlet capacity" error, because Strimzi's operator recognizes it and retries.
      throw new BalancerError(
        'other',
        `There are already ${active} active user tasks, which has reached the servlet capacity.`,
      )
    }
    const task: LocalTask = {
      origin,
      steps: [],
      finished: new AbortController(),
      isDelivered: false,
    }
    this.#local.set(origin.id, task)
    const beginStep = (step: string, description: string): void =>
      void task.steps.push({ step, description, startMs: this.#clock.wallMs() })
    void work({ origin, beginStep, markStored: () => void (task.isStored = true) }).then(
      (result) => {
        task.result = result
        task.endMs = this.#clock.wallMs()
        this.#local.delete(origin.id)
        this.#local.set(origin.id, task)
        this.#evict()
        task.finished.abort()
      },
    )
  }

  /** Waits for a task's response, and resolves with undefined if it takes too long. */
  async waitFor(id: string): Promise<TaskResponse | undefined> {
    const task = this.#local.get(id)
    if (task === undefined) return this.find(id)?.response
    await sleep(this.#clock, this.#config.blockMsMax, task.finished.signal)
    return task.result
  }

  /** Records that the client has received the task's result, so that an identical request starts a new task. */
  markDelivered(id: string): void {
    const task = this.#local.get(id)
    if (task !== undefined) task.isDelivered = true
  }

  progressOf(id: string): ProgressResult {
    const { origin, steps = [] } = this.#local.get(id) ?? {}
    const operationProgress = steps.map(({ step, description, startMs }, at) => ({
      step,
      description,
      'time-in-ms': (steps[at + 1]?.startMs ?? this.#clock.wallMs()) - startMs,
      completionPercentage: at + 1 < steps.length ? 100 : 0,
    }))
    return {
      version: 1,
      progress: [{ version: 1, operation: origin?.endpoint ?? '', operationProgress }],
    }
  }

  #evict(): void {
    const { finishedMax, finishedMsMax } = this.#config
    const sinceMs = this.#clock.wallMs() - finishedMsMax
    const finished = [...this.#local.values()]
      .filter(({ result }) => result !== undefined)
      .reverse()
    let length = 0
    for (const [at, { origin, result, endMs = 0 }] of finished.entries()) {
      length += result!.body.length
      if (at >= finishedMax || endMs < sinceMs || (at > 0 && length > RESPONSES_LENGTH_MAX))
        this.#local.delete(origin.id)
    }
  }
}
