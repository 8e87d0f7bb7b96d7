/** Runs asynchronous tasks one at a time, in call order. A task that fails does not stop the later ones. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve()
  #taskCount = 0

  /** Whether no task is running or waiting. */
  get isIdle(): boolean {
    return this.#taskCount === 0
  }

  run<Value>(work: () => Promise<Value>): Promise<Value> {
    const end = (): void => void this.#taskCount--
    this.#taskCount++
    const result = this.#last.then(work)
    this.#last = result.then(end, end)
    return result
  }

  /** Resolves once all tasks submitted so far have ended. */
  idle(): Promise<void> {
    return this.run(() => Promise.resolve())
  }
}

/** Limits how many tasks run at once. The limit is reread whenever a task arrives or ends, so it can change. */
export class ConcurrencyLimiter {
  readonly #countMax: () => number
  readonly #waiting: (() => void)[] = []
  #running = 0

  constructor(countMax: () => number) {
    this.#countMax = countMax
  }

  get waitingCount(): number {
    return this.#waiting.length
  }

  /** Runs `work` once the concurrency limit allows, in FIFO order. */
  async run<Value>(work: () => Promise<Value>): Promise<Value> {
    const admitted = new Promise<void>((resolve) => this.#waiting.push(resolve))
    this.#admit()
    await admitted
    try {
      return await work()
    } finally {
      this.#running -= 1
      this.#admit()
    }
  }

  #admit(): void {
    while (this.#waiting.length > 0 && this.#running < this.#countMax()) {
      this.#running += 1
      this.#waiting.shift()!()
    }
  }
}

/**
 * Runs `work` for every item, at most `concurrencyMax` at a time. After the first failure no more items start, and
 * the promise rejects with that failure once the running ones have ended.
 */
export async function forEachLimited<Item>(
  items: readonly Item[],
  concurrencyMax: number,
  work: (item: Item) => Promise<void>,
): Promise<void> {
  let next = 0
  const failures: unknown[] = []
  const worker = async (): Promise<void> => {
    while (next < items.length && failures.length === 0) {
      const item = items[next]!
      next += 1
      try {
        await work(item)
      } catch (error) {
        failures.push(error)
      }
    }
  }
  await Promise.all(Array.from({ length: Math.min(concurrencyMax, items.length) }, worker))
  if (failures.length > 0) throw failures[0]
}
