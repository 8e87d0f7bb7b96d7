import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto'

/** The content of a keystore or truststore, in any format. */
export interface Store {
  readonly keys: readonly KeyEntry[]
  /** The certificates to trust when the file is used as a truststore. */
  readonly trusted: readonly X509Certificate[]
}

export interface KeyEntry {
  /** Decrypts the key. Returns undefined if the password is wrong. */
  unlock(password: string): KeyObject | undefined
  /** The certificates of this private key's chain, in any order, possibly along with unrelated ones. */
  readonly certificates: readonly X509Certificate[]
  /** Whether the certificate list also includes those of other private keys in the keystore. */
  readonly sharesCertificates: boolean
}

/**
 * The error for an unusable keystore or truststore. Its message is printed after the store's name: "… contains no
 * private key".
 */
export class StoreError extends Error {
  /**
   * Which part of the keystore or truststore configuration is wrong. It determines which property the error message
   * names.
   */
  readonly part: 'store' | 'certificates' | 'password' | 'keyPassword' | 'type'

  constructor(part: StoreError['part'], message: string) {
    super(message)
    this.part = part
  }
}

export function wrongPassword(password: string | undefined): StoreError {
  return new StoreError(
    'password',
    password === undefined
      ? 'is encrypted: set its password'
      : 'cannot be opened with this password (or the file is corrupt)',
  )
}

export function pkcs8Key(key: Buffer): KeyObject {
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' })
}

export function utf16BigEndian(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16()
}
