import type { X509Certificate } from 'node:crypto'
import type { TlsServing } from '@samsa/base'
import { SecurityConfigError, subjectName } from '@samsa/security'
import { storeKey, type TlsEnds, handshakeError } from './tls-ends.ts'

/**
 * Checks that a running node can safely switch to new TLS settings. Rejects with `SecurityConfigError` if the
 * node's principal would change, a subject alternative name would be lost, or updated nodes could not connect to
 * the others.
 */
export async function checkRenewal(
  old: TlsEnds,
  next: TlsEnds,
  door: TlsServing,
  nowMs: number,
): Promise<void> {
  const problem =
    namesError(old, next) ?? issuerError(old, next) ?? (await trustError(old, next, door, nowMs))
  if (problem === undefined) return
  const isSame = old.certificate?.fingerprint256 === next.certificate?.fingerprint256
  throw new SecurityConfigError(storeKey(next.inputs, isSame ? 'truststore' : 'keystore'), problem)
}

function namesError(
  { certificate: old }: TlsEnds,
  { certificate, inputs }: TlsEnds,
): string | undefined {
  if (old === undefined) return undefined
  if (certificate === undefined) return 'a keystore cannot be removed while the node is running'
  const allows = (key: string): boolean => inputs.get(key)?.trim().toLowerCase() === 'true'
  const [before, after] = [subjectOf(old), subjectOf(certificate)]
  if (before.toLowerCase() !== after.toLowerCase() && !allows('ssl.allow.dn.changes')) {
    return `the certificate subject would change from ${before} to ${after}, which requires ssl.allow.dn.changes=true or a restart`
  }
  const lost = [...alternativeNames(old).difference(alternativeNames(certificate))]
  if (lost.length === 0 || allows('ssl.allow.san.changes')) return undefined
  return `the new certificate lacks ${lost.join(', ')}, which requires ssl.allow.san.changes=true or a restart`
}

/**
 * Rejects a renewed certificate chain if the direct issuer's certificate, which most peers need, is expired or not
 * yet valid. The chain is accepted if the old one had the same problem.
 */
function issuerError(old: TlsEnds, next: TlsEnds): string | undefined {
  const [before, after] = [old, next].map(({ outOfDateIssuers }) =>
    outOfDateIssuers.find(({ index }) => index === 1),
  )
  if (after === undefined || before !== undefined) return undefined
  return `the issuer's certificate ${after.description}: replace it in the chain, or leave it out`
}

async function trustError(
  old: TlsEnds,
  next: TlsEnds,
  door: TlsServing,
  nowMs: number,
): Promise<string | undefined> {
  // If TLS handshakes already fail with the old settings, for example because a certificate has expired, do not
  // require the new settings to be compatible with them.
  if ((await handshakeError(door, old.server, old.client, nowMs)) !== undefined) return undefined
  const reason =
    (await handshakeError(door, next.server, old.client, nowMs)) ??
    (await handshakeError(door, old.server, next.client, nowMs))
  return (
    reason &&
    `nodes with the old and the new settings could not connect to each other, because ${reason} (add a new ` +
      'CA to all truststores first, and remove the old one last)'
  )
}

function subjectOf(certificate: X509Certificate): string {
  return JSON.stringify(subjectName(certificate.raw) ?? certificate.subject)
}

/**
 * Returns a certificate's subject alternative names. Splitting on commas is safe, because Node.js escapes commas
 * within a name.
 */
function alternativeNames({ subjectAltName }: X509Certificate): ReadonlySet<string> {
  return new Set(subjectAltName?.split(', '))
}
