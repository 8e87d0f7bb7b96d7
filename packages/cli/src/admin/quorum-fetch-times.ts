import type { QuorumDescription, QuorumReplica } from '@samsa/client'
import { leaderTimeMs } from '@samsa/client/health'

/**
 * Finds the KRaft voter or observer with this ID that has fetched between two DescribeQuorum responses. One
 * response is not enough after a disk replacement: the KRaft leader lists the node under its old directory ID too
 * for minutes, and at first that entry has the more recent fetch time.
 */
export function findReplicaFetchedSince(
  before: QuorumDescription,
  now: QuorumDescription,
  replicaId: number,
): QuorumReplica | undefined {
  // If the KRaft leader changed between the two DescribeQuorum responses, accept any fetch time, because every
  // fetch that the new leader knows of came after the first response. The two leaders' clocks are not comparable
  // anyway.
  const sinceMs = before.leaderEpoch === now.leaderEpoch ? leaderTimeMs(before) : 0
  return [...now.voters, ...now.observers].find(
    (it) => it.replicaId === replicaId && it.lastFetchTimestamp > sinceMs,
  )
}
