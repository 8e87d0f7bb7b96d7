import { defineRecord, string } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Aborts a metadata transaction, discarding the records since the last BeginTransactionRecord (KIP-868). */
export const abortTransactionRecord: StoredSchema = defineRecord({
  origin: 'metadata',
  name: 'AbortTransactionRecord',
  type: 25,
  versions: '0',
  flexible: '0+',
  fields: {
    reason: string({
      about: 'Why the transaction was aborted; null if no reason was given.',
      nullable: '0+',
      tag: 0,
      default: null,
    }),
  },
})
