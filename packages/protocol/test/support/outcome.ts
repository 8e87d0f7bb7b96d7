/** The result of checking one test vector. */
export type VectorResult = 'passed' | 'failed' | 'not built'

export interface Failure {
  /** The location of the failed test vector: its file, and its line or kind. */
  readonly where: string
  readonly why: string
}

/** The result counts and failures from checking the test vectors. */
export interface Outcome {
  passed: number
  notBuilt: number
  readonly failures: Failure[]
}

export const newOutcome = (): Outcome => ({ passed: 0, notBuilt: 0, failures: [] })

/** Runs one check, which returns null on success or the reason for its failure. An exception counts as a failure. */
export function record(outcome: Outcome, where: string, check: () => string | null): void {
  const why = outcomeOf(check)
  if (why === null) outcome.passed++
  else outcome.failures.push({ where, why })
}

function outcomeOf(check: () => string | null): string | null {
  try {
    return check()
  } catch (error) {
    return error instanceof Error ? (error.stack ?? error.message) : String(error)
  }
}
