import { defineRecord, string } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Begins a metadata transaction, whose records are applied atomically (KIP-868). */
export const beginTransactionRecord: StoredSchema = defineRecord({
  origin: 'metadata',
  name: 'BeginTransactionRecord',
  type: 23,
  versions: '0',
  flexible: '0+',
  fields: {
    name: string({
      about: 'Name of the transaction; null if it has none.',
      nullable: '0+',
      tag: 0,
      default: null,
    }),
  },
})
