import type { QuorumDescription, QuorumReplica } from '@samsa/client'
import { leaderTimeMs } from './leader-time.ts'

/**
 * The voter or observer with that id that has fetched between two descriptions. The leader lists a node's former
 * directory for minutes, and right after a disk was replaced that one is the last it has heard of.
 */
export function fetchedSince(
  before: QuorumDescription,
  now: QuorumDescription,
  replicaId: number,
): QuorumReplica | undefined {
  // Another leader has another clock, and has heard all that it knows since.
  const sinceMs = before.leaderEpoch === now.leaderEpoch ? leaderTimeMs(before) : 0
  return [...now.voters, ...now.observers].find(
    (it) => it.replicaId === replicaId && it.lastFetchTimestamp > sinceMs,
  )
}
