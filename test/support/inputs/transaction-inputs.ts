import type { JsonObject } from '@samsa/protocol/schema'
import type { Input } from './input.ts'
import { RawProducer, TRANSACTION_MS_MAX } from './raw-producer.ts'

type Send = (producer: RawProducer) => Promise<string>

/** A test case for a new producer, whose transactional ID is the name of the case. */
const input = (name: string, sent: string, expected: string, send: Send): Input => ({
  name,
  sent,
  expected,
  send: async (to) => send(await RawProducer.init(to, name, await to.target({}, 'transactions'))),
})

/** A test case for a producer that has added its partition and its group to a transaction. */
const openInput = (name: string, sent: string, expected: string, send: Send): Input =>
  input(name, sent, expected, async (producer) => {
    await producer.begin()
    return send(producer)
  })

const withOtherId = (producer: RawProducer): RawProducer =>
  producer.with({ producerId: producer.identity.producerId + 1_000_000 })

const verifying = ({ identity, topic }: RawProducer): JsonObject => ({
  transactions: [
    { ...identity, verifyOnly: true, topics: [{ name: topic.name, partitions: [0] }] },
  ],
})

const producerIds: readonly Input[] = [
  ...[0, -1, TRANSACTION_MS_MAX + 1].map((transactionTimeoutMs) =>
    input(
      `InitProducerId rejects a transaction timeout of ${transactionTimeoutMs} ms`,
      `${transactionTimeoutMs} ms`,
      'INVALID_TRANSACTION_TIMEOUT',
      (producer) => producer.outcome('InitProducerId', 4, { transactionTimeoutMs }),
    ),
  ),
  input(
    "InitProducerId fences a producer that presents another's producer ID",
    'another producer id',
    'PRODUCER_FENCED',
    (producer) => withOtherId(producer).outcome('InitProducerId', 4),
  ),
  input(
    'InitProducerId fences an epoch that it never assigned',
    'epoch 7 instead of 0',
    'PRODUCER_FENCED',
    (producer) => producer.outcome('InitProducerId', 4, { producerEpoch: 7 }),
  ),
  {
    ...openInput(
      'InitProducerId with a wrong epoch leaves the open transaction alone',
      'epoch 7 instead of 0, then EndTxn',
      'NONE',
      async (producer) => {
        await producer.outcome('InitProducerId', 4, { producerEpoch: 7 })
        return producer.outcome('EndTxn', 4)
      },
    ),
    apache: 'PRODUCER_FENCED',
  },
]

/** Test cases for invalid producer identities, repeated for AddPartitionsToTxn, AddOffsetsToTxn and EndTxn. */
const identities: readonly Input[] = ['AddPartitionsToTxn', 'AddOffsetsToTxn', 'EndTxn'].flatMap(
  (api) => [
    input(
      `${api} rejects an empty transactional ID`,
      'an empty id',
      'INVALID_REQUEST',
      (producer) => producer.with({ transactionalId: '' }).outcome(api, 3),
    ),
    input(
      `${api} rejects an unknown transactional ID`,
      'an unknown id',
      'INVALID_PRODUCER_ID_MAPPING',
      (producer) => producer.with({ transactionalId: 'unknown' }).outcome(api, 3),
    ),
    openInput(
      `${api} rejects another producer's ID`,
      'another producer id',
      'INVALID_PRODUCER_ID_MAPPING',
      (producer) => withOtherId(producer).outcome(api, 3),
    ),
    openInput(
      `${api} fences a future epoch`,
      'epoch 7 instead of 0',
      'PRODUCER_FENCED',
      (producer) => producer.with({ producerEpoch: 7 }).outcome(api, 3),
    ),
  ],
)

const partitions: readonly Input[] = [
  {
    name: 'AddPartitionsToTxn without transactions gets a response',
    sent: 'v5, no transactions',
    expected: 'NONE',
    apache: 'no answer',
    send: (to) => to.outcome('AddPartitionsToTxn', 5, {}),
  },
  input(
    'AddPartitionsToTxn adds no partition if one is unknown',
    'partitions 0 and 9',
    'OPERATION_NOT_ATTEMPTED, UNKNOWN_TOPIC_OR_PARTITION',
    async (producer) => {
      const v3AndBelowTopics = [{ name: producer.topic.name, partitions: [0, 9] }]
      const outcome = await producer.outcome('AddPartitionsToTxn', 3, { v3AndBelowTopics })
      return outcome.split(', ').toSorted().join(', ')
    },
  ),
  input(
    'AddPartitionsToTxn rejects a negative partition',
    'partition -1',
    'UNKNOWN_TOPIC_OR_PARTITION',
    (producer) =>
      producer.outcome('AddPartitionsToTxn', 3, {
        v3AndBelowTopics: [{ name: producer.topic.name, partitions: [-1] }],
      }),
  ),
  input(
    'AddPartitionsToTxn rejects an internal topic',
    '__transaction_state',
    'TOPIC_AUTHORIZATION_FAILED',
    (producer) =>
      producer.outcome('AddPartitionsToTxn', 3, {
        v3AndBelowTopics: [{ name: '__transaction_state', partitions: [0] }],
      }),
  ),
  input(
    'AddPartitionsToTxn does not verify a partition that was never added',
    'verifyOnly',
    'TRANSACTION_ABORTABLE',
    (producer) => producer.outcome('AddPartitionsToTxn', 5, verifying(producer)),
  ),
]

const endings: readonly Input[] = [
  input(
    'EndTxn before v5 rejects an abort without a transaction',
    'abort, v4',
    'INVALID_TXN_STATE',
    (producer) => producer.outcome('EndTxn', 4, { committed: false }),
  ),
  input('EndTxn v5 accepts an abort without a transaction', 'abort, v5', 'NONE', (producer) =>
    producer.outcome('EndTxn', 5, { committed: false }),
  ),
  ...[4, 5].flatMap((version) =>
    [true, false].flatMap((isCommit) => {
      const first = isCommit ? 'commit' : 'abort'
      const endTwice = (committed: boolean): Send => {
        return async (producer) => {
          await producer.send('EndTxn', version, { committed: isCommit })
          await producer.waitForState(isCommit ? 'CompleteCommit' : 'CompleteAbort')
          return producer.outcome('EndTxn', version, { committed })
        }
      }
      return [
        openInput(
          `EndTxn v${version} accepts a repeated ${first}`,
          `${first} twice`,
          'NONE',
          endTwice(isCommit),
        ),
        openInput(
          `EndTxn v${version} cannot reverse a completed ${first}`,
          `${first}, then the opposite`,
          'INVALID_TXN_STATE',
          endTwice(!isCommit),
        ),
      ]
    }),
  ),
]

const writes: readonly Input[] = [
  input(
    'Produce rejects a transactional batch with an unknown transactional ID',
    'an unknown id',
    'INVALID_PRODUCER_ID_MAPPING',
    (producer) => producer.with({ transactionalId: 'unknown' }).outcome('Produce', 12),
  ),
  openInput(
    "Produce rejects a transactional batch with another producer's ID",
    'another producer id',
    'INVALID_PRODUCER_ID_MAPPING',
    (producer) => withOtherId(producer).outcome('Produce', 11),
  ),
  input(
    'Produce v12 rejects a first transactional batch that does not start at sequence 0',
    'sequence 5',
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
    (producer) => producer.outcome('Produce', 12, producer.records('late', 5)),
  ),
  input(
    'Produce rejects a batch that arrives after its transaction has ended',
    'a batch after EndTxn v5',
    'INVALID_PRODUCER_EPOCH',
    async (producer) => {
      await producer.send('Produce', 12)
      await producer.send('EndTxn', 5)
      await producer.waitForState('CompleteCommit')
      return producer.outcome('Produce', 12, producer.records('late', 1))
    },
  ),
]

const offsets: readonly Input[] = [
  openInput(
    'TxnOffsetCommit rejects an unknown partition',
    'partition 9',
    'UNKNOWN_TOPIC_OR_PARTITION',
    (producer) => producer.outcome('TxnOffsetCommit', 4, producer.offsets({ partitionIndex: 9 })),
  ),
  openInput(
    'TxnOffsetCommit rejects metadata above offset.metadata.max.bytes',
    '4,097 characters',
    'OFFSET_METADATA_TOO_LARGE',
    (producer) => {
      const committedMetadata = 'm'.repeat(4097)
      return producer.outcome('TxnOffsetCommit', 4, producer.offsets({ committedMetadata }))
    },
  ),
  openInput(
    'TxnOffsetCommit rejects a generation of an unknown group',
    'generation 3',
    'ILLEGAL_GENERATION',
    (producer) =>
      producer.outcome('TxnOffsetCommit', 4, { generationIdOrMemberEpoch: 3, memberId: 'nobody' }),
  ),
  openInput(
    'TxnOffsetCommit v6 reports that the group of a generation is unknown',
    'generation 3',
    'GROUP_ID_NOT_FOUND',
    (producer) =>
      producer.outcome('TxnOffsetCommit', 6, { generationIdOrMemberEpoch: 3, memberId: 'nobody' }),
  ),
  openInput(
    'TxnOffsetCommit v6 rejects a zero topic ID',
    '16 zero bytes as topic ID',
    'UNKNOWN_TOPIC_ID',
    (producer) => producer.outcome('TxnOffsetCommit', 6, { topics: [{ partitions: [{}] }] }),
  ),
  openInput(
    'TxnOffsetCommit rejects an unknown member',
    'an unknown member ID',
    'UNKNOWN_MEMBER_ID',
    async (producer) => {
      await producer.send('TxnOffsetCommit', 4)
      return producer.outcome('TxnOffsetCommit', 4, {
        generationIdOrMemberEpoch: 0,
        memberId: 'nobody',
      })
    },
  ),
  input(
    'TxnOffsetCommit rejects an unknown transactional ID',
    'an unknown id',
    'INVALID_PRODUCER_ID_MAPPING',
    (producer) => producer.with({ transactionalId: 'unknown' }).outcome('TxnOffsetCommit', 5),
  ),
]

const markers: readonly Input[] = [
  input(
    'WriteTxnMarkers rejects an older producer epoch',
    'epoch 0 after a batch of epoch 1',
    'INVALID_PRODUCER_EPOCH',
    async (producer) => {
      await producer.send('InitProducerId', 4)
      await producer.with({ producerEpoch: 1 }).send('Produce', 12)
      return producer.outcome('WriteTxnMarkers', 1)
    },
  ),
  input(
    "WriteTxnMarkers rejects a marker of transaction version 2 with the open transaction's epoch",
    'no epoch bump',
    'INVALID_PRODUCER_EPOCH',
    async (producer) => {
      await producer.send('Produce', 12)
      return producer.outcome('WriteTxnMarkers', 2, producer.markers({ transactionVersion: 2 }))
    },
  ),
  input(
    'WriteTxnMarkers fences an older coordinator',
    'coordinator epoch 4 after 5',
    'TRANSACTION_COORDINATOR_FENCED',
    async (producer) => {
      await producer.send('WriteTxnMarkers', 1, producer.markers({ coordinatorEpoch: 5 }))
      return producer.outcome('WriteTxnMarkers', 1, producer.markers({ coordinatorEpoch: 4 }))
    },
  ),
]

const descriptions: readonly Input[] = [
  input(
    'DescribeTransactions rejects an empty transactional ID',
    'an empty id',
    'INVALID_REQUEST',
    (producer) => producer.with({ transactionalId: '' }).outcome('DescribeTransactions', 0),
  ),
  input(
    'ListTransactions rejects an invalid pattern',
    'an unclosed parenthesis',
    'INVALID_REGULAR_EXPRESSION',
    (producer) => producer.outcome('ListTransactions', 2, { transactionalIdPattern: '(' }),
  ),
]

export const transactionInputs: readonly Input[] = [
  ...producerIds,
  ...identities,
  ...partitions,
  ...endings,
  ...writes,
  ...offsets,
  ...markers,
  ...descriptions,
]
