/** Writes PKCS12 (RFC 7292) that Java can read, with AES-256 for the key and SHA-256 for the integrity check. */
import { createPrivateKey, randomBytes, X509Certificate } from 'node:crypto'
import type { TlsIdentity } from '@samsa/base'
import { tags } from '../der/tags.ts'
import { der, oid, sequence } from '../der/write.ts'
import { pkcs12Mac } from '../tls/stores/password-crypto.ts'
import { pkcs12Ids as ids } from '../tls/stores/pkcs12.ts'

const SHA_256 = '2.16.840.1.101.3.4.2.1'
const ANY_USAGE = '2.5.29.37.0'
/**
 * Number of password hashing iterations. A low count suffices, because the keystore passwords are generated and
 * need no key stretching.
 */
const ITERATIONS = 100

export function buildKeystore(
  { key, chain }: TlsIdentity,
  alias: string,
  password: string,
): Buffer {
  const own = [
    aliasAttribute(alias),
    attribute(ids.localKeyId, der(tags.octetString, Buffer.of(1))),
  ]
  const encrypted = createPrivateKey(key).export({
    type: 'pkcs8',
    format: 'der',
    cipher: 'aes-256-cbc',
    passphrase: password,
  })
  const certificates = chain.map((pem, index) => certificateBag(pem, index === 0 ? own : []))
  return storeOf([bag(ids.encryptedKeyBag, encrypted, own), ...certificates], password)
}

/** Builds a PKCS12 truststore. `trusted` maps each alias to a PEM certificate. */
export function buildTruststore(trusted: ReadonlyMap<string, string>, password: string): Buffer {
  const isTrusted = attribute(ids.trustedByJava, oid(ANY_USAGE))
  const bags = [...trusted].map(([alias, pem]) =>
    certificateBag(pem, [aliasAttribute(alias), isTrusted]),
  )
  return storeOf(bags, password)
}

function storeOf(bags: readonly Buffer[], password: string): Buffer {
  const content = sequence(plainContent(sequence(...bags)))
  const salt = randomBytes(16)
  const mac = pkcs12Mac({ password, salt, iterations: ITERATIONS }, 'sha256', content)
  const macData = sequence(
    sequence(sequence(oid(SHA_256), der(tags.null)), der(tags.octetString, mac)),
    der(tags.octetString, salt),
    der(tags.integer, Buffer.of(ITERATIONS)),
  )
  return sequence(der(tags.integer, Buffer.of(3)), plainContent(content), macData)
}

function plainContent(content: Buffer): Buffer {
  return sequence(oid(ids.data), der(tags.explicit, der(tags.octetString, content)))
}

function certificateBag(pem: string, attributes: readonly Buffer[]): Buffer {
  const raw = der(tags.octetString, new X509Certificate(pem).raw)
  return bag(
    ids.certificateBag,
    sequence(oid(ids.x509Certificate), der(tags.explicit, raw)),
    attributes,
  )
}

function bag(kind: string, value: Buffer, attributes: readonly Buffer[]): Buffer {
  const set = attributes.length === 0 ? [] : [der(tags.set, ...attributes)]
  return sequence(oid(kind), der(tags.explicit, value), ...set)
}

function aliasAttribute(alias: string): Buffer {
  return attribute(ids.friendlyName, der(tags.bmpString, Buffer.from(alias, 'utf16le').swap16()))
}

function attribute(id: string, value: Buffer): Buffer {
  return sequence(oid(id), der(tags.set, value))
}
