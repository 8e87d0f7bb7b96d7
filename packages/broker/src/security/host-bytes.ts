import { canonicalIp } from '@samsa/base'

const GROUPS = 8

/** Encodes an IP address as 4 or 16 bytes. Text that is not an IP address becomes 0.0.0.0. */
export function hostBytes(host: string): Uint8Array {
  const address = canonicalIp(host) ?? '0.0.0.0'
  if (!address.includes(':')) return Uint8Array.from(address.split('.'), Number)
  const groups = address.split(':').map((group) => Number.parseInt(group, 16))
  return Uint8Array.from(groups.flatMap((group) => [group >> 8, group & 0xff]))
}

/** Formats 4 or 16 address bytes as Java does, with IPv6 in eight groups. Returns '' for other lengths. */
export function hostText(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.')
  if (bytes.length !== 2 * GROUPS) return ''
  const groups = Array.from({ length: GROUPS }, (_, index) =>
    ((bytes[2 * index]! << 8) | bytes[2 * index + 1]!).toString(16),
  )
  return groups.join(':')
}
