const PREFIXES = 'kMGTPE'

/** Bytes of one of Kubernetes' quantities, such as `100Gi`, `1.5T` or `1e9`; NaN where it is none. */
export function bytesOf(quantity: string | number | undefined): number {
  const match = /^([\d.]+(?:[eE]\d+)?)([kMGTPE]|[KMGTPE]i)?$/.exec(String(quantity))
  if (match === null) return Number.NaN
  const [, number, suffix] = match
  if (suffix === undefined) return Number(number)
  const power = PREFIXES.indexOf(suffix.charAt(0).replace('K', 'k')) + 1
  return Number(number) * (suffix.endsWith('i') ? 1024 : 1000) ** power
}
