import { defineRecord, int16, int32, int64, int8, structs } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** A change to the state of a share partition since its last snapshot (KIP-932). */
export const shareUpdateValue: StoredSchema = defineRecord({
  origin: 'share',
  name: 'ShareUpdateValue',
  type: 1,
  versions: '0',
  flexible: '0+',
  fields: {
    snapshotEpoch: int32({ about: 'Snapshot that the change is based on.' }),
    leaderEpoch: int32({ about: 'Leader epoch of the share partition.' }),
    startOffset: int64({
      about:
        'Start offset of the share partition, below which delivery is complete; -1 when unknown.',
    }),
    deliveryCompleteCount: int32({
      about:
        'Number of records at or above the start offset whose delivery is complete; -1 when unknown (KIP-1226).',
      tag: 0,
      default: -1,
    }),
    stateBatches: structs(
      { about: 'Offset ranges whose records share one delivery state.' },
      {
        firstOffset: int64({ about: 'First offset of the range.' }),
        lastOffset: int64({ about: 'Last offset of the range (inclusive).' }),
        deliveryState: int8({ about: '0 available, 2 acknowledged, 4 archived.' }),
        deliveryCount: int16({ about: 'Number of times the records have been delivered.' }),
      },
    ),
  },
})
