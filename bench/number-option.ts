/** Parses a numeric command-line option. Throws if the value is not a number or is less than `min`. */
export function parseNumberOption(option: string, text: string, min: number): number {
  const value = Number(text)
  if (Number.isFinite(value) && value >= min) return value
  throw new Error(`${option} must be a number of at least ${min}, got ${text}`)
}
