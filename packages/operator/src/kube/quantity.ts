/** Parses a Kubernetes quantity, so that `1000m` equals `1` and `1024Mi` equals `1Gi`. Returns NaN if it is invalid. */
export function parseQuantity(quantity: unknown): number {
  if (typeof quantity !== 'string') return typeof quantity === 'number' ? quantity : NaN
  const [, digits, prefix, binary] = /^([\d.]+)([mkKMGTPE])(i?)$/.exec(quantity) ?? []
  if (prefix === undefined) return Number(quantity)
  const power = 'm KMGTPE'.indexOf(prefix.replace('k', 'K')) - 1
  return binary ? Number(digits) * 1024 ** power : Number(`${digits}e${3 * power}`)
}

/** Whether Kubernetes accepts the text as a quantity that is not negative. `parseQuantity` is more lenient. */
export function isQuantity(text: string): boolean {
  return /^\+?(\d+(\.\d*)?|\.\d+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?\d+)?$/.test(text.trim())
}
