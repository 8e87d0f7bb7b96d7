/** On stderr, so that stdout has only the results. */
export function progress(text: string): void {
  process.stderr.write(`${text}\n`)
}
