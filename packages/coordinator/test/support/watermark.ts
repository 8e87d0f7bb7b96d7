import { offset, type Offset } from '@samsa/base'
import type { CommitWaiter } from '../../src/runtime/coordinator-log.ts'

/** A fake high watermark that the test advances, and the callbacks waiting for it to reach an offset. */
export class Watermark {
  #value: number
  #waiters: CommitWaiter[] = []

  constructor(value: number = 0) {
    this.#value = value
  }

  get value(): Offset {
    return offset(this.#value)
  }

  /** Advances the high watermark and notifies waiters in offset order, like a real partition. */
  moveTo(value: number): void {
    this.#value = Math.max(this.#value, value)
    const reached = this.#waiters.filter(({ awaitedOffset }) => awaitedOffset <= this.#value)
    this.#waiters = this.#waiters.filter(({ awaitedOffset }) => awaitedOffset > this.#value)
    for (const waiter of reached) waiter.onCommitted()
  }

  add(waiter: CommitWaiter): void {
    if (waiter.awaitedOffset <= this.#value) waiter.onCommitted()
    else this.#waiters.push(waiter)
  }

  refuseAll(errorCode: number): void {
    const waiters = this.#waiters
    this.#waiters = []
    for (const waiter of waiters) waiter.onFailed(errorCode)
  }
}
