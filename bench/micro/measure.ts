const WARM_MS = 60
const SAMPLES = 15
const SAMPLE_MS = 4

export interface Subject {
  readonly name: string
  readonly run: () => unknown
}

function timeRuns(run: () => unknown, times: number): number {
  const start = performance.now()
  for (let time = 0; time < times; time++) run()
  return performance.now() - start
}

/**
 * Returns the nanoseconds per call of each benchmarked function. The functions are timed in turns and each one's
 * fastest sample counts, so that other processes and garbage collection do not penalize just one of them.
 */
export function measureNanoseconds(subjects: readonly Subject[]): readonly number[] {
  const timed = subjects.map(({ run }) => ({ run, times: 1, best: Number.POSITIVE_INFINITY }))
  for (const one of timed) {
    const until = performance.now() + WARM_MS
    while (performance.now() < until) {
      if (timeRuns(one.run, one.times) < SAMPLE_MS) one.times *= 2
    }
  }
  for (let sample = 0; sample < SAMPLES; sample++) {
    for (const one of timed) {
      one.best = Math.min(one.best, (timeRuns(one.run, one.times) * 1e6) / one.times)
    }
  }
  return timed.map(({ best }) => best)
}

/** Prints an aligned table. The first column is left-aligned and the others are right-aligned. */
export function printTable(rows: readonly (readonly string[])[]): void {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)))
  for (const row of rows) {
    const cells = row.map((cell, column) =>
      column === 0 ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!),
    )
    process.stdout.write(`${cells.join('  ')}\n`)
  }
}
