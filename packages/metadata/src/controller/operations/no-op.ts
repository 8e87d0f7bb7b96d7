import { noOpRecord, noOpRecordSchema } from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import type { ControllerOperation } from '../controller.ts'

/** Writes a no-op record so that the metadata log keeps advancing (KIP-835). */
export const writeNoOp: ControllerOperation<void> = {
  name: 'writeNoOp',
  decide: () => ({
    records: [metadataRecord(noOpRecordSchema, noOpRecord())],
    response: undefined,
  }),
}
