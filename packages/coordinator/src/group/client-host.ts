import { canonicalIp } from '@samsa/base'

/**
 * Formats a client address as Apache Kafka stores it in group metadata (Java's `InetAddress.toString()`): `/` and
 * the numeric address. IPv6 has eight groups without leading zeros; an IPv4-mapped address is written as IPv4.
 */
export function formatClientHost(host: string): string {
  const [address = '', zone] = host.split('%')
  return `/${canonicalIp(address) ?? address}${zone === undefined ? '' : `%${zone}`}`
}
