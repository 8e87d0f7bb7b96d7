import {
  defineApi,
  array,
  bool,
  int16,
  int32,
  int64Wide,
  int8,
  shape,
  string,
  struct,
  structs,
  uint16,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'
import { defineTopologyDescription } from './topology-description.ts'

const keyValue = shape('KeyValue', {
  key: string({ about: 'Name.' }),
  value: string({ about: 'Value.' }),
})

const topicInfo = shape('TopicInfo', {
  name: string({ about: 'Name of the topic.' }),
  partitions: int32({
    about: 'Number of partitions of the topic; 0 if it is derived from other topics.',
  }),
  replicationFactor: int16({
    about: "Replication factor of the topic; 0 for the cluster's default.",
  }),
  topicConfigs: structs({ about: 'Configuration of the topic.' }, keyValue),
})

const endpoint = shape('Endpoint', {
  host: string({ about: 'Host of the application instance.' }),
  port: uint16({ about: 'Port of the application instance.' }),
})

const taskOffset = shape('TaskOffset', {
  subtopologyId: string({ about: 'Id of the subtopology.' }),
  partition: int32({ about: 'Number of the partition.' }),
  offset: int64Wide({ about: 'Offset in the changelog.' }),
})

const taskIds = shape('TaskIds', {
  subtopologyId: string({ about: 'Id of the subtopology.' }),
  partitions: array('int32', { about: 'Tasks of the subtopology, identified by partition.' }),
})

const assignment = shape('Assignment', {
  activeTasks: structs({ about: 'Active tasks.' }, taskIds),
  standbyTasks: structs({ about: 'Standby tasks.' }, taskIds),
  warmupTasks: structs({ about: 'Warm-up tasks.' }, taskIds),
})

/** Describes Kafka Streams groups, including their topology and members (KIP-1071). */
export const streamsGroupDescribe: ApiSchema = defineApi({
  key: 89,
  name: 'StreamsGroupDescribe',
  versions: '0-1',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupIds: array('string', { about: 'Ids of the groups.' }),
    includeAuthorizedOperations: bool({
      about: "Whether to return the principal's authorized operations on each group.",
    }),
    includeTopologyDescription: bool({
      about: "Whether to return each group's topology description (KIP-1331).",
      since: 1,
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
        groupState: string({ about: 'Empty, NotReady, Assigning, Reconciling, Stable or Dead.' }),
        groupEpoch: int32({
          about:
            'Group epoch, incremented whenever members, subscriptions or subscribed topics change.',
        }),
        assignmentEpoch: int32({
          about: 'Group epoch for which the target assignment was computed.',
        }),
        topology: struct(
          {
            about: 'The topology in use; null when none was given.',
            nullable: '0+',
            default: null,
          },
          {
            epoch: int32({ about: 'Version of the topology.' }),
            subtopologies: structs(
              {
                about: 'The subtopologies; null if they could not be resolved.',
                nullable: '0+',
                default: null,
              },
              {
                subtopologyId: string({ about: 'Id of the subtopology.' }),
                sourceTopics: array('string', { about: 'Subscribed topics.' }),
                repartitionSinkTopics: array('string', {
                  about: 'Repartition topics that the subtopology writes to.',
                }),
                stateChangelogTopics: structs(
                  { about: "Changelog topics of the subtopology's state stores." },
                  topicInfo,
                ),
                repartitionSourceTopics: structs(
                  { about: 'Repartition topics that the subtopology reads from.' },
                  topicInfo,
                ),
              },
            ),
          },
        ),
        members: structs(
          { about: 'Members of the group.' },
          {
            memberId: string({ about: 'Id of the member.' }),
            memberEpoch: int32({ about: 'Current epoch of the member.' }),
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
            clientId: string({ about: 'Client id of the member.' }),
            clientHost: string({ about: 'Address the client connects from.' }),
            topologyEpoch: int32({ about: 'Version of the topology that the member runs.' }),
            processId: string({ about: 'Id of the application instance.' }),
            userEndpoint: struct(
              {
                about: 'Endpoint for interactive queries; null if there is none.',
                nullable: '0+',
                default: null,
              },
              endpoint,
            ),
            clientTags: structs(
              { about: 'Tags for rack-aware placement of standby tasks.' },
              keyValue,
            ),
            taskOffsets: structs(
              { about: "Current changelog offsets of the member's tasks." },
              taskOffset,
            ),
            taskEndOffsets: structs(
              { about: "Changelog end offsets of the member's tasks." },
              taskOffset,
            ),
            assignment: struct({ about: "The member's current assignment." }, assignment),
            targetAssignment: struct({ about: "The member's target assignment." }, assignment),
            isClassic: bool({ about: 'Whether the member uses the classic protocol.' }),
          },
        ),
        authorizedOperations: int32({
          about:
            'Authorized operations as a bit field indexed by ACL operation code; the minimum int32 if not requested.',
          default: -2147483648,
        }),
        topologyDescription: struct(
          {
            about: 'The processor graph; null unless topologyDescriptionStatus is 3.',
            since: 1,
            nullable: '1+',
            default: null,
          },
          defineTopologyDescription(1),
        ),
        topologyDescriptionStatus: int8({
          about: '0 not requested, 1 not stored, 2 error, 3 available.',
          since: 1,
        }),
        assignorName: string({
          about: "Name of the group's task assignor; null when unknown (KIP-1357).",
          since: 1,
          nullable: '1+',
          default: null,
          ignorable: true,
        }),
      },
    ),
  },
})
