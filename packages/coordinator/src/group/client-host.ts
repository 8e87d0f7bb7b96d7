import { canonicalIp } from '@samsa/base'

/**
 * An address as Apache Kafka writes it into groups: Java's text of an InetAddress, `/` and the numbers;
 * IPv6 in eight groups without leading zeros, an IPv4 address that came over IPv6 as what it is.
 */
export function clientHostOf(host: string): string {
  const [address = '', zone] = host.split('%')
  return `/${canonicalIp(address) ?? address}${zone === undefined ? '' : `%${zone}`}`
}
