import {
  defineApi,
  array,
  bool,
  int16,
  int32,
  string,
  struct,
  structs,
  uuid,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Describes the partitions of topics with pagination, including eligible leader replicas (KIP-966). */
export const describeTopicPartitions: ApiSchema = defineApi({
  key: 75,
  name: 'DescribeTopicPartitions',
  versions: '0',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    topics: structs(
      { about: 'Topics to describe; empty for all.' },
      {
        name: string({ about: 'Name of the topic.' }),
      },
    ),
    responsePartitionLimit: int32({
      about: 'Maximum number of partitions in the response; the broker may return fewer.',
      default: 2000,
    }),
    cursor: struct(
      { about: 'Pagination cursor; null for the first page.', nullable: '0+', default: null },
      {
        topicName: string({ about: 'Topic at which the page starts.' }),
        partitionIndex: int32({ about: 'Partition at which the page starts.' }),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      ignorable: true,
    }),
    topics: structs(
      { about: 'The topics, by name.' },
      {
        errorCode: int16({
          about: 'Error code for the topic, such as UNKNOWN_TOPIC_OR_PARTITION.',
        }),
        name: string({ about: 'Name of the topic.', nullable: '0+' }),
        topicId: uuid({ about: 'Id of the topic.', ignorable: true }),
        isInternal: bool({
          about: 'Whether this is an internal topic that stores coordinator state.',
          ignorable: true,
        }),
        partitions: structs(
          { about: "The topic's partitions on this page." },
          {
            errorCode: int16({ about: 'LEADER_NOT_AVAILABLE when the partition has no leader.' }),
            partitionIndex: int32({ about: 'Number of the partition.' }),
            leaderId: int32({ about: 'Node id of the leader; -1 when there is none.' }),
            leaderEpoch: int32({
              about: 'Leader epoch; -1 when unknown.',
              default: -1,
              ignorable: true,
            }),
            replicaNodes: array('int32', {
              about: 'Brokers that hold a replica, the preferred leader first.',
            }),
            isrNodes: array('int32', { about: 'Brokers whose replica is in sync.' }),
            eligibleLeaderReplicas: array('int32', {
              about:
                'Eligible leader replicas (ELR): outside the ISR, but known to have all committed records.',
              nullable: '0+',
              default: null,
            }),
            lastKnownElr: array('int32', {
              about: 'Replicas that were in the ELR before an unclean shutdown.',
              nullable: '0+',
              default: null,
            }),
            offlineReplicas: array('int32', {
              about: 'Brokers whose replica is offline.',
              ignorable: true,
            }),
          },
        ),
        topicAuthorizedOperations: int32({
          about:
            'Authorized operations as a bit field indexed by ACL operation code; the minimum int32 if not requested.',
          default: -2147483648,
        }),
      },
    ),
    nextCursor: struct(
      { about: 'Cursor for the next page; null on the last page.', nullable: '0+', default: null },
      {
        topicName: string({ about: 'Topic at which the page starts.' }),
        partitionIndex: int32({ about: 'Partition at which the page starts.' }),
      },
    ),
  },
})
