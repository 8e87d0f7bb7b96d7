import type { Clock, Logger } from '@samsa/base'

/** Interval at which a waiting node logs what it is waiting for. */
export const TELL_EVERY_MS = 10_000

/** Awaits `work`, and logs a warning with the reason for the wait every ten seconds until it settles. */
export async function patiently<Value>(
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  what: () => string,
  work: Promise<Value>,
): Promise<Value> {
  let timer = clock.setTimer(TELL_EVERY_MS, tell)
  function tell(): void {
    logger.log('warn', what())
    timer = clock.setTimer(TELL_EVERY_MS, tell)
  }
  try {
    return await work
  } finally {
    timer.cancel()
  }
}
