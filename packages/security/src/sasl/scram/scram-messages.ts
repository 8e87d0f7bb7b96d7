// SCRAM messages (RFC 5802, section 7). As in Kafka, channel binding and mandatory extensions are not supported.
import { createHmac, createSecretKey } from 'node:crypto'
import type { Random } from '@samsa/base'
import { textOf, unescapeName } from '../sasl-text.ts'
import type { ScramMechanism } from './scram-credential.ts'

export interface ClientFirst {
  readonly header: string
  /** The client's first SCRAM message without its GS2 header (`client-first-message-bare`). */
  readonly bare: string
  readonly name: string
  readonly nonce: string
  /** True if `name` is the id of a delegation token (KIP-48). */
  readonly isToken: boolean
}

export interface ClientFinal {
  readonly withoutProof: string
  readonly header: string
  readonly nonce: string
  readonly proof: Uint8Array
}

export interface ServerFirst {
  readonly nonce: string
  readonly salt: Uint8Array
  readonly iterations: number
}

const NONCE_BYTES = 18
/**
 * Limits the size of the client's first SCRAM message, which the server stores and echoes before the client has
 * authenticated.
 */
const CLIENT_FIRST_LENGTH_MAX = 8192
const EXTENSIONS = '(?:,[A-Za-z]+=[^,]+){0,32}'
const NONCE = '[!-+\\--~]+'
const BASE64 = '[A-Za-z0-9+/]+={0,2}'
const clientFirst = new RegExp(`^(n,(?:a=([^,]+))?,)(n=([^,]+),r=(${NONCE})(${EXTENSIONS}))$`)
const clientFinal = new RegExp(`^(c=(${BASE64}),r=(${NONCE})${EXTENSIONS}),p=(${BASE64})$`)
const serverFirst = new RegExp(`^r=(${NONCE}),s=(${BASE64}),i=(\\d+)${EXTENSIONS}$`)

/**
 * Parses a client's first SCRAM message. Returns undefined if it is malformed, or if the client tries to act as
 * another user.
 */
export function parseClientFirst(text: string): ClientFirst | undefined {
  if (text.length > CLIENT_FIRST_LENGTH_MAX) return undefined
  const match = clientFirst.exec(text)
  if (match === null) return undefined
  const [, header = '', actsAs, bare = '', escaped = '', nonce = '', extensions = ''] = match
  const name = unescapeName(escaped)
  if (name === undefined || (actsAs ?? escaped) !== escaped) return undefined
  return { header, bare, name, nonce, isToken: /,tokenauth=true(,|$)/i.test(extensions) }
}

export function parseClientFinal(text: string): ClientFinal | undefined {
  const match = clientFinal.exec(text)
  if (match === null) return undefined
  const [, withoutProof = '', binding = '', nonce = '', proof = ''] = match
  const header = Buffer.from(binding, 'base64').toString()
  return { withoutProof, header, nonce, proof: Buffer.from(proof, 'base64') }
}

export function parseServerFirst(text: string): ServerFirst | undefined {
  const match = serverFirst.exec(text)
  if (match === null) return undefined
  const [, nonce = '', salt = '', iterations] = match
  return { nonce, salt: Buffer.from(salt, 'base64'), iterations: Number(iterations) }
}

export function newNonce(random: Random): string {
  return textOf(random.bytes(NONCE_BYTES), 'hex')
}

export function hmac({ hash }: ScramMechanism, key: Uint8Array, text: string): Uint8Array {
  // Pass a key object. With raw bytes, Node.js 24 is three times slower, because it detects the key type through
  // exceptions.
  return createHmac(hash, createSecretKey(key)).update(text).digest()
}

export function xor(one: Uint8Array, other: Uint8Array): Uint8Array {
  return one.map((byte, index) => byte ^ other[index]!)
}
