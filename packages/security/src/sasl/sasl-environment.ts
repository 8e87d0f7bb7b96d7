import type { Clock, FetchHttps, Random } from '@samsa/base'

/** The external dependencies of the SASL mechanisms. */
export interface SaslEnvironment {
  readonly clock: Clock
  readonly random: Random
  /** Stops background fetching of an OAuth provider's keys. */
  readonly signal?: AbortSignal
  /** HTTPS and file access, needed for OAUTHBEARER with an OAuth provider or a token file. */
  readonly oauth?: {
    readonly fetchHttps: FetchHttps
    readonly readFile: (path: string) => Promise<Uint8Array>
  }
}
