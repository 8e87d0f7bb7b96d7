import {
  defineApi,
  array,
  bool,
  int16,
  int32,
  int64,
  int8,
  records,
  string,
  struct,
  structs,
  uuid,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Acquires records for a share group member for a limited time, and can also acknowledge earlier records (KIP-932). */
export const shareFetch: ApiSchema = defineApi({
  key: 78,
  name: 'ShareFetch',
  versions: '1-2',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.', nullable: '0+', default: null }),
    memberId: string({ about: 'Id of the member.', nullable: '0+' }),
    shareSessionEpoch: int32({
      about: 'Epoch of the share session; 0 opens a session, -1 closes it.',
    }),
    maxWaitMs: int32({
      about: 'How long the broker may delay the response while fewer than minBytes are available.',
    }),
    minBytes: int32({ about: 'Bytes to accumulate before responding.' }),
    maxBytes: int32({ about: 'Size limit of the response.', default: 2147483647 }),
    maxRecords: int32({
      about: 'Maximum number of records to acquire; may be exceeded to complete a batch.',
    }),
    batchSize: int32({
      about: 'Preferred number of records in one acquired batch.',
    }),
    shareAcquireMode: int8({
      about: '0 acquires whole batches, 1 strictly limits the number of records (KIP-1206).',
      since: 2,
      ignorable: true,
    }),
    isRenewAck: bool({
      about:
        'Whether the acknowledgements renew acquisition locks, in which case nothing is fetched (KIP-1222).',
      since: 2,
    }),
    topics: structs(
      { about: 'Topics to fetch; within a session, only those that changed.' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: structs(
          { about: 'Partitions to fetch.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            partitionMaxBytes: int32({
              about: 'Size limit for this partition in the response.',
              until: 0,
            }),
            acknowledgementBatches: structs(
              { about: 'Acknowledgements for previously acquired records.' },
              {
                firstOffset: int64({ about: 'First offset of the range.' }),
                lastOffset: int64({ about: 'Last offset of the range (inclusive).' }),
                acknowledgeTypes: array('int8', {
                  about:
                    'One type for the whole range or one per offset: 0 gap, 1 accept, 2 release, 3 reject, 4 renew.',
                }),
              },
            ),
          },
        ),
      },
    ),
    forgottenTopicsData: structs(
      { about: 'Partitions to remove from the session, by topic.', item: 'ForgottenTopic' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: array('int32', { about: 'Partitions to remove from the session.' }),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'Error code for the session or the whole request.' }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      nullable: '0+',
      default: null,
    }),
    acquisitionLockTimeoutMs: int32({
      about: 'How long acquired records stay locked for this member.',
    }),
    responses: structs(
      { about: 'Fetched data by topic.', item: 'Topic' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: structs(
          { about: 'Fetched data by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            errorCode: int16({ about: 'Error code of the fetch.' }),
            errorMessage: string({
              about: 'Error message of the fetch.',
              nullable: '0+',
              default: null,
            }),
            acknowledgeErrorCode: int16({ about: 'Error code of the acknowledgements.' }),
            acknowledgeErrorMessage: string({
              about: 'Error message of the acknowledgements.',
              nullable: '0+',
              default: null,
            }),
            currentLeader: struct(
              { about: 'The current leader, if this node is not the leader.' },
              {
                leaderId: int32({ about: 'Node id of the leader; -1 when unknown.' }),
                leaderEpoch: int32({ about: 'Epoch of the current leader; -1 when unknown.' }),
              },
            ),
            records: records({
              about:
                'Complete record batches; the member may process only the acquired records in them.',
            }),
            acquiredRecords: structs(
              { about: 'Offset ranges that this member has acquired.' },
              {
                firstOffset: int64({ about: 'First offset of the range.' }),
                lastOffset: int64({ about: 'Last offset of the range (inclusive).' }),
                deliveryCount: int16({
                  about: 'Number of times the records have been delivered, including this time.',
                }),
              },
            ),
          },
        ),
      },
    ),
    nodeEndpoints: structs(
      { about: 'Endpoints of the leaders named in this response.' },
      {
        nodeId: int32({ about: 'Node id of the leader.' }),
        host: string({ about: 'Host to connect to.' }),
        port: int32({ about: 'Port to connect to.' }),
        rack: string({
          about: 'Rack of the node; null when unknown.',
          nullable: '0+',
          default: null,
        }),
      },
    ),
  },
})
