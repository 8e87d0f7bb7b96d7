import { defineRecord, int64 } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** An entry of a .txnindex file: one aborted transaction. */
export const abortedTxn: StoredSchema = defineRecord({
  origin: 'storage',
  name: 'AbortedTxn',
  versions: '0',
  fields: {
    producerId: int64({ about: 'Id of the producer.' }),
    firstOffset: int64({ about: "Offset of the transaction's first record." }),
    lastOffset: int64({ about: 'Offset of the abort marker.' }),
    lastStableOffset: int64({ about: "The partition's last stable offset after the abort." }),
  },
})
