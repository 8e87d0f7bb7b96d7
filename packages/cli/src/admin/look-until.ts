import { setTimeout } from 'node:timers/promises'
import { CommandError } from '../command-error.ts'

const LOOK_MS = 100

/** The broker that is asked may hear of a start, a stop or a move so much later than its user. */
export const METADATA_LAG_MS_MAX = 2000

/** Repeats `look` until it has no complaint. Throws the last one as a `CommandError` after `msMax`. */
export async function lookUntil(
  msMax: number,
  look: () => Promise<string | undefined>,
): Promise<void> {
  const deadlineMs = performance.now() + msMax
  for (let complaint = await look(); complaint !== undefined; complaint = await look()) {
    if (performance.now() >= deadlineMs) throw new CommandError(complaint)
    await setTimeout(LOOK_MS)
  }
}
