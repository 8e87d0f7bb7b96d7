import type { Random } from '@samsa/base'

/** Each backoff varies randomly by ±20%, so that clients that failed together do not retry together (KIP-580). */
const JITTER = 0.2

/**
 * The backoff after this many consecutive failures. It starts at `firstMs` and doubles each time up to `mostMs`,
 * with jitter.
 */
export function backOffMs(
  failures: number,
  firstMs: number,
  mostMs: number,
  random: Random,
): number {
  const waitMs = Math.min(firstMs * 2 ** Math.min(failures - 1, 30), Math.max(firstMs, mostMs))
  return waitMs * (1 - JITTER + 2 * JITTER * random.fraction())
}
