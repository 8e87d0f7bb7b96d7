import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { Worker } from 'node:worker_threads'
import { type Clock, ConcurrencyLimiter, type Timer } from '@samsa/base'

/** An idle thread ends after this time, and gives back its memory. */
const IDLE_MS_MAX = 30_000

export interface TaskThreadsOptions {
  readonly clock: Clock
  /** The threads' source file; a bundle has a `.cjs` script in its place. It must post one message when it is ready. */
  readonly source: URL
  readonly threadsMax: number
  readonly heapMibMax: number
  readonly createOutOfMemoryError: () => Error
  /** Creates the error for a task that was cancelled, or whose thread has exited. */
  readonly createStoppedError: () => Error
}

/**
 * Exchanges messages with a thread, and must reject once `stop` is aborted. It may abort `stop` itself, with the error
 * that the caller gets.
 */
export type ThreadTask<Value> = (worker: Worker, stop: AbortController) => Promise<Value>

/**
 * Worker threads for tasks whose time and memory depend on a user's input. Threads start on demand, and run one task at
 * a time. A task that fails ends its thread, which may still be working on it.
 */
export class TaskThreads {
  readonly #options: TaskThreadsOptions
  readonly #slots: ConcurrencyLimiter
  readonly #workers = new Set<Worker>()
  /** The idle threads in the order of their last use, each with the timer that ends it. */
  readonly #idle = new Map<Worker, Timer>()
  #isClosed = false

  constructor(options: TaskThreadsOptions) {
    this.#options = options
    this.#slots = new ConcurrencyLimiter(() => options.threadsMax)
  }

  /** `signal` cancels the task only while it waits for a thread. */
  run<Value>(task: ThreadTask<Value>, signal?: AbortSignal): Promise<Value> {
    const { clock, createOutOfMemoryError, createStoppedError } = this.#options
    return this.#slots.run(async () => {
      if (this.#isClosed || signal?.aborted) throw createStoppedError()
      const idle = [...this.#idle.keys()].at(-1)
      const worker = idle ?? this.#start()
      this.#leaveIdle(worker)
      const stop = new AbortController()
      const onExit = (): void => stop.abort(createStoppedError())
      worker.on('exit', onExit)
      try {
        if (idle === undefined) await once(worker, 'message', { signal: stop.signal })
        const value = await task(worker, stop)
        const end = (): void => void this.#end(worker)
        if (this.#workers.has(worker)) this.#idle.set(worker, clock.setTimer(IDLE_MS_MAX, end))
        return value
      } catch (error) {
        await this.#end(worker)
        const { code } = error as NodeJS.ErrnoException
        if (code === 'ERR_WORKER_OUT_OF_MEMORY') throw createOutOfMemoryError()
        throw code === 'ABORT_ERR' ? stop.signal.reason : error
      } finally {
        worker.off('exit', onExit)
      }
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#workers].map((worker) => this.#end(worker)))
  }

  #start(): Worker {
    const { source, heapMibMax } = this.#options
    const entry = existsSync(source) ? source : new URL(source.href.replace(/\.ts$/, '.cjs'))
    const worker = new Worker(entry, { resourceLimits: { maxOldGenerationSizeMb: heapMibMax } })
    // A thread that fails between tasks is replaced at the next one.
    worker.on('error', () => void this.#end(worker))
    this.#workers.add(worker)
    return worker
  }

  #leaveIdle(worker: Worker): void {
    this.#idle.get(worker)?.cancel()
    this.#idle.delete(worker)
  }

  async #end(worker: Worker): Promise<void> {
    this.#leaveIdle(worker)
    this.#workers.delete(worker)
    await worker.terminate()
  }
}
