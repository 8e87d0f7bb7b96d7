import { type SummaryFields, checkMarker, ErrorCode, NO_PRODUCER_EPOCH } from '@samsa/protocol'
import type { EndTransactionMarker } from './control-marker.ts'
import { isNextSequence, type ProducerEntry, SEQUENCE_MAX } from './producer-entry.ts'

/**
 * Checks a data batch against its producer's entry, and returns the error code. Only a client's batch has its sequence
 * checked.
 *
 * | entry | batch | result |
 * | --- | --- | --- |
 * | none | sequence above `firstSequenceMax` | OUT_OF_ORDER_SEQUENCE_NUMBER |
 * | none | any other sequence | accepted: the entry may have expired (KIP-360) |
 * | epoch e | epoch < e | INVALID_PRODUCER_EPOCH |
 * | epoch e | epoch > e, sequence 0 | accepted; older batches are discarded |
 * | epoch e | epoch > e, other sequence | OUT_OF_ORDER_SEQUENCE_NUMBER |
 * | last sequence s | sequence s + 1 (0 after 2^31−1) | accepted |
 * | one of the last five | the same sequences | duplicate (`findDuplicate`, which the caller tries first) |
 * | last sequence s | other | OUT_OF_ORDER_SEQUENCE_NUMBER |
 * | transaction open | in sequence, not transactional | INVALID_TXN_STATE |
 */
export function checkProducerData(
  entry: ProducerEntry,
  batch: SummaryFields,
  isFromClient: boolean,
  firstSequenceMax: number = SEQUENCE_MAX,
): number {
  if (batch.producerEpoch < entry.producerEpoch) return ErrorCode.INVALID_PRODUCER_EPOCH
  if (isFromClient && !isInSequence(entry, batch, firstSequenceMax))
    return ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
  const isOutside = entry.hasOpenTransaction && !batch.isTransactional
  return isOutside ? ErrorCode.INVALID_TXN_STATE : ErrorCode.NONE
}

function isInSequence(
  entry: ProducerEntry,
  batch: SummaryFields,
  firstSequenceMax: number,
): boolean {
  if (entry.producerEpoch === NO_PRODUCER_EPOCH) return batch.baseSequence <= firstSequenceMax
  if (batch.producerEpoch !== entry.producerEpoch) return batch.baseSequence === 0
  return isNextSequence(entry.lastSequence, batch.baseSequence)
}

/** Checks a commit or abort marker against its producer's entry, and returns the error code. */
export function checkProducerMarker(
  entry: ProducerEntry,
  { producerEpoch }: SummaryFields,
  { coordinatorEpoch }: EndTransactionMarker,
  transactionVersion: number,
): number {
  return checkMarker(entry, { producerEpoch, coordinatorEpoch, transactionVersion })
}
