import type { LeaderEpoch, NodeId, Offset } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import { type Brokers, isCaughtUp, isEligible } from '../partition/role/follower-progress.ts'
import { followerIn, type InSyncProposal, type Leading } from '../partition/role/role.ts'

/**
 * Proposes adding a follower to the ISR. The follower must have reached both the high watermark and the start of
 * the leader's epoch, because records from earlier epochs may be committed without this leader knowing yet. Only
 * one proposal is pending at a time.
 */
export function proposeIsrExpansion(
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
  // Sort by ID, as Apache Kafka's leaders do, because tools print the ISR in its stored order.
  return {
    inSync: [...role.inSync, id].sort((one, other) => one - other),
    followers: role.followers,
  }
}

/** Proposes removing from the ISR the followers that have not caught up since `sinceMs`. */
export function proposeIsrShrink(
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

/**
 * The controller's response to a proposed ISR change: an error code, and the partition's state when the controller
 * responded.
 */
export interface ProposalResult {
  readonly errorCode: number
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: number
  readonly inSync: readonly NodeId[]
}

/**
 * What happens to an ISR proposal after the controller responds:
 *
 * | result | outcome |
 * | --- | --- |
 * | committed | it becomes the ISR |
 * | rejected, and the leader is up to date | dropped |
 * | the leader is out of date, or no longer leader | kept until a metadata update, as it may be committed |
 * | anything else | sent again |
 */
export type ProposalOutcome = 'committed' | 'dropped' | 'kept' | 'again'

/**
 * Errors that mean a proposed ISR change was not applied and never will be, because the controller checked it
 * against the latest partition state.
 */
const rejections: ReadonlySet<number> = new Set([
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

export function outcomeOf(role: Leading, result: ProposalResult): ProposalOutcome {
  const { errorCode, leaderEpoch, partitionEpoch } = result
  if (errorCode === ErrorCode.NONE) {
    const isCurrent = leaderEpoch === role.epoch && partitionEpoch >= role.partitionEpoch
    return isCurrent ? 'committed' : 'kept'
  }
  if (rejections.has(errorCode)) return 'dropped'
  return outOfDate.has(errorCode) ? 'kept' : 'again'
}

/** Returns the partition leader's state after applying the outcome of an ISR change that it proposed. */
export function applyProposalOutcome(
  role: Leading,
  result: ProposalResult,
  outcome: ProposalOutcome,
): Leading {
  if (outcome === 'dropped') return { ...role, proposal: undefined }
  if (outcome !== 'committed') return role
  const { inSync, partitionEpoch } = result
  return { ...role, inSync, partitionEpoch, proposal: undefined }
}
