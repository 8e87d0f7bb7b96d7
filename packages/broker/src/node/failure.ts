/** Records the first fatal error, reports it to the node, and rejects all pending waits with it. */
export class Failure {
  readonly #tell: (error: Error) => void
  readonly #happened: PromiseWithResolvers<never>
  #error: Error | undefined

  constructor(tell: (error: Error) => void) {
    this.#tell = tell
    this.#happened = Promise.withResolvers<never>()
    // Avoid an unhandled rejection: waiters get the error from their own promises, the node from the callback.
    this.#happened.promise.catch(() => undefined)
    this.#error = undefined
  }

  happened(error: Error): void {
    if (this.#error !== undefined) return
    this.#error = error
    this.#happened.reject(error)
    this.#tell(error)
  }

  /** Rejects pending waits without reporting a failure to the node. */
  giveUp(reason: Error): void {
    this.#happened.reject(reason)
  }

  /** Settles like `work`, unless a failure or an abort comes first. */
  orRejected<Value>(work: Promise<Value>): Promise<Value> {
    return Promise.race([work, this.#happened.promise])
  }
}
