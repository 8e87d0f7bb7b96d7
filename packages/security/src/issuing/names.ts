import { tags } from '../der/tags.ts'
import { der, oid, sequence } from '../der/write.ts'
import { attributeOids } from '../der/x509.ts'

/**
 * A certificate subject. `{ CN: 'alice', O: 'shop' }` becomes the principal `CN=alice,O=shop`, regardless of key
 * order.
 */
export type Subject = { readonly CN: string } & {
  readonly [Keyword in keyof typeof attributeOids]?: string
}

const stringTags: Readonly<Record<string, number>> = { C: tags.printableString, DC: tags.ia5String }

export function encodeSubject(subject: Subject): Buffer {
  const parts = Object.entries(attributeOids).flatMap(([keyword, id]) => {
    const text = subject[keyword as keyof Subject]
    if (text === undefined) return []
    if (text === '') throw new RangeError(`the ${keyword} of a certificate cannot be empty`)
    const value = der(stringTags[keyword] ?? tags.utf8String, Buffer.from(text))
    return [der(tags.set, sequence(oid(id), value))]
  })
  return sequence(...parts)
}

/** Encodes a GeneralName: a DNS name (optionally with `*.`) or an IP address. */
export function encodeHost(host: string): Buffer {
  const isIpv6 = /^\[?[\da-f.]*:[\da-f:.]+\]?$/i.test(host)
  const written = isIpv6 ? `[${host.replace(/[[\]]/g, '')}]` : host
  // `URL` validates and normalizes IP addresses and internationalized names.
  const name =
    isIpv6 || !/[\s/\\:@?#%]/.test(host) ? URL.parse(`http://${written}`)?.hostname : undefined
  if (name === undefined || !(isIpv6 || /^(\*\.)?[\w.-]+$/.test(name))) {
    throw new RangeError(`${JSON.stringify(host)} is neither a host name nor an IP address`)
  }
  if (isIpv6) return der(tags.implicit + 7, ipv6Bytes(name.slice(1, -1)))
  if (/^[\d.]+$/.test(name)) return der(tags.implicit + 7, Buffer.from(name.split('.').map(Number)))
  return der(tags.implicit + 2, Buffer.from(name))
}

function ipv6Bytes(address: string): Buffer {
  const [head = '', tail = ''] = address
    .split('::')
    .map((half) => half.replace(/(\w+):?/g, (_, group: string) => group.padStart(4, '0')))
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex')
}
