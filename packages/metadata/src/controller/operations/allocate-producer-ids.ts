import type { NodeId } from '@samsa/base'
import { ErrorCode, producerIdsRecord, producerIdsRecordSchema } from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import type { ControllerOperation } from '../controller.ts'

/** A block of producer ids: `first` … `first + size − 1`. */
export interface ProducerIdsBlock {
  /**
   * The error code: NONE, STALE_BROKER_EPOCH or NOT_CONTROLLER, or UNKNOWN_SERVER_ERROR if all producer ids are
   * used up.
   */
  readonly errorCode: number
  readonly first: number
  readonly size: number
}

/** Number of producer IDs that a broker is allocated at a time, as in Apache Kafka. */
const BLOCK_SIZE = 1000

export const noProducerIds = (errorCode: number): ProducerIdsBlock => ({
  errorCode,
  first: -1,
  size: 0,
})

/**
 * Allocates the next block of producer ids to a broker (KIP-730). Ids that the broker does not use are never
 * reissued.
 */
export function allocateProducerIds(
  brokerId: NodeId,
  brokerEpoch: number,
): ControllerOperation<ProducerIdsBlock> {
  return {
    name: 'allocateProducerIds',
    decide(image) {
      if (image.cluster.brokers.get(brokerId)?.epoch !== brokerEpoch) {
        return { records: [], response: noProducerIds(ErrorCode.STALE_BROKER_EPOCH) }
      }
      const first = image.nextProducerId
      if (first > Number.MAX_SAFE_INTEGER - BLOCK_SIZE) {
        return { records: [], response: noProducerIds(ErrorCode.UNKNOWN_SERVER_ERROR) }
      }
      const record = producerIdsRecord({
        brokerId,
        brokerEpoch,
        nextProducerId: first + BLOCK_SIZE,
      })
      return {
        records: [metadataRecord(producerIdsRecordSchema, record)],
        response: { errorCode: ErrorCode.NONE, first, size: BLOCK_SIZE },
      }
    },
  }
}
