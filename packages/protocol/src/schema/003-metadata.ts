import { defineApi, array, bool, int16, int32, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Returns the brokers, the controller, and the topics with their partition leaders. */
export const metadata: ApiSchema = defineApi({
  key: 3,
  name: 'Metadata',
  versions: '0-13',
  flexible: '9+',
  listeners: ['broker'],
  request: {
    topics: structs(
      {
        about: 'Topics to describe; null means all, as does an empty list in version 0.',
        nullable: '1+',
      },
      {
        topicId: uuid({
          about: 'Topic id; zero if the topic is requested by name.',
          since: 10,
          ignorable: true,
        }),
        name: string({
          about: 'Topic name; null if the topic is requested by id.',
          nullable: '10+',
        }),
      },
    ),
    allowAutoTopicCreation: bool({
      about:
        'Whether a missing topic may be created, if the broker enables automatic topic creation.',
      since: 4,
      default: true,
    }),
    includeClusterAuthorizedOperations: bool({
      about: "Whether to return the principal's authorized operations on the cluster.",
      since: 8,
      until: 10,
    }),
    includeTopicAuthorizedOperations: bool({
      about: "Whether to return the principal's authorized operations on each topic.",
      since: 8,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 3,
      ignorable: true,
    }),
    brokers: structs(
      { about: 'Live brokers that have the listener the client connected to.' },
      {
        nodeId: int32({ about: 'Node id.' }),
        host: string({ about: 'Host to connect to.' }),
        port: int32({ about: 'Port to connect to.' }),
        rack: string({
          about: 'Rack of the node; null when unknown.',
          since: 1,
          nullable: '1+',
          default: null,
          ignorable: true,
        }),
      },
    ),
    clusterId: string({
      about: 'Id of the cluster.',
      since: 2,
      nullable: '2+',
      default: null,
      ignorable: true,
    }),
    controllerId: int32({
      about: 'A broker that forwards requests to the controller; -1 when there is none.',
      since: 1,
      default: -1,
      ignorable: true,
    }),
    topics: structs(
      { about: 'The topics, with their partitions.' },
      {
        errorCode: int16({
          about:
            'Error code for the topic, such as UNKNOWN_TOPIC_OR_PARTITION, or LEADER_NOT_AVAILABLE during creation.',
        }),
        name: string({
          about: 'Name of the topic; null if an unknown topic id was requested.',
          nullable: '12+',
        }),
        topicId: uuid({ about: 'Id of the topic.', since: 10, ignorable: true }),
        isInternal: bool({
          about: 'Whether this is an internal topic that stores coordinator state.',
          since: 1,
          ignorable: true,
        }),
        partitions: structs(
          { about: 'Partitions of the topic, in no particular order.' },
          {
            errorCode: int16({
              about:
                'LEADER_NOT_AVAILABLE when the partition has no leader, LISTENER_NOT_FOUND when clients cannot reach it.',
            }),
            partitionIndex: int32({ about: 'Number of the partition.' }),
            leaderId: int32({ about: 'Node id of the leader; -1 when there is none.' }),
            leaderEpoch: int32({
              about: 'Leader epoch; -1 when unknown.',
              since: 7,
              default: -1,
              ignorable: true,
            }),
            replicaNodes: array('int32', {
              about: 'Brokers that hold a replica, the preferred leader first.',
            }),
            isrNodes: array('int32', { about: 'Brokers whose replica is in sync.' }),
            offlineReplicas: array('int32', {
              about: 'Brokers whose replica is offline.',
              since: 5,
              ignorable: true,
            }),
          },
        ),
        topicAuthorizedOperations: int32({
          about:
            'Authorized operations as a bit field indexed by ACL operation code; the minimum int32 if not requested.',
          since: 8,
          default: -2147483648,
        }),
      },
    ),
    clusterAuthorizedOperations: int32({
      about:
        'Authorized operations as a bit field indexed by ACL operation code; the minimum int32 if not requested.',
      since: 8,
      until: 10,
      default: -2147483648,
    }),
    errorCode: int16({
      about:
        'REBOOTSTRAP_REQUIRED when the client should start over from its bootstrap servers (KIP-1102).',
      since: 13,
      ignorable: true,
    }),
  },
})
