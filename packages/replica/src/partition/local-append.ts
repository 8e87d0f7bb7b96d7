import { Completion, NO_OFFSET } from '@samsa/base'
import type { LeaderEpoch } from '@samsa/base'
import type { AppendEntry, AppendOutcome, PartitionLog } from '@samsa/log'
import { BatchView, ErrorCode } from '@samsa/protocol'
import type { TransactionGate } from '../produce/transaction-gate.ts'
import type { InternalAppend } from './partition.ts'
import type { PendingAppends } from './pending-appends.ts'
import type { TopicTraffic } from './topic-traffic.ts'

/** The partition that receives a coordinator's append. */
export interface LocalAppendTarget {
  /** The error code with which appends are rejected; NONE while this node leads the partition. */
  readonly errorCode: number
  readonly leaderEpoch: LeaderEpoch
  readonly isUnderMinInSync: boolean
  readonly log: PartitionLog
  readonly hosted: { readonly traffic: TopicTraffic }
  readonly transactions: TransactionGate
  readonly appends: PendingAppends
  /** Converts the log's error code for a failed append into the error code that the caller of the append gets. */
  mapAppendError(errorCode: number): number
}

/**
 * Appends one batch of a coordinator. Settles once it is in the local log; use `whenCommitted` to wait for its
 * commit. Fails with NOT_ENOUGH_REPLICAS below min ISR, as for a producer with acks=all.
 */
export function appendLocal(
  partition: LocalAppendTarget,
  batch: Uint8Array,
  expectedLeaderEpoch: LeaderEpoch,
  transactionVersion: number,
): Completion<InternalAppend> {
  const append = new LocalAppend(partition, batch, expectedLeaderEpoch, transactionVersion)
  const view = new BatchView(batch)
  if (!view.isControl) {
    partition.appends.submit(batch.length, () => append.enter())
    return append.completion
  }
  const { producerId, producerEpoch } = view
  partition.transactions.markerQueued({ producerId, producerEpoch, transactionVersion })
  partition.appends.submit(batch.length, () => append.enter())
  return append.completion.map((appended) => {
    partition.transactions.markerLeft(producerId)
    return appended
  })
}

/** One pending append of a coordinator's batch. */
class LocalAppend implements AppendEntry {
  readonly origin = 'coordinator'
  readonly leaderEpoch: LeaderEpoch
  readonly bytes: Uint8Array
  readonly transactionVersion: number
  readonly completion: Completion<InternalAppend> = new Completion()
  readonly #partition: LocalAppendTarget

  constructor(
    partition: LocalAppendTarget,
    bytes: Uint8Array,
    leaderEpoch: LeaderEpoch,
    transactionVersion: number,
  ) {
    this.leaderEpoch = leaderEpoch
    this.bytes = bytes
    this.transactionVersion = transactionVersion
    this.#partition = partition
  }

  enter(): void {
    const partition = this.#partition
    const { errorCode, leaderEpoch, isUnderMinInSync } = partition
    if (errorCode !== ErrorCode.NONE) return this.#reject(errorCode)
    if (leaderEpoch !== this.leaderEpoch) return this.#reject(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    if (isUnderMinInSync) return this.#reject(ErrorCode.NOT_ENOUGH_REPLICAS)
    partition.hosted.traffic.produceRequests++
    partition.log.append(this, (outcome) => this.#appended(outcome))
  }

  #appended(outcome: AppendOutcome): void {
    const partition = this.#partition
    const { errorCode, baseOffset, lastOffset } = outcome
    if (errorCode !== ErrorCode.NONE) return this.#reject(partition.mapAppendError(errorCode))
    this.completion.resolve({ errorCode, baseOffset, lastOffset })
  }

  #reject(errorCode: number): void {
    this.completion.resolve({ errorCode, baseOffset: NO_OFFSET, lastOffset: NO_OFFSET })
  }
}
