/** Test counts of one group or of a whole run. */
export interface TestCounts {
  readonly passed: number
  readonly failed: number
  readonly skipped: number
  /** `name: reason` of every skipped test. */
  readonly skips: readonly string[]
}

/** Environment variable with a file path. Each test group that `pnpm test` starts writes its results there as JSON. */
export const OUTCOME_FILE = 'SAMSA_TEST_OUTCOME_FILE'

export const zeroCounts: TestCounts = { passed: 0, failed: 0, skipped: 0, skips: [] }

export function addCounts(one: TestCounts, other: TestCounts): TestCounts {
  return {
    passed: one.passed + other.passed,
    failed: one.failed + other.failed,
    skipped: one.skipped + other.skipped,
    skips: [...one.skips, ...other.skips],
  }
}

/** Formats the end of a run: each skipped test with its reason, then the counts alone on the last line. */
export function formatSummary(outcome: TestCounts): string {
  const skips = outcome.skips.map((skip) => `skipped: ${skip}\n`).join('')
  const { passed, failed, skipped } = outcome
  return `${skips}\n${passed} passed, ${failed} failed, ${skipped} skipped\n`
}
