/** Certificate fields from RFC 5280 that `X509Certificate` in Node.js does not expose. */
import { Der } from './read.ts'
import { tags } from './tags.ts'

/** OIDs of the name attributes that have keywords in RFC 2253. */
export const attributeOids = {
  DC: '0.9.2342.19200300.100.1.25',
  C: '2.5.4.6',
  ST: '2.5.4.8',
  L: '2.5.4.7',
  STREET: '2.5.4.9',
  O: '2.5.4.10',
  OU: '2.5.4.11',
  UID: '0.9.2342.19200300.100.1.1',
  CN: '2.5.4.3',
} as const

/** OIDs of the extended key usages for TLS. */
export const usageOids = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' } as const

export const ANY_USAGE_OID = '2.5.29.37.0'

export const extensionOids = {
  subjectKeyId: '2.5.29.14',
  keyUsage: '2.5.29.15',
  alternativeNames: '2.5.29.17',
  basicConstraints: '2.5.29.19',
  nameConstraints: '2.5.29.30',
  certificatePolicies: '2.5.29.32',
  authorityKeyId: '2.5.29.35',
  policyConstraints: '2.5.29.36',
  extendedKeyUsage: '2.5.29.37',
  proxyCertInfo: '1.3.6.1.5.5.7.1.14',
  netscapeCertType: '2.16.840.1.113730.1.1',
} as const

export type TlsRole = 'server' | 'client'

export function subjectOf(certificate: Uint8Array): Der {
  const signed = new Der(Buffer.from(certificate)).child(0)
  // Version 1 certificates omit the version field.
  return signed.child(signed.child(0).tag === tags.explicit ? 5 : 4)
}

export function extensionsOf(certificate: Buffer): Der[] {
  const fields = new Der(certificate).child(0).children()
  return (
    fields
      .find(({ tag }) => tag === tags.explicit + 3)
      ?.child(0)
      .children() ?? []
  )
}
