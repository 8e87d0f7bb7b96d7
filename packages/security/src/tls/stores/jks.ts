/**
 * Reads the JKS keystore format: magic, version, entry count, entries, and a SHA-1 over the password and that
 * content.
 */
import { hash, type KeyObject, X509Certificate } from 'node:crypto'
import { Der } from '../../der/read.ts'
import { type KeyEntry, pkcs8Key, type Store, utf16BigEndian, wrongPassword } from './store.ts'

const SHA1_BYTES = 20
const KEY_ENTRY = 1
const TRUSTED_ENTRY = 2
/** A fixed string that the JKS format includes in a keystore's integrity hash. */
const INTEGRITY_SALT = 'Mighty Aphrodite'

/** As in Java, the keystore's integrity is not checked if no password is given. */
export function readJks(bytes: Buffer, password: string | undefined): Store {
  let at = 4
  const take = (count: number): Buffer => {
    if (count > bytes.length - at) throw new RangeError('the file is truncated')
    return bytes.subarray(at, (at += count))
  }
  const int = (): number => take(4).readUInt32BE()
  const skipText = (): Buffer => take(take(2).readUInt16BE())
  const version = int()
  const certificate = (): X509Certificate => {
    // Skip the certificate type, which is always "X.509".
    if (version !== 1) skipText()
    return new X509Certificate(take(int()))
  }
  const keys: KeyEntry[] = []
  const trusted: X509Certificate[] = []
  for (let entries = int(); entries > 0; entries--) {
    const kind = int()
    // Skip the keystore entry's alias and creation time.
    skipText()
    take(8)
    if (kind === TRUSTED_ENTRY) trusted.push(certificate())
    else if (kind === KEY_ENTRY) {
      const locked = new Der(take(int())).child(1).octets()
      const certificates: X509Certificate[] = []
      for (let left = int(); left > 0; left--) certificates.push(certificate())
      keys.push({
        unlock: (keyPassword) => unlock(locked, keyPassword),
        certificates,
        sharesCertificates: false,
      })
      // When a keystore is used as a truststore, Java also trusts each private key's own certificate, but not the
      // rest of its chain.
      trusted.push(...certificates.slice(0, 1))
    } else throw new RangeError('unknown JKS entry type')
  }
  const covered = bytes.subarray(0, at)
  const digest = take(SHA1_BYTES)
  if (
    password !== undefined &&
    !sha1(password, Buffer.from(INTEGRITY_SALT), covered).equals(digest)
  ) {
    throw wrongPassword(password)
  }
  return { keys, trusted }
}

/** Decrypts a JKS key entry: a salt, the key XORed with a hash chain, and a hash of the key. */
function unlock(locked: Buffer, password: string): KeyObject | undefined {
  const key = Buffer.from(locked.subarray(SHA1_BYTES, -SHA1_BYTES))
  let mask = locked.subarray(0, SHA1_BYTES)
  for (let at = 0; at < key.length; at++) {
    if (at % SHA1_BYTES === 0) mask = sha1(password, mask)
    key[at] = key.readUInt8(at) ^ mask.readUInt8(at % SHA1_BYTES)
  }
  return sha1(password, key).equals(locked.subarray(-SHA1_BYTES)) ? pkcs8Key(key) : undefined
}

function sha1(password: string, ...parts: readonly Buffer[]): Buffer {
  return hash('sha1', Buffer.concat([utf16BigEndian(password), ...parts]), 'buffer')
}
