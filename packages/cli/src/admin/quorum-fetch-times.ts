import type { QuorumDescription, QuorumReplica } from '@samsa/client'

/** The leader's clock at the time of the description. The leader reports it as its own last fetch time. */
export function leaderTimeMs({ voters }: QuorumDescription): number {
  return Math.max(...voters.map(({ lastFetchTimestamp }) => lastFetchTimestamp))
}

/**
 * Finds the voter or observer with this ID that has fetched between two quorum descriptions. The leader keeps
 * listing a node's previous directory for minutes, and right after a disk replacement that entry has the latest
 * fetch.
 */
export function findReplicaFetchedSince(
  before: QuorumDescription,
  now: QuorumDescription,
  replicaId: number,
): QuorumReplica | undefined {
  // A new leader has a different clock, and all the fetches it reports came after the first description.
  const sinceMs = before.leaderEpoch === now.leaderEpoch ? leaderTimeMs(before) : 0
  return [...now.voters, ...now.observers].find(
    (it) => it.replicaId === replicaId && it.lastFetchTimestamp > sinceMs,
  )
}
