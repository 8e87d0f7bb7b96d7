import { defineApi, int16, int32, string, struct } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'
import { defineTopologyDescription } from './topology-description.ts'

/** Stores the description of a streams group's topology, after a heartbeat response has requested it (KIP-1331). */
export const streamsGroupTopologyDescriptionUpdate: ApiSchema = defineApi({
  key: 93,
  name: 'StreamsGroupTopologyDescriptionUpdate',
  versions: '0',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    memberId: string({ about: 'Id of the member.' }),
    topologyEpoch: int32({ about: 'Version of the described topology.' }),
    topologyDescription: struct({ about: 'The processor graph.' }, defineTopologyDescription(0)),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      nullable: '0+',
      default: null,
    }),
  },
})
