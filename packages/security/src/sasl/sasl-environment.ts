import type { Clock, FetchHttps, Random } from '@samsa/base'

/** What the mechanisms need of the world. */
export interface SaslEnvironment {
  readonly clock: Clock
  readonly random: Random
  /** Ends work in the background, which is the fetching of an OAuth provider's keys. */
  readonly signal?: AbortSignal
  /** For OAUTHBEARER with a provider or a token file. */
  readonly oauth?: {
    readonly fetchHttps: FetchHttps
    readonly readFile: (path: string) => Promise<Uint8Array>
  }
}
