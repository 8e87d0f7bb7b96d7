import type { NodeId } from '@samsa/base'
import { ErrorCode, producerIdsRecord, producerIdsRecordSchema } from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import type { ControllerOperation, DecisionContext } from '../controller.ts'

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

/** A clock that shows a time after the year 2200 is ignored, because it would use up the producer IDs. */
const CLOCK_MS_MAX = 7_258_118_400_000
/** The difference between the controllers' clocks that is considered normal. A restore takes longer. */
const CLOCK_SKEW_MS_MAX = 10_000
const SKIPPED_BLOCKS_MAX = 65_536

/**
 * A restored metadata log has forgotten its latest blocks, and a restored disk keeps no evidence of that. Blocks are
 * therefore numbered by the wall clock in milliseconds, which a restore does not reset. Only the controller that
 * created the log knows all blocks, and counts from 0 as Apache Kafka does.
 */
function chooseBlockStart(nextProducerId: number, context: DecisionContext): number {
  if (context.hasInheritedLog !== true) return nextProducerId
  const nowMs = context.nowMs > CLOCK_MS_MAX ? 0 : Math.floor(context.nowMs)
  if (nextProducerId <= (nowMs + CLOCK_SKEW_MS_MAX) * BLOCK_SIZE && nowMs > 0) {
    return Math.max(nextProducerId, nowMs * BLOCK_SIZE)
  }
  // The clock is wrong or once was. A random gap makes it unlikely that a restore repeats a block.
  return nextProducerId + context.randomInteger(SKIPPED_BLOCKS_MAX) * BLOCK_SIZE
}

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
    decide(image, context) {
      if (image.cluster.brokers.get(brokerId)?.epoch !== brokerEpoch) {
        return { records: [], response: noProducerIds(ErrorCode.STALE_BROKER_EPOCH) }
      }
      const first = chooseBlockStart(image.nextProducerId, context)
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
