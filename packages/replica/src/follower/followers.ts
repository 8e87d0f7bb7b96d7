import type { LeaderEpoch, NodeId, Offset, Uuid } from '@samsa/base'
import type { TopicConfig } from '@samsa/config'
import type { PartitionLog } from '@samsa/log'

/** A follower replica on this node, with the fields that replication needs. */
export interface FollowedPartition {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly hosted: { readonly config: Pick<TopicConfig, 'followerThrottled'> }
  readonly leaderEpoch: LeaderEpoch
  readonly log: PartitionLog
  readonly highWatermark: Offset
  /** Applies the leader's high watermark and log start offset, after the fetched records are in the log. */
  followed(highWatermark: Offset, logStartOffset: Offset): void
}

/** Fetches records from partition leaders for this node's follower replicas. */
export interface Followers {
  /** Makes the partition follow `leader` in its current leader epoch, replacing any previous leader. */
  follow(partition: FollowedPartition, leader: NodeId): void
  /**
   * Stops replicating the partition. The callback runs, possibly synchronously, once the fetcher's last operation
   * on the log has ended. Only then may this replica become leader, be deleted or be moved.
   */
  unfollow(partition: FollowedPartition, done: () => void): void
  /**
   * Reports that the follower's log start offset has advanced. The partition leader needs it to avoid redirecting
   * consumers to this replica for deleted records.
   */
  noteLogStart(partition: FollowedPartition): void
}
