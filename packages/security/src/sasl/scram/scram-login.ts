import { timingSafeEqual } from 'node:crypto'
import type { Random } from '@samsa/base'
import type { SaslClient, SaslLogin } from '../../client-security.ts'
import { SaslLoginError } from '../login-error.ts'
import { escapeName, textOf } from '../sasl-text.ts'
import {
  saltPassword,
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  scramCredential,
  type ScramMechanism,
} from './scram-credential.ts'
import { hmac, newNonce, parseServerFirst, type ServerFirst, xor } from './scram-messages.ts'

export interface ScramLoginUser {
  readonly username: string
  readonly password: string
  /** True if the user name and password are a delegation token's id and HMAC. */
  readonly isToken: boolean
}

/** Size of the salted password cache. A user has one salt, but a delegation token has one per broker. */
const SALTS_MAX = 256
const HEADER = 'n,,'

/** The client side of SCRAM. The salted password is cached across connections. */
export class ScramLogin implements SaslLogin {
  readonly mechanism: string
  readonly username: string
  readonly #scram: ScramMechanism
  readonly #user: ScramLoginUser
  readonly #random: Random
  readonly #salted = new Map<string, Uint8Array>()

  constructor(scram: ScramMechanism, user: ScramLoginUser, random: Random) {
    this.mechanism = scram.name
    this.username = user.username
    this.#scram = scram
    this.#user = user
    this.#random = random
  }

  begin(): SaslClient {
    const exchange = this.#exchange()
    return {
      respond: (challenge) =>
        new Promise((resolve) => resolve(exchange.next(textOf(challenge)).value)),
    }
  }

  /** Runs one SCRAM exchange as a generator: it yields the client's messages and is resumed with the server's. */
  *#exchange(): Generator<Uint8Array, undefined, string> {
    const scram = this.#scram
    const { isToken, username } = this.#user
    const nonce = newNonce(this.#random)
    const bare = `n=${escapeName(username)},r=${nonce}${isToken ? ',tokenauth=true' : ''}`
    const challenge = yield Buffer.from(HEADER + bare)

    const first = readChallenge(challenge, nonce)
    const salted = this.#saltedFor(first)
    const { serverKey, storedKey } = scramCredential(scram, salted, first.salt, first.iterations)
    const withoutProof = `c=${Buffer.from(HEADER).toString('base64')},r=${first.nonce}`
    const signed = `${bare},${challenge},${withoutProof}`
    const proof = xor(hmac(scram, salted, 'Client Key'), hmac(scram, storedKey, signed))
    const final = yield Buffer.from(`${withoutProof},p=${textOf(proof, 'base64')}`)

    const signature = Buffer.from(/^v=([^,]*)/.exec(final)?.[1] ?? '', 'base64')
    const expected = hmac(scram, serverKey, signed)
    if (signature.length !== expected.length || !timingSafeEqual(signature, expected)) {
      throw new SaslLoginError(
        "the broker's SCRAM signature is invalid: it did not prove that it knows the password",
      )
    }
  }

  #saltedFor({ iterations, salt }: ServerFirst): Uint8Array {
    const key = textOf(hmac(this.#scram, salt, String(iterations)), 'base64')
    const known = this.#salted.get(key)
    if (known !== undefined) return known
    const salted = saltPassword(this.#scram, this.#user.password, salt, iterations)
    if (this.#salted.size >= SALTS_MAX) this.#salted.clear()
    this.#salted.set(key, salted)
    return salted
  }
}

function readChallenge(challenge: string, nonce: string): ServerFirst {
  const first = parseServerFirst(challenge)
  if (first?.nonce.startsWith(nonce) !== true) {
    throw new SaslLoginError(
      "the broker's SCRAM challenge is malformed or belongs to another exchange",
    )
  }
  if (first.iterations < SCRAM_ITERATIONS_MIN || first.iterations > SCRAM_ITERATIONS_MAX) {
    const allowed = `${SCRAM_ITERATIONS_MIN} to ${SCRAM_ITERATIONS_MAX}`
    throw new SaslLoginError(
      `the broker requested ${first.iterations} SCRAM iterations, but the allowed range is ${allowed}`,
    )
  }
  return first
}
