import type { LogConfig } from '@samsa/log'
import type { ThrottledReplicas } from './throttled-replicas.ts'

/** `compression.type`. */
export type CompressionSetting = 'producer' | 'uncompressed' | 'gzip' | 'snappy' | 'lz4' | 'zstd'

/** What elections of a topic's partitions go by. */
export interface ElectionConfig {
  readonly minInsyncReplicas: number
  readonly uncleanLeaderElectionEnabled: boolean
}

/** What holds for a topic, its own settings and those it inherits; read once, immutable. */
export interface TopicConfig extends ElectionConfig {
  readonly log: LogConfig
  /** `max.message.bytes`: largest batch as it arrives. */
  readonly maxMessageBytes: number
  readonly compressionType: CompressionSetting
  /** Effort for that codec; null where it has none or where the codec decides. */
  readonly compressionLevel: number | null
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  /** `message.timestamp.before.max.ms`; 2^53−1 is no limit. */
  readonly timestampBeforeMaxMs: number
  /** `message.timestamp.after.max.ms`; 2^53−1 is no limit. */
  readonly timestampAfterMaxMs: number
  readonly isCompacted: boolean
  /** `leader.replication.throttled.replicas`; null for none. */
  readonly leaderThrottled: ThrottledReplicas | null
  /** `follower.replication.throttled.replicas`; null for none. */
  readonly followerThrottled: ThrottledReplicas | null
}

/** The configs of all topics. The same object comes back until something about it changes. */
export interface TopicConfigs {
  /** Topics that set nothing themselves share one object. */
  of(topic: string): TopicConfig
  /**
   * Calls `listener` after a topic's config has changed, or those of all topics (`topic` null, when
   * broker values changed that they inherit). The returned function ends that.
   */
  subscribe(listener: (topic: string | null) => void): () => void
}
