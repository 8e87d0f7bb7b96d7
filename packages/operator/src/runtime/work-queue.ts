import { type Clock, type Logger, messageOf, type Random, type Timer } from '@samsa/base'
import { backoffMs } from './backoff.ts'

/** Requeue interval for a resource that is not ready, to notice a timeout or a change to an unwatched object. */
export const RECHECK_MS = 15_000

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
 * its reconciliation, however often, it is reconciled once more.
 */
export class WorkQueue {
  readonly #options: WorkQueueOptions
  /** Keys of the resources waiting to be reconciled, in arrival order. */
  readonly #waiting = new Set<string>()
  readonly #running = new Map<string, Promise<void>>()
  readonly #timers = new Map<string, Timer>()
  readonly #failures = new Map<string, number>()
  #isStopped = false

  constructor(options: WorkQueueOptions) {
    this.#options = options
  }

  add(key: string): void {
    if (this.#isStopped) return
    this.#timers.get(key)?.cancel()
    this.#timers.delete(key)
    this.#waiting.add(key)
    this.#startWaiting()
  }

  /** Stops the queue. Resolves when the running reconciliations have finished. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#waiting.clear()
    for (const timer of this.#timers.values()) timer.cancel()
    await Promise.all(this.#running.values())
  }

  #startWaiting(): void {
    for (const key of this.#waiting) {
      if (this.#running.size >= this.#options.concurrency) return
      if (this.#running.has(key)) continue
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
        this.add(key)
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
      return backoffMs(failures, random)
    }
  }
}
