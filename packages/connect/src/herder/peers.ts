import { Buffer } from 'node:buffer'
import { createHmac, timingSafeEqual } from 'node:crypto'
import type { SessionKey } from '../storage/config-state.ts'

export interface PeerCall {
  readonly method: string
  /** The percent-encoded path and query of a REST request to another worker. */
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
}

/** Sends a request to the worker that advertises `url`. */
export type SendToPeer = (
  url: string,
  call: PeerCall,
) => Promise<{ readonly status: number; readonly body: string }>

export const SIGNATURE_HEADER = 'x-connect-authorization'
export const ALGORITHM_HEADER = 'x-connect-request-signature-algorithm'

/** Signs an internal REST request with the session key. `algorithm` is Java's name, such as `HmacSHA256`. */
export function sign({ key }: SessionKey, algorithm: string, body: string): string {
  return createHmac(algorithm.slice('Hmac'.length), Buffer.from(key, 'base64'))
    .update(body)
    .digest('base64')
}

export function isSigned(
  key: SessionKey,
  algorithm: string,
  body: string,
  signature: string,
): boolean {
  const [expected, given] = [Buffer.from(sign(key, algorithm, body)), Buffer.from(signature)]
  return expected.length === given.length && timingSafeEqual(expected, given)
}
