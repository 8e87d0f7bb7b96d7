import { type LeaderEpoch, NO_OFFSET, type ProducerId, type TopicPartition } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import { ErrorCode, isEpochBumped } from '@samsa/protocol'

/** Identifies a transaction to its coordinator. */
export interface VerifiedTransaction {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  /** Whether the coordinator adds the partition (`transaction.version` 2), instead of checking that the producer has. */
  readonly addsPartition: boolean
}

/** Asks transaction coordinators whether a partition belongs to a producer's ongoing transaction (KIP-890). */
export interface TransactionVerifier {
  /** `transaction.partition.verification.enable`. Partitions are added regardless of it. */
  readonly isEnabled: boolean
  /** Calls `onResult` exactly once and never synchronously, with NONE or an error code for the producer. */
  verify(
    transaction: VerifiedTransaction,
    partition: TopicPartition,
    onResult: (errorCode: number) => void,
  ): void
}

/** A batch or an offset commit that belongs to a transaction. */
export interface TransactionalWrite extends VerifiedTransaction {
  /** Whether the producer's request version allows TRANSACTION_ABORTABLE. Otherwise it gets INVALID_TXN_STATE. */
  readonly knowsAbortable: boolean
  /** With NONE, the write must take its position in the append order before this call returns. */
  onVerified(errorCode: number): void
}

export interface GateMarker {
  readonly producerId: number
  readonly producerEpoch: number
  readonly transactionVersion: number
}

interface GatedPartition extends TopicPartition {
  readonly leaderEpoch: LeaderEpoch
  readonly log: Pick<PartitionLog, 'activeProducer'>
}

/** One request to the transaction coordinator. */
interface Verification {
  readonly transaction: VerifiedTransaction
  readonly leaderEpoch: LeaderEpoch
  /** The writes that were waiting when the request was sent. */
  readonly earlyWrites: ReadonlySet<TransactionalWrite>
  /** Set by a marker that may have ended the transaction after the coordinator responded. */
  isOutdated: boolean
}

/** The writes of one producer that wait for a verification, in arrival order. */
interface ProducerQueue {
  writes: TransactionalWrite[]
  verification: Verification | undefined
  readonly verifier: TransactionVerifier
}

/** Limits the producers without state in the log whose lowest sequence is remembered. The oldest is evicted. */
const NEW_PRODUCERS_MAX = 1000

/**
 * Keeps writes from opening a transaction that its coordinator will never end. A write waits here, outside the
 * partition's append queue, so it delays only later writes of its own producer and never a marker.
 *
 * The append queue is first in, first out. A write is therefore safe if, at the moment it joins that queue, either
 * the log has its transaction open and no marker of the producer is queued, or the coordinator has confirmed the
 * transaction and no marker that could end it has been queued since the coordinator was asked.
 */
export class TransactionGate {
  readonly #partition: GatedPartition
  readonly #queues: Map<number, ProducerQueue>
  /** Number of markers in the append queue, by producer id. */
  readonly #queuedMarkers: Map<number, number>
  readonly #lowestSequences: Map<number, { producerEpoch: number; sequence: number }>

  constructor(partition: GatedPartition) {
    this.#partition = partition
    this.#queues = new Map()
    this.#queuedMarkers = new Map()
    this.#lowestSequences = new Map()
  }

  /** Verifies a batch, unless its transaction is already open in the log. May call back synchronously. */
  admit(write: TransactionalWrite, verifier: TransactionVerifier): void {
    const { producerId, producerEpoch } = write
    const known = this.#partition.log.activeProducer(producerId as ProducerId)
    const isOpen =
      known?.producerEpoch === producerEpoch &&
      known.currentTransactionFirstOffset !== NO_OFFSET &&
      !this.#queuedMarkers.has(producerId)
    if (isOpen && !this.#queues.has(producerId)) write.onVerified(ErrorCode.NONE)
    else this.verify(write, verifier)
  }

  /** Like `admit`, for a coordinator's write. Its markers wait in a queue of its own, so the log may be outdated. */
  verify(write: TransactionalWrite, verifier: TransactionVerifier): void {
    const waiting = this.#queues.get(write.producerId)
    if (waiting !== undefined) return void waiting.writes.push(write)
    const queue = { writes: [write], verification: undefined, verifier }
    this.#queues.set(write.producerId, queue)
    this.#advance(write.producerId, queue)
  }

  /**
   * Returns the highest base sequence with which a batch may be its producer's first in the log. Without this limit,
   * a batch could overtake an earlier one that failed verification and is about to be retried.
   */
  limitFirstSequence(transaction: VerifiedTransaction, baseSequence: number): number {
    const { producerId, producerEpoch } = transaction
    // Such a producer restarts its sequences in every transaction.
    if (transaction.addsPartition) return 0
    const sequences = this.#lowestSequences
    if (this.#partition.log.activeProducer(producerId as ProducerId) !== undefined) {
      sequences.delete(producerId)
      return baseSequence
    }
    const lowest = sequences.get(producerId)
    if (lowest !== undefined && producerEpoch < lowest.producerEpoch) return baseSequence
    const isSameEpoch = lowest?.producerEpoch === producerEpoch
    const sequence = isSameEpoch ? Math.min(lowest.sequence, baseSequence) : baseSequence
    sequences.set(producerId, { producerEpoch, sequence })
    if (sequences.size > NEW_PRODUCERS_MAX) sequences.delete(sequences.keys().next().value!)
    return sequence
  }

  /** Call before a marker joins the append queue, and `markerLeft` once it is written or rejected. */
  markerQueued(marker: GateMarker): void {
    const { producerId } = marker
    this.#queuedMarkers.set(producerId, (this.#queuedMarkers.get(producerId) ?? 0) + 1)
    this.#lowestSequences.delete(producerId)
    this.rejectEndedWrites(marker)
  }

  markerLeft(producerId: number): void {
    const count = this.#queuedMarkers.get(producerId)! - 1
    if (count === 0) this.#queuedMarkers.delete(producerId)
    else this.#queuedMarkers.set(producerId, count)
  }

  /** Fails the waiting writes of the transaction that the marker ends. */
  rejectEndedWrites(marker: GateMarker): void {
    const queue = this.#queues.get(marker.producerId)
    if (queue === undefined) return
    const { verification } = queue
    if (verification !== undefined && mayEnd(marker, verification.transaction)) {
      verification.isOutdated = true
    }
    // A marker from before Kafka 4.2 has no version, so one with the write's own epoch may well end the previous
    // transaction. A write that adds its partition is then verified again.
    const isEnded = (write: TransactionalWrite): boolean =>
      write.addsPartition ? marker.producerEpoch > write.producerEpoch : mayEnd(marker, write)
    const ended = queue.writes.filter(isEnded)
    queue.writes = queue.writes.filter((write) => !isEnded(write))
    for (const write of ended) {
      const isFenced = marker.producerEpoch > write.producerEpoch
      write.onVerified(isFenced ? ErrorCode.INVALID_PRODUCER_EPOCH : ErrorCode.INVALID_TXN_STATE)
    }
  }

  /** Completes the leading writes that need no coordinator, and starts the verification of the next one. */
  #advance(producerId: number, queue: ProducerQueue): void {
    const partition = this.#partition
    for (let write = queue.writes[0]; write !== undefined; write = queue.writes[0]) {
      const known = partition.log.activeProducer(producerId as ProducerId)
      const isFenced = known !== undefined && write.producerEpoch < known.producerEpoch
      if (!isFenced && (write.addsPartition || queue.verifier.isEnabled)) {
        const verification: Verification = {
          transaction: write,
          leaderEpoch: partition.leaderEpoch,
          earlyWrites: new Set(queue.writes),
          isOutdated: false,
        }
        queue.verification = verification
        return queue.verifier.verify(write, partition, (errorCode) =>
          this.#onResult(queue, verification, errorCode),
        )
      }
      queue.writes.shift()
      write.onVerified(isFenced ? ErrorCode.INVALID_PRODUCER_EPOCH : ErrorCode.NONE)
    }
    this.#queues.delete(producerId)
  }

  /** Writes are completed one at a time, because a callback can synchronously bring another write or a marker. */
  #onResult(queue: ProducerQueue, verification: Verification, result: number): void {
    const { transaction, earlyWrites, leaderEpoch } = verification
    // Under another leader, a marker may have arrived by replication.
    const hasLedSince = this.#partition.leaderEpoch === leaderEpoch
    const errorCode = hasLedSince ? result : ErrorCode.NOT_LEADER_OR_FOLLOWER
    const isFinal = errorCode !== ErrorCode.NONE && !isCoordinatorUnavailable(errorCode)
    for (let write = queue.writes[0]; write !== undefined; write = queue.writes[0]) {
      if (verification.isOutdated || !isSameTransaction(write, transaction)) break
      // The producer may have added the partition after the coordinator responded.
      if (isFinal && !earlyWrites.has(write)) break
      queue.writes.shift()
      const isTooNew = errorCode === ErrorCode.TRANSACTION_ABORTABLE && !write.knowsAbortable
      write.onVerified(isTooNew ? ErrorCode.INVALID_TXN_STATE : errorCode)
    }
    queue.verification = undefined
    this.#advance(transaction.producerId, queue)
  }
}

/** Whether a verification failed for a reason that says nothing about the transaction. */
export function isCoordinatorUnavailable(errorCode: number): boolean {
  return (
    errorCode === ErrorCode.NETWORK_EXCEPTION ||
    errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ||
    errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE ||
    errorCode === ErrorCode.NOT_COORDINATOR
  )
}

function mayEnd(marker: GateMarker, { producerEpoch }: VerifiedTransaction): boolean {
  return marker.producerEpoch >= producerEpoch + (isEpochBumped(marker) ? 1 : 0)
}

function isSameTransaction(one: VerifiedTransaction, other: VerifiedTransaction): boolean {
  return (
    one.producerEpoch === other.producerEpoch &&
    one.transactionalId === other.transactionalId &&
    one.addsPartition === other.addsPartition
  )
}
