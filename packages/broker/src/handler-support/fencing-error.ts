import { ErrorCode } from '@samsa/protocol'

/** Replaces PRODUCER_FENCED with INVALID_PRODUCER_EPOCH for clients that predate KIP-588 and know only the latter. */
export function withOldFencingError(errorCode: number, knowsProducerFenced: boolean): number {
  return errorCode === ErrorCode.PRODUCER_FENCED && !knowsProducerFenced
    ? ErrorCode.INVALID_PRODUCER_EPOCH
    : errorCode
}
