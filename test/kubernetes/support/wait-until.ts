import { setTimeout as pause } from 'node:timers/promises'

/** Each look costs the API server several lists. */
const POLL_MS = 300
const WAIT_MS_MAX = 400_000
/** Longer than the pause of an operator that polls. */
const QUIET_MS = 1000

export async function waitUntil(what: string, holds: () => Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + WAIT_MS_MAX
  while (!(await holds())) {
    if (performance.now() > deadlineMs) throw new Error(`not within ${WAIT_MS_MAX} ms: ${what}`)
    await pause(POLL_MS)
  }
}

/** And the operator has made no call for a while. `silenceMs`: how long ago its last one was. */
export async function holdsQuietly(
  holds: () => Promise<boolean>,
  silenceMs: () => number,
): Promise<boolean> {
  return silenceMs() > QUIET_MS && (await holds()) && silenceMs() > QUIET_MS
}
