/** Runs asynchronous tasks one at a time, in call order. */
export class SerialExecutor {
  #last: Promise<unknown>

  constructor() {
    this.#last = Promise.resolve()
  }

  run<Value>(work: () => Promise<Value>): Promise<Value> {
    const result = this.#last.then(work)
    this.#last = result.catch(() => undefined)
    return result
  }

  /** Resolves once all tasks submitted so far have ended. */
  idle(): Promise<void> {
    return this.run(() => Promise.resolve())
  }
}
