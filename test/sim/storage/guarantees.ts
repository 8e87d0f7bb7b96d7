import type { Uuid } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'

/** A batch that was passed to a log, with the bytes that the log should store. */
export interface WrittenBatch {
  readonly baseOffset: number
  readonly nextOffset: number
  readonly bytes: Uint8Array
}

/**
 * What a crash test has written to one topic, and which of it must survive a crash. Immutable, so that the state at
 * each crash point can be kept.
 */
export interface TopicGuarantees {
  readonly name: string
  readonly topicId: Uuid
  /** Distinguishes a recreated topic from earlier ones with the same name. */
  readonly generation: number
  /** Every batch passed to the log, including those truncated since. */
  readonly attempted: readonly WrittenBatch[]
  /** The batches that were acknowledged and not truncated, in order. */
  readonly acknowledged: readonly WrittenBatch[]
  /** The batches that were copied to remote storage, in order. */
  readonly remote: readonly WrittenBatch[]
  /** Records below this offset must survive a power loss. */
  readonly durableEnd: number
  /** Target offset of a truncation in progress. */
  readonly truncatingTo: number
  /** The offset below which records are deleted, according to the last acknowledged deletion. */
  readonly deletedTo: number
  /** The highest log start offset that the test has seen. */
  readonly startMax: number
  readonly highWatermark: number
  /**
   * The current leader epoch. The test increments it at each truncation, because in Kafka only a new leader can
   * write different batches at the same offsets.
   */
  readonly leaderEpoch: number
  /** True while the topic is being deleted or its directory renamed as a stray, so it may be missing after a crash. */
  readonly isBeingRemoved: boolean
  readonly isCompacted: boolean
}

export function newTopic(name: string, generation: number, topicId: Uuid): TopicGuarantees {
  return {
    name,
    topicId,
    generation,
    attempted: [],
    acknowledged: [],
    remote: [],
    durableEnd: 0,
    truncatingTo: Number.POSITIVE_INFINITY,
    deletedTo: 0,
    startMax: 0,
    highWatermark: 0,
    leaderEpoch: 0,
    isBeingRemoved: false,
    isCompacted: name.startsWith('compacted'),
  }
}

/**
 * Updates which records must survive a crash, from the log's start offset and recovery point. Throws if the log has
 * deleted records above the high watermark.
 */
export function observed(topic: TopicGuarantees, log: PartitionLog): TopicGuarantees {
  const { logStartOffset, recoveryPoint } = log
  if (logStartOffset > Math.max(topic.highWatermark, topic.startMax)) {
    throw new Error(
      `${topic.name} starts at ${logStartOffset}, above its high watermark ${topic.highWatermark}`,
    )
  }
  const durableEnd = Math.max(topic.durableEnd, Math.min(recoveryPoint, topic.truncatingTo))
  const startMax = Math.max(topic.startMax, logStartOffset)
  if (durableEnd === topic.durableEnd && startMax === topic.startMax) return topic
  return { ...topic, durableEnd, startMax }
}

/**
 * Records that the log is truncated to this offset. The removed records no longer have to survive a crash, although
 * a power loss may bring them back.
 */
export function truncated(topic: TopicGuarantees, at: number): TopicGuarantees {
  return {
    ...topic,
    acknowledged: topic.acknowledged.filter(({ nextOffset }) => nextOffset <= at),
    durableEnd: Math.min(topic.durableEnd, at),
    highWatermark: Math.min(topic.highWatermark, at),
    truncatingTo: at,
    leaderEpoch: topic.leaderEpoch + 1,
  }
}

/**
 * Returns the batches that must survive: all acknowledged ones after a process crash, and the flushed ones after a
 * power loss.
 */
export function guaranteedBatches(
  topic: TopicGuarantees,
  hasLostPower: boolean,
): readonly WrittenBatch[] {
  if (!hasLostPower) return topic.acknowledged
  return topic.acknowledged.filter(({ nextOffset }) => nextOffset <= topic.durableEnd)
}
