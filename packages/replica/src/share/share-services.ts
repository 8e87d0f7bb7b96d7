/** What share partitions need from the rest of the node: the share coordinator and the dead-letter queues. */
import type { Completion, LeaderEpoch, Uuid } from '@samsa/base'
import type { ShareCounts, ShareLogEpochs } from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'

export interface SharePartitionKey {
  readonly groupId: string
  readonly topicId: Uuid
  readonly partition: number
}

/** Consecutive offsets with one delivery state, as the share coordinator stores them. */
export interface StateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryState: number
  readonly deliveryCount: number
}

export interface ShareResult {
  readonly errorCode: number
  readonly errorMessage: string | null
}

export interface StoredShareState extends ShareResult, ShareLogEpochs, ShareCounts {
  readonly stateEpoch: number
  /** The first offset whose delivery is not complete; −1 until a partition leader has applied the reset policy. */
  readonly startOffset: number
  readonly stateBatches: readonly StateBatch[]
}

export interface ShareSummary extends ShareResult {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  /** −1 if the share coordinator does not know it. */
  readonly deliveryCompleteCount: number
}

/** The counts are totals, and absent if they have not changed. A write may be repeated, so it cannot hold increments. */
export interface ShareStateWrite extends ShareLogEpochs, ShareCounts {
  readonly stateEpoch: number
  readonly leaderEpoch: LeaderEpoch
  readonly startOffset: number
  readonly deliveryCompleteCount: number
  /** The ranges that have changed, in offset order and without overlaps. */
  readonly stateBatches: readonly StateBatch[]
}

/**
 * Reads and writes the state of share partitions at their share coordinators. A call is retried for a limited time
 * while the coordinator moves or loads. It always resolves, and never synchronously. A write that fails may still have
 * been stored.
 */
export interface ShareStateStore {
  /** Reading also raises the stored leader epoch, which fences the writes of earlier partition leaders. */
  readState(key: SharePartitionKey, leaderEpoch: LeaderEpoch): Completion<StoredShareState>
  writeState(key: SharePartitionKey, write: ShareStateWrite): Completion<ShareResult>
  readSummary(key: SharePartitionKey): Completion<ShareSummary>
  /** Replaces the state by a start offset, which may be lower than the stored one. Retries end when the caller closes. */
  initializeState(
    key: SharePartitionKey,
    stateEpoch: number,
    startOffset: number,
    caller: { readonly isClosed: boolean },
  ): Completion<ShareResult>
}

/** Consecutive records that a share group has given up on. */
export interface DeadLetters {
  readonly groupId: string
  readonly source: LocalPartition
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
  readonly cause: 'rejected' | 'delivery-limit'
}

/** The dead-letter topics of share groups (KIP-1191). */
export interface DeadLetterQueues {
  /** Whether `share.version` is at least 2 and the group names a dead-letter topic. */
  isEnabled(groupId: string): boolean
  /**
   * Makes one attempt to write dead letters with `acks=all`. Resolves with undefined once all are committed, or else
   * with the reason and what an administrator can do about it. Never rejects. A retry that passes the same object
   * skips the dead letters that are already written.
   */
  write(letters: DeadLetters): Promise<string | undefined>
}
