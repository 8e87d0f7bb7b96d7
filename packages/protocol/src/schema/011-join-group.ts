import { defineApi, bool, bytes, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Joins or rejoins a classic group. The response is delayed until the group's next generation begins. */
export const joinGroup: ApiSchema = defineApi({
  key: 11,
  name: 'JoinGroup',
  versions: '0-9',
  flexible: '6+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    sessionTimeoutMs: int32({
      about: 'Time without a heartbeat after which the coordinator removes the member.',
    }),
    rebalanceTimeoutMs: int32({
      about: 'How long the group waits for this member to join again in a rebalance.',
      since: 1,
      default: -1,
      ignorable: true,
    }),
    memberId: string({ about: 'Member id assigned by the coordinator; empty on the first join.' }),
    groupInstanceId: string({
      about:
        'Instance id of a static member, which keeps its membership across restarts (KIP-345); null otherwise.',
      since: 5,
      nullable: '5+',
      default: null,
    }),
    protocolType: string({
      about: 'Protocol type, such as "consumer" or "connect"; must be the same for all members.',
    }),
    protocols: structs(
      { about: 'Assignors that the member supports, in order of preference.' },
      {
        name: string({ about: 'Name of the assignor.' }),
        metadata: bytes({
          about: "The member's input to the assignor; for consumers, the subscription.",
        }),
      },
    ),
    reason: string({
      about: "Why the member joins, for the broker's log (KIP-800).",
      since: 8,
      nullable: '8+',
      default: null,
      ignorable: true,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 2,
      ignorable: true,
    }),
    errorCode: int16({
      about: 'With MEMBER_ID_REQUIRED, the client must rejoin with the member id in this response.',
    }),
    generationId: int32({ about: 'Id of the new generation; -1 on an error.', default: -1 }),
    protocolType: string({
      about: 'Protocol type of the group.',
      since: 7,
      nullable: '7+',
      default: null,
      ignorable: true,
    }),
    protocolName: string({
      about: 'Assignor that all members can use; null on an error.',
      nullable: '7+',
    }),
    leader: string({ about: 'Member that computes the assignment.' }),
    skipAssignment: bool({
      about:
        'Whether the leader should skip the assignment, because a static member rejoined with the existing one (KIP-814).',
      since: 9,
    }),
    memberId: string({ about: 'Id of the member that joined.' }),
    members: structs(
      { about: 'All members of the group; sent only to the group leader.' },
      {
        memberId: string({ about: 'Id of the member.' }),
        groupInstanceId: string({
          about:
            'Instance id of a static member, which keeps its membership across restarts (KIP-345); null otherwise.',
          since: 5,
          nullable: '5+',
          default: null,
          ignorable: true,
        }),
        metadata: bytes({ about: "The member's input to the chosen assignor." }),
      },
    ),
  },
})
