import type { JsonObject } from '@samsa/protocol/schema'
import { schemaOf } from '../schema-client.ts'
import type { Input } from './input.ts'
import type { Peer } from './peer.ts'

const TIMEOUT_MS = 10_000

function asking(
  name: string,
  sent: string,
  api: string,
  version: number,
  make: (to: Peer) => JsonObject | Promise<JsonObject>,
  expected: string,
): Input {
  const timeout = 'timeoutMs' in schemaOf(api).request.fields ? { timeoutMs: TIMEOUT_MS } : {}
  return {
    name,
    sent,
    expected,
    send: async (to) => to.outcome(api, version, { ...timeout, ...(await make(to)) }),
  }
}

/** A topic that is refused. */
const topic = (name: string, sent: string, change: JsonObject, expected: string): Input =>
  asking(
    name,
    sent,
    'CreateTopics',
    7,
    () => ({ topics: [{ name: 'refused', numPartitions: 1, replicationFactor: 1, ...change }] }),
    expected,
  )

const assigned = [{ partitionIndex: 0, brokerIds: [1] }]

const names: readonly Input[] = [
  ['is not empty', ''],
  ['is not a dot', '.'],
  ['is not two dots', '..'],
  ['has no 250 letters', 'x'.repeat(250)],
  ['has no slash', 'a/b'],
  ['has no blank', 'a b'],
  ['has no null byte', 'a\0b'],
  ['has no umlaut', 'für'],
].map(([what = '', name = '']) =>
  topic(
    `the name of a topic ${what}`,
    JSON.stringify(name).slice(0, 20),
    { name },
    'INVALID_TOPIC_EXCEPTION',
  ),
)

const topics: readonly Input[] = [
  topic('a topic has partitions', '0 partitions', { numPartitions: 0 }, 'INVALID_PARTITIONS'),
  topic(
    'a topic has no fewer partitions than none',
    '−2 partitions',
    { numPartitions: -2 },
    'INVALID_PARTITIONS',
  ),
  topic(
    'a topic is no larger than a request can make it',
    '2^31−1 partitions',
    { numPartitions: 2_147_483_647 },
    'POLICY_VIOLATION',
  ),
  topic(
    'a partition has replicas',
    '0 replicas',
    { replicationFactor: 0 },
    'INVALID_REPLICATION_FACTOR',
  ),
  topic(
    'there are no more replicas than brokers',
    '2 replicas, one broker',
    { replicationFactor: 2 },
    'INVALID_REPLICATION_FACTOR',
  ),
  topic(
    'partitions are counted or assigned, not both',
    'a count and an assignment',
    { assignments: assigned },
    'INVALID_REQUEST',
  ),
  topic(
    'partitions are assigned to brokers that are there',
    'an assignment to broker 9',
    {
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: [9] }],
    },
    'INVALID_REPLICA_ASSIGNMENT',
  ),
  topic(
    'partitions are assigned without gaps',
    'an assignment of partition 1 alone',
    {
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 1, brokerIds: [1] }],
    },
    'INVALID_REPLICA_ASSIGNMENT',
  ),
  topic(
    'a partition is on a broker once',
    'an assignment to 1 and 1',
    {
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: [1, 1] }],
    },
    'INVALID_REPLICA_ASSIGNMENT',
  ),
  topic(
    'a topic has no configuration that nobody knows',
    'nonsense=1',
    { configs: [{ name: 'nonsense', value: '1' }] },
    'INVALID_CONFIG',
  ),
  topic(
    '__proto__ is no configuration',
    '__proto__=1',
    { configs: [{ name: '__proto__', value: '1' }] },
    'INVALID_CONFIG',
  ),
  topic(
    'constructor is no configuration',
    'constructor=1',
    { configs: [{ name: 'constructor', value: '1' }] },
    'INVALID_CONFIG',
  ),
  topic(
    'a configuration has a value of its type',
    'retention.ms=soon',
    { configs: [{ name: 'retention.ms', value: 'soon' }] },
    'INVALID_CONFIG',
  ),
  topic(
    'a configuration is in its range',
    'retention.ms=−5',
    { configs: [{ name: 'retention.ms', value: '-5' }] },
    'INVALID_CONFIG',
  ),
  topic(
    'a configuration has a value',
    'retention.ms=null',
    { configs: [{ name: 'retention.ms', value: null }] },
    'INVALID_CONFIG',
  ),
  asking(
    'a topic is made once in a request',
    'the same topic twice',
    'CreateTopics',
    7,
    () => {
      const one = { name: 'twice', numPartitions: 1, replicationFactor: 1 }
      return { topics: [one, one] }
    },
    'INVALID_REQUEST',
  ),
  asking(
    'a topic is made once',
    'a topic that exists',
    'CreateTopics',
    7,
    async (to) => ({
      topics: [{ name: (await to.target()).name, numPartitions: 1, replicationFactor: 1 }],
    }),
    'TOPIC_ALREADY_EXISTS',
  ),
  asking(
    'a topic that differs in a dot from another collides',
    'a.b beside a_b',
    'CreateTopics',
    7,
    async (to) => {
      await to.outcome('CreateTopics', 7, {
        timeoutMs: TIMEOUT_MS,
        topics: [{ name: 'col_lide', numPartitions: 1, replicationFactor: 1 }],
      })
      return { topics: [{ name: 'col.lide', numPartitions: 1, replicationFactor: 1 }] }
    },
    'INVALID_TOPIC_EXCEPTION',
  ),
  asking(
    'a request without time has timed out',
    'a timeout of 0',
    'CreateTopics',
    7,
    () => ({ timeoutMs: 0, topics: [{ name: 'late', numPartitions: 1, replicationFactor: 1 }] }),
    'REQUEST_TIMED_OUT',
  ),
  asking(
    'a topic that nobody made is not deleted',
    'no such topic',
    'DeleteTopics',
    6,
    () => ({ topics: [{ name: 'no-such-topic' }] }),
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  asking(
    'a topic id of no topic is not deleted',
    'an id of no topic',
    'DeleteTopics',
    6,
    () => ({ topics: [{ name: null, topicId: 'MAAAAAAAQ_-AAAAAAAAAAA' }] }),
    'UNKNOWN_TOPIC_ID',
  ),
  asking(
    'a topic is deleted by name or by id, not both',
    'a name and an id',
    'DeleteTopics',
    6,
    () => ({ topics: [{ name: 'x', topicId: 'MAAAAAAAQ_-AAAAAAAAAAA' }] }),
    'INVALID_REQUEST',
  ),
]

const partitions = (name: string, sent: string, change: JsonObject, expected: string): Input =>
  asking(
    name,
    sent,
    'CreatePartitions',
    3,
    async (to) => ({ topics: [{ name: (await to.target()).name, assignments: null, ...change }] }),
    expected,
  )

const grown: readonly Input[] = [
  partitions('a topic does not shrink', 'to 0 partitions', { count: 0 }, 'INVALID_PARTITIONS'),
  partitions(
    'a topic grows',
    'to as many partitions as there are',
    { count: 1 },
    'INVALID_PARTITIONS',
  ),
  partitions(
    'a topic that nobody made does not grow',
    'no such topic',
    { name: 'no-such-topic', count: 2 },
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  partitions(
    'new partitions are on brokers that are there',
    'a second partition on broker 9',
    { count: 2, assignments: [{ brokerIds: [9] }] },
    'INVALID_REPLICA_ASSIGNMENT',
  ),
  partitions(
    'as many partitions are assigned as are new',
    'one assignment for two',
    { count: 3, assignments: [{ brokerIds: [1] }] },
    'INVALID_REPLICA_ASSIGNMENT',
  ),
]

const deleting = (name: string, sent: string, change: JsonObject, expected: string): Input =>
  asking(
    name,
    sent,
    'DeleteRecords',
    2,
    async (to) => ({
      topics: [
        {
          name: (await to.target({}, 'deleting')).name,
          partitions: [{ partitionIndex: 0, offset: 0, ...change }],
        },
      ],
    }),
    expected,
  )

const records: readonly Input[] = [
  deleting(
    'records above the high watermark are not deleted',
    'to offset 5 of 0',
    { offset: 5 },
    'OFFSET_OUT_OF_RANGE',
  ),
  deleting(
    'records below zero are not deleted',
    'to offset −2',
    { offset: -2 },
    'OFFSET_OUT_OF_RANGE',
  ),
  deleting(
    'records of a partition past the last one are not deleted',
    'partition 7 of 1',
    { partitionIndex: 7 },
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  asking(
    'records of a compacted topic are not deleted',
    'cleanup.policy=compact',
    'DeleteRecords',
    2,
    async (to) => ({
      topics: [
        {
          name: (await to.target({ 'cleanup.policy': 'compact' })).name,
          partitions: [{ partitionIndex: 0, offset: 0 }],
        },
      ],
    }),
    'POLICY_VIOLATION',
  ),
]

const altering = (
  name: string,
  sent: string,
  resource: JsonObject,
  config: JsonObject,
  expected: string,
  apache: string = expected,
): Input => ({
  ...asking(
    name,
    sent,
    'IncrementalAlterConfigs',
    1,
    async (to) => ({
      resources: [
        {
          resourceType: 2,
          resourceName: (await to.target()).name,
          configs: [{ name: 'retention.ms', configOperation: 0, value: '1', ...config }],
          ...resource,
        },
      ],
    }),
    expected,
  ),
  apache,
})

const configs: readonly Input[] = [
  altering(
    'a configuration that nobody knows is not set',
    'nonsense=1',
    {},
    { name: 'nonsense' },
    'INVALID_CONFIG',
  ),
  altering(
    'a configuration is not set out of its range',
    'retention.ms=−5',
    {},
    { value: '-5' },
    'INVALID_CONFIG',
  ),
  altering(
    'a topic that nobody made is not configured',
    'no such topic',
    { resourceName: 'no-such-topic' },
    {},
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  altering(
    'a broker that is not there is not configured',
    'broker 9',
    { resourceType: 4, resourceName: '9' },
    { name: 'log.retention.ms' },
    'INVALID_REQUEST',
  ),
  altering(
    'there is no operation 9',
    'operation 9',
    {},
    { configOperation: 9 },
    'INVALID_REQUEST',
    'UNKNOWN_SERVER_ERROR',
  ),
  altering(
    'nothing is appended to what is no list',
    'append to retention.ms',
    {},
    { configOperation: 2 },
    'INVALID_CONFIG',
  ),
  altering(
    'there is no resource of type 77',
    'type 77',
    { resourceType: 77 },
    {},
    'INVALID_REQUEST',
  ),
  asking(
    'a topic that nobody made has no configuration',
    'no such topic',
    'DescribeConfigs',
    4,
    () => ({
      resources: [{ resourceType: 2, resourceName: 'no-such-topic', configurationKeys: null }],
    }),
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  asking(
    'a broker that is not there has no configuration',
    'broker 9',
    'DescribeConfigs',
    4,
    () => ({ resources: [{ resourceType: 4, resourceName: '9', configurationKeys: null }] }),
    'INVALID_REQUEST',
  ),
]

const upsertion = {
  name: 'refused',
  mechanism: 1,
  iterations: 4096,
  salt: 'c2FsdA==',
  saltedPassword: 'c2FsdGVk',
}

const credential = (name: string, sent: string, request: JsonObject, expected: string): Input =>
  asking(name, sent, 'AlterUserScramCredentials', 0, () => request, expected)

const credentials: readonly Input[] = [
  ...[{ iterations: 4095 }, { iterations: 16_385 }, { name: '' }].map((change) => {
    const sent = JSON.stringify(change)
    const upsertions = [{ ...upsertion, ...change }]
    return credential(
      `a credential with ${sent} is not stored`,
      sent,
      { upsertions },
      'UNACCEPTABLE_CREDENTIAL',
    )
  }),
  credential(
    'a credential has a known mechanism',
    'mechanism 3',
    { upsertions: [{ ...upsertion, mechanism: 3 }] },
    'UNSUPPORTED_SASL_MECHANISM',
  ),
  credential(
    'a request changes a user once',
    'both mechanisms',
    { upsertions: [upsertion, { ...upsertion, mechanism: 2 }] },
    'DUPLICATE_RESOURCE',
  ),
  credential(
    'a credential that is not there is not deleted',
    'an unknown user',
    { deletions: [{ name: 'refused', mechanism: 1 }] },
    'RESOURCE_NOT_FOUND',
  ),
]

export const adminInputs: readonly Input[] = [
  ...names,
  ...topics,
  ...grown,
  ...records,
  ...configs,
  ...credentials,
]
