import type { Clock, Logger } from '@samsa/base'
import type { createLocalJWKSet, JWK } from 'jose'
import type { AskProvider } from './provider.ts'

export interface ProviderKeysOptions {
  readonly ask: AskProvider
  readonly clock: Clock
  readonly logger: Pick<Logger, 'log'>
  /** Older keys are fetched again. */
  readonly ageMsMax: number
  /** Between two fetches, however many tokens name unknown keys. */
  readonly pauseMs: number
}

/** The public keys of an OAuth provider (JWKS), fetched when a login needs them and kept while it is down. */
export class ProviderKeys {
  readonly #options: ProviderKeysOptions
  #keys: ReturnType<typeof createLocalJWKSet> | undefined
  #fetching: Promise<void> | undefined
  /** When the last good fetch ended, and the last of all; monotonic. */
  #fetchedMs: number
  #triedMs: number

  constructor(options: ProviderKeysOptions) {
    this.#options = options
    this.#keys = undefined
    this.#fetching = undefined
    this.#fetchedMs = -Infinity
    this.#triedMs = -Infinity
  }

  /** Whether one of the keys has signed the token. */
  async haveSigned(token: string): Promise<boolean> {
    const { ageMsMax, clock } = this.#options
    if (clock.monotonicMs() - this.#fetchedMs >= ageMsMax) {
      const refreshed = this.#refresh()
      // Logins do not wait again for a provider that has failed.
      if (this.#triedMs === this.#fetchedMs) await refreshed
    }
    const tried = this.#keys
    if (await this.#verifies(token)) return true
    await this.#refresh()
    return this.#keys !== tried && this.#verifies(token)
  }

  /** A key set gives no key for `none`, nor for algorithms with a shared secret. */
  async #verifies(token: string): Promise<boolean> {
    const keys = this.#keys
    if (keys === undefined) return false
    const { compactVerify } = await import('jose/jws/compact/verify')
    return compactVerify(token, keys).then(
      () => true,
      () => false,
    )
  }

  async #refresh(): Promise<void> {
    const { clock, pauseMs } = this.#options
    if (clock.monotonicMs() - this.#triedMs < pauseMs) return
    this.#fetching ??= this.#fetch().finally(() => (this.#fetching = undefined))
    await this.#fetching
  }

  async #fetch(): Promise<void> {
    const { ask, clock, logger } = this.#options
    try {
      const { createLocalJWKSet } = await import('jose/jwks/local')
      const response = await ask({ headers: { accept: 'application/json' } })
      this.#keys = createLocalJWKSet({ keys: response.get('keys') as JWK[] })
      this.#fetchedMs = clock.monotonicMs()
      this.#triedMs = this.#fetchedMs
    } catch (error) {
      this.#triedMs = clock.monotonicMs()
      logger.log('warn', 'the keys of the OAuth provider cannot be fetched', {
        reason: (error as Error).message,
      })
    }
  }
}
