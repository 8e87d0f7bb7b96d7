import { type Clock, type Logger, messageOf, type Random, type Timer } from '@samsa/base'
import { retryDelayMs } from './backoff.ts'

/** Batching settings of the Topic Operator and User Operator, the same as Strimzi's. */
export const BATCHING = { concurrency: 4, batchKeysMax: 100, lingerMs: 100 } as const

export interface BatchQueueOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Maximum number of batches processed concurrently. */
  readonly concurrency: number
  readonly batchKeysMax: number
  /** While a batch is being processed, how long the next one waits for more keys if it is not full. */
  readonly lingerMs: number
  /**
   * Processes a batch of queued keys and returns those to retry with backoff. If it rejects, the error is logged
   * and the whole batch is retried.
   */
  readonly reconcile: (keys: readonly string[]) => Promise<Iterable<string>>
}

/**
 * A work queue that processes keys in batches. A key is never in two batches at once. If it is added while being
 * processed, however often, it is processed once more. An idle queue starts a batch immediately. Keys that fail
 * together are retried together.
 */
export class BatchQueue {
  readonly #options: BatchQueueOptions
  /** Queued keys, in arrival order. */
  readonly #waiting = new Set<string>()
  readonly #busy = new Set<string>()
  readonly #batches = new Set<Promise<void>>()
  readonly #failures = new Map<string, number>()
  /** Pending retry timers, with the keys that each will requeue. */
  readonly #retries = new Map<Timer, Set<string>>()
  #linger: Timer | undefined
  #isStartScheduled = false
  #isStopped = false

  constructor(options: BatchQueueOptions) {
    this.#options = options
  }

  add(key: string): void {
    if (this.#isStopped) return
    for (const keys of this.#retries.values()) keys.delete(key)
    this.#waiting.add(key)
    if (this.#isStartScheduled) return
    this.#isStartScheduled = true
    // Start processing at the end of the event loop turn, so that other keys queued in this turn join the same
    // batch.
    this.#options.clock.endOfTurn(() => {
      this.#isStartScheduled = false
      this.#startWaiting()
    })
  }

  /** Stops the queue. Resolves when the running batches have finished. */
  async stop(): Promise<void> {
    this.#isStopped = true
    this.#waiting.clear()
    this.#linger?.cancel()
    for (const timer of this.#retries.keys()) timer.cancel()
    await Promise.all(this.#batches)
  }

  #startWaiting(hasLingered = false): void {
    const { clock, concurrency, batchKeysMax, lingerMs } = this.#options
    while (this.#batches.size < concurrency) {
      const free = this.#waiting.values().filter((key) => !this.#busy.has(key))
      const keys = free.take(batchKeysMax).toArray()
      if (keys.length === 0) return
      if (keys.length < batchKeysMax && this.#batches.size > 0 && !hasLingered) {
        this.#linger ??= clock.setTimer(lingerMs, () => {
          this.#linger = undefined
          this.#startWaiting(true)
        })
        return
      }
      this.#start(keys)
    }
  }

  #start(keys: readonly string[]): void {
    this.#linger?.cancel()
    this.#linger = undefined
    for (const key of keys) {
      this.#waiting.delete(key)
      this.#busy.add(key)
    }
    const batch = this.#failedOf(keys).then((failed) => {
      this.#batches.delete(batch)
      for (const key of keys) {
        this.#busy.delete(key)
        if (failed.has(key)) this.#failures.set(key, (this.#failures.get(key) ?? 0) + 1)
        else this.#failures.delete(key)
      }
      if (this.#isStopped) return
      this.#retryLater(keys.filter((key) => failed.has(key) && !this.#waiting.has(key)))
      this.#startWaiting()
    })
    this.#batches.add(batch)
  }

  async #failedOf(keys: readonly string[]): Promise<ReadonlySet<string>> {
    try {
      return new Set(await this.#options.reconcile(keys))
    } catch (error) {
      const reason = messageOf(error)
      this.#options.logger.log('warn', 'reconciliation failed', { resources: keys.length, reason })
      return new Set(keys)
    }
  }

  #retryLater(failed: readonly string[]): void {
    const { clock, random } = this.#options
    for (const [failures, alike] of Map.groupBy(failed, (key) => this.#failures.get(key)!)) {
      const keys = new Set(alike)
      const timer = clock.setTimer(retryDelayMs(failures, random), () => {
        this.#retries.delete(timer)
        for (const key of keys) this.add(key)
      })
      this.#retries.set(timer, keys)
    }
  }
}
