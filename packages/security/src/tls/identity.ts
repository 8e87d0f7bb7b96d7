import { type KeyObject, X509Certificate } from 'node:crypto'
import type { TlsIdentity } from '@samsa/base'
import type { TlsRole } from '../der/x509.ts'
import { isSignedBy, quotedName, servesAs, whyOutOfDate } from './certificate.ts'
import { type KeyEntry, type Store, StoreError } from './stores/store.ts'

const CHAIN_LENGTH_MAX = 16
const KEYS_MAX = 64
const RSA_BITS_MIN = 2048

/**
 * Picks the keystore's first usable key whose certificate allows the TLS role (client or server), or else its first
 * key. Throws `StoreError`.
 */
export function chooseIdentity(
  { keys }: Store,
  password: string | undefined,
  role: TlsRole,
  nowMs: number,
): TlsIdentity {
  if (keys.length > KEYS_MAX)
    throw new StoreError('store', `contains more than ${KEYS_MAX} private keys`)
  let fallback: TlsIdentity | undefined
  let firstError: unknown
  for (const entry of keys) {
    try {
      const key = unlock(entry, password)
      const chain = chainOf(key, entry, nowMs)
      const identity = {
        key: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
        chain: chain.map(String),
      }
      if (chain.every((certificate) => servesAs(certificate, role))) return identity
      fallback ??= identity
    } catch (error) {
      firstError ??= error
    }
  }
  // Fall back to a key meant for the other TLS role (client or server) only if every key could be loaded. If one
  // could not, for example because it has expired, report that error instead.
  if (fallback !== undefined && firstError === undefined) return fallback
  throw (
    firstError ??
    new StoreError('store', 'contains no private key: a keystore needs a key and its certificate')
  )
}

/** A CA certificate in a keystore's chain that is expired or not yet valid. */
export interface OutOfDateIssuer {
  /** The CA certificate's index in the chain. Index 1 is the direct issuer of the keystore's own certificate. */
  readonly index: number
  /** Text for error messages: the certificate's name, and when it expired or becomes valid. */
  readonly description: string
}

/**
 * Lists expired or not yet valid intermediate CAs. They are harmless if peers trust a CA lower in the chain or have
 * a renewed copy, as is common with cross-signed roots. Self-signed roots are omitted, because peers use their own
 * copy.
 */
export function outOfDateIssuers({ chain }: TlsIdentity, nowMs: number): OutOfDateIssuer[] {
  return chain.flatMap((pem, index) => {
    const certificate = new X509Certificate(pem)
    const reason = whyOutOfDate(certificate, nowMs)
    if (index === 0 || reason === undefined || isSignedBy(certificate, certificate)) return []
    return [{ index, description: `${quotedName(certificate)} ${reason}` }]
  })
}

function unlock(entry: KeyEntry, password: string | undefined): KeyObject {
  const key = entry.unlock(password ?? '')
  if (key === undefined)
    throw new StoreError(
      'keyPassword',
      'contains an encrypted key whose password is wrong or missing',
    )
  if (
    key.asymmetricKeyType === 'dsa' ||
    (key.asymmetricKeyDetails?.modulusLength ?? RSA_BITS_MIN) < RSA_BITS_MIN
  ) {
    throw new StoreError(
      'store',
      `contains a key that is too weak: use EC, or RSA with at least ${RSA_BITS_MIN} bits`,
    )
  }
  return key
}

function chainOf(
  key: KeyObject,
  { certificates, sharesCertificates }: KeyEntry,
  nowMs: number,
): X509Certificate[] {
  const chainError = (message: string): StoreError => new StoreError('certificates', message)
  // Prefer a currently valid certificate, because the keystore may have both a renewed one and the old one.
  const best = (fits: (certificate: X509Certificate) => boolean): X509Certificate | undefined => {
    const found = certificates.filter(fits)
    return found.find((each) => whyOutOfDate(each, nowMs) === undefined) ?? found[0]
  }
  const chain: X509Certificate[] = []
  let next = best((each) => each.checkPrivateKey(key))
  if (next === undefined) throw chainError('contains no certificate that matches the private key')
  while (next !== undefined) {
    const last: X509Certificate = next
    if (chain.push(last) > CHAIN_LENGTH_MAX)
      throw chainError(`contains a chain of more than ${CHAIN_LENGTH_MAX} certificates`)
    // Check the validity period of the key's own certificate only. Peers may not need the issuers' certificates:
    // see `outOfDateIssuers`.
    const outOfDate = chain.length > 1 ? undefined : whyOutOfDate(last, nowMs)
    if (outOfDate !== undefined)
      throw chainError(
        `contains the certificate ${quotedName(last)}, which ${outOfDate}: replace it, or check the clock`,
      )
    if (isSignedBy(last, last)) break
    next = best((each) => !chain.includes(each) && isSignedBy(last, each))
    if (next !== undefined || sharesCertificates) continue
    const stray = certificates.find(
      (each) => !chain.some((link) => link.publicKey.equals(each.publicKey)),
    )
    if (stray !== undefined) {
      throw chainError(
        `contains a broken chain: ${quotedName(stray)} did not sign ${quotedName(last)}, so add the certificate that did`,
      )
    }
  }
  return chain
}
