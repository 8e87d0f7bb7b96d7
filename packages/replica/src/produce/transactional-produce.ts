import {
  batchSizeAt,
  BatchView,
  ErrorCode,
  errorName,
  MAGIC_V2,
  RECORD_BATCH_OVERHEAD,
} from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import {
  isCoordinatorUnavailable,
  type TransactionalWrite,
  type TransactionVerifier,
} from './transaction-gate.ts'

const ABORTABLE_VERSION = 11
/** First Produce version in which the broker adds the partition to the transaction (KIP-890). */
const ADD_PARTITION_VERSION = 12

/**
 * The transactional ID of a Produce request. If the request has a transactional batch, the client is already
 * authorized to use this ID.
 */
export interface ProduceTransaction {
  readonly transactionalId: string
  readonly verifier: TransactionVerifier
}

interface VerificationListener {
  /** The batch must be queued for appending before this returns. */
  accept(firstSequenceMax?: number): void
  reject(errorCode: number, message: string | null): void
}

/** Accepts a batch once it is known to belong to an ongoing transaction, or to none. */
export function verifyBatch(
  partition: LocalPartition,
  bytes: Uint8Array,
  { transactionalId, verifier }: ProduceTransaction,
  apiVersion: number,
  listener: VerificationListener,
): void {
  // Skip transaction verification for a malformed batch. The batch validation that follows rejects it.
  if (batchSizeAt(bytes, 0, bytes.length) < RECORD_BATCH_OVERHEAD) return listener.accept()
  const batch = new BatchView(bytes)
  if (batch.magic !== MAGIC_V2 || !batch.isTransactional || !batch.hasProducerId)
    return listener.accept()
  const addsPartition = apiVersion >= ADD_PARTITION_VERSION
  const write: TransactionalWrite = {
    transactionalId,
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    addsPartition,
    knowsAbortable: apiVersion >= ABORTABLE_VERSION,
    onVerified: (errorCode) =>
      errorCode === ErrorCode.NONE
        ? listener.accept(firstSequenceMax)
        : reject(listener, errorCode, addsPartition),
  }
  const gate = partition.transactions
  const firstSequenceMax =
    addsPartition || verifier.isEnabled
      ? gate.limitFirstSequence(write, batch.baseSequence)
      : undefined
  gate.admit(write, verifier)
}

/**
 * Rejects a batch whose transaction could not be verified. Temporary coordinator errors are reported as
 * NOT_ENOUGH_REPLICAS, because older producers would not retry them. All producers retry NOT_ENOUGH_REPLICAS,
 * without refreshing their metadata.
 */
function reject(listener: VerificationListener, errorCode: number, addsPartition: boolean): void {
  const isCompleting = errorCode === ErrorCode.CONCURRENT_TRANSACTIONS && !addsPartition
  if (isCompleting || isCoordinatorUnavailable(errorCode)) {
    const message = `The transaction coordinator could not verify the transaction (${errorName(errorCode)}). Retry the request.`
    return listener.reject(ErrorCode.NOT_ENOUGH_REPLICAS, message)
  }
  const isOutside = errorCode === ErrorCode.INVALID_TXN_STATE
  listener.reject(errorCode, isOutside ? OUTSIDE_TRANSACTION : null)
}

const OUTSIDE_TRANSACTION =
  'The partition is not part of an ongoing transaction of this producer. Abort the transaction.'
