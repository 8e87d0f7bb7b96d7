import type { NodeId } from '@samsa/base'
import {
  ErrorCode,
  unregisterBrokerRecord,
  unregisterBrokerRecordSchema,
  type UnregisterBrokerResponse,
  unregisterBrokerResponse,
} from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import type { MetadataImage } from '../../image/image.ts'
import { updatePartitionsThenWrite, isServedBy } from '../broker-partitions.ts'
import type { ControllerOperation } from '../controller.ts'

/**
 * Unregisters a broker. It loses all leaderships and leaves every ISR that has other members. This also works for a
 * running broker, which registers again when it restarts.
 */
export function unregisterBroker(brokerId: NodeId): ControllerOperation<UnregisterBrokerResponse> {
  return {
    name: 'unregisterBroker',
    decide(image, context) {
      const broker = image.cluster.brokers.get(brokerId)
      if (broker === undefined) {
        const errorMessage = `Broker ID ${brokerId} is not currently registered`
        const errorCode = ErrorCode.BROKER_ID_NOT_REGISTERED
        return { records: [], response: unregisterBrokerResponse({ errorCode, errorMessage }) }
      }
      const { epoch: brokerEpoch } = broker
      const isSame = ({ cluster }: MetadataImage): boolean =>
        cluster.brokers.get(brokerId)?.epoch === brokerEpoch
      const leaving = { event: { leaving: brokerId }, concerns: isServedBy(brokerId) }
      return updatePartitionsThenWrite(
        'unregisterBroker',
        (latest) => (isSame(latest) ? leaving : undefined),
        (latest) => {
          const record = unregisterBrokerRecord({ brokerId, brokerEpoch })
          return {
            records: isSame(latest) ? [metadataRecord(unregisterBrokerRecordSchema, record)] : [],
            response: unregisterBrokerResponse({ errorMessage: '' }),
          }
        },
      ).decide(image, context)
    },
  }
}
