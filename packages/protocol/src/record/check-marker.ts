import { ErrorCode } from '../errors/error-code.ts'

/** From this `transaction.version` on, every transaction marker bumps the producer epoch (KIP-890). */
const EPOCH_BUMP_VERSION = 2
const PRODUCER_EPOCH_MAX = 0x7fff

/** The part of a producer's state that decides whether a transaction marker is accepted. */
export interface ProducerEpochs {
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  readonly hasOpenTransaction: boolean
}

export interface MarkerEpochs {
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  readonly transactionVersion: number
}

/**
 * Validates a commit or abort marker. Returns the error code, or NONE if it may be appended. From
 * `transaction.version` 2 on, a marker carries a new epoch (KIP-1228), except at the maximum epoch.
 *
 * | current state | marker | result |
 * | --- | --- | --- |
 * | epoch e | epoch < e | INVALID_PRODUCER_EPOCH |
 * | epoch e, transaction open | epoch e, version 0 or 1 | accepted |
 * | epoch e, transaction open | epoch e, version 2 | INVALID_PRODUCER_EPOCH: a late marker of an earlier transaction |
 * | epoch e, none open | epoch e | accepted: a retry by a coordinator that got no response |
 * | epoch e | epoch > e | accepted |
 * | coordinator epoch c | coordinator epoch < c | TRANSACTION_COORDINATOR_FENCED |
 */
export function checkMarker(current: ProducerEpochs, marker: MarkerEpochs): number {
  const needsNewEpoch =
    isEpochBumped(marker) &&
    current.hasOpenTransaction &&
    current.producerEpoch !== PRODUCER_EPOCH_MAX
  const producerEpochMin = current.producerEpoch + (needsNewEpoch ? 1 : 0)
  if (marker.producerEpoch < producerEpochMin) return ErrorCode.INVALID_PRODUCER_EPOCH
  return marker.coordinatorEpoch < current.coordinatorEpoch
    ? ErrorCode.TRANSACTION_COORDINATOR_FENCED
    : ErrorCode.NONE
}

/** Whether the marker has a higher producer epoch than the transaction that it ends. */
export function isEpochBumped(marker: Pick<MarkerEpochs, 'transactionVersion'>): boolean {
  return marker.transactionVersion >= EPOCH_BUMP_VERSION
}
