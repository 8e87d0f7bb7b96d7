const GROUPS = 8
const IPV4_MAPPED = '0:0:0:0:0:ffff:'

/** Normalizes an IP address to the form that Java prints; undefined if the text is not an IP address. */
export function canonicalIp(text: string): string | undefined {
  if (!text.includes(':')) return parseOctets(text)?.join('.')
  const groups = parseGroups(text.replace(/^\[(.*)\]$/, '$1').split('%')[0]!)
  if (groups === undefined) return undefined
  const full = groups.map((group) => group.toString(16)).join(':')
  if (!full.startsWith(IPV4_MAPPED)) return full
  return groups
    .slice(-2)
    .flatMap((group) => [group >> 8, group & 0xff])
    .join('.')
}

function parseOctets(text: string): number[] | undefined {
  if (!/^\d{1,3}(\.\d{1,3}){3}$/.test(text)) return undefined
  const octets = text.split('.').map(Number)
  return octets.every((octet) => octet <= 0xff) ? octets : undefined
}

function parseGroups(text: string): number[] | undefined {
  const halves = withoutOctets(text)
    .split('::')
    .map((half) => (half === '' ? [] : half.split(':')))
  const [before = [], after = []] = halves
  const zeros = GROUPS - before.length - after.length
  if (halves.length > 2 || (halves.length === 2 ? zeros < 1 : zeros !== 0)) return undefined
  const groups = [...before, ...Array<string>(zeros).fill('0'), ...after]
  if (!groups.every((group) => /^[\da-f]{1,4}$/i.test(group))) return undefined
  return groups.map((group) => Number.parseInt(group, 16))
}

/** The last two groups of an IPv6 address may be written as an IPv4 address. */
function withoutOctets(text: string): string {
  const at = text.lastIndexOf(':') + 1
  const hex = parseOctets(text.slice(at))?.map((octet) => octet.toString(16).padStart(2, '0'))
  return hex === undefined ? text : `${text.slice(0, at)}${hex[0]}${hex[1]}:${hex[2]}${hex[3]}`
}
