import { setTimeout } from 'node:timers/promises'
import { CommandError } from '../command-error.ts'

const LOOK_MS = 100

/** How long a broker's metadata may lag behind a broker start, a broker stop or a reassignment. */
export const METADATA_LAG_MS_MAX = 2000

/** Repeats `check` until it returns no error message. After `msMax`, throws the last message as a `CommandError`. */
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
