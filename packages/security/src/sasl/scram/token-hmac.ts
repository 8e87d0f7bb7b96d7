import { createHmac } from 'node:crypto'

/**
 * Derives a delegation token's secret (KIP-48), whose base64 form is its SCRAM password. It is never stored: each
 * node computes it from `delegation.token.secret.key`.
 */
export function tokenHmac(secretKey: string, tokenId: string): Uint8Array {
  return createHmac('sha512', secretKey).update(tokenId).digest()
}
