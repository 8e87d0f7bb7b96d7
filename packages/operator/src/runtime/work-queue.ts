import type { Clock, Logger, Random, Timer } from '@samsa/base'
import { backoffMs } from './backoff.ts'
import { messageOf } from './message-of.ts'

/** What a pass says of the next one. A change that is watched brings it sooner. */
export interface Pass {
  /** Absent: only after a change. */
  readonly againMs?: number | undefined
}

export interface WorkQueueOptions {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Keys that are worked on at a time. */
  readonly concurrency: number
  /** A rejection is logged, and the key is tried again with back-off. */
  readonly reconcile: (key: string) => Promise<Pass>
}

/**
 * One queue for each resource: a key is never worked on twice at a time, and however often it is added meanwhile,
 * one more pass follows.
 */
export class WorkQueue {
  readonly #options: WorkQueueOptions
  /** In the order of their coming. */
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

  /** Resolves when the passes that are running have ended. */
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
      // Begun after this turn's other events, which mostly name the same key.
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
      this.#timers.set(
        key,
        this.#options.clock.setTimer(againMs, () => this.add(key)),
      )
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
