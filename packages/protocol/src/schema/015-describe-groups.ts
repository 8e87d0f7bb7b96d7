import { defineApi, array, bool, bytes, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Describes classic groups and their members. */
export const describeGroups: ApiSchema = defineApi({
  key: 15,
  name: 'DescribeGroups',
  versions: '0-6',
  flexible: '5+',
  listeners: ['broker'],
  request: {
    groups: array('string', { about: 'Ids of the groups.' }),
    includeAuthorizedOperations: bool({
      about: "Whether to return the principal's authorized operations on each group.",
      since: 3,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 1,
      ignorable: true,
    }),
    groups: structs(
      { about: 'The groups, in request order.' },
      {
        errorCode: int16({
          about:
            'An unknown group gets GROUP_ID_NOT_FOUND in newer versions; older versions report its state as Dead.',
        }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          since: 6,
          nullable: '6+',
          default: null,
        }),
        groupId: string({ about: 'Id of the group.' }),
        groupState: string({
          about: 'Empty, PreparingRebalance, CompletingRebalance, Stable or Dead.',
        }),
        protocolType: string({
          about: 'Protocol type of the group; empty if it never had members.',
        }),
        protocolData: string({
          about: 'Assignor of the current generation; empty when there is none.',
        }),
        members: structs(
          { about: 'Members of the group.' },
          {
            memberId: string({ about: 'Id of the member.' }),
            groupInstanceId: string({
              about:
                'Instance id of a static member, which keeps its membership across restarts (KIP-345); null otherwise.',
              since: 4,
              nullable: '4+',
              default: null,
              ignorable: true,
            }),
            clientId: string({ about: 'Client id of the member.' }),
            clientHost: string({ about: 'Address the client connects from.' }),
            memberMetadata: bytes({ about: "The member's input to the assignor." }),
            memberAssignment: bytes({ about: "The member's assignment." }),
          },
        ),
        authorizedOperations: int32({
          about:
            'Authorized operations as a bit field indexed by ACL operation code; the minimum int32 if not requested.',
          since: 3,
          default: -2147483648,
        }),
      },
    ),
  },
})
