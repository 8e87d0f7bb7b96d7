import type { ElectionConfigs } from '@samsa/config'
import {
  abortTransactionRecord,
  abortTransactionRecordSchema,
  beginTransactionRecord,
  beginTransactionRecordSchema,
  endTransactionRecord,
  endTransactionRecordSchema,
  type FeatureLevelRecord,
  featureLevelRecordSchema,
} from '@samsa/protocol'
import { type MetadataRecord, metadataRecord } from '@samsa/raft'
import { SortedConfigsImage } from '../../image/configs-image.ts'
import { ELIGIBLE_LEADER_REPLICAS_VERSION, METADATA_VERSION } from '../../image/features.ts'
import { hasMetadataTransactions } from '../../image/metadata-version.ts'
import { minInsyncRecords } from './min-insync-records.ts'

export interface ActivationInput {
  /** `metadata.version` of the replayed log; 0 if it has none, in which case the log counts as empty. */
  readonly metadataVersion: number
  /** True if the log ends inside a metadata transaction that an earlier KRaft leader began. */
  readonly isInTransaction: boolean
  /** The records for an empty log, starting with the FeatureLevelRecord for `metadata.version`. */
  readonly bootstrapRecords: readonly MetadataRecord[]
  readonly electionConfigs: ElectionConfigs
}

/**
 * Returns the records that a new active controller writes first: an abort for any open metadata transaction and, if
 * the log is empty, the bootstrap records as one atomic write.
 */
export function activationRecords(input: ActivationInput): MetadataRecord[] {
  const records = input.isInTransaction ? [abort()] : []
  if (input.metadataVersion > 0) return records
  const level = featureLevel(input.bootstrapRecords, METADATA_VERSION)
  const isTransaction = hasMetadataTransactions(level)
  if (isTransaction) {
    const begin = beginTransactionRecord({ name: 'Bootstrap records' })
    records.push(metadataRecord(beginTransactionRecordSchema, begin))
  }
  records.push(...input.bootstrapRecords)
  if (featureLevel(input.bootstrapRecords, ELIGIBLE_LEADER_REPLICAS_VERSION) > 0) {
    records.push(...minInsyncRecords(SortedConfigsImage.empty(), input.electionConfigs))
  }
  if (isTransaction) {
    records.push(metadataRecord(endTransactionRecordSchema, endTransactionRecord()))
  }
  return records
}

function abort(): MetadataRecord {
  const record = abortTransactionRecord({ reason: 'Controller failover' })
  return metadataRecord(abortTransactionRecordSchema, record)
}

/** Returns the level at which the records finalize a feature; 0 if they do not mention it. */
export function featureLevel(records: readonly MetadataRecord[], name: string): number {
  for (const { type, message } of records) {
    if (type !== featureLevelRecordSchema.type) continue
    const record = message as FeatureLevelRecord
    if (record.name === name) return record.featureLevel
  }
  return 0
}
