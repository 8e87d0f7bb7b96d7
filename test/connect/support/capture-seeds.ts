import { onTestFinished, vi } from 'vitest'

/** `SAMSA_CAPTURE_SEEDS=7` or `SAMSA_CAPTURE_SEEDS=1-500` chooses the generated cases of change capture. */
export function listSeeds(defaultCount: number): number[] {
  const [first = 1, last = first] = (process.env['SAMSA_CAPTURE_SEEDS'] ?? `1-${defaultCount}`)
    .split('-')
    .map(Number)
  return Array.from({ length: last - first + 1 }, (_, index) => first + index)
}

/** Returns a function that makes the periodic checks of the connectors in this process due at once. */
export function createTimeSkip(): () => void {
  const now = performance.now.bind(performance)
  let skippedMs = 0
  const spy = vi.spyOn(performance, 'now').mockImplementation(() => now() + skippedMs)
  onTestFinished(() => spy.mockRestore())
  return () => void (skippedMs += 60_000)
}
