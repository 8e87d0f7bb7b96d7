/**
 * Reads PKCS12 (RFC 7292). Node.js itself can only pass such a file to a TLS context, with one password and one
 * key.
 */
import { X509Certificate } from 'node:crypto'
import { Der } from '../../der/read.ts'
import { PasswordCrypto } from './password-crypto.ts'
import { type KeyEntry, pkcs8Key, type Store, wrongPassword } from './store.ts'

export const pkcs12Ids = {
  data: '1.2.840.113549.1.7.1',
  keyBag: '1.2.840.113549.1.12.10.1.1',
  encryptedKeyBag: '1.2.840.113549.1.12.10.1.2',
  certificateBag: '1.2.840.113549.1.12.10.1.3',
  x509Certificate: '1.2.840.113549.1.9.22.1',
  friendlyName: '1.2.840.113549.1.9.20',
  localKeyId: '1.2.840.113549.1.9.21',
  trustedByJava: '2.16.840.1.113894.746875.1.1',
} as const

/** As in Java, the keystore's integrity is not checked if no password is given. */
export function readPkcs12(bytes: Buffer, password: string | undefined): Store {
  const file = new Der(bytes)
  const content = file.child(1).child(1).child(0).octets()
  const mac = file.children()[2]
  const passwords = new PasswordCrypto()
  if (mac !== undefined && password !== undefined && !passwords.verifyMac(mac, content, password)) {
    throw wrongPassword(password)
  }
  const keys: KeyEntry[] = []
  const certificates: X509Certificate[] = []
  const trusted: X509Certificate[] = []
  const addKey = (unlock: KeyEntry['unlock']): number =>
    keys.push({ unlock, certificates, sharesCertificates: true })
  for (const bag of listOf(content).flatMap((safe) => bagsOf(safe, passwords, password))) {
    const kind = bag.child(0).oid()
    const value = bag.child(1).child(0)
    if (kind === pkcs12Ids.keyBag) addKey(() => pkcs8Key(value.encoded))
    if (kind === pkcs12Ids.encryptedKeyBag)
      addKey((keyPassword) => passwords.decryptKey(value, keyPassword))
    if (kind !== pkcs12Ids.certificateBag) continue
    const certificate = new X509Certificate(value.child(1).child(0).octets())
    certificates.push(certificate)
    const attributes = (bag.children()[2]?.children() ?? []).map((each) => each.child(0).oid())
    // When a keystore is used as a truststore, Java also trusts each private key's own certificate, but not the
    // rest of its chain.
    if (attributes.includes(pkcs12Ids.trustedByJava) || attributes.includes(pkcs12Ids.localKeyId))
      trusted.push(certificate)
  }
  // If the file has no keys and marks no certificate as trusted, trust all its certificates. `openssl pkcs12
  // -nokeys` writes such files, and they can only be meant as truststores.
  return { keys, trusted: keys.length === 0 && trusted.length === 0 ? certificates : trusted }
}

function bagsOf(safe: Der, passwords: PasswordCrypto, password: string | undefined): Der[] {
  const content = safe.child(1).child(0)
  if (safe.child(0).oid() === pkcs12Ids.data) return listOf(content.octets())
  const encrypted = content.child(1)
  const bags = passwords.decrypt(
    encrypted.child(1),
    encrypted.child(2).octets(),
    password ?? '',
    listOf,
  )
  if (bags === undefined) throw wrongPassword(password)
  return bags
}

function listOf(bytes: Buffer): Der[] {
  const list = new Der(bytes)
  if (list.encoded.length !== bytes.length)
    throw new RangeError('unexpected bytes after an ASN.1 sequence')
  return list.children()
}
