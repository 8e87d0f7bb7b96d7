import type { AnyRecordSchema } from '../../api.ts'
import { abortedTxnSchema } from './storage/aborted-txn.ts'
import { producerSnapshotSchema } from './storage/producer-snapshot.ts'

export const storageSchemas: readonly AnyRecordSchema[] = [abortedTxnSchema, producerSnapshotSchema]
