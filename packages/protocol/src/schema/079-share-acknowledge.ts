import {
  defineApi,
  array,
  bool,
  int16,
  int32,
  int64,
  string,
  struct,
  structs,
  uuid,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Acknowledges records that a share group member has acquired (KIP-932). */
export const shareAcknowledge: ApiSchema = defineApi({
  key: 79,
  name: 'ShareAcknowledge',
  versions: '1-2',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.', nullable: '0+', default: null }),
    memberId: string({ about: 'Id of the member.', nullable: '0+' }),
    shareSessionEpoch: int32({ about: 'Epoch of the share session; -1 closes it.' }),
    isRenewAck: bool({ about: 'Whether acknowledgements renew locks (KIP-1222).', since: 2 }),
    topics: structs(
      { about: 'Records to acknowledge, by topic.' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: structs(
          { about: 'Records to acknowledge, by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            acknowledgementBatches: structs(
              { about: 'Acknowledgements by offset range.' },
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
      about: 'How long records with a renewed lock stay locked for this member.',
      since: 2,
      ignorable: true,
    }),
    responses: structs(
      { about: 'Results by topic.', item: 'Topic' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: structs(
          { about: 'Results by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            errorCode: int16({ about: 'Error code for the partition.' }),
            errorMessage: string({
              about: 'Description of the error; null if there is no error or no description.',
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
