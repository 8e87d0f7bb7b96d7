/**
 * Records a node's first fatal error and reports it to the node. Operations that are waiting through `race()` are
 * rejected with that error.
 */
export class FailureLatch {
  readonly #onFailure: (error: Error) => void
  readonly #failed: PromiseWithResolvers<never>
  #error: Error | undefined

  constructor(onFailure: (error: Error) => void) {
    this.#onFailure = onFailure
    this.#failed = Promise.withResolvers<never>()
    // This only prevents an unhandled promise rejection. The error still reaches the node's failure callback and
    // all callers of `race()`.
    this.#failed.promise.catch(() => undefined)
    this.#error = undefined
  }

  fail(error: Error): void {
    if (this.#error !== undefined) return
    this.#error = error
    this.#failed.reject(error)
    this.#onFailure(error)
  }

  /** Aborts the operations that are waiting through `race()`, without reporting a node failure. */
  abort(reason: Error): void {
    this.#failed.reject(reason)
  }

  /** Returns the given promise's result, but rejects early if the node fails or is aborted. */
  race<Value>(work: Promise<Value>): Promise<Value> {
    return Promise.race([work, this.#failed.promise])
  }
}
