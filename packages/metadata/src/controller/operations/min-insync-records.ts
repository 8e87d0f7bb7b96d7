import type { ElectionConfigs } from '@samsa/config'
import { configRecord, configRecordSchema } from '@samsa/protocol'
import { type MetadataRecord, metadataRecord } from '@samsa/raft'
import { BROKER_RESOURCE, SortedConfigsImage } from '../../image/configs-image.ts'
import type { ConfigsImage } from '../../image/image.ts'

const KEY = 'min.insync.replicas'
/** The resource name of the cluster-wide default broker config. */
const WHOLE_CLUSTER = ''

/**
 * With ELR (KIP-966), all brokers must have the same `min.insync.replicas`. Returns records that remove per-broker
 * values and, if no cluster-wide value exists, set one from the active controller's config.
 */
export function minInsyncRecords(
  configs: ConfigsImage,
  electionConfigs: ElectionConfigs,
): MetadataRecord[] {
  const records: MetadataRecord[] = []
  if (!configs.of(BROKER_RESOURCE, WHOLE_CLUSTER).has(KEY)) {
    const { minInsyncReplicas } = electionConfigs(SortedConfigsImage.empty())(WHOLE_CLUSTER)
    records.push(recordOf(WHOLE_CLUSTER, String(minInsyncReplicas)))
  }
  for (const { type, name, entries } of configs.resources()) {
    const isOfOneBroker = type === BROKER_RESOURCE && name !== WHOLE_CLUSTER
    if (isOfOneBroker && entries.has(KEY)) records.push(recordOf(name, null))
  }
  return records
}

function recordOf(resourceName: string, value: string | null): MetadataRecord {
  const record = configRecord({ resourceType: BROKER_RESOURCE, resourceName, name: KEY, value })
  return metadataRecord(configRecordSchema, record)
}
