import type { QuorumDescription } from '@samsa/client'

/** When the description was made, by the leader's clock, which is in what it says of itself. */
export function leaderTimeMs({ voters }: QuorumDescription): number {
  return Math.max(...voters.map(({ lastFetchTimestamp }) => lastFetchTimestamp))
}
