import type { NodeConfig } from '@samsa/config'
import type { DelegationTokenRecord } from '@samsa/protocol'
import { tokenHmac } from '@samsa/security'
import type { MetadataImage } from '../image/image.ts'

/** The node's configured secret key and lifetimes for delegation tokens. */
export class TokenIssuer {
  /** A token's maximum lifetime, including renewals (`delegation.token.max.lifetime.ms`). */
  readonly lifetimeMsMax: bigint
  /** How long a token is valid before it must be renewed (`delegation.token.expiry.time.ms`). */
  readonly renewalMsMax: bigint
  readonly #secretKey: string
  /** Caches token fingerprints, which saves two HMACs per token on every search. */
  readonly #fingerprints = new WeakMap<DelegationTokenRecord, string>()

  private constructor(secretKey: string, config: Pick<NodeConfig, 'number'>) {
    this.lifetimeMsMax = BigInt(config.number('delegation.token.max.lifetime.ms'))
    this.renewalMsMax = BigInt(config.number('delegation.token.expiry.time.ms'))
    this.#secretKey = secretKey
  }

  /**
   * Creates the delegation token issuer from the node's config; undefined if `delegation.token.secret.key` is not
   * set.
   */
  static of(config: Pick<NodeConfig, 'number' | 'text'>): TokenIssuer | undefined {
    const secretKey = config.text('delegation.token.secret.key')
    return secretKey === '' ? undefined : new TokenIssuer(secretKey, config)
  }

  hmacOf(tokenId: string): Uint8Array {
    return tokenHmac(this.#secretKey, tokenId)
  }

  find({ delegationTokens }: MetadataImage, hmac: Uint8Array): DelegationTokenRecord | undefined {
    if (hmac.length !== HMAC_BYTES) return undefined
    const wanted = this.#fingerprint(hmac)
    return delegationTokens.values().find((token) => {
      if (!this.#fingerprints.has(token)) {
        this.#fingerprints.set(token, this.#fingerprint(this.hmacOf(token.tokenId)))
      }
      return this.#fingerprints.get(token) === wanted
    })
  }

  /** Secrets are compared by keyed hash, so the comparison time reveals nothing about them. */
  #fingerprint(hmac: Uint8Array): string {
    return base64(tokenHmac(this.#secretKey, base64(hmac)))
  }
}

const HMAC_BYTES = 64

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64')
