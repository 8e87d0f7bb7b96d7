import { backoffMs, type Random } from '@samsa/base'

const FIRST_MS = 100
const BACKOFF_MS_MAX = 10_000

/** Returns the retry delay after consecutive failures: exponential backoff, reduced by up to 25 % of jitter. */
export function retryDelayMs(failures: number, random: Random): number {
  const fullMs = backoffMs(failures, FIRST_MS, BACKOFF_MS_MAX)
  return Math.round(fullMs * (1 - random.fraction() / 4))
}
