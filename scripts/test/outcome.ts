const SLOWEST_FILES_COUNT = 20

/** The wall time that a test file took to load and run. */
export interface FileTime {
  readonly path: string
  readonly seconds: number
}

/** Test counts of one group or of a whole run. */
export interface TestCounts {
  readonly passed: number
  readonly failed: number
  readonly skipped: number
  /** `name: reason` of every skipped test. */
  readonly skips: readonly string[]
  readonly fileTimes: readonly FileTime[]
}

/** Environment variable with a file path. Each test group that `pnpm test` starts writes its results there as JSON. */
export const OUTCOME_FILE = 'SAMSA_TEST_OUTCOME_FILE'

export const zeroCounts: TestCounts = { passed: 0, failed: 0, skipped: 0, skips: [], fileTimes: [] }

export function addCounts(one: TestCounts, other: TestCounts): TestCounts {
  return {
    passed: one.passed + other.passed,
    failed: one.failed + other.failed,
    skipped: one.skipped + other.skipped,
    skips: [...one.skips, ...other.skips],
    fileTimes: [...one.fileTimes, ...other.fileTimes],
  }
}

/** Lists the slowest files. Returns nothing for a run so short that Vitest's own list is as easy to read. */
function formatSlowestFiles(fileTimes: readonly FileTime[]): string {
  if (fileTimes.length <= SLOWEST_FILES_COUNT) return ''
  const rows = fileTimes
    .toSorted((one, other) => other.seconds - one.seconds)
    .slice(0, SLOWEST_FILES_COUNT)
    .map(({ path, seconds }) => `${seconds.toFixed(1).padStart(7)} s  ${path}\n`)
  return `The ${SLOWEST_FILES_COUNT} slowest files, in wall time:\n${rows.join('')}\n`
}

/** Formats the end of a run: the slowest files, each skipped test with its reason, and the counts on the last line. */
export function formatSummary(outcome: TestCounts): string {
  const skips = outcome.skips.map((skip) => `skipped: ${skip}\n`).join('')
  const { passed, failed, skipped } = outcome
  return `${formatSlowestFiles(outcome.fileTimes)}${skips}\n${passed} passed, ${failed} failed, ${skipped} skipped\n`
}
