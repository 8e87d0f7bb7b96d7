import {
  defineApi,
  array,
  bool,
  int16,
  int32,
  int8,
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

/** Describes KIP-848 consumer groups and their members. */
export const consumerGroupDescribe: ApiSchema = defineApi({
  key: 69,
  name: 'ConsumerGroupDescribe',
  versions: '0-1',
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
        groupState: string({ about: 'Empty, Assigning, Reconciling, Stable or Dead.' }),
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
            instanceId: string({
              about:
                'Instance id of a static member, which keeps its membership across restarts; null otherwise.',
              nullable: '0+',
              default: null,
            }),
            rackId: string({
              about: 'Rack of the member; null when unknown.',
              nullable: '0+',
              default: null,
            }),
            memberEpoch: int32({ about: 'Current epoch of the member.' }),
            clientId: string({ about: 'Client id of the member.' }),
            clientHost: string({ about: 'Address the client connects from.' }),
            subscribedTopicNames: array('string', { about: 'Subscribed topics.' }),
            subscribedTopicRegex: string({
              about: 'Regular expression that the member subscribes to; null if there is none.',
              nullable: '0+',
              default: null,
            }),
            assignment: struct({ about: "The member's current assignment." }, assignment),
            targetAssignment: struct({ about: "The member's target assignment." }, assignment),
            memberType: int8({
              about: '0 classic, 1 consumer, -1 unknown.',
              since: 1,
              default: -1,
              ignorable: true,
            }),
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
