import type { Completion, ProducerId } from '@samsa/base'

export interface NextProducerId {
  /** NONE, or COORDINATOR_LOAD_IN_PROGRESS if the controller did not respond. */
  readonly errorCode: number
  readonly producerId: ProducerId
}

/** Hands out producer ids from blocks allocated by the controller (ProducerIdsRecord). */
export interface ProducerIds {
  /** Rejects only on a bug. An unreachable controller results in COORDINATOR_LOAD_IN_PROGRESS. */
  next(): Completion<NextProducerId>
}
