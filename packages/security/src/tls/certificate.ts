import type { X509Certificate } from 'node:crypto'
import { isoTime } from '@samsa/base'
import { ANY_USAGE_OID, type TlsRole, usageOids } from '../der/x509.ts'
import { subjectName } from './principal/subject-name.ts'

/** Returns the certificate's subject in quotes, for error messages. */
export function quotedName(certificate: X509Certificate): string {
  return `"${subjectName(certificate.raw) ?? certificate.serialNumber}"`
}

/** Whether a certificate names `issuer` as its issuer. The signature is not verified. */
export function isNamedIssuer(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return certificate.issuer === issuer.subject || certificate.checkIssued(issuer)
}

export function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return isNamedIssuer(certificate, issuer) && certificate.verify(issuer.publicKey)
}

/** Returns why a certificate is not valid now, such as "expired at …"; undefined while it is valid. */
export function whyOutOfDate(certificate: X509Certificate, nowMs: number): string | undefined {
  const fromMs = certificate.validFromDate.getTime()
  const toMs = certificate.validToDate.getTime()
  if (nowMs < fromMs) return `is not valid before ${isoTime(fromMs)}`
  return nowMs > toMs ? `expired at ${isoTime(toMs)}` : undefined
}

/** A certificate without extended key usages may be used in any role. */
export function servesAs(certificate: X509Certificate, role: TlsRole): boolean {
  const usages = certificate.keyUsage as readonly string[] | undefined
  return usages?.some((usage) => usage === usageOids[role] || usage === ANY_USAGE_OID) ?? true
}
