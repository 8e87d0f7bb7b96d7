import type { NodeId, Uuid } from '@samsa/base'
import {
  brokerRegistrationChangeRecord,
  brokerRegistrationChangeRecordSchema,
} from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import type { MetadataImage, PartitionImage } from '../../image/image.ts'
import {
  updatePartitionsThenWrite,
  isServedBy,
  type PartitionsEvent,
} from '../broker-partitions.ts'
import type { ControllerOperation } from '../controller.ts'

/** BrokerRegistrationChangeRecord's first version with `logDirs`. */
const DIRECTORIES_VERSION = 2

/**
 * Records that log directories of a broker have failed (KIP-858). Replicas in them lose leadership and leave the
 * ISR; other replicas are unaffected. Writes nothing if the failure is already known.
 */
export function loseDirectories(
  brokerId: NodeId,
  lost: readonly Uuid[],
): ControllerOperation<void> {
  const name = 'loseDirectories'
  return {
    name,
    decide(image, context) {
      const broker = image.cluster.brokers.get(brokerId)
      if (broker === undefined) return { records: [], response: undefined }
      const { epoch: brokerEpoch } = broker
      /**
       * Returns the broker's remaining online log directories; undefined if nothing changed or the broker epoch
       * differs.
       */
      const leftIn = ({ cluster }: MetadataImage): Uuid[] | undefined => {
        const latest = cluster.brokers.get(brokerId)
        if (latest?.epoch !== brokerEpoch) return undefined
        const left = latest.directories.filter((id) => !lost.includes(id))
        return left.length === latest.directories.length ? undefined : left
      }
      const isServed = isServedBy(brokerId)
      const leaving: PartitionsEvent = {
        event: { leaving: brokerId },
        concerns: (partition) => isServed(partition) && isIn(partition, brokerId, lost),
      }
      return updatePartitionsThenWrite(
        name,
        (latest) => leftIn(latest) && leaving,
        (latest) => {
          const left = leftIn(latest) ?? []
          const record = brokerRegistrationChangeRecord({ brokerId, brokerEpoch, logDirs: left })
          // Write no record if the broker has no log directories left, because an empty `logDirs` list means "no
          // change".
          const records =
            left.length === 0
              ? []
              : [metadataRecord(brokerRegistrationChangeRecordSchema, record, DIRECTORIES_VERSION)]
          return { records, response: undefined }
        },
      ).decide(image, context)
    },
  }
}

function isIn(
  { replicas, directories }: PartitionImage,
  brokerId: NodeId,
  lost: readonly Uuid[],
): boolean {
  const directory = directories[replicas.indexOf(brokerId)]
  return directory !== undefined && lost.includes(directory)
}
