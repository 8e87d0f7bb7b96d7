import { defineApi, int16, int32, string, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Removes a controller from the voters of the metadata quorum (KIP-853). */
export const removeRaftVoter: ApiSchema = defineApi({
  key: 81,
  name: 'RemoveRaftVoter',
  versions: '0',
  flexible: '0+',
  listeners: ['broker', 'controller'],
  request: {
    clusterId: string({
      about: 'Expected cluster id; other clusters reject the request. Null skips the check.',
      nullable: '0+',
    }),
    voterId: int32({ about: 'Node id of the controller.' }),
    voterDirectoryId: uuid({ about: "Directory id of the voter's metadata log." }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      nullable: '0+',
      ignorable: true,
    }),
  },
})
