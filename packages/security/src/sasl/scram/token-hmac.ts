import { createHmac } from 'node:crypto'

/**
 * The secret of a delegation token (KIP-48), whose base64 is its SCRAM password. No record holds it: each node
 * derives it from `delegation.token.secret.key`.
 */
export function tokenHmac(secretKey: string, tokenId: string): Uint8Array {
  return createHmac('sha512', secretKey).update(tokenId).digest()
}
