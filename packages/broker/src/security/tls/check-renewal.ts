import type { X509Certificate } from 'node:crypto'
import type { TlsServing } from '@samsa/base'
import { SecurityConfigError, subjectName } from '@samsa/security'
import { storeKey, type TlsEnds, whyApart } from './tls-ends.ts'

/**
 * Rejects with `SecurityConfigError` where a running node must not go from `old` to `next`: its principal would
 * change, clients would miss a name, or nodes that have renewed could not reach those that have not.
 */
export async function checkRenewal(
  old: TlsEnds,
  next: TlsEnds,
  door: TlsServing,
  nowMs: number,
): Promise<void> {
  const complaint =
    namesComplaint(old, next) ??
    issuerError(old, next) ??
    (await trustComplaint(old, next, door, nowMs))
  if (complaint === undefined) return
  const isSame = old.certificate?.fingerprint256 === next.certificate?.fingerprint256
  throw new SecurityConfigError(
    storeKey(next.inputs, isSame ? 'truststore' : 'keystore'),
    complaint,
  )
}

function namesComplaint(
  { certificate: old }: TlsEnds,
  { certificate, inputs }: TlsEnds,
): string | undefined {
  if (old === undefined) return undefined
  if (certificate === undefined) return 'a keystore cannot be removed while the node runs'
  const allows = (key: string): boolean => inputs.get(key)?.trim().toLowerCase() === 'true'
  const [before, after] = [subjectOf(old), subjectOf(certificate)]
  if (before.toLowerCase() !== after.toLowerCase() && !allows('ssl.allow.dn.changes')) {
    return `the subject would change from ${before} to ${after}, which needs ssl.allow.dn.changes=true or a restart`
  }
  const lost = [...alternativeNames(old).difference(alternativeNames(certificate))]
  if (lost.length === 0 || allows('ssl.allow.san.changes')) return undefined
  return `the new certificate lacks ${lost.join(', ')}, which needs ssl.allow.san.changes=true or a restart`
}

/** Most peers need the certificate of the node's direct issuer, so a working chain is not given up for this one. */
function issuerError(old: TlsEnds, next: TlsEnds): string | undefined {
  const [before, after] = [old, next].map(({ outOfDateIssuers }) =>
    outOfDateIssuers.find(({ index }) => index === 1),
  )
  if (after === undefined || before !== undefined) return undefined
  return `the issuer's certificate ${after.description}: replace it in the chain, or leave it out`
}

async function trustComplaint(
  old: TlsEnds,
  next: TlsEnds,
  door: TlsServing,
  nowMs: number,
): Promise<string | undefined> {
  // Settings that do not work among themselves, such as expired ones, must not stand in the way of new ones.
  if ((await whyApart(door, old.server, old.client, nowMs)) !== undefined) return undefined
  const reason =
    (await whyApart(door, next.server, old.client, nowMs)) ??
    (await whyApart(door, old.server, next.client, nowMs))
  return (
    reason &&
    `nodes with the old and the new settings could not connect to each other, because ${reason} ` +
      '(add a new authority to all truststores first, and remove the old one last)'
  )
}

function subjectOf(certificate: X509Certificate): string {
  return JSON.stringify(subjectName(certificate.raw) ?? certificate.subject)
}

/** Node escapes commas within a name. */
function alternativeNames({ subjectAltName }: X509Certificate): ReadonlySet<string> {
  return new Set(subjectAltName?.split(', '))
}
