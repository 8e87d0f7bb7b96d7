import type { QuorumDescription } from '@samsa/client'

/** The leader's clock at the time of the description. The leader reports it as its own last fetch time. */
export function leaderTimeMs({ voters }: QuorumDescription): number {
  return Math.max(...voters.map(({ lastFetchTimestamp }) => lastFetchTimestamp))
}
