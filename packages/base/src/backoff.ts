import type { Random } from './doors/random.ts'

const JITTER = 0.2
/** Keeps the factor finite, because a first delay of 0 times infinity is NaN. */
const DOUBLINGS_MAX = 30

/**
 * Returns the delay after this many consecutive failures: `firstMs` after the first, then twice as long each time,
 * up to `delayMsMax`. With `random`, the result varies by ±20%, so that clients that failed together do not retry
 * together (KIP-580).
 */
export function backoffMs(
  failures: number,
  firstMs: number,
  delayMsMax: number,
  random?: Random,
): number {
  const delayMs = Math.min(firstMs * 2 ** Math.min(failures - 1, DOUBLINGS_MAX), delayMsMax)
  return random === undefined ? delayMs : delayMs * (1 - JITTER + 2 * JITTER * random.fraction())
}
