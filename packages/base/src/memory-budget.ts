import { assert } from './errors.ts'

/** A pending reservation in a `MemoryBudget`. `cancel` is idempotent. */
export interface BudgetWaiter {
  cancel(): void
}

interface Waiting extends BudgetWaiter {
  readonly bytes: number
  readonly onReserved: () => void
}

/**
 * Limits the total bytes reserved. Reservations are granted in FIFO order, so that small requests cannot starve a
 * large one. If nothing is reserved, a request of any size is granted, because it could never be served otherwise;
 * callers must limit the size of single requests.
 */
export class MemoryBudget {
  readonly bytesMax: number
  readonly #waiting: Set<Waiting>
  #reservedBytes: number

  constructor(bytesMax: number) {
    assert(bytesMax > 0, `a memory budget must be positive, got ${bytesMax} bytes`)
    this.bytesMax = bytesMax
    this.#waiting = new Set()
    this.#reservedBytes = 0
  }

  get reservedBytes(): number {
    return this.#reservedBytes
  }

  get waitingCount(): number {
    return this.#waiting.size
  }

  /** Reserves `bytes` if possible. If this returns false, use `waitFor`. */
  tryReserve(bytes: number): boolean {
    if (this.#waiting.size > 0 || !this.#fits(bytes)) return false
    this.#reservedBytes += bytes
    return true
  }

  /** Releases reserved bytes, and synchronously grants the waiting reservations that now fit. */
  release(bytes: number): void {
    assert(bytes <= this.#reservedBytes, `cannot release ${bytes} bytes: more than is reserved`)
    this.#reservedBytes -= bytes
    for (const waiting of this.#waiting) {
      if (!this.#fits(waiting.bytes)) return
      this.#waiting.delete(waiting)
      this.#reservedBytes += waiting.bytes
      waiting.onReserved()
    }
  }

  /**
   * Waits until enough memory has been released, then reserves the bytes and runs the callback. If the caller
   * cancels the wait, nothing is reserved and it must not release anything.
   */
  waitFor(bytes: number, onReserved: () => void): BudgetWaiter {
    const waiting: Waiting = {
      bytes,
      onReserved,
      cancel: () => this.#cancel(waiting),
    }
    this.#waiting.add(waiting)
    return waiting
  }

  /** Cancels a waiting memory reservation, which may unblock smaller ones queued after it. */
  #cancel(waiting: Waiting): void {
    if (this.#waiting.delete(waiting)) this.release(0)
  }

  #fits(bytes: number): boolean {
    return this.#reservedBytes === 0 || this.#reservedBytes + bytes <= this.bytesMax
  }
}
