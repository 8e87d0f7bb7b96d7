import type { Random } from '@samsa/base'

const FIRST_MS = 100
const BACKOFF_MS_MAX = 10_000

/** The pause after so many failures in a row: doubled each time, and up to a quarter shorter by chance. */
export function backoffMs(failures: number, random: Random): number {
  const fullMs = Math.min(FIRST_MS * 2 ** (failures - 1), BACKOFF_MS_MAX)
  return Math.round(fullMs * (1 - random.fraction() / 4))
}
