import type { Clock } from '@samsa/base'

/**
 * Long-running work written as a generator. Each step takes about a millisecond, and the caller decides when to run
 * the next.
 */
export type Steps<Result> = Generator<void, Result, void>

export function atOnce<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
  }
}

/** Runs a generator to completion, one step per event loop turn. */
export async function inTurns<Result>(clock: Clock, steps: Steps<Result>): Promise<Result> {
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
    await nextTurn(clock)
  }
}

/** Yields to the event loop. */
export function nextTurn(clock: Clock): Promise<void> {
  return new Promise((resolve) => {
    clock.afterIo(resolve)
  })
}
