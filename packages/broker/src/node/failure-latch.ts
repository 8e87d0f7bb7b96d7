/** Records the first fatal error, reports it to the node, and rejects all pending waits with it. */
export class FailureLatch {
  readonly #onFailure: (error: Error) => void
  readonly #failed: PromiseWithResolvers<never>
  #error: Error | undefined

  constructor(onFailure: (error: Error) => void) {
    this.#onFailure = onFailure
    this.#failed = Promise.withResolvers<never>()
    // Avoid an unhandled rejection: waiters get the error from their own promises, the node from the callback.
    this.#failed.promise.catch(() => undefined)
    this.#error = undefined
  }

  fail(error: Error): void {
    if (this.#error !== undefined) return
    this.#error = error
    this.#failed.reject(error)
    this.#onFailure(error)
  }

  /** Rejects pending waits without reporting a failure to the node. */
  abort(reason: Error): void {
    this.#failed.reject(reason)
  }

  /** Settles like `work`, unless a failure or an abort comes first. */
  race<Value>(work: Promise<Value>): Promise<Value> {
    return Promise.race([work, this.#failed.promise])
  }
}
