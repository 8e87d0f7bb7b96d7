import { defineApi, int16, int32, string } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Keeps a classic group member's session alive and reports whether the group is rebalancing. */
export const heartbeat: ApiSchema = defineApi({
  key: 12,
  name: 'Heartbeat',
  versions: '0-4',
  flexible: '4+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    generationId: int32({ about: 'Generation the member believes is current.' }),
    memberId: string({ about: 'Member id assigned by the coordinator in JoinGroup.' }),
    groupInstanceId: string({
      about:
        'Instance id of a static member, which keeps its membership across restarts (KIP-345); null otherwise.',
      since: 3,
      nullable: '3+',
      default: null,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 1,
      ignorable: true,
    }),
    errorCode: int16({ about: 'REBALANCE_IN_PROGRESS means that the member must rejoin.' }),
  },
})
