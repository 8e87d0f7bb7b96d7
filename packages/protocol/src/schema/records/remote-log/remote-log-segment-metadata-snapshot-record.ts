import {
  defineRecord,
  bool,
  bytes,
  int32,
  int64,
  int64Wide,
  int8,
  structs,
  uuid,
} from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** A segment in tiered storage, as kept in the snapshot file of one partition. */
export const remoteLogSegmentMetadataSnapshotRecord: StoredSchema = defineRecord({
  origin: 'remote-log',
  name: 'RemoteLogSegmentMetadataSnapshotRecord',
  type: 3,
  versions: '0',
  flexible: '0+',
  fields: {
    segmentId: uuid({ about: 'Id of the segment.' }),
    startOffset: int64({ about: 'First offset of the segment.' }),
    endOffset: int64({ about: 'Last offset of the segment.' }),
    brokerId: int32({ about: 'Broker that wrote this event.' }),
    maxTimestampMs: int64Wide({
      about: 'Largest record timestamp in the segment; -1 when unknown.',
    }),
    eventTimestampMs: int64({ about: 'When this record was written.' }),
    segmentLeaderEpochs: structs(
      { about: 'Leader epochs in the segment.' },
      {
        leaderEpoch: int32({ about: 'The leader epoch.' }),
        offset: int64({ about: 'First offset of the leader epoch in the segment.' }),
      },
    ),
    segmentSizeInBytes: int32({ about: 'Size of the segment.' }),
    customMetadata: bytes({
      about: 'Data specific to the remote storage plug-in; null when none.',
      nullable: '0+',
      default: null,
    }),
    remoteLogSegmentState: int8({
      about: '0 copy started, 1 copy finished, 2 delete started, 3 delete finished.',
    }),
    txnIndexEmpty: bool({ about: 'Whether the segment has no aborted transactions.', tag: 0 }),
  },
})
