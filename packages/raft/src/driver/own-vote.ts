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
  // Skip this check while the replica is catching up on a replacement disk. Its partial log may end at a point in
  // history where the quorum's only voter was this node with its old directory ID.
  if (newLog !== null && !isEmptyLog(log)) return
  const { voters } = latestVoters(history)
  const [voter] = voters
  if (voters.length !== 1 || voter?.id !== self.id || isReplica(voter, self)) return
  const named = ({ directoryId, id }: ReplicaKey): string => `${id} (directory.id=${directoryId})`
  const remedy = `If the metadata log was moved or its meta.properties was recreated, set directory.id=${voter.directoryId} in that file`
  throw new RaftVotersError(named(self), voters.map(named), remedy)
}
