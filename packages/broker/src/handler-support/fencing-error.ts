import { ErrorCode } from '@samsa/protocol'

/** Clients from before KIP-588 do not know PRODUCER_FENCED, and treat INVALID_PRODUCER_EPOCH the same way. */
export function withOldFencingError(errorCode: number, knowsProducerFenced: boolean): number {
  return errorCode === ErrorCode.PRODUCER_FENCED && !knowsProducerFenced
    ? ErrorCode.INVALID_PRODUCER_EPOCH
    : errorCode
}
