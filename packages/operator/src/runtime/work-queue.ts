import { type Clock, type Logger, messageOf, type Random, type Timer } from '@samsa/base'
import { retryDelayMs } from './backoff.ts'

/** Requeue interval for a resource that is not ready, to notice a timeout or a change to an unwatched object. */
export const RECHECK_MS = 15_000

/** How long changes may overtake a periodic reconciliation. The limit keeps a stream of changes from starving it. */
const OVERTAKE_MS = 15_000

/** The result of a reconciliation: when to run the next one. A watch event can trigger it sooner. */
export interface PassResult {
  /** Delay before the resource is reconciled again. If absent, the next reconciliation runs only after a change. */
  readonly againMs?: number | undefined
}

export interface WorkQueueOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Maximum number of resources reconciled concurrently. */
  readonly concurrency: number
  /** Reconciles one resource. If this rejects, the error is logged and the resource is retried with backoff. */
  readonly reconcile: (key: string) => Promise<PassResult>
  /** Called when a timer queues a resource, unless that is a retry or one of the fast polls during a change. */
  readonly onPeriodic?: () => void
  /** The interval between periodic reconciliations. */
  readonly resyncMs?: number
}

/**
 * A queue of resources to reconcile. A resource is never reconciled twice at the same time. If it is added during
 * its reconciliation, however often, it is reconciled once more. Changes go before periodic reconciliations, which
 * become due together for resources that were created together.
 */
export class WorkQueue {
  readonly #options: WorkQueueOptions
  /** Keys of the resources waiting to be reconciled, each with the monotonic time that decides their order. */
  readonly #waiting = new Map<string, number>()
  readonly #running = new Map<string, Promise<void>>()
  readonly #timers = new Map<string, Timer>()
  readonly #failures = new Map<string, number>()
  #isStopped = false

  constructor(options: WorkQueueOptions) {
    this.#options = options
  }

  add(key: string): void {
    this.#enqueue(key, 0)
  }

  /** Stops the queue. Resolves when the running reconciliations have finished. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#waiting.clear()
    for (const timer of this.#timers.values()) timer.cancel()
    await Promise.all(this.#running.values())
  }

  #enqueue(key: string, overtakeMs: number): void {
    if (this.#isStopped) return
    this.#timers.get(key)?.cancel()
    this.#timers.delete(key)
    const dueMs = this.#options.clock.monotonicMs() + overtakeMs
    this.#waiting.set(key, Math.min(dueMs, this.#waiting.get(key) ?? Infinity))
    this.#startWaiting()
  }

  #nextKey(): string | undefined {
    let next: string | undefined
    let earliestMs = Infinity
    for (const [key, dueMs] of this.#waiting)
      if (dueMs < earliestMs && !this.#running.has(key)) [next, earliestMs] = [key, dueMs]
    return next
  }

  #startWaiting(): void {
    while (this.#running.size < this.#options.concurrency) {
      const key = this.#nextKey()
      if (key === undefined) return
      this.#waiting.delete(key)
      // Start the reconciliation in a microtask, so that several watch events that arrive together for one resource
      // trigger it only once.
      this.#running.set(
        key,
        Promise.resolve(key).then((it) => this.#run(it)),
      )
    }
  }

  async #run(key: string): Promise<void> {
    this.#waiting.delete(key)
    const againMs = await this.#pass(key)
    this.#running.delete(key)
    if (this.#isStopped) return
    if (againMs !== undefined && !this.#waiting.has(key)) {
      const { clock, onPeriodic, resyncMs = RECHECK_MS } = this.#options
      const isPeriodic = !this.#failures.has(key) && againMs >= Math.min(resyncMs, RECHECK_MS)
      const timer = clock.setTimer(againMs, () => {
        if (isPeriodic) onPeriodic?.()
        this.#enqueue(key, isPeriodic ? OVERTAKE_MS : 0)
      })
      this.#timers.set(key, timer)
    }
    this.#startWaiting()
  }

  async #pass(key: string): Promise<number | undefined> {
    const { reconcile, logger, random } = this.#options
    try {
      const { againMs } = await reconcile(key)
      this.#failures.delete(key)
      return againMs
    } catch (error) {
      const failures = (this.#failures.get(key) ?? 0) + 1
      this.#failures.set(key, failures)
      const reason = messageOf(error)
      logger.log('warn', 'reconciliation failed', { resource: key, reason })
      return retryDelayMs(failures, random)
    }
  }
}
