/** Past vitest, which shows the console of failed tests only. */
export function print(line: string): void {
  process.stdout.write(`${line}\n`)
}

export function secondsText(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`
}
