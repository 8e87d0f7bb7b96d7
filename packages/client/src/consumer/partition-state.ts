import { partitionName, type TopicPartition } from '@samsa/base'
import type { OffsetAt } from '../admin/offsets.ts'
import type { Effort } from '../cluster/watch.ts'

/** Where a consumer stands in one partition. Replaced, not reused, when the partition is assigned anew. */
export class PartitionState implements TopicPartition {
  readonly topic: string
  readonly partition: number
  /** Offset of the next record for the application; −1 while unknown. */
  position: number
  /** Leader epoch of the record before `position`; −1 while unknown. */
  positionEpoch: number
  /** Until a leader has answered: one of an older epoch is deposed, and may not have the position. */
  leaderEpochMin: number
  /** Offset of the next record to ask a broker for: ahead of `position` by what is buffered. */
  fetchOffset: number
  /** Of the leader that is asked; −1 while unknown. */
  leaderEpoch: number
  /** The follower that the leader has named, and is asked in its place; −1 for none. */
  nearbyReplica: number
  /** When the leader is asked again, monotonic. */
  nearbyUntilMs: number
  /** Counts seeks: what was fetched before the last one is of no use. */
  seeks: number
  isAssigned: boolean
  /** Where to begin, as long as its offset is to be asked for. */
  resetTo: OffsetAt | undefined
  highWatermark: number
  /** Why nothing can be read here until somebody seeks. */
  failure: Error | undefined
  /** Tries in a row that came to nothing. */
  failures: number
  /** After a failure, monotonic. */
  retryAtMs: number
  /** While it fails. */
  effort: Effort | undefined

  constructor(topic: string, partition: number) {
    this.topic = topic
    this.partition = partition
    this.position = -1
    this.positionEpoch = -1
    this.leaderEpochMin = -1
    this.fetchOffset = -1
    this.leaderEpoch = -1
    this.nearbyReplica = -1
    this.nearbyUntilMs = 0
    this.seeks = 0
    this.isAssigned = true
    this.resetTo = undefined
    this.highWatermark = -1
    this.failure = undefined
    this.failures = 0
    this.retryAtMs = 0
    this.effort = undefined
  }

  get name(): string {
    return partitionName(this.topic, this.partition)
  }

  seek(offset: number, leaderEpoch: number = -1): void {
    this.#begin(offset, undefined)
    this.positionEpoch = leaderEpoch
    this.leaderEpochMin = leaderEpoch
  }

  /** The place is asked of the broker before anything is fetched. */
  reset(at: OffsetAt): void {
    this.#begin(-1, at)
  }

  /** Stays where it is: nothing is fetched until somebody seeks. */
  fail(error: Error): void {
    const { position } = this
    this.#begin(-1, undefined)
    this.position = position
    this.failure = error
  }

  /** The leader answers for it. */
  onAnswered(): void {
    this.leaderEpochMin = -1
    this.failures = 0
    this.retryAtMs = 0
    this.effort?.end()
    this.effort = undefined
  }

  #begin(offset: number, resetTo: OffsetAt | undefined): void {
    this.seeks++
    this.nearbyReplica = -1
    this.position = offset
    this.positionEpoch = -1
    this.fetchOffset = offset
    this.resetTo = resetTo
    this.failure = undefined
    this.onAnswered()
  }
}
