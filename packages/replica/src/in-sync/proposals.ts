import type { LeaderEpoch, NodeId, Offset } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import { type Brokers, isCaughtUp, isEligible } from '../partition/role/follower-progress.ts'
import { followerIn, type InSyncProposal, type Leading } from '../partition/role/role.ts'

/**
 * A follower joins once it has all that is committed, and all that the leader had when its epoch began: some
 * of that may be committed without the leader knowing it yet. One change at a time.
 */
export function expansionOf(
  role: Leading,
  id: NodeId,
  highWatermark: Offset,
  brokers: Brokers,
): InSyncProposal | undefined {
  if (role.proposal !== undefined || role.inSync.includes(id)) return undefined
  const follower = followerIn(role, id)
  if (follower === undefined) return undefined
  const { logEndOffset } = follower
  if (logEndOffset < highWatermark || logEndOffset < role.epochStartOffset) return undefined
  if (!isEligible(follower, brokers)) return undefined
  // By id, as Apache Kafka's leaders name them: tools print them as they stand.
  return {
    inSync: [...role.inSync, id].sort((one, other) => one - other),
    followers: role.followers,
  }
}

/** Who has not caught up since `sinceMs` leaves. */
export function shrinkOf(
  role: Leading,
  logEndOffset: Offset,
  sinceMs: number,
): InSyncProposal | undefined {
  if (role.proposal !== undefined) return undefined
  const inSync = role.inSync.filter((id) => {
    const follower = followerIn(role, id)
    return follower === undefined || isCaughtUp(follower, logEndOffset, sinceMs)
  })
  return inSync.length === role.inSync.length ? undefined : { inSync, followers: role.followers }
}

/** What the controller says to a proposal; all but the code is of the partition as it is then. */
export interface ProposalAnswer {
  readonly errorCode: number
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: number
  readonly inSync: readonly NodeId[]
}

/**
 * | answer                                        | what becomes of the proposal                       |
 * | --------------------------------------------- | -------------------------------------------------- |
 * | committed                                     | it is what is in sync                              |
 * | refused, and the leader is up to date         | dropped                                            |
 * | the leader is out of date, or led until now   | kept, as it may have been committed; metadata ends it |
 * | anything else                                 | asked for again                                    |
 */
export type ProposalOutcome = 'committed' | 'dropped' | 'kept' | 'again'

/** The controller has not done it, and never will: it has looked at the latest state of the partition. */
const refusals: ReadonlySet<number> = new Set([
  ErrorCode.INELIGIBLE_REPLICA,
  ErrorCode.OPERATION_NOT_ATTEMPTED,
])

const outOfDate: ReadonlySet<number> = new Set([
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.INVALID_UPDATE_VERSION,
  ErrorCode.NEW_LEADER_ELECTED,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
])

export function outcomeOf(role: Leading, answer: ProposalAnswer): ProposalOutcome {
  const { errorCode, leaderEpoch, partitionEpoch } = answer
  if (errorCode === ErrorCode.NONE) {
    const isCurrent = leaderEpoch === role.epoch && partitionEpoch >= role.partitionEpoch
    return isCurrent ? 'committed' : 'kept'
  }
  if (refusals.has(errorCode)) return 'dropped'
  return outOfDate.has(errorCode) ? 'kept' : 'again'
}

/** The leader's role after that. */
export function settled(role: Leading, answer: ProposalAnswer, outcome: ProposalOutcome): Leading {
  if (outcome === 'dropped') return { ...role, proposal: undefined }
  if (outcome !== 'committed') return role
  const { inSync, partitionEpoch } = answer
  return { ...role, inSync, partitionEpoch, proposal: undefined }
}
