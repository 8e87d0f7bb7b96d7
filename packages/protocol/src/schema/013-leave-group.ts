import { defineApi, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Removes members from a classic group without waiting for their session timeout. */
export const leaveGroup: ApiSchema = defineApi({
  key: 13,
  name: 'LeaveGroup',
  versions: '0-5',
  flexible: '4+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    memberId: string({
      about: 'Member that leaves; later versions accept several members.',
      until: 2,
    }),
    members: structs(
      {
        about:
          'Members that leave; an admin client may identify static members by instance id alone.',
        since: 3,
      },
      {
        memberId: string({
          about: 'Member that leaves; empty if only the instance id is known.',
        }),
        groupInstanceId: string({
          about:
            'Instance id of a static member, which keeps its membership across restarts (KIP-345); null otherwise.',
          nullable: '3+',
          default: null,
        }),
        reason: string({
          about: "Why the member leaves, for the broker's log (KIP-800).",
          since: 5,
          nullable: '5+',
          default: null,
          ignorable: true,
        }),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 1,
      ignorable: true,
    }),
    errorCode: int16({ about: 'Error code for the whole group.' }),
    members: structs(
      { about: 'Results by member.', since: 3 },
      {
        memberId: string({ about: 'Id of the member.' }),
        groupInstanceId: string({
          about:
            'Instance id of a static member, which keeps its membership across restarts (KIP-345); null otherwise.',
          nullable: '3+',
        }),
        errorCode: int16({
          about: 'UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID when the group has no such member.',
        }),
      },
    ),
  },
})
