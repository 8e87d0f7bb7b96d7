import type { Clock, Timer } from '@samsa/base'

/** A timer that fires this late shows that the process was blocked or paused. */
const BLOCKED_MS_MIN = 100
/** The time for finishing a request or response that needs several writes or reads. */
const GRACE_MS_MAX = 500

/**
 * Sets a timer for a response that is late. After the event loop was blocked, Node.js runs timers before it reads
 * sockets, so this timer lets a response that has already arrived cancel it. `time` measures the delay.
 */
export function setResponseTimer(
  clock: Clock,
  time: Pick<Clock, 'setTimer'>,
  delayMs: number,
  onLate: () => void,
): Timer {
  let isCancelled = false
  const dueMs = clock.monotonicMs() + delayMs
  const expire = (): void =>
    clock.afterIo(() => {
      if (!isCancelled) onLate()
    })
  let timer = time.setTimer(delayMs, () => {
    const blockedMs = clock.monotonicMs() - dueMs
    if (blockedMs < BLOCKED_MS_MIN) expire()
    else timer = clock.setTimer(Math.min(blockedMs, GRACE_MS_MAX), expire)
  })
  return {
    cancel() {
      isCancelled = true
      timer.cancel()
    },
  }
}
