/** Writes directly to stdout, because vitest shows console output only for failed tests. */
export function print(line: string): void {
  process.stdout.write(`${line}\n`)
}

export function secondsText(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`
}
