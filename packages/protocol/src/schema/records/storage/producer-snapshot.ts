import {
  defineRecord,
  int16,
  int32,
  int64,
  int64Wide,
  structs,
  uint32,
} from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Content of a .snapshot file: the producer state of a partition. */
export const producerSnapshot: StoredSchema = defineRecord({
  origin: 'storage',
  name: 'ProducerSnapshot',
  versions: '1',
  fields: {
    crc: uint32({ about: 'CRC-32C of the encoded producer entries.' }),
    producerEntries: structs(
      { about: 'The producers.' },
      {
        producerId: int64({ about: 'Id of the producer.' }),
        epoch: int16({ about: 'Epoch of the producer.' }),
        lastSequence: int32({
          about: "Sequence number of the producer's last record; -1 when none.",
        }),
        lastOffset: int64({ about: "Offset of the producer's last record; -1 when none." }),
        offsetDelta: int32({ about: "Last offset delta of the producer's last batch." }),
        timestamp: int64Wide({ about: "Timestamp of the producer's last batch." }),
        coordinatorEpoch: int32({
          about: "Epoch of the coordinator that wrote the producer's last marker; -1 when none.",
        }),
        currentTxnFirstOffset: int64({
          about: "First offset of the producer's open transaction; -1 when none is open.",
        }),
      },
    ),
  },
})
