import {
  defineApi,
  array,
  bool,
  int16,
  int32,
  int64,
  shape,
  string,
  structs,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

const topic = shape('Topic', {
  name: string({ about: 'Name of the topic.' }),
  partitions: array('int32', { about: 'Partitions of the topic.' }),
})

const partitionResult = shape('PartitionResult', {
  partitionIndex: int32({ about: 'Number of the partition.' }),
  partitionErrorCode: int16({
    about:
      'OPERATION_NOT_ATTEMPTED if another partition was rejected, because partitions are added atomically.',
  }),
})

const topicResult = shape('TopicResult', {
  name: string({ about: 'Name of the topic.' }),
  resultsByPartition: structs({ about: 'Results by partition.' }, partitionResult),
})

/**
 * Registers the partitions that a transaction will write to with its coordinator. Brokers also use it to verify
 * that a partition belongs to a transaction (KIP-890).
 */
export const addPartitionsToTxn: ApiSchema = defineApi({
  key: 24,
  name: 'AddPartitionsToTxn',
  versions: '0-5',
  flexible: '3+',
  listeners: ['broker'],
  request: {
    transactions: structs(
      { about: 'Transactions with the partitions to add, as brokers send them.', since: 4 },
      {
        transactionalId: string({ about: 'Transactional id.' }),
        producerId: int64({ about: 'Producer id of the transaction.' }),
        producerEpoch: int16({ about: 'Producer epoch of the transaction.' }),
        verifyOnly: bool({
          about: 'If true, only check that the partitions belong to the transaction.',
        }),
        topics: structs({ about: 'Partitions to add.' }, topic),
      },
    ),
    v3AndBelowTransactionalId: string({ about: 'Transactional id, as clients send it.', until: 3 }),
    v3AndBelowProducerId: int64({ about: 'Producer id of the transaction.', until: 3 }),
    v3AndBelowProducerEpoch: int16({ about: 'Producer epoch of the transaction.', until: 3 }),
    v3AndBelowTopics: structs({ about: 'Partitions to add.', until: 3 }, topic),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'Error code for the whole request.', since: 4, ignorable: true }),
    resultsByTransaction: structs(
      { about: 'Results by transaction.', since: 4, item: 'Transaction' },
      {
        transactionalId: string({ about: 'Transactional id.' }),
        topicResults: structs({ about: 'Results by topic.' }, topicResult),
      },
    ),
    resultsByTopicV3AndBelow: structs(
      { about: 'Results by topic for the single transaction of versions 3 and below.', until: 3 },
      topicResult,
    ),
  },
})
