import type { Random } from '@samsa/base'
import { saltPassword, SCRAM_ITERATIONS_MIN, type ScramMechanism } from './scram-credential.ts'

/** A user's SCRAM credential in the form that is sent to a cluster. */
export interface ScramUser {
  readonly name: string
  readonly mechanism: ScramMechanism
  readonly salt: Uint8Array
  readonly iterations: number
  readonly saltedPassword: Uint8Array
}

export interface NewScramUser {
  readonly name: string
  readonly mechanism: ScramMechanism
  readonly password: string
  readonly iterations?: number | undefined
  readonly salt?: Uint8Array | undefined
}

export function scramUser(user: NewScramUser, random: Pick<Random, 'bytes'>): ScramUser {
  const { iterations = SCRAM_ITERATIONS_MIN, mechanism, name, password } = user
  const salt = user.salt ?? saltOf(random.bytes(SALT_SOURCE_BYTES))
  const saltedPassword = saltPassword(mechanism, password, salt, iterations)
  return { name, mechanism, salt, iterations, saltedPassword }
}

const SALT_SOURCE_BYTES = 17

/**
 * Formats a SCRAM salt as Java's client does (130 bits in base 36), so that it does not reveal which client made it.
 */
export function saltOf(source: Uint8Array): Uint8Array {
  const number = BigInt(`0x${Buffer.from(source).toString('hex')}`)
  return Buffer.from(BigInt.asUintN(130, number).toString(36))
}
