/**
 * Lets a synchronous decision use results from a worker thread. A decision that needs a missing result is abandoned,
 * and runs again once the result is there. So its last run sees one state from start to end, and a slow check holds
 * up no other write.
 */
import type { Clock } from '@samsa/base'
import { BoundedCache } from '@samsa/serde'
import { RegistryError } from '../registry-error.ts'
import type { RunTasks, SchemaTask, TaskResult, TaskRunner } from './schema-task.ts'

const CACHED_CHARACTERS_MAX = 4_000_000
/** The time for all checks of one request, such as those against every version of a subject. */
const REQUEST_MS_MAX = 30_000

class MissingResults extends Error {
  readonly tasks: readonly SchemaTask[]

  constructor(tasks: readonly SchemaTask[]) {
    super('the results of schema tasks are missing')
    this.tasks = tasks
  }
}

function keyOf(task: SchemaTask): string {
  const key = `${task.kind} ${task.source.key}`
  if (task.kind === 'render') return `${key} ${task.format}`
  if (task.kind === 'compare') return `${key} ${task.writer.key} ${task.policy} ${task.isReaderNew}`
  return `${key} ${task.normalizes}`
}

export class TaskResults {
  readonly #runner: TaskRunner
  readonly #clock: Clock
  readonly #cache = new BoundedCache<string, TaskResult>(CACHED_CHARACTERS_MAX)

  constructor(runner: TaskRunner, clock: Clock) {
    this.#runner = runner
    this.#clock = clock
  }

  /** Calls `attempt` until it has all the results that it needs. It must have no effect before its last `run`. */
  async use<Value>(attempt: (run: RunTasks) => Value | Promise<Value>): Promise<Value> {
    const deadlineMs = this.#clock.monotonicMs() + REQUEST_MS_MAX
    // The request keeps its own results, because the shared cache may drop them before the next attempt.
    const own = new Map<string, TaskResult>()
    const run: RunTasks = (tasks) => {
      const results = tasks.map(keyOf).map((key) => {
        const result = own.get(key) ?? this.#cache.get(key)
        if (result !== undefined) own.set(key, result)
        return result
      })
      if (results.every((result) => result !== undefined)) return results
      throw new MissingResults(tasks.filter((_, at) => results[at] === undefined))
    }
    for (;;) {
      try {
        return await attempt(run)
      } catch (error) {
        if (!(error instanceof MissingResults)) throw error
        // One task at a time, so that the tasks of other requests run in between.
        for (const task of error.tasks) own.set(keyOf(task), await this.#compute(task, deadlineMs))
      }
    }
  }

  async #compute(task: SchemaTask, deadlineMs: number): Promise<TaskResult> {
    if (this.#clock.monotonicMs() > deadlineMs) {
      throw new RegistryError(
        'timeout',
        `The request's schemas were not checked within ${REQUEST_MS_MAX} ms. Retry, which continues the checks.`,
      )
    }
    const key = keyOf(task)
    const result = await this.#runner.run(task)
    // A task that ran out of time may succeed on a machine that is less busy.
    if (result.isOverLimit === true) return result
    return this.#cache.set(key, result, key.length + JSON.stringify(result).length)
  }
}
