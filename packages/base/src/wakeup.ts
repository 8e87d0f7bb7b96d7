import type { Clock } from './doors/clock.ts'

/** Lets a loop sleep until there is work. A `wake` while the loop is busy ends its next wait, so none is missed. */
export class Wakeup {
  readonly #clock: Clock
  #isPending = false
  #endWait: (() => void) | undefined = undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  wake(): void {
    this.#isPending = true
    this.#endWait?.()
  }

  async wait(waitMsMax: number): Promise<void> {
    if (!this.#isPending) {
      const { promise, resolve } = Promise.withResolvers<void>()
      const timer = this.#clock.setTimer(Math.max(0, Math.ceil(waitMsMax)), resolve)
      this.#endWait = resolve
      await promise
      timer.cancel()
    }
    this.#isPending = false
    this.#endWait = undefined
  }
}
