import type { Uuid } from '../ids.ts'

/**
 * A node's source of randomness. The real implementation is cryptographically strong; the simulated one is
 * deterministic for a seed.
 */
export interface Random {
  /** Returns `count` random bytes. */
  bytes(count: number): Uint8Array
  /** Returns a uniform integer in `0 … below − 1`; `below` is 1 … 2^32. */
  integer(below: number): number
  /** Returns a uniform number in [0, 1). */
  fraction(): number
  /** A random v4 uuid that Kafka accepts: not reserved, and its text does not begin with `-`. */
  uuid(): Uuid
}
