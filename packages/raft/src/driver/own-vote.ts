import {
  isEmptyLog,
  isReplica,
  latestVoters,
  type RaftState,
  type ReplicaKey,
} from '../core/index.ts'
import { RaftVotersError } from '../errors.ts'

/**
 * Throws `RaftVotersError` where the only vote of the quorum is that of `self` with another directory:
 * nobody would ever lead it.
 */
export function checkOnlyVote({ log, newLog, voters: history }: RaftState, self: ReplicaKey): void {
  // A new disk that stopped while it caught up may have got no further than to when its forerunner voted alone.
  if (newLog !== null && !isEmptyLog(log)) return
  const { voters } = latestVoters(history)
  const [voter] = voters
  if (voters.length !== 1 || voter?.id !== self.id || isReplica(voter, self)) return
  const named = ({ directoryId, id }: ReplicaKey): string => `${id} (directory.id=${directoryId})`
  const remedy = `If the metadata log was moved or its meta.properties written anew, write directory.id=${voter.directoryId} there`
  throw new RaftVotersError(named(self), voters.map(named), remedy)
}
