/**
 * Issues X.509 certificates (RFC 5280). CAs and issued certificates are `TlsIdentity` values in plain PEM, so they
 * can be stored anywhere, and a CA from another tool works too. Invalid options throw RangeError.
 */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto'
import type { TlsIdentity } from '@samsa/base'
import { Der } from '../der/read.ts'
import { tags } from '../der/tags.ts'
import { der, oid, sequence, time } from '../der/write.ts'
import { extensionOids, extensionsOf, subjectOf, type TlsRole, usageOids } from '../der/x509.ts'
import { encodeHost, encodeSubject, type Subject } from './names.ts'

export interface Validity {
  /** The current time. The certificate is valid from one hour earlier, to allow for clock skew. */
  readonly nowMs: number
  /** Days of validity from `nowMs`; 365 by default. */
  readonly days?: number | undefined
}

export interface IssuingOptions extends Validity {
  readonly subject: Subject
  /**
   * The type of key to generate; EC (P-256) by default. RSA keys have 2048 bits, and generating one blocks the
   * thread for 100 ms or more.
   */
  readonly keyType?: 'ec' | 'rsa' | undefined
}

export interface CertificateOptions extends IssuingOptions {
  /** Subject alternative names: DNS names and IP addresses. */
  readonly hosts?: readonly string[] | undefined
  /** The TLS roles that the certificate may be used in. Defaults to both server and client, as a broker needs. */
  readonly usages?: readonly TlsRole[] | undefined
}

interface Party {
  readonly name: Buffer
  readonly key: KeyObject
  readonly keyId: Buffer | undefined
  readonly chain: readonly string[]
}

const HOUR_MS = 3_600_000
const YEAR_10000_MS = 253_402_300_800_000
const ids = {
  ...extensionOids,
  ecdsaWithSha256: '1.2.840.10045.4.3.2',
  rsaWithSha256: '1.2.840.113549.1.1.11',
} as const

/**
 * Creates a root CA, with a new key unless one is given as PEM. Its `chain` holds the single certificate that peers
 * trust.
 */
export function createCa(options: IssuingOptions, key?: string): TlsIdentity {
  const root = newParty(options, key)
  return certify(root, root, options, caExtensions())
}

export function issueIntermediateCa(issuer: TlsIdentity, options: IssuingOptions): TlsIdentity {
  return certify(newParty(options), readCa(issuer), options, caExtensions())
}

/** Issues a server or client certificate with a new key. Its chain includes the issuer's whole chain. */
export function issueCertificate(issuer: TlsIdentity, options: CertificateOptions): TlsIdentity {
  const { hosts = [], usages = ['server', 'client'], keyType } = options
  if (usages.length === 0) throw new RangeError('a certificate needs at least one usage')
  // The key usage bits for digitalSignature, plus keyEncipherment for RSA. The first byte is the number of unused
  // bits.
  const keyUsage = keyType === 'rsa' ? Buffer.of(5, 0xa0) : Buffer.of(7, 0x80)
  return certify(newParty(options), readCa(issuer), options, [
    critical(ids.basicConstraints, sequence()),
    critical(ids.keyUsage, der(tags.bitString, keyUsage)),
    extension(ids.extendedKeyUsage, sequence(...usages.map((usage) => oid(usageOids[usage])))),
    ...(hosts.length === 0
      ? []
      : [extension(ids.alternativeNames, sequence(...hosts.map(encodeHost)))]),
  ])
}

/**
 * Renews a CA with the same name, key and constraints, so that the old and the new certificate both verify
 * everything either issued. An intermediate CA needs its `issuer`.
 */
export function renewCa(ca: TlsIdentity, validity: Validity, issuer?: TlsIdentity): TlsIdentity {
  const party = readCa(ca)
  const old = new X509Certificate(ca.chain[0] ?? '')
  if (issuer === undefined && !old.verify(old.publicKey)) {
    throw new RangeError('renewing an intermediate CA requires its issuer')
  }
  const rewritten: readonly string[] = [ids.subjectKeyId, ids.authorityKeyId]
  const kept = extensionsOf(old.raw).filter((each) => !rewritten.includes(each.child(0).oid()))
  const signer = issuer === undefined ? { ...party, chain: [] } : readCa(issuer)
  return certify(
    party,
    signer,
    validity,
    kept.map(({ encoded }) => encoded),
  )
}

/** Generates a private key as PEM. */
export function createKey(keyType?: IssuingOptions['keyType']): string {
  const publicKeyEncoding = { type: 'spki', format: 'der' } as const
  const privateKeyEncoding = { type: 'pkcs8', format: 'pem' } as const
  const { privateKey } =
    keyType === 'rsa'
      ? generateKeyPairSync('rsa', { modulusLength: 2048, publicKeyEncoding, privateKeyEncoding })
      : generateKeyPairSync('ec', { namedCurve: 'P-256', publicKeyEncoding, privateKeyEncoding })
  return privateKey
}

function newParty({ subject, keyType }: IssuingOptions, pem = createKey(keyType)): Party {
  const key = createPrivateKey(pem)
  const publicKey = createPublicKey(key).export({ type: 'spki', format: 'der' })
  const keyId = createHash('sha256').update(publicKey).digest().subarray(0, 20)
  return { name: encodeSubject(subject), key, keyId, chain: [] }
}

function readCa({ key: pem, chain }: TlsIdentity): Party {
  const key = createPrivateKey(pem)
  const certificate = new X509Certificate(chain[0] ?? '')
  if (!certificate.ca) throw new RangeError('the issuer is not a CA')
  if (!certificate.checkPrivateKey(key))
    throw new RangeError("the issuer's key does not match its certificate")
  const found = extensionsOf(certificate.raw).find(
    (each) => each.child(0).oid() === ids.subjectKeyId,
  )
  const value = found?.children().at(-1)
  const keyId = value === undefined ? undefined : new Der(value.content).content
  return { name: subjectOf(certificate.raw).encoded, key, keyId, chain }
}

function certify(
  holder: Party,
  issuer: Party,
  { nowMs, days = 365 }: Validity,
  extensions: readonly Buffer[],
): TlsIdentity {
  const endMs = nowMs + days * 24 * HOUR_MS
  if (!(nowMs >= 0 && days > 0 && endMs < YEAR_10000_MS)) {
    throw new RangeError(`a certificate cannot be valid for ${days} days from ${nowMs} ms`)
  }
  const all = [...extensions]
  if (holder.keyId !== undefined)
    all.push(extension(ids.subjectKeyId, der(tags.octetString, holder.keyId)))
  if (issuer.keyId !== undefined)
    all.push(extension(ids.authorityKeyId, sequence(der(tags.implicit, issuer.keyId))))
  const algorithm = signatureAlgorithm(issuer.key)
  const signed = sequence(
    der(tags.explicit, der(tags.integer, Buffer.of(2))),
    // The serial number: random bytes after a leading 1, which keeps it positive and its DER encoding minimal.
    der(tags.integer, Buffer.of(1), randomBytes(16)),
    algorithm,
    issuer.name,
    sequence(time(nowMs - HOUR_MS), time(endMs)),
    holder.name,
    createPublicKey(holder.key).export({ type: 'spki', format: 'der' }),
    der(tags.explicit + 3, sequence(...all)),
  )
  const signature = der(tags.bitString, Buffer.of(0), sign('sha256', signed, issuer.key))
  return {
    key: holder.key.export({ type: 'pkcs8', format: 'pem' }).toString(),
    chain: [
      new X509Certificate(sequence(signed, algorithm, signature)).toString(),
      ...issuer.chain,
    ],
  }
}

function signatureAlgorithm({ asymmetricKeyType: type }: KeyObject): Buffer {
  if (type === 'ec') return sequence(oid(ids.ecdsaWithSha256))
  if (type === 'rsa') return sequence(oid(ids.rsaWithSha256), der(tags.null))
  throw new RangeError(`a CA must sign with an EC or RSA key, not ${type}`)
}

function caExtensions(): Buffer[] {
  return [
    critical(ids.basicConstraints, sequence(der(tags.boolean, Buffer.of(0xff)))),
    // The key usage bits for keyCertSign and cRLSign.
    critical(ids.keyUsage, der(tags.bitString, Buffer.of(1, 0x06))),
  ]
}

function extension(id: string, value: Buffer): Buffer {
  return sequence(oid(id), der(tags.octetString, value))
}

function critical(id: string, value: Buffer): Buffer {
  return sequence(oid(id), der(tags.boolean, Buffer.of(0xff)), der(tags.octetString, value))
}
