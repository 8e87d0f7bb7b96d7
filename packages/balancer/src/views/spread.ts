export interface Spread {
  readonly AVG: number
  readonly MAX: number
  readonly MIN: number
  readonly STD: number
}

export function sumOf<Item>(items: readonly Item[], valueOf: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0)
}

/** Returns the mean, maximum, minimum and standard deviation of the values, or all zeros if there are none. */
export function spreadOf(values: readonly number[]): Spread {
  if (values.length === 0) return { AVG: 0, MAX: 0, MIN: 0, STD: 0 }
  const mean = sumOf(values, (value) => value) / values.length
  const variance = sumOf(values, (value) => (value - mean) ** 2) / values.length
  return { AVG: mean, MAX: Math.max(...values), MIN: Math.min(...values), STD: Math.sqrt(variance) }
}
