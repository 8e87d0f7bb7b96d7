import type { Clock, Random } from '@samsa/base'

/** What the mechanisms need of the world. */
export interface SaslEnvironment {
  readonly clock: Clock
  readonly random: Random
}
