/** Records the first fatal error, reports it to the node, and rejects all pending waits with it. */
export class FailureLatch {
  readonly #onFailure: (error: Error) => void
  readonly #failed: PromiseWithResolvers<never>
  #error: Error | undefined

  constructor(onFailure: (error: Error) => void) {
    this.#onFailure = onFailure
    this.#failed = Promise.withResolvers<never>()
    // Avoid an unhandled rejection. The error is not lost: callers of `race` get it from their own promises, and
    // the node gets it through `onFailure`.
    this.#failed.promise.catch(() => undefined)
    this.#error = undefined
  }

  fail(error: Error): void {
    if (this.#error !== undefined) return
    this.#error = error
    this.#failed.reject(error)
    this.#onFailure(error)
  }

  /** Rejects all promises that are waiting in `race`, without calling the node's failure callback. */
  abort(reason: Error): void {
    this.#failed.reject(reason)
  }

  /** Settles like `work`, unless a failure or an abort comes first. */
  race<Value>(work: Promise<Value>): Promise<Value> {
    return Promise.race([work, this.#failed.promise])
  }
}
