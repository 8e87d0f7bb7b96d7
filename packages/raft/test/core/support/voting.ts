import { ZERO_UUID } from '@samsa/base'
import type { ReplicaKey, VoterSet } from '../../../src/core/index.ts'

/** An independent implementation of the voter rules, so that the invariants do not depend on the code under test. */

/** Whether a voter entry refers to the given replica. An entry without a directory id matches by node id alone. */
export function isMeant(voter: ReplicaKey, { directoryId, id }: ReplicaKey): boolean {
  return voter.id === id && (voter.directoryId === ZERO_UUID || voter.directoryId === directoryId)
}

export function hasVote(voters: VoterSet, replica: ReplicaKey): boolean {
  return voters.some((voter) => isMeant(voter, replica))
}

/** Whether `count` is more than half of the voters. */
export function isMajority(count: number, voters: VoterSet): boolean {
  return 2 * count > voters.length
}
