import type { PlannedFault } from './plan.ts'
import type { Failure } from './run-seed.ts'

/** A plan does not fix the client's timing, so one run that passes proves little. */
const TRIES = 3

export interface Shrunk {
  /** A failure under the smallest plan. */
  readonly failure: Failure
  /** How often that plan was repeated, and how often it failed again. */
  readonly runs: number
  readonly failures: number
}

/**
 * Drops faults from a failed plan as long as the outcome stays the same, and then repeats what is left. If `run` rejects,
 * for example because the time is up, the result is the smallest failure so far.
 */
export async function shrink(
  first: Failure,
  run: (plan: readonly PlannedFault[]) => Promise<Failure | undefined>,
): Promise<Shrunk> {
  const reproduce = async (plan: readonly PlannedFault[]): Promise<Failure | undefined> => {
    const failure = await run(plan)
    return failure?.outcome === first.outcome ? failure : undefined
  }
  let smallest = first
  let [runs, failures] = [0, 0]
  try {
    // The last fault is the most likely cause, so it is dropped last.
    for (const dropped of first.plan) {
      for (let tries = 0; tries < TRIES && smallest.plan.includes(dropped); tries++)
        smallest = (await reproduce(smallest.plan.filter((it) => it !== dropped))) ?? smallest
    }
    for (; runs < TRIES; runs++) if ((await reproduce(smallest.plan)) !== undefined) failures++
  } catch {
    // The finding is already certain, and must be reported.
  }
  return { failure: smallest, runs, failures }
}
