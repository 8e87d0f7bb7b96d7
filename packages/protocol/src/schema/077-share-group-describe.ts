import {
  defineApi,
  array,
  bool,
  int16,
  int32,
  shape,
  string,
  struct,
  structs,
  uuid,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

const topicPartitions = shape('TopicPartitions', {
  topicId: uuid({ about: 'Id of the topic.' }),
  topicName: string({ about: 'Name of the topic.' }),
  partitions: array('int32', { about: 'Partitions of the topic.' }),
})

const assignment = shape('Assignment', {
  topicPartitions: structs({ about: 'Partitions by topic.' }, topicPartitions),
})

/** Describes share groups and their members (KIP-932). */
export const shareGroupDescribe: ApiSchema = defineApi({
  key: 77,
  name: 'ShareGroupDescribe',
  versions: '1',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupIds: array('string', { about: 'Ids of the groups.' }),
    includeAuthorizedOperations: bool({
      about: "Whether to return the principal's authorized operations on each group.",
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    groups: structs(
      { about: 'The groups, in request order.' },
      {
        errorCode: int16({ about: 'GROUP_ID_NOT_FOUND when there is no such group of this type.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
          default: null,
        }),
        groupId: string({ about: 'Id of the group.' }),
        groupState: string({ about: 'Empty, Stable or Dead.' }),
        groupEpoch: int32({
          about:
            'Group epoch, incremented whenever members, subscriptions or subscribed topics change.',
        }),
        assignmentEpoch: int32({
          about: 'Group epoch for which the target assignment was computed.',
        }),
        assignorName: string({ about: 'Assignor in use.' }),
        members: structs(
          { about: 'Members of the group.' },
          {
            memberId: string({ about: 'Id of the member.' }),
            rackId: string({
              about: 'Rack of the member; null when unknown.',
              nullable: '0+',
              default: null,
            }),
            memberEpoch: int32({ about: 'Current epoch of the member.' }),
            clientId: string({ about: 'Client id of the member.' }),
            clientHost: string({ about: 'Address the client connects from.' }),
            subscribedTopicNames: array('string', { about: 'Subscribed topics.' }),
            assignment: struct({ about: "The member's current assignment." }, assignment),
          },
        ),
        authorizedOperations: int32({
          about:
            'Authorized operations as a bit field indexed by ACL operation code; the minimum int32 if not requested.',
          default: -2147483648,
        }),
      },
    ),
  },
})
