/** Password-based encryption and MACs: PKCS#5 (RFC 8018) and PKCS#12 (RFC 7292, appendix B). */
import { createDecipheriv, createHmac, hash, type KeyObject, pbkdf2Sync } from 'node:crypto'
import type { Der } from '../../der/read.ts'
import { tags } from '../../der/tags.ts'
import { decryptRc2 } from './rc2.ts'
import { pkcs8Key, StoreError, utf16BigEndian } from './store.ts'

/**
 * Limit on password hashing iterations per keystore or truststore, because they block the thread. Stores written by
 * keytool need 30,000, or 200,000 for its old versions.
 */
const ITERATIONS_MAX = 2_500_000
const SALT_BYTES_MAX = 1024
const PBES2 = '1.2.840.113549.1.5.13'
const PBKDF2 = '1.2.840.113549.1.5.12'

type ByOid<Value> = Readonly<Record<string, Value>>
type Cipher = readonly [name: string, keyBytes: number]

const digests: ByOid<string> = {
  '1.3.14.3.2.26': 'sha1',
  '2.16.840.1.101.3.4.2.4': 'sha224',
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
}
const hmacDigests: ByOid<string> = {
  '1.2.840.113549.2.7': 'sha1',
  '1.2.840.113549.2.8': 'sha224',
  '1.2.840.113549.2.9': 'sha256',
  '1.2.840.113549.2.10': 'sha384',
  '1.2.840.113549.2.11': 'sha512',
}
const pbes1Digests: ByOid<string> = {
  '1.2.840.113549.1.5.3': 'md5',
  '1.2.840.113549.1.5.10': 'sha1',
}
const pbes2Ciphers: ByOid<Cipher> = {
  '2.16.840.1.101.3.4.1.2': ['aes-128-cbc', 16],
  '2.16.840.1.101.3.4.1.22': ['aes-192-cbc', 24],
  '2.16.840.1.101.3.4.1.42': ['aes-256-cbc', 32],
  '1.2.840.113549.3.7': ['des-ede3-cbc', 24],
}
const pkcs12Ciphers: ByOid<Cipher> = {
  '1.2.840.113549.1.12.1.3': ['des-ede3-cbc', 24],
  '1.2.840.113549.1.12.1.4': ['des-ede-cbc', 16],
  '1.2.840.113549.1.12.1.5': ['rc2', 16],
  '1.2.840.113549.1.12.1.6': ['rc2', 5],
}
const purposes = { key: 1, iv: 2, mac: 3 } as const

export interface Derivation {
  readonly password: string
  readonly salt: Buffer
  readonly iterations: number
}

/**
 * Password-based cryptography for one keystore or truststore. Use one instance per store, because it limits the
 * store's total hash iterations.
 */
export class PasswordCrypto {
  #iterations = 0

  /** Decrypts an EncryptedPrivateKeyInfo. Returns undefined if the password is wrong. */
  decryptKey(info: Der, password: string): KeyObject | undefined {
    return this.decrypt(info.child(0), info.child(1).octets(), password, pkcs8Key)
  }

  /**
   * Decrypts data and parses it with the callback. Returns undefined if the password is wrong. Parsing is part of
   * that check, because a wrong password sometimes gives valid padding by chance.
   */
  decrypt<Value>(
    algorithm: Der,
    encrypted: Buffer,
    password: string,
    read: (plain: Buffer) => Value,
  ): Value | undefined {
    const [cipher, key, iv] = this.#cipherOf(algorithm, password)
    try {
      if (cipher === 'rc2') return read(decryptRc2(key, iv, encrypted))
      const decipher = createDecipheriv(cipher, key, iv)
      return read(Buffer.concat([decipher.update(encrypted), decipher.final()]))
    } catch {
      return undefined
    }
  }

  verifyMac(macData: Der, content: Buffer, password: string): boolean {
    const digest = known(digests, macData.child(0).child(0))
    const from = this.#derivation(password, macData.child(1), macData.children()[2])
    return pkcs12Mac(from, digest, content).equals(macData.child(0).child(1).octets())
  }

  #cipherOf(algorithm: Der, password: string): [cipher: string, key: Buffer, iv: Buffer] {
    const id = algorithm.child(0).oid()
    const first = algorithm.child(1).child(0)
    const second = algorithm.child(1).child(1)
    if (id === PBES2) {
      const derive = known({ [PBKDF2]: pbkdf2Sync }, first)
      const [cipher, keyBytes] = known(pbes2Ciphers, second)
      const parameters = first.child(1)
      const { salt, iterations } = this.#derivation(
        password,
        parameters.child(0),
        parameters.child(1),
      )
      const hmac = parameters.children().find(({ tag }) => tag === tags.sequence)
      const digest = hmac === undefined ? 'sha1' : known(hmacDigests, hmac)
      return [
        cipher,
        derive(password, salt, iterations, keyBytes, digest),
        second.child(1).octets(),
      ]
    }
    const from = this.#derivation(password, first, second)
    const digest = pbes1Digests[id]
    if (digest !== undefined) {
      const derived = hashRepeatedly(
        digest,
        Buffer.concat([Buffer.from(password), from.salt]),
        from.iterations,
      )
      // Node.js does not support single DES. Triple DES with the same key three times is equivalent.
      return ['des-ede3-cbc', Buffer.alloc(24, derived.subarray(0, 8)), derived.subarray(8, 16)]
    }
    const [cipher, keyBytes] = known(pkcs12Ciphers, algorithm)
    return [
      cipher,
      pkcs12Derive(from, 'sha1', purposes.key, keyBytes),
      pkcs12Derive(from, 'sha1', purposes.iv, 8),
    ]
  }

  #derivation(password: string, salt: Der, count: Der | undefined): Derivation {
    const iterations = count?.count() ?? 1
    if (iterations < 1 || salt.content.length > SALT_BYTES_MAX)
      throw new RangeError('invalid key derivation parameters')
    this.#iterations += iterations
    if (this.#iterations > ITERATIONS_MAX) {
      throw new StoreError(
        'store',
        `requires more than ${ITERATIONS_MAX} iterations of password hashing: export it again with fewer`,
      )
    }
    return { password, salt: salt.octets(), iterations }
  }
}

function known<Value>(table: ByOid<Value>, algorithm: Der): Value {
  const id = algorithm.child(0).oid()
  const found = table[id]
  if (found !== undefined) return found
  throw new StoreError(
    'store',
    `is protected with an unsupported algorithm (${id}): export it again with the defaults of keytool or openssl`,
  )
}

export function pkcs12Mac(from: Derivation, digest: string, content: Buffer): Buffer {
  const key = pkcs12Derive(from, digest, purposes.mac, hash(digest, '', 'buffer').length)
  return createHmac(digest, key).update(content).digest()
}

function hashRepeatedly(digest: string, input: Buffer, times: number): Buffer {
  let hashed = input
  for (let done = 0; done < times; done++) hashed = hash(digest, hashed, 'buffer')
  return hashed
}

function pkcs12Derive(
  { password, salt, iterations }: Derivation,
  digest: string,
  purpose: number,
  bytes: number,
): Buffer {
  const blockBytes = digest === 'sha384' || digest === 'sha512' ? 128 : 64
  const fillBlocks = (part: Buffer): Buffer =>
    Buffer.alloc(Math.ceil(part.length / blockBytes) * blockBytes, part)
  const input = Buffer.concat(
    [Buffer.of(purpose), salt, utf16BigEndian(`${password}\0`)].map(fillBlocks),
  )
  let derived = Buffer.alloc(0)
  while (derived.length < bytes) {
    const hashed = hashRepeatedly(digest, input, iterations)
    derived = Buffer.concat([derived, hashed])
    // Update the key derivation input (RFC 7292, appendix B.2): add the hash plus 1 to each block except the first,
    // as big-endian integers.
    for (let start = blockBytes; start < input.length; start += blockBytes) {
      for (let at = blockBytes - 1, carry = 1; at >= 0; at--, carry >>= 8) {
        carry += input.readUInt8(start + at) + hashed.readUInt8(at % hashed.length)
        input[start + at] = carry & 0xff
      }
    }
  }
  return derived.subarray(0, bytes)
}
