import { defineApi, bytes, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Distributes a generation's assignment: the group leader sends it and every member receives its own part. */
export const syncGroup: ApiSchema = defineApi({
  key: 14,
  name: 'SyncGroup',
  versions: '0-5',
  flexible: '4+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    generationId: int32({ about: 'Generation that the assignment is for.' }),
    memberId: string({ about: 'Id of the member.' }),
    groupInstanceId: string({
      about:
        'Instance id of a static member, which keeps its membership across restarts (KIP-345); null otherwise.',
      since: 3,
      nullable: '3+',
      default: null,
    }),
    protocolType: string({
      about: 'Protocol type that the member expects; null skips the check (KIP-559).',
      since: 5,
      nullable: '5+',
      default: null,
      ignorable: true,
    }),
    protocolName: string({
      about: 'Assignor that the member expects; null skips the check.',
      since: 5,
      nullable: '5+',
      default: null,
      ignorable: true,
    }),
    assignments: structs(
      { about: 'Assignment of each member; sent only by the group leader.' },
      {
        memberId: string({ about: 'Id of the member.' }),
        assignment: bytes({ about: "The member's assignment, in the assignor's format." }),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 1,
      ignorable: true,
    }),
    errorCode: int16({
      about: 'REBALANCE_IN_PROGRESS if another rebalance has started and the member must rejoin.',
    }),
    protocolType: string({
      about: 'Protocol type of the group; null on an error.',
      since: 5,
      nullable: '5+',
      default: null,
      ignorable: true,
    }),
    protocolName: string({
      about: 'Assignor of this generation; null on an error.',
      since: 5,
      nullable: '5+',
      default: null,
      ignorable: true,
    }),
    assignment: bytes({ about: "This member's assignment, in the assignor's format." }),
  },
})
