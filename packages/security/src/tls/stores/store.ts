import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto'

/** What a keystore or truststore holds, whatever its format. */
export interface Store {
  readonly keys: readonly KeyEntry[]
  /** What it trusts as a truststore. */
  readonly trusted: readonly X509Certificate[]
}

export interface KeyEntry {
  /** Undefined where the password is wrong. */
  unlock(password: string): KeyObject | undefined
  /** The key's chain is among them, in any order. */
  readonly certificates: readonly X509Certificate[]
  /** Whether other entries' certificates are among them too. */
  readonly sharesCertificates: boolean
}

/** Why a store cannot be used. The message goes on from the store's name: "… holds no private key". */
export class StoreError extends Error {
  /** Decides which property the error names. */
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
      ? 'is encrypted: give its password'
      : 'does not open with this password (or the file is damaged)',
  )
}

export function pkcs8Key(key: Buffer): KeyObject {
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' })
}

export function utf16BigEndian(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16()
}
