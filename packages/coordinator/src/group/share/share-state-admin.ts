import type { Completion, Uuid } from '@samsa/base'
import type { UnknownTaggedField } from '@samsa/protocol'

export interface SharePartitionId {
  readonly groupId: string
  readonly topicId: Uuid
  readonly partition: number
}

export interface ShareStateResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}

export interface ShareStateSummary extends ShareStateResult {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  readonly deliveryCompleteCount: number
  /** Samsa's details, if they were requested: the counts of accepted and unfinished records, or that there is no state. */
  readonly unknownTaggedFields?: UnknownTaggedField[] | null
}

/**
 * The sender of a call that no epoch fences. Once it is closed, the call is not sent again, because it could undo the
 * work of the sender's successor.
 */
export interface StateCaller {
  readonly isClosed: boolean
}

/**
 * The requests that the group coordinator sends to share coordinators. A call is retried for a limited time while the
 * share coordinator moves or loads. It always resolves, and never synchronously.
 */
export interface ShareStateAdmin {
  /** A start offset of −1 leaves the choice to the partition leader, which applies `share.auto.offset.reset`. */
  initializeState(
    id: SharePartitionId,
    stateEpoch: number,
    startOffset: number,
    caller: StateCaller,
  ): Completion<ShareStateResult>
  deleteState(id: SharePartitionId, caller: StateCaller): Completion<ShareStateResult>
  readSummary(id: SharePartitionId, hasDetails?: boolean): Completion<ShareStateSummary>
}
