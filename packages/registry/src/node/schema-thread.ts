import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { type Clock, SerialQueue, type Timer } from '@samsa/base'
import type { SchemaTask, TaskResult, TaskRunner } from '../checks/schema-task.ts'
import { RegistryError } from '../registry-error.ts'

const HEAP_MIB_MAX = 256
/** An idle thread ends after this time, and gives back its memory. */
const IDLE_MS_MAX = 30_000

/** Runs schema tasks in a worker thread, which starts with the first task. A task that takes too long ends it. */
export class SchemaThread implements TaskRunner {
  readonly #entry: URL
  readonly #clock: Clock
  readonly #taskMsMax: number
  readonly #queue = new SerialQueue()
  #worker: Worker | undefined
  #idleTimer: Timer | undefined
  #waiting = 0
  #isClosed = false

  constructor(entry: URL, clock: Clock, taskMsMax: number) {
    this.#entry = entry
    this.#clock = clock
    this.#taskMsMax = taskMsMax
  }

  async run(task: SchemaTask): Promise<TaskResult> {
    this.#waiting++
    this.#idleTimer?.cancel()
    try {
      return await this.#queue.run(() => this.#runNow(task))
    } finally {
      if (--this.#waiting === 0 && !this.#isClosed)
        this.#idleTimer = this.#clock.setTimer(IDLE_MS_MAX, () => void this.#endThread())
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    this.#idleTimer?.cancel()
    await this.#queue.idle()
    await this.#endThread()
  }

  async #runNow(task: SchemaTask): Promise<TaskResult> {
    if (this.#isClosed) throw new RegistryError('overloaded', 'The registry is stopping.')
    const worker = (this.#worker ??= await this.#startThread())
    const timeout = new AbortController()
    // After a stall, timers run before messages are received.
    const timer = this.#clock.setTimer(this.#taskMsMax, () =>
      this.#clock.afterIo(() => timeout.abort()),
    )
    try {
      worker.postMessage(task)
      const [result] = await once(worker, 'message', { signal: timeout.signal })
      return result as TaskResult
    } catch (error) {
      await this.#endThread()
      const isOutOfMemory = (error as NodeJS.ErrnoException).code === 'ERR_WORKER_OUT_OF_MEMORY'
      if (!isOutOfMemory && !timeout.signal.aborted) throw error
      const problem = isOutOfMemory
        ? `the schema needs more than ${HEAP_MIB_MAX} MiB to check. Split it.`
        : `the schema needs more than ${this.#taskMsMax} ms to check. Split it, or raise samsa.registry.check.timeout.ms.`
      return { problem, isOverLimit: true }
    } finally {
      timer.cancel()
    }
  }

  async #startThread(): Promise<Worker> {
    const resourceLimits = { maxOldGenerationSizeMb: HEAP_MIB_MAX }
    const worker = new Worker(this.#entry, { resourceLimits })
    // A thread that fails between tasks is replaced at the next one.
    worker.on('error', () => {
      if (this.#worker === worker) this.#worker = undefined
    })
    await once(worker, 'message')
    return worker
  }

  async #endThread(): Promise<void> {
    const worker = this.#worker
    this.#worker = undefined
    await worker?.terminate()
  }
}
