import { partitionName, type TopicPartition, type Uuid } from '@samsa/base'
import type { OffsetAt } from '../admin/offsets.ts'
import type { ProgressTracker } from '../cluster/stall-monitor.ts'

/** A consumer's state for one partition. A new instance is created each time the partition is assigned. */
export class PartitionState implements TopicPartition {
  readonly topic: string
  readonly partition: number
  /** Offset of the next record for the application; -1 while unknown. */
  position = -1
  /** Leader epoch of the record before the consumer's position; -1 while unknown. */
  positionEpoch = -1
  /**
   * Until its first successful fetch, the consumer fetches only from a partition leader with at least this epoch. A
   * leader with an older epoch has been replaced and may lack the consumer's offset.
   */
  leaderEpochMin = -1
  /** Offset of the next record to fetch. It is ahead of `position` by the buffered records. */
  fetchOffset = -1
  /** The leader epoch to send in fetches; -1 while unknown. */
  leaderEpoch = -1
  /** If set, fetches name the topic by this ID where the broker allows it. Set for all partitions or for none. */
  topicId: Uuid | undefined = undefined
  /** The leader epoch of the batch before `fetchOffset`, with which the leader detects truncation; -1 to go without. */
  lastFetchedEpoch = -1
  /** The follower that the leader chose for fetches; -1 to fetch from the leader. */
  readReplica = -1
  /**
   * When to stop fetching from the preferred read replica and return to the partition leader, on the monotonic
   * clock.
   */
  readReplicaUntilMs = 0
  /** Incremented on every seek and pause, so that data fetched before then can be recognized and discarded. */
  seeks = 0
  isAssigned = true
  isPaused = false
  /** Where to start reading (earliest, latest or a timestamp), while the offset for that still has to be looked up. */
  resetTo: OffsetAt | undefined = undefined
  highWatermark = -1
  /** The size of the largest batch in the last response; Infinity if it had none. */
  batchBytes: number = Infinity
  /** The limit of the partition's next fetch, if it differs from `partitionFetchBytesMax`. */
  bytesMax: number | undefined = undefined
  /** The error that blocks this partition until the application seeks. */
  failure: Error | undefined = undefined
  /** The number of consecutive failed attempts to fetch this partition or look up its offset. */
  failures = 0
  /** The earliest time for the next attempt after a failure, on the monotonic clock. */
  retryAtMs = 0
  /**
   * Tracks the partition's fetch attempts, so that a lack of progress can be reported. Set while its fetches keep
   * failing.
   */
  progress: ProgressTracker | undefined = undefined

  constructor(topic: string, partition: number) {
    this.topic = topic
    this.partition = partition
  }

  get name(): string {
    return partitionName(this.topic, this.partition)
  }

  /** A follower gets no epoch, because one that lags would report a truncation. */
  get epochToCheck(): number {
    return this.readReplica < 0 ? this.lastFetchedEpoch : -1
  }

  seek(offset: number, leaderEpoch: number = -1): void {
    this.#begin(offset, undefined)
    this.positionEpoch = leaderEpoch
    this.leaderEpochMin = leaderEpoch
  }

  /** Resets the consumer's position. The new offset is looked up on the broker before the next fetch. */
  reset(at: OffsetAt): void {
    this.#begin(-1, at)
  }

  /**
   * Pauses the partition and discards its prefetched records. They would otherwise fill the consumer's buffer and
   * block the other partitions.
   */
  pause(): void {
    this.isPaused = true
    this.discardFetched()
  }

  /** Discards the prefetched records, so that the next fetch starts at the position. */
  discardFetched(): void {
    if (this.fetchOffset < 0) return
    this.seeks++
    this.fetchOffset = this.position
    this.progress?.end()
    this.progress = undefined
  }

  resume(): void {
    this.isPaused = false
  }

  /** Marks the partition as failed: keeps its position, but stops fetching until the application seeks. */
  fail(error: Error): void {
    const { position } = this
    this.#begin(-1, undefined)
    this.position = position
    this.failure = error
  }

  /** Clears the retry state after a successful response. */
  clearRetryState(): void {
    this.leaderEpochMin = -1
    this.failures = 0
    this.retryAtMs = 0
    this.progress?.end()
    this.progress = undefined
  }

  #begin(offset: number, resetTo: OffsetAt | undefined): void {
    this.seeks++
    this.readReplica = -1
    this.position = offset
    this.positionEpoch = -1
    this.fetchOffset = offset
    this.resetTo = resetTo
    this.failure = undefined
    this.clearRetryState()
  }
}
