import type { QuorumDescription, QuorumReplica } from '@samsa/client'

/** The KRaft leader's clock when it described the quorum. The leader reports that time as its own last fetch time. */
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
  // If the KRaft leader has changed, any fetch counts: the new leader has a different clock, and only reports
  // fetches made after the first description.
  const sinceMs = before.leaderEpoch === now.leaderEpoch ? leaderTimeMs(before) : 0
  return [...now.voters, ...now.observers].find(
    (it) => it.replicaId === replicaId && it.lastFetchTimestamp > sinceMs,
  )
}
