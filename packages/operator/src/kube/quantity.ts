/** `1000m` and `1` are the same amount, as are `1024Mi` and `1Gi`. NaN for what is no quantity. */
export function amountOf(quantity: unknown): number {
  if (typeof quantity !== 'string') return typeof quantity === 'number' ? quantity : NaN
  const [, digits, prefix, binary] = /^([\d.]+)([mkKMGTPE])(i?)$/.exec(quantity) ?? []
  if (prefix === undefined) return Number(quantity)
  const power = 'm KMGTPE'.indexOf(prefix.replace('k', 'K')) - 1
  return binary ? Number(digits) * 1024 ** power : Number(`${digits}e${3 * power}`)
}
