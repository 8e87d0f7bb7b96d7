import { createPrivateKey, X509Certificate } from 'node:crypto'
import type { TlsIdentity } from '@samsa/base'

export const DAY_MS = 86_400_000

/** Parses all PEM certificates in the text, in order. Returns none if any is malformed. */
export function parseCertificates(text: string | undefined): X509Certificate[] {
  const blocks = text?.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []
  try {
    return blocks.map((block) => new X509Certificate(block))
  } catch {
    return []
  }
}

export function isPrivateKey(text: string): boolean {
  try {
    createPrivateKey(text)
    return true
  } catch {
    return false
  }
}

/**
 * Pairs a key with its certificate, which is placed first in the chain. Undefined if no certificate matches the
 * key.
 */
export function identityOf(
  key: string | undefined,
  certificates: readonly X509Certificate[],
): TlsIdentity | undefined {
  if (key === undefined || !isPrivateKey(key)) return undefined
  const parsed = createPrivateKey(key)
  const own = certificates.find((certificate) => certificate.checkPrivateKey(parsed))
  if (own === undefined) return undefined
  return { key, chain: [own, ...certificates.filter((other) => other !== own)].map(String) }
}

export function ownCertificateOf({ chain }: TlsIdentity): X509Certificate {
  return new X509Certificate(chain[0]!)
}

export function expiryMsOf(certificate: X509Certificate): number {
  return certificate.validToDate.getTime()
}

/** The type for new keys under a CA. Clients of an RSA CA may allow only RSA cipher suites, or read only RSA keys. */
export function keyTypeOf(ca: X509Certificate | undefined): 'ec' | 'rsa' {
  return ca?.publicKey.asymmetricKeyType === 'rsa' ? 'rsa' : 'ec'
}

export function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.issuer === issuer.subject && certificate.verify(issuer.publicKey)
}
