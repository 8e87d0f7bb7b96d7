/**
 * Finds certification paths that Java accepts and OpenSSL misses: OpenSSL tries only the first CA with the right
 * name, and does not know anyExtendedKeyUsage. This search is deliberately narrow. A path with anything that is not
 * checked here, such as name constraints, is not accepted.
 */
import type { X509Certificate } from 'node:crypto'
import { Extensions, keyUsageBits } from '../der/extensions.ts'
import { Der } from '../der/read.ts'
import { tags } from '../der/tags.ts'
import { extensionOids, type TlsRole } from '../der/x509.ts'
import { isNamedIssuer, servesAs, whyOutOfDate } from './certificate.ts'

/** Bounds the time spent searching for a certification path, because the peer controls the certificate chain. */
const SIGNATURE_CHECKS_MAX = 24
const RSA_BITS_MIN = 2048
const CURVES: ReadonlySet<string | undefined> = new Set(['prime256v1', 'secp384r1', 'secp521r1'])
/**
 * Matches the OIDs of the accepted signature algorithms: Ed25519, Ed448, and RSA (PKCS #1) or ECDSA with SHA-256,
 * SHA-384 or SHA-512.
 */
const STRONG_SIGNATURE =
  /^(1\.2\.840\.113549\.1\.1\.1[123]|1\.2\.840\.10045\.4\.3\.[234]|1\.3\.101\.11[23])$/

const mayBeCritical: ReadonlySet<string> = new Set([
  extensionOids.basicConstraints,
  extensionOids.keyUsage,
  extensionOids.extendedKeyUsage,
  extensionOids.alternativeNames,
  extensionOids.certificatePolicies,
])
/** Extensions that restrict a certificate even if they are not marked critical. */
const uncheckedRestrictions: ReadonlySet<string> = new Set([
  extensionOids.nameConstraints,
  extensionOids.policyConstraints,
  extensionOids.proxyCertInfo,
  extensionOids.netscapeCertType,
])

export interface PathSearch {
  /** The certificate chain as the TLS peer sent it: the peer's own certificate first, the others in any order. */
  readonly chain: readonly X509Certificate[]
  readonly trusted: readonly X509Certificate[]
  readonly role: TlsRole
  readonly nowMs: number
}

/**
 * Whether the peer's certificate is directly trusted or has a valid path to a trusted CA. Throws for a malformed
 * certificate.
 */
export function hasCertificationPath({ chain, nowMs, role, trusted }: PathSearch): boolean {
  const candidates = [...trusted, ...chain.slice(1)]
  let checksLeft = SIGNATURE_CHECKS_MAX
  const leadsToTrust = (last: X509Certificate, below: readonly X509Certificate[]): boolean => {
    if (!isUsable(last, role, nowMs)) return false
    if (trusted.some(({ raw }) => raw.equals(last.raw))) return true
    if (!STRONG_SIGNATURE.test(new Der(last.raw).child(1).child(0).oid())) return false
    const path = [...below, last]
    return candidates.some(
      (issuer) =>
        !path.includes(issuer) &&
        isNamedIssuer(last, issuer) &&
        checksLeft-- > 0 &&
        pathLengthOf(issuer, trusted.includes(issuer)) >= below.length &&
        last.verify(issuer.publicKey) &&
        leadsToTrust(issuer, path),
    )
  }
  return chain[0] !== undefined && leadsToTrust(chain[0], [])
}

/** Returns how many intermediate CAs may follow this certificate; -1 if it may not sign certificates. */
export function pathLengthOf(certificate: X509Certificate, isTrusted: boolean): number {
  const isVersion1 = new Der(certificate.raw).child(0).child(0).tag !== tags.explicit
  // Version 1 certificates have no extensions to mark a CA, so a trusted self-issued one counts as a root.
  if (isVersion1) return isTrusted && certificate.issuer === certificate.subject ? Infinity : -1
  const extensions = new Extensions(certificate.raw)
  return extensions.allowsKeyUsage(keyUsageBits.keyCertSign) ? extensions.pathLength() : -1
}

function isUsable(certificate: X509Certificate, role: TlsRole, nowMs: number): boolean {
  const { all, critical } = new Extensions(certificate.raw)
  return (
    // This comparison is false if either date is unreadable (NaN). The expiry check below would accept such a
    // certificate.
    certificate.validFromDate <= certificate.validToDate &&
    whyOutOfDate(certificate, nowMs) === undefined &&
    servesAs(certificate, role) &&
    hasStrongKey(certificate) &&
    critical.every((id) => mayBeCritical.has(id)) &&
    !all.some((id) => uncheckedRestrictions.has(id))
  )
}

function hasStrongKey({ publicKey }: X509Certificate): boolean {
  const { asymmetricKeyDetails: details, asymmetricKeyType: type } = publicKey
  if (type === 'rsa') return (details?.modulusLength ?? 0) >= RSA_BITS_MIN
  return type === 'ec' ? CURVES.has(details?.namedCurve) : type === 'ed25519' || type === 'ed448'
}
