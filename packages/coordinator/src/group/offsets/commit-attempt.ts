import type { Uuid } from '@samsa/base'

export interface CommitTopic {
  readonly name: string
  readonly topicId: Uuid
  readonly partitions: readonly { readonly partitionIndex: number }[]
}

/** The fields of an OffsetCommit or TxnOffsetCommit that decide whether its sender may commit. */
export interface CommitAttempt {
  readonly memberId: string
  readonly groupInstanceId: string | null
  /** The generation, in a classic group. */
  readonly memberEpoch: number
  /** The OffsetCommit version, or 'transactional' for TxnOffsetCommit. */
  readonly version: number | 'transactional'
  readonly topics: readonly CommitTopic[]
}
