import type { Uuid } from '@samsa/base'
import { initialVoters, latestVoters, type ReplicaKey, type VoterHistory } from '../core/index.ts'

/**
 * Returns the updated voter set for a metadata log that was moved to another log directory of its node; undefined
 * if it was not moved. This is safe only for a single voter. In a larger quorum, a new directory id means a
 * different voter, which may have lost acknowledged records.
 */
export function votersOfMoved(
  history: VoterHistory,
  { directoryId, id }: ReplicaKey,
  formerDirectories: ReadonlySet<Uuid>,
): VoterHistory | undefined {
  const { kraftVersion, voters } = latestVoters(history)
  const [voter] = voters
  if (kraftVersion === 0 || voters.length !== 1 || voter?.id !== id) return undefined
  if (voter.directoryId === directoryId || !formerDirectories.has(voter.directoryId))
    return undefined
  return initialVoters([{ ...voter, directoryId }], kraftVersion)
}
