const GROUPS = 8

/** An address as 4 or 16 bytes; four zeros where the text is none. */
export function hostBytes(host: string): Uint8Array {
  const [address = ''] = host.replace(/^::ffff:(?=\d+\.)/i, '').split('%')
  if (/^\d+(\.\d+){3}$/.test(address)) return Uint8Array.from(address.split('.'), Number)
  if (!address.includes(':')) return new Uint8Array(4)
  const [head = '', tail] = address.split('::')
  const groupsOf = (part: string): number[] =>
    part === '' ? [] : part.split(':').map((group) => Number.parseInt(group, 16))
  const [before, after] = [groupsOf(head), groupsOf(tail ?? '')]
  const zeros = Math.max(0, GROUPS - before.length - after.length)
  const groups = [...before, ...Array<number>(zeros).fill(0), ...after].slice(0, GROUPS)
  return Uint8Array.from(groups.flatMap((group) => [group >> 8, group & 0xff]))
}

/** The text of 4 or 16 bytes as Java writes it, IPv6 in eight groups; '' for anything else. */
export function hostText(bytes: Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.')
  if (bytes.length !== 2 * GROUPS) return ''
  const groups = Array.from({ length: GROUPS }, (_, index) =>
    ((bytes[2 * index]! << 8) | bytes[2 * index + 1]!).toString(16),
  )
  return groups.join(':')
}

/** A client's address as ACLs spell it. Without a zone, which an Envelope cannot carry. */
export function aclHost(host: string): string {
  return host.includes(':') ? hostText(hostBytes(host)) : host
}
