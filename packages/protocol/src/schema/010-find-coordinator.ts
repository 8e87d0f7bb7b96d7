import { defineApi, array, int16, int32, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Finds the coordinator of a group, a transactional id or a share partition. */
export const findCoordinator: ApiSchema = defineApi({
  key: 10,
  name: 'FindCoordinator',
  versions: '0-6',
  flexible: '3+',
  listeners: ['broker'],
  request: {
    key: string({ about: 'Group id or transactional id.', until: 3 }),
    keyType: int8({
      about: 'Type of the key: 0 group, 1 transaction, 2 share partition.',
      since: 1,
    }),
    coordinatorKeys: array('string', {
      about: 'Keys to look up, all of keyType; a share key is group:topicId:partition.',
      since: 4,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 1,
      ignorable: true,
    }),
    errorCode: int16({
      about: 'COORDINATOR_NOT_AVAILABLE while the internal topic is missing or has no leader.',
      until: 3,
    }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      since: 1,
      until: 3,
      nullable: '1-3',
      ignorable: true,
    }),
    nodeId: int32({ about: 'Node id of the coordinator; -1 on an error.', until: 3 }),
    host: string({
      about: 'Host of the coordinator, on the listener that received the request.',
      until: 3,
    }),
    port: int32({
      about: 'Port of the coordinator, on the listener that received the request.',
      until: 3,
    }),
    coordinators: structs(
      { about: 'Coordinators by key.', since: 4 },
      {
        key: string({ about: 'The requested key.' }),
        nodeId: int32({ about: 'Node id of the coordinator; -1 on an error.' }),
        host: string({ about: 'Host to connect to.' }),
        port: int32({ about: 'Port to connect to.' }),
        errorCode: int16({
          about: 'COORDINATOR_NOT_AVAILABLE while the internal topic is missing or has no leader.',
        }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '4+',
          ignorable: true,
        }),
      },
    ),
  },
})
