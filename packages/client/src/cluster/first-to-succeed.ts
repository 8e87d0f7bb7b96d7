import type { ClientTimers } from './client-timers.ts'

/**
 * Runs alternative attempts, such as connections to different brokers, in order. The next one starts when the
 * previous one fails or has run for `staggerMs`. Resolves with the first success; if all fail, rejects with their
 * errors in order.
 */
export function firstToSucceed<Value>(
  attempts: readonly (() => Promise<Value>)[],
  staggerMs: number,
  timers: ClientTimers,
): Promise<Value> {
  return new Promise((resolve, reject) => {
    const errors: unknown[] = []
    let begun = 0
    let failed = 0
    let isOver = false
    const beginNext = (): void => {
      if (isOver || begun === attempts.length) return
      const index = begun++
      const timer = begun < attempts.length ? timers.after(staggerMs, beginNext) : undefined
      attempts[index]!().then(
        (value) => {
          timer?.cancel()
          isOver = true
          resolve(value)
        },
        (error: unknown) => {
          timer?.cancel()
          errors[index] = error
          failed++
          if (failed === attempts.length) reject(new AggregateError(errors))
          else if (index === begun - 1) beginNext()
        },
      )
    }
    beginNext()
  })
}
