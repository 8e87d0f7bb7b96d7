import { backoffMs, type Clock, type Random, sleep } from '@samsa/base'
import { forwardStore, performCall, type StoreCall } from './forward-store.ts'
import {
  cancelledError,
  type DeleteFailure,
  isStoreError,
  type ObjectStore,
  ObjectStoreError,
} from './object-store.ts'

export interface RetryOptions {
  readonly clock: Clock
  readonly random: Random
  /** The time limit of a call with all its attempts, or Infinity if the store ends stalled requests itself. */
  readonly callMsMax: number
}

const ATTEMPTS_MAX = 4
/** A call without a time limit is not repeated after this time, so that its failure is reported. */
const RETRY_MS_MAX = 150_000
const FIRST_DELAY_MS = 100
const FIRST_THROTTLED_DELAY_MS = 500
const DELAY_MS_MAX = 5000

/**
 * Adds retries with backoff, a time limit, and cancellation by `close`. S3 asks clients to retry internal errors, and
 * to reduce their request rate after SlowDown, so a throttled request also pauses all others.
 * https://docs.aws.amazon.com/AmazonS3/latest/userguide/ErrorBestPractices.html
 */
export function withRetries(store: ObjectStore, options: RetryOptions): ObjectStore {
  const retrier = new Retrier(store, options)
  return forwardStore(
    store.location,
    (call, signal) => retrier.run(call, signal),
    () => retrier.close(),
  )
}

class Retrier {
  readonly #store: ObjectStore
  readonly #options: RetryOptions
  readonly #running = new Set<AbortController>()
  #pausedUntilMs = -Infinity
  #isClosed = false

  constructor(store: ObjectStore, options: RetryOptions) {
    this.#store = store
    this.#options = options
  }

  async run(call: StoreCall, signal: AbortSignal | undefined): Promise<unknown> {
    const { location } = this.#store
    if (this.#isClosed || signal?.aborted) throw cancelledError(location)
    const { clock, callMsMax } = this.#options
    const controller = new AbortController()
    const abort = (): void => controller.abort()
    const timer = callMsMax === Infinity ? undefined : clock.setTimer(callMsMax, abort)
    signal?.addEventListener('abort', abort)
    this.#running.add(controller)
    try {
      return await this.#attempt(call, controller.signal)
    } catch (error) {
      if (!isStoreError(error, 'STORE_CANCELLED') || this.#isClosed || signal?.aborted) throw error
      const message = `A request to ${location} did not succeed within ${callMsMax} ms.`
      throw new ObjectStoreError('STORE_UNAVAILABLE', message)
    } finally {
      timer?.cancel()
      signal?.removeEventListener('abort', abort)
      this.#running.delete(controller)
    }
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    for (const controller of this.#running) controller.abort()
    this.#store.close()
  }

  async #attempt(first: StoreCall, signal: AbortSignal): Promise<unknown> {
    const { clock, random, callMsMax } = this.#options
    const retriesEndMs = callMsMax === Infinity ? clock.monotonicMs() + RETRY_MS_MAX : Infinity
    const refused: DeleteFailure[] = []
    let call = first
    for (let attempt = 1, delayMs = 0; ; attempt++) {
      const waitMs = Math.max(delayMs, this.#pausedUntilMs - clock.monotonicMs())
      if (waitMs > 0) await sleep(clock, waitMs, signal)
      if (signal.aborted) throw cancelledError(this.#store.location)
      try {
        const result = await performCall(this.#store, call, signal)
        if (call.operation !== 'delete') return result
        const failures = result as readonly DeleteFailure[]
        const keys = failures.filter(({ isRetriable }) => isRetriable).map(({ key }) => key)
        if (keys.length === 0 || attempt === ATTEMPTS_MAX) return [...refused, ...failures]
        refused.push(...failures.filter(({ isRetriable }) => !isRetriable))
        call = { operation: 'delete', input: [keys] }
      } catch (error) {
        if (isStoreError(error, 'STORE_THROTTLED')) {
          const pauseMs = backoffMs(attempt, FIRST_THROTTLED_DELAY_MS, DELAY_MS_MAX, random)
          this.#pausedUntilMs = Math.max(this.#pausedUntilMs, clock.monotonicMs() + pauseMs)
        }
        const isLast = attempt === ATTEMPTS_MAX || clock.monotonicMs() > retriesEndMs
        if (!isStoreError(error) || !error.isRetriable || isLast) throw error
      }
      delayMs = backoffMs(attempt, FIRST_DELAY_MS, DELAY_MS_MAX, random)
    }
  }
}
