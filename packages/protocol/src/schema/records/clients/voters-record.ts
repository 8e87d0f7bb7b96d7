import {
  defineRecord,
  int16,
  int32,
  string,
  struct,
  structs,
  uint16,
  uuid,
} from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Control record that sets the KRaft voter set from this offset on (KIP-853). */
export const votersRecord: StoredSchema = defineRecord({
  origin: 'clients',
  name: 'VotersRecord',
  versions: '0',
  flexible: '0+',
  fields: {
    version: int16({ about: 'Version of this message, stored as its first field.' }),
    voters: structs(
      { about: 'The voters.' },
      {
        voterId: int32({ about: 'Node id.' }),
        voterDirectoryId: uuid({ about: "Directory id of the voter's metadata log." }),
        endpoints: structs(
          { about: 'Listeners of the node.' },
          {
            name: string({ about: 'Name of the listener.' }),
            host: string({ about: 'Host to connect to.' }),
            port: uint16({ about: 'Port to connect to.' }),
          },
        ),
        kRaftVersionFeature: struct(
          { about: 'Range of kraft.version that the voter supports.' },
          {
            minSupportedVersion: int16({ about: 'Lowest supported level.' }),
            maxSupportedVersion: int16({ about: 'Highest supported level.' }),
          },
        ),
      },
    ),
  },
})
