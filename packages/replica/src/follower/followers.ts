import type { LeaderEpoch, NodeId, Offset, Uuid } from '@samsa/base'
import type { TopicConfig } from '@samsa/config'
import type { PartitionLog } from '@samsa/log'

/** A replica on this node that another node leads, as far as replication has to know it. */
export interface FollowedPartition {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly hosted: { readonly config: Pick<TopicConfig, 'followerThrottled'> }
  readonly leaderEpoch: LeaderEpoch
  readonly log: PartitionLog
  readonly highWatermark: Offset
  /** What the leader has told beside records; those are in the log by now. */
  followed(highWatermark: Offset, logStartOffset: Offset): void
}

/** Replicates partitions from their leaders. */
export interface Followers {
  /** It follows `leader` in its present epoch from now on, whomever it has followed before. */
  follow(partition: FollowedPartition, leader: NodeId): void
  /**
   * It follows nobody. `done` is called once replication has let go of its log, perhaps at once: only then
   * may it be led, deleted or moved.
   */
  unfollow(partition: FollowedPartition, done: () => void): void
  /** Its log begins later now: a leader must not send consumers here for what is gone. */
  noteLogStart(partition: FollowedPartition): void
}
