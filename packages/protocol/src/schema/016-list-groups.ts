import { defineApi, array, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Lists the groups that this broker coordinates. */
export const listGroups: ApiSchema = defineApi({
  key: 16,
  name: 'ListGroups',
  versions: '0-5',
  flexible: '3+',
  listeners: ['broker'],
  request: {
    statesFilter: array('string', {
      about: 'Only groups in one of these states; empty for all (KIP-518).',
      since: 4,
    }),
    typesFilter: array('string', {
      about:
        'Only groups of these types: classic, consumer, share, streams; empty for all (KIP-848).',
      since: 5,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 1,
      ignorable: true,
    }),
    errorCode: int16({
      about: 'COORDINATOR_LOAD_IN_PROGRESS while some groups are still loading.',
    }),
    groups: structs(
      { about: 'The groups.' },
      {
        groupId: string({ about: 'Id of the group.' }),
        protocolType: string({
          about: 'Protocol type of the group; empty if it never had members.',
        }),
        groupState: string({
          about: 'State of the group, such as "Stable".',
          since: 4,
          ignorable: true,
        }),
        groupType: string({
          about: 'Type of the group, such as "classic".',
          since: 5,
          ignorable: true,
        }),
      },
    ),
  },
})
