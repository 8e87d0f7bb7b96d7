/** The value of a command line option; throws where it is no number, or too small. */
export function numberOf(option: string, text: string, min: number): number {
  const value = Number(text)
  if (Number.isFinite(value) && value >= min) return value
  throw new Error(`${option} wants a number of at least ${min}, not ${text}`)
}
