import { defineApi, int16, int32, string } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Unregisters a controller that was permanently removed (KIP-1312). */
export const unregisterController: ApiSchema = defineApi({
  key: 94,
  name: 'UnregisterController',
  versions: '0',
  flexible: '0+',
  listeners: ['broker', 'controller'],
  request: {
    controllerId: int32({ about: 'Node id of the controller.' }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'CONTROLLER_ID_NOT_REGISTERED if no controller has this id.' }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      nullable: '0+',
    }),
  },
})
