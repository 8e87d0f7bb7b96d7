/**
 * Limits how many threads of libuv's pool the calls to one log directory occupy. A hung disk would otherwise take
 * them all, and with them DNS lookups, the metadata log and the other disks.
 */
export class PoolShare {
  #freeCount: number
  #callCount = 0
  #next: (() => void)[] = []
  #arrived: (() => void)[] = []

  constructor(callsMax: number) {
    this.#freeCount = callsMax
  }

  /** The number of calls that are running or waiting. */
  get callCount(): number {
    return this.#callCount
  }

  /** Starts a call now or, in order of arrival, after others have ended. The call must be paired with `leave`. */
  enter(start: () => void): void {
    if (this.#freeCount === 0) this.#arrived.push(start)
    else {
      start()
      this.#freeCount--
    }
    this.#callCount++
  }

  leave(): void {
    this.#callCount--
    if (this.#next.length === 0 && this.#arrived.length > 0) {
      this.#next = this.#arrived.reverse()
      this.#arrived = []
    }
    const start = this.#next.pop()
    if (start === undefined) this.#freeCount++
    else start()
  }
}
