import type { JsonObject } from '@samsa/protocol/schema'
import { schemaOf } from '../schema-client.ts'
import type { Input } from './input.ts'
import type { TargetBroker } from './target-broker.ts'

const TIMEOUT_MS = 10_000

function requestInput(
  name: string,
  sent: string,
  api: string,
  version: number,
  build: (to: TargetBroker) => JsonObject | Promise<JsonObject>,
  expected: string,
): Input {
  const timeout = 'timeoutMs' in schemaOf(api).request.fields ? { timeoutMs: TIMEOUT_MS } : {}
  return {
    name,
    sent,
    expected,
    send: async (to) => to.outcome(api, version, { ...timeout, ...(await build(to)) }),
  }
}

/** A CreateTopics request that the broker must reject. */
const topic = (name: string, sent: string, change: JsonObject, expected: string): Input =>
  requestInput(
    name,
    sent,
    'CreateTopics',
    7,
    () => ({ topics: [{ name: 'refused', numPartitions: 1, replicationFactor: 1, ...change }] }),
    expected,
  )

const assigned = [{ partitionIndex: 0, brokerIds: [1] }]

const names: readonly Input[] = [
  ['is empty', ''],
  ['is "."', '.'],
  ['is ".."', '..'],
  ['has 250 characters', 'x'.repeat(250)],
  ['contains a slash', 'a/b'],
  ['contains a space', 'a b'],
  ['contains a null byte', 'a\0b'],
  ['contains an umlaut', 'für'],
].map(([what = '', name = '']) =>
  topic(
    `CreateTopics rejects a name that ${what}`,
    JSON.stringify(name).slice(0, 20),
    { name },
    'INVALID_TOPIC_EXCEPTION',
  ),
)

const topics: readonly Input[] = [
  topic(
    'CreateTopics rejects zero partitions',
    '0 partitions',
    { numPartitions: 0 },
    'INVALID_PARTITIONS',
  ),
  topic(
    'CreateTopics rejects a negative partition count',
    '−2 partitions',
    { numPartitions: -2 },
    'INVALID_PARTITIONS',
  ),
  topic(
    'CreateTopics rejects more partitions than one request may create',
    '2^31−1 partitions',
    { numPartitions: 2_147_483_647 },
    'POLICY_VIOLATION',
  ),
  topic(
    'CreateTopics rejects a replication factor of 0',
    '0 replicas',
    { replicationFactor: 0 },
    'INVALID_REPLICATION_FACTOR',
  ),
  topic(
    'CreateTopics rejects more replicas than brokers',
    '2 replicas, one broker',
    { replicationFactor: 2 },
    'INVALID_REPLICATION_FACTOR',
  ),
  topic(
    'CreateTopics rejects a partition count combined with an assignment',
    'a count and an assignment',
    { assignments: assigned },
    'INVALID_REQUEST',
  ),
  topic(
    'CreateTopics rejects an assignment to an unknown broker',
    'an assignment to broker 9',
    {
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: [9] }],
    },
    'INVALID_REPLICA_ASSIGNMENT',
  ),
  topic(
    'CreateTopics rejects an assignment with gaps in the partition numbers',
    'an assignment of partition 1 only',
    {
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 1, brokerIds: [1] }],
    },
    'INVALID_REPLICA_ASSIGNMENT',
  ),
  topic(
    'CreateTopics rejects an assignment that lists a broker twice',
    'an assignment to 1 and 1',
    {
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds: [1, 1] }],
    },
    'INVALID_REPLICA_ASSIGNMENT',
  ),
  topic(
    'CreateTopics rejects an unknown config',
    'nonsense=1',
    { configs: [{ name: 'nonsense', value: '1' }] },
    'INVALID_CONFIG',
  ),
  topic(
    'CreateTopics rejects a config named __proto__',
    '__proto__=1',
    { configs: [{ name: '__proto__', value: '1' }] },
    'INVALID_CONFIG',
  ),
  topic(
    'CreateTopics rejects a config named constructor',
    'constructor=1',
    { configs: [{ name: 'constructor', value: '1' }] },
    'INVALID_CONFIG',
  ),
  topic(
    'CreateTopics rejects a config value of the wrong type',
    'retention.ms=soon',
    { configs: [{ name: 'retention.ms', value: 'soon' }] },
    'INVALID_CONFIG',
  ),
  topic(
    'CreateTopics rejects a config value that is out of range',
    'retention.ms=−5',
    { configs: [{ name: 'retention.ms', value: '-5' }] },
    'INVALID_CONFIG',
  ),
  topic(
    'CreateTopics rejects a null config value',
    'retention.ms=null',
    { configs: [{ name: 'retention.ms', value: null }] },
    'INVALID_CONFIG',
  ),
  requestInput(
    'CreateTopics rejects a topic listed twice in one request',
    'the same topic twice',
    'CreateTopics',
    7,
    () => {
      const one = { name: 'twice', numPartitions: 1, replicationFactor: 1 }
      return { topics: [one, one] }
    },
    'INVALID_REQUEST',
  ),
  requestInput(
    'CreateTopics rejects a topic that already exists',
    'a topic that exists',
    'CreateTopics',
    7,
    async (to) => ({
      topics: [{ name: (await to.target()).name, numPartitions: 1, replicationFactor: 1 }],
    }),
    'TOPIC_ALREADY_EXISTS',
  ),
  requestInput(
    'CreateTopics rejects a name that differs from an existing one only in "." and "_"',
    'col.lide while col_lide exists',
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
  requestInput(
    'CreateTopics with a timeout of 0 times out',
    'a timeout of 0',
    'CreateTopics',
    7,
    () => ({ timeoutMs: 0, topics: [{ name: 'late', numPartitions: 1, replicationFactor: 1 }] }),
    'REQUEST_TIMED_OUT',
  ),
  requestInput(
    'DeleteTopics rejects an unknown topic',
    'no such topic',
    'DeleteTopics',
    6,
    () => ({ topics: [{ name: 'no-such-topic' }] }),
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  requestInput(
    'DeleteTopics rejects an unknown topic ID',
    'an unknown topic ID',
    'DeleteTopics',
    6,
    () => ({ topics: [{ name: null, topicId: 'MAAAAAAAQ_-AAAAAAAAAAA' }] }),
    'UNKNOWN_TOPIC_ID',
  ),
  requestInput(
    'DeleteTopics rejects a topic given by both name and ID',
    'a name and an id',
    'DeleteTopics',
    6,
    () => ({ topics: [{ name: 'x', topicId: 'MAAAAAAAQ_-AAAAAAAAAAA' }] }),
    'INVALID_REQUEST',
  ),
]

const partitions = (name: string, sent: string, change: JsonObject, expected: string): Input =>
  requestInput(
    name,
    sent,
    'CreatePartitions',
    3,
    async (to) => ({ topics: [{ name: (await to.target()).name, assignments: null, ...change }] }),
    expected,
  )

const grown: readonly Input[] = [
  partitions(
    'CreatePartitions rejects a lower partition count',
    'to 0 partitions',
    { count: 0 },
    'INVALID_PARTITIONS',
  ),
  partitions(
    'CreatePartitions rejects an unchanged partition count',
    'to the current partition count',
    { count: 1 },
    'INVALID_PARTITIONS',
  ),
  partitions(
    'CreatePartitions rejects an unknown topic',
    'no such topic',
    { name: 'no-such-topic', count: 2 },
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  partitions(
    'CreatePartitions rejects an assignment to an unknown broker',
    'a second partition on broker 9',
    { count: 2, assignments: [{ brokerIds: [9] }] },
    'INVALID_REPLICA_ASSIGNMENT',
  ),
  partitions(
    'CreatePartitions rejects fewer assignments than new partitions',
    'one assignment for two new partitions',
    { count: 3, assignments: [{ brokerIds: [1] }] },
    'INVALID_REPLICA_ASSIGNMENT',
  ),
]

const deleting = (name: string, sent: string, change: JsonObject, expected: string): Input =>
  requestInput(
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
    'DeleteRecords rejects an offset above the high watermark',
    'to offset 5 of an empty log',
    { offset: 5 },
    'OFFSET_OUT_OF_RANGE',
  ),
  deleting(
    'DeleteRecords rejects a negative offset',
    'to offset −2',
    { offset: -2 },
    'OFFSET_OUT_OF_RANGE',
  ),
  deleting(
    'DeleteRecords rejects an unknown partition',
    'partition 7 of 1',
    { partitionIndex: 7 },
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  requestInput(
    'DeleteRecords rejects a compacted topic',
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
  ...requestInput(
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
    'IncrementalAlterConfigs rejects an unknown config',
    'nonsense=1',
    {},
    { name: 'nonsense' },
    'INVALID_CONFIG',
  ),
  altering(
    'IncrementalAlterConfigs rejects a value that is out of range',
    'retention.ms=−5',
    {},
    { value: '-5' },
    'INVALID_CONFIG',
  ),
  altering(
    'IncrementalAlterConfigs rejects an unknown topic',
    'no such topic',
    { resourceName: 'no-such-topic' },
    {},
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  altering(
    'IncrementalAlterConfigs rejects an unknown broker',
    'broker 9',
    { resourceType: 4, resourceName: '9' },
    { name: 'log.retention.ms' },
    'INVALID_REQUEST',
  ),
  altering(
    'IncrementalAlterConfigs rejects an unknown operation',
    'operation 9',
    {},
    { configOperation: 9 },
    'INVALID_REQUEST',
    'UNKNOWN_SERVER_ERROR',
  ),
  altering(
    'IncrementalAlterConfigs rejects APPEND to a config that is not a list',
    'append to retention.ms',
    {},
    { configOperation: 2 },
    'INVALID_CONFIG',
  ),
  altering(
    'IncrementalAlterConfigs rejects an unknown resource type',
    'type 77',
    { resourceType: 77 },
    {},
    'INVALID_REQUEST',
  ),
  requestInput(
    'DescribeConfigs rejects an unknown topic',
    'no such topic',
    'DescribeConfigs',
    4,
    () => ({
      resources: [{ resourceType: 2, resourceName: 'no-such-topic', configurationKeys: null }],
    }),
    'UNKNOWN_TOPIC_OR_PARTITION',
  ),
  requestInput(
    'DescribeConfigs rejects an unknown broker',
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
  requestInput(name, sent, 'AlterUserScramCredentials', 0, () => request, expected)

const credentials: readonly Input[] = [
  ...[{ iterations: 4095 }, { iterations: 16_385 }, { name: '' }].map((change) => {
    const sent = JSON.stringify(change)
    const upsertions = [{ ...upsertion, ...change }]
    return credential(
      `AlterUserScramCredentials rejects a credential with ${sent}`,
      sent,
      { upsertions },
      'UNACCEPTABLE_CREDENTIAL',
    )
  }),
  credential(
    'AlterUserScramCredentials rejects an unknown mechanism',
    'mechanism 3',
    { upsertions: [{ ...upsertion, mechanism: 3 }] },
    'UNSUPPORTED_SASL_MECHANISM',
  ),
  credential(
    'AlterUserScramCredentials rejects two changes to one user',
    'both mechanisms',
    { upsertions: [upsertion, { ...upsertion, mechanism: 2 }] },
    'DUPLICATE_RESOURCE',
  ),
  credential(
    'AlterUserScramCredentials rejects deleting an unknown credential',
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
