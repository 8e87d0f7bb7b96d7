import type { Clock, Logger } from '@samsa/base'

/** How often people are told what a node still waits for. */
export const TELL_EVERY_MS = 10_000

/** Settles as `work` does; until then the log says every ten seconds what is waited for. */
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
