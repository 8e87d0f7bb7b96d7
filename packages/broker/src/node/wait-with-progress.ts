import type { Clock, Logger } from '@samsa/base'

/** Interval at which a waiting node logs what it is waiting for. */
export const PROGRESS_LOG_INTERVAL_MS = 10_000

/** Awaits a promise. Every ten seconds until it settles, logs a warning that says what the node is waiting for. */
export async function waitWithProgress<Value>(
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  message: () => string,
  work: Promise<Value>,
): Promise<Value> {
  let timer = clock.setTimer(PROGRESS_LOG_INTERVAL_MS, logProgress)
  function logProgress(): void {
    logger.log('warn', message())
    timer = clock.setTimer(PROGRESS_LOG_INTERVAL_MS, logProgress)
  }
  try {
    return await work
  } finally {
    timer.cancel()
  }
}
