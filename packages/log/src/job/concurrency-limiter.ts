/**
 * Limits the concurrency of long-running work. For example, log recovery reads each log from end to end, and more
 * recoveries than the disk can serve only slow each other down. The limit is reread whenever work arrives or ends,
 * so it can change at run time.
 */
export class ConcurrencyLimiter {
  readonly #countMax: () => number
  readonly #waiting: (() => void)[] = []
  #running = 0

  constructor(countMax: () => number) {
    this.#countMax = countMax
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
