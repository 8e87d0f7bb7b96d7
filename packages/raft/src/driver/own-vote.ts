import {
  isEmptyLog,
  isReplica,
  latestVoters,
  type RaftState,
  type ReplicaKey,
} from '../core/index.ts'
import { RaftVotersError } from '../errors.ts'

/**
 * Throws `RaftVotersError` if the quorum's only voter is this node with a different directory id, because no leader
 * could ever be elected.
 */
export function checkOnlyVote({ log, newLog, voters: history }: RaftState, self: ReplicaKey): void {
  // Skip the check while a replica on a replacement disk is catching up. Its partial log may end at a point where
  // its old disk was the only voter.
  if (newLog !== null && !isEmptyLog(log)) return
  const { voters } = latestVoters(history)
  const [voter] = voters
  if (voters.length !== 1 || voter?.id !== self.id || isReplica(voter, self)) return
  const named = ({ directoryId, id }: ReplicaKey): string => `${id} (directory.id=${directoryId})`
  const remedy = `If the metadata log was moved or its meta.properties was recreated, set directory.id=${voter.directoryId} in that file`
  throw new RaftVotersError(named(self), voters.map(named), remedy)
}
