/** Returns how many cases a property test generates: all in a thorough run, and otherwise the first fifth. */
export function countRuns(all: number): number {
  return process.env['SAMSA_TEST_THOROUGH'] === '1' ? all : all / 5
}
