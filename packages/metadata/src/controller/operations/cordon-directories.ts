import type { NodeId, Uuid } from '@samsa/base'
import {
  brokerRegistrationChangeRecord,
  brokerRegistrationChangeRecordSchema,
} from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import { hasCordonedDirectories } from '../../image/metadata-version.ts'
import type { ControllerOperation } from '../controller.ts'

/**
 * Records which of a broker's log directories are cordoned (KIP-1066), for replica placement. Writes nothing if the
 * set is unchanged or `metadata.version` does not support cordons.
 */
export function cordonDirectories(
  brokerId: NodeId,
  directories: readonly Uuid[],
): ControllerOperation<void> {
  return {
    name: 'cordonDirectories',
    decide({ cluster, features }) {
      const broker = cluster.brokers.get(brokerId)
      const known = new Set(broker?.cordonedDirectories)
      const isKnown = known.symmetricDifference(new Set(directories)).size === 0
      if (broker === undefined || isKnown || !hasCordonedDirectories(features.metadataVersion)) {
        return { records: [], response: undefined }
      }
      const record = brokerRegistrationChangeRecord({
        brokerId,
        brokerEpoch: broker.epoch,
        cordonedLogDirs: [...directories],
      })
      const records = [metadataRecord(brokerRegistrationChangeRecordSchema, record)]
      return { records, response: undefined }
    },
  }
}
