import { X509Certificate } from 'node:crypto'
import { escapeUnprintable, type TlsIdentity } from '@samsa/base'
import type { TlsRole } from '../der/x509.ts'
import { isSignedBy, quotedName, servesAs, whyOutOfDate } from './certificate.ts'

/**
 * Predicts whether a peer with the given truststore would reject this client or server certificate. Returns the
 * reason as a sentence fragment, or undefined if no problem is found. Used only to detect config mistakes early;
 * OpenSSL does the real verification during the handshake.
 */
export function whyUntrusted(
  identity: TlsIdentity,
  trusted: readonly string[],
  role: TlsRole,
  nowMs: number,
): string | undefined {
  const anchors = trusted.map((pem) => new X509Certificate(pem))
  const chain = identity.chain.map((pem) => new X509Certificate(pem))
  const about = (certificate: X509Certificate, text: string): string =>
    escapeUnprintable(`the certificate ${quotedName(certificate)} ${text}`)
  const [own] = chain
  if (own === undefined) return 'there is no certificate'
  for (const [index, link] of chain.entries()) {
    const outOfDate = whyOutOfDate(link, nowMs)
    if (outOfDate !== undefined) return about(link, outOfDate)
    if (!servesAs(link, role)) return about(link, `lacks the extended key usage ${role}Auth`)
    if (index > 0 && !link.ca) return about(link, 'signs other certificates but is not a CA')
    const found = anchors.filter(
      (anchor) => anchor.raw.equals(link.raw) || isSignedBy(link, anchor),
    )
    if (found.some((anchor) => whyOutOfDate(anchor, nowMs) === undefined)) return undefined
    if (found[0] !== undefined)
      return about(found[0], `in the truststore ${whyOutOfDate(found[0], nowMs)}`)
    const issuer = chain[index + 1]
    if (issuer === undefined || !isSignedBy(link, issuer)) break
  }
  return about(own, 'is not signed by any CA in the truststore')
}
