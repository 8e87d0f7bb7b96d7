import { createHash, createHmac, pbkdf2Sync } from 'node:crypto'

export interface ScramMechanism {
  readonly name: 'SCRAM-SHA-256' | 'SCRAM-SHA-512'
  /** The number that identifies the SCRAM mechanism in metadata records and admin requests. */
  readonly code: number
  readonly hash: 'sha256' | 'sha512'
  readonly hashBytes: number
}

export const scramMechanisms: readonly ScramMechanism[] = [
  { name: 'SCRAM-SHA-256', code: 1, hash: 'sha256', hashBytes: 32 },
  { name: 'SCRAM-SHA-512', code: 2, hash: 'sha512', hashBytes: 64 },
]

/** Kafka's iteration limits for both SCRAM mechanisms. */
export const SCRAM_ITERATIONS_MIN = 4096
export const SCRAM_ITERATIONS_MAX = 16_384

/** The values that a server stores for a SCRAM password (RFC 5802, section 3). */
export interface ScramCredential {
  readonly salt: Uint8Array
  readonly iterations: number
  readonly storedKey: Uint8Array
  readonly serverKey: Uint8Array
}

/**
 * Derives SCRAM's salted password, which by design takes milliseconds. Like Kafka, uses the password's UTF-8 bytes
 * without SASLprep.
 */
export function saltPassword(
  { hash, hashBytes }: ScramMechanism,
  password: string,
  salt: Uint8Array,
  iterations: number,
): Uint8Array {
  return pbkdf2Sync(password, salt, iterations, hashBytes, hash)
}

export function scramCredential(
  { hash }: ScramMechanism,
  saltedPassword: Uint8Array,
  salt: Uint8Array,
  iterations: number,
): ScramCredential {
  const keyFor = (use: string): Uint8Array => createHmac(hash, saltedPassword).update(use).digest()
  const storedKey = createHash(hash).update(keyFor('Client Key')).digest()
  return { salt, iterations, storedKey, serverKey: keyFor('Server Key') }
}
