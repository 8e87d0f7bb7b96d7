import { Completion, NO_OFFSET } from '@samsa/base'
import type { LeaderEpoch } from '@samsa/base'
import type { AppendEntry, AppendOutcome, PartitionLog } from '@samsa/log'
import { ErrorCode } from '@samsa/protocol'
import type { AppendPlace } from './append-queue.ts'
import type { InternalAppend } from './partition.ts'
import type { TopicTraffic } from './topic-traffic.ts'

/** The partition that receives a coordinator's append. */
export interface WrittenAppendTarget {
  /** NONE while this node is the leader. */
  readonly refusal: number
  readonly leaderEpoch: LeaderEpoch
  readonly isUnderMinInSync: boolean
  readonly log: PartitionLog
  readonly hosted: { readonly traffic: TopicTraffic }
  submit(place: AppendPlace): void
  /** Called when an append of `bytes` has left the log's queue, whether or not it was written. */
  noteAppended(outcome: AppendOutcome, bytes: number): void
  /** Maps a failed append's error code to the one for the caller. */
  appendRefusal(errorCode: number): number
}

/**
 * Appends one batch of a coordinator. Settles once it is in the local log; use `whenCommitted` to wait for its
 * commit. Fails with NOT_ENOUGH_REPLICAS below min ISR, as for a producer with acks=all.
 */
export function appendWritten(
  partition: WrittenAppendTarget,
  batch: Uint8Array,
  expectedLeaderEpoch: LeaderEpoch,
): Completion<InternalAppend> {
  const append = new WrittenAppendPlace(partition, batch, expectedLeaderEpoch)
  partition.submit(append)
  return append.completion
}

/** One pending append of a coordinator's batch. */
class WrittenAppendPlace implements AppendEntry, AppendPlace {
  readonly origin = 'coordinator'
  readonly isReady = true
  readonly leaderEpoch: LeaderEpoch
  readonly bytes: Uint8Array
  readonly completion: Completion<InternalAppend>
  readonly #partition: WrittenAppendTarget

  constructor(partition: WrittenAppendTarget, bytes: Uint8Array, leaderEpoch: LeaderEpoch) {
    this.leaderEpoch = leaderEpoch
    this.bytes = bytes
    this.completion = new Completion()
    this.#partition = partition
  }

  enter(): void {
    const partition = this.#partition
    const { refusal, leaderEpoch, isUnderMinInSync } = partition
    if (refusal !== ErrorCode.NONE) return this.#refuse(refusal)
    if (leaderEpoch !== this.leaderEpoch) return this.#refuse(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    if (isUnderMinInSync) return this.#refuse(ErrorCode.NOT_ENOUGH_REPLICAS)
    partition.hosted.traffic.produceRequests++
    partition.log.append(this, (outcome) => this.#appended(outcome))
  }

  #appended(outcome: AppendOutcome): void {
    const partition = this.#partition
    partition.noteAppended(outcome, this.bytes.length)
    const { errorCode, baseOffset, lastOffset } = outcome
    if (errorCode !== ErrorCode.NONE) return this.#refuse(partition.appendRefusal(errorCode))
    this.completion.resolve({ errorCode, baseOffset, lastOffset })
  }

  #refuse(errorCode: number): void {
    this.completion.resolve({ errorCode, baseOffset: NO_OFFSET, lastOffset: NO_OFFSET })
  }
}
