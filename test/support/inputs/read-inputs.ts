import type { JsonObject } from '@samsa/protocol/schema'
import { CLOSED } from '../schema-client.ts'
import { batch } from './batches.ts'
import type { Input } from './input.ts'
import { outcomeOf } from './outcome.ts'
import type { TargetBroker, Target } from './target-broker.ts'

const NO_TOPIC = 'MAAAAAAAQ_-AAAAAAAAAAA'
const MS_MAX = 2_147_483_647

interface RequestOverrides {
  readonly version?: number
  /** Overrides for the top-level fields of the request. */
  readonly request?: JsonObject
  readonly topic?: JsonObject
  readonly partition?: JsonObject
}

/** Builds a test case that fetches from a topic containing one record. */
function fetching(
  name: string,
  sent: string,
  overrides: RequestOverrides,
  expected: string,
): Input {
  return { name, sent, expected, send: async (to) => outcomeOf(await fetch(to, overrides)) }
}

async function fetch(
  to: TargetBroker,
  { version = 12, ...overrides }: RequestOverrides,
): Promise<JsonObject | 'closed'> {
  const target = await topicWithOneRecord(to)
  const named = version < 13 ? { topic: target.name } : { topicId: target.topicId }
  const partition = { partition: 0, partitionMaxBytes: 1000, ...overrides.partition }
  const topics = [{ ...named, partitions: [partition], ...overrides.topic }]
  return to.send('Fetch', version, { maxBytes: 1000, topics, ...overrides.request })
}

/** Returns a topic that contains exactly one record, at offset 0. */
async function topicWithOneRecord(to: TargetBroker): Promise<Target> {
  const target = await to.target({}, 'read')
  const [producerId, producerEpoch, baseSequence] = [1_000_000, 0, 0]
  // The batch has a producer ID and sequence number, so sending it again does not add a record.
  await to.produce(batch({ producerId, producerEpoch, baseSequence }), { topic: target.name })
  return target
}

const fetches: readonly Input[] = [
  fetching(
    'Fetch rejects an offset past the log end',
    'offset 5 of 1',
    { partition: { fetchOffset: 5 } },
    'OFFSET_OUT_OF_RANGE',
  ),
  fetching(
    'Fetch rejects a negative offset',
    'offset −5',
    { partition: { fetchOffset: -5 } },
    'OFFSET_OUT_OF_RANGE',
  ),
  fetching(
    'Fetch rejects the largest int64 offset without closing the connection',
    'the largest int64',
    { partition: { fetchOffset: 2n ** 63n - 1n } },
    'OFFSET_OUT_OF_RANGE',
  ),
  fetching(
    'Fetch treats any negative leader epoch as absent',
    'leader epoch −2',
    { partition: { currentLeaderEpoch: -2 } },
    'NONE',
  ),
  fetching(
    "Fetch rejects a leader epoch newer than the leader's",
    'leader epoch 9',
    { partition: { currentLeaderEpoch: 9 } },
    'UNKNOWN_LEADER_EPOCH',
  ),
  fetching(
    'Fetch rejects an unknown session ID',
    'session 4711, epoch 1',
    { request: { sessionId: 4711, sessionEpoch: 1 } },
    'FETCH_SESSION_ID_NOT_FOUND',
  ),
  {
    name: 'Fetch rejects a wrong session epoch',
    sent: 'epoch 7 instead of 1',
    expected: 'INVALID_FETCH_SESSION_EPOCH',
    send: async (to) => {
      const begun = await fetch(to, { request: { sessionEpoch: 0 } })
      const sessionId = begun === CLOSED ? 0 : Number(begun['sessionId'])
      const outcome = await to.outcome('Fetch', 12, { sessionId, sessionEpoch: 7 })
      await to.outcome('Fetch', 12, { sessionId, sessionEpoch: -1 })
      return outcome
    },
  },
  {
    name: 'a fetch session rejects a recreated topic with the same name',
    sent: 'epoch 1, the topic deleted and recreated',
    expected: 'INCONSISTENT_TOPIC_ID',
    send: async (to) => {
      const name = 'recreated'
      const { topicId } = await to.topic(name)
      const partitions = [{ partition: 0, partitionMaxBytes: 1000 }]
      const topics = [{ topicId, partitions }]
      const begun = await to.send('Fetch', 13, { maxBytes: 1000, sessionEpoch: 0, topics })
      const sessionId = begun === CLOSED ? 0 : Number(begun['sessionId'])
      await to.outcome('DeleteTopics', 6, { topics: [{ name }], timeoutMs: 10_000 })
      const again = await to.topic(name)
      const other = [{ topicId: again.topicId, partitions }]
      const request = { maxBytes: 1000, sessionId, sessionEpoch: 1, topics: other }
      const outcome = await to.outcome('Fetch', 13, request)
      await to.outcome('Fetch', 13, { sessionId, sessionEpoch: -1 })
      return outcome
    },
  },
  fetching(
    'Fetch rejects an unknown topic ID',
    'v13, an unknown topic ID',
    { version: 13, topic: { topicId: NO_TOPIC } },
    'UNKNOWN_TOPIC_ID',
  ),
  fetching(
    'Fetch rejects an unknown topic',
    'no such topic',
    { topic: { topic: 'no-such-topic' } },
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  fetching(
    'Fetch rejects an unknown partition',
    'partition 7 of 1',
    { partition: { partition: 7 } },
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  fetching(
    'Fetch rejects a negative partition',
    'partition −1',
    { partition: { partition: -1 } },
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  fetching(
    'Fetch rejects a replica ID that is not a replica of the partition',
    'replica 5',
    { request: { replicaId: 5 } },
    'NOT_LEADER_OR_FOLLOWER',
  ),
  fetching(
    'Fetch rejects an unknown isolation level',
    'isolation level 7',
    { request: { isolationLevel: 7 } },
    'UNKNOWN_SERVER_ERROR',
  ),
  fetching(
    'Fetch rejects a negative max bytes',
    'max bytes −1',
    { request: { maxBytes: -1 } },
    'UNKNOWN_SERVER_ERROR',
  ),
  fetching(
    'Fetch responds immediately if records are available',
    'a wait of 2^31−1 ms for one byte',
    { request: { maxWaitMs: MS_MAX, minBytes: 1 } },
    'NONE',
  ),
  fetching(
    'Fetch responds immediately on an error',
    'a wait of 2^31−1 ms at offset 5 of 1',
    { request: { maxWaitMs: MS_MAX, minBytes: 1 }, partition: { fetchOffset: 5 } },
    'OFFSET_OUT_OF_RANGE',
  ),
  fetching(
    'Fetch with a negative max wait responds immediately',
    'a wait of −1 ms at the end',
    { request: { maxWaitMs: -1, minBytes: 1 }, partition: { fetchOffset: 1 } },
    'NONE',
  ),
]

/** Builds a test case that sends ListOffsets for a topic containing one record. */
function listing(name: string, sent: string, overrides: RequestOverrides, expected: string): Input {
  return {
    name,
    sent,
    expected,
    send: async (to) => {
      const { name: topic } = await topicWithOneRecord(to)
      const partition = { partitionIndex: 0, timestamp: -1, ...overrides.partition }
      const topics = [{ name: topic, partitions: [partition], ...overrides.topic }]
      return to.outcome('ListOffsets', overrides.version ?? 7, {
        replicaId: -1,
        topics,
        ...overrides.request,
      })
    },
  }
}

const twice = { partitions: [{ timestamp: -1 }, { timestamp: -1 }] }

const lists: readonly Input[] = [
  listing(
    'ListOffsets rejects a partition listed twice',
    'partition 0 twice',
    { topic: twice },
    'INVALID_REQUEST',
  ),
  listing(
    'ListOffsets rejects an unknown topic',
    'no such topic',
    { topic: { name: 'no-such-topic' } },
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  listing(
    'ListOffsets rejects an unknown special timestamp',
    'time −99',
    { partition: { timestamp: -99 } },
    'UNSUPPORTED_VERSION',
  ),
  listing(
    'ListOffsets before v7 rejects MAX_TIMESTAMP',
    'v6, time −3',
    { version: 6, partition: { timestamp: -3 } },
    'UNSUPPORTED_VERSION',
  ),
  listing(
    "ListOffsets rejects a leader epoch newer than the leader's",
    'leader epoch 9',
    { partition: { currentLeaderEpoch: 9 } },
    'UNKNOWN_LEADER_EPOCH',
  ),
  listing(
    "ListOffsets rejects a leader epoch older than the leader's",
    'leader epoch −2',
    { partition: { currentLeaderEpoch: -2 } },
    'FENCED_LEADER_EPOCH',
  ),
  listing(
    'ListOffsets rejects an unknown isolation level',
    'isolation level 7',
    { request: { isolationLevel: 7 } },
    'UNKNOWN_SERVER_ERROR',
  ),
]

/** Builds a test case that sends OffsetForLeaderEpoch for a topic containing one record. */
function epochEnd(
  name: string,
  sent: string,
  overrides: RequestOverrides,
  expected: string,
): Input {
  return {
    name,
    sent,
    expected,
    send: async (to) => {
      const { name: topic } = await topicWithOneRecord(to)
      const topics = [
        { topic, partitions: [{ partition: 0, ...overrides.partition }], ...overrides.topic },
      ]
      return to.outcome('OffsetForLeaderEpoch', 4, { replicaId: -1, topics })
    },
  }
}

const epochs: readonly Input[] = [
  epochEnd(
    'OffsetForLeaderEpoch rejects an unknown topic',
    'no such topic',
    { topic: { topic: 'no-such-topic' } },
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  epochEnd(
    "OffsetForLeaderEpoch rejects a current leader epoch newer than the leader's",
    'current epoch 9',
    { partition: { currentLeaderEpoch: 9 } },
    'UNKNOWN_LEADER_EPOCH',
  ),
  epochEnd(
    'OffsetForLeaderEpoch returns no error for a future epoch',
    'epoch 9',
    { partition: { leaderEpoch: 9 } },
    'NONE',
  ),
]

export const readInputs: readonly Input[] = [...fetches, ...lists, ...epochs]
