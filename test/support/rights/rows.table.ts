import { ZERO_UUID } from '@samsa/base'
import { CLUSTER_METADATA } from '@samsa/protocol'
import type { JsonObject } from '@samsa/protocol/schema'
import { batch } from '../inputs/batches.ts'
import { buildTopology, NO_TASKS } from '../inputs/raw-streams-member.ts'
import { frameOf } from '../schema-client.ts'
import type { Names } from '../versions/requests.ts'

/**
 * The name of the test topic, group and transactional ID that already exist. It is also the user who owns the test
 * delegation token.
 */
export const KNOWN = 'known'
/** A transactional ID whose open transaction includes the test topic. */
export const OPEN = 'open'
/** ID of a test consumer group with one member, which is assigned the test topic. */
export const MEMBERS = 'members'
/** ID of a test share group with one member, which is assigned the test topic. */
export const SHARE_MEMBERS = 'share-members'
/** ID of a test share group without members, which has a start offset in the test topic. */
export const EMPTY_SHARE_GROUP = 'share-empty'
/** ID of a test streams group with one member, whose topology reads the test topic. */
export const STREAMS_MEMBERS = 'streams-members'
/** A name and a topic ID that do not exist. */
export const ABSENT: Names = { text: 'absent', topicId: 'AAAAAAAAAAAAAAAAAAAAYw' }

/**
 * A request that the authorization tests send as every user. It must not change state that other test requests
 * depend on.
 */
export interface Row {
  readonly api: string
  readonly label?: string
  /**
   * The resources to send the request for, once each: an existing one (the default), a missing one, or a newly
   * created topic.
   */
  readonly targets?: readonly ('known' | 'absent' | 'fresh')[]
  /** Overrides for the fields of the generated request. Fields that an API version lacks are dropped. */
  readonly fields?: (names: Names) => JsonObject
  /** Sends the request to only this listener type. For APIs that both brokers and controllers serve. */
  readonly only?: 'broker' | 'controller'
  /** Whether the user first opens a share session without partitions, to which the request belongs. */
  readonly isInShareSession?: boolean
  readonly versionMin?: number
  readonly versionMax?: number
}

const both = ['known', 'absent'] as const
const otherCluster = (): JsonObject => ({ clusterId: ABSENT.topicId })
const noBroker = (): JsonObject => ({ brokerId: 99, brokerEpoch: 1 })
/** A producer ID that no broker has assigned, so that an authorized request changes no transaction. */
const noProducer = (): JsonObject => ({ producerId: 999_999, v3AndBelowProducerId: 999_999 })
const transactional = (): Buffer =>
  batch({ isTransactional: true, producerId: 7, producerEpoch: 0, baseSequence: 0 })

const producing = ({ text: name, topicId }: Names, ...batches: Buffer[]): JsonObject => ({
  transactionalId: 'id',
  topicData: [
    { name, topicId, partitionData: [{ records: Buffer.concat(batches).toString('base64') }] },
  ],
})

/** Names a partition in the second request of a share session, without acquiring or acknowledging anything. */
const sharePartition = ({ topicId }: Names): JsonObject => ({
  groupId: SHARE_MEMBERS,
  shareSessionEpoch: 1,
  maxRecords: 0,
  topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }],
  forgottenTopicsData: [],
})

/** A streams heartbeat that is invalid once it is authorized, because only a join may have a topology. */
const lateTopology = (subtopology: JsonObject): JsonObject => ({
  memberEpoch: 1,
  topology: buildTopology([subtopology]),
})

const configResources: readonly (readonly [label: string, type: number, name?: string])[] = [
  ['topic', 2],
  ['broker', 4, ''],
  ['client metrics', 16],
  ['group', 32],
  ['loggers', 8, '1'],
]

const configRows = (api: string, resources = configResources): Row[] =>
  resources.map(([label, resourceType, name]) => ({
    api,
    label,
    targets: label === 'topic' ? both : ['known'],
    fields: ({ text }) => ({
      validateOnly: true,
      resources: [{ resourceType, resourceName: name ?? text }],
    }),
  }))

const aclFilter = {
  resourceTypeFilter: 1,
  resourceNameFilter: 'absent',
  operation: 1,
  permissionType: 1,
}

export const rows: readonly Row[] = [
  { api: 'Produce', targets: both },
  {
    api: 'Produce',
    label: 'transactional',
    fields: (names) => producing(names, transactional()),
  },
  // CVE-2018-17196: a later batch must not bypass the authorization check of the transactional ID.
  {
    api: 'Produce',
    label: 'second batch transactional',
    fields: (names) => producing(names, batch(), transactional()),
  },
  { api: 'Fetch', only: 'broker', targets: both },
  // CVE-2018-1288: fetching with a replica ID requires the ClusterAction permission.
  {
    api: 'Fetch',
    only: 'broker',
    label: 'as replica',
    targets: both,
    fields: () => ({ replicaId: 9, replicaState: { replicaId: 9 } }),
  },
  {
    api: 'Fetch',
    only: 'broker',
    label: 'as future replica',
    fields: () => ({ replicaId: -3, replicaState: { replicaId: -3 } }),
  },
  { api: 'Fetch', only: 'controller', versionMin: 13, fields: otherCluster },
  { api: 'ListOffsets', targets: both },
  {
    api: 'Metadata',
    targets: both,
    versionMin: 12,
    fields: () => ({ allowAutoTopicCreation: false }),
    label: 'by id',
  },
  {
    api: 'Metadata',
    targets: both,
    versionMin: 10,
    fields: ({ text }) => ({
      topics: [{ name: text }],
      allowAutoTopicCreation: false,
      includeClusterAuthorizedOperations: true,
      includeTopicAuthorizedOperations: true,
    }),
  },
  { api: 'Metadata', label: 'all', versionMin: 1, fields: () => ({ topics: null }) },
  {
    api: 'Metadata',
    label: 'creating an invalid name',
    fields: () => ({ topics: [{ name: 'a b' }] }),
  },
  { api: 'OffsetCommit', targets: both },
  { api: 'OffsetFetch', targets: both },
  {
    api: 'OffsetFetch',
    label: 'all',
    versionMin: 2,
    fields: ({ text }) => ({ topics: null, groups: [{ groupId: text, topics: null }] }),
  },
  { api: 'FindCoordinator' },
  {
    api: 'FindCoordinator',
    label: 'transaction',
    versionMin: 1,
    fields: () => ({ keyType: 1 }),
  },
  { api: 'FindCoordinator', label: 'share', versionMin: 1, fields: () => ({ keyType: 2 }) },
  { api: 'JoinGroup' },
  { api: 'Heartbeat' },
  { api: 'LeaveGroup' },
  { api: 'SyncGroup', fields: () => ({ protocolType: 'consumer', protocolName: 'range' }) },
  { api: 'DescribeGroups', targets: both, fields: () => ({ includeAuthorizedOperations: true }) },
  { api: 'ListGroups', fields: () => ({ statesFilter: [], typesFilter: [] }) },
  { api: 'SaslHandshake', fields: () => ({ mechanism: 'PLAIN' }) },
  { api: 'ApiVersions' },
  {
    api: 'CreateTopics',
    targets: both,
    fields: ({ text }) => ({
      validateOnly: true,
      topics: [{ name: text, numPartitions: 1, replicationFactor: 1 }],
    }),
  },
  {
    api: 'DeleteTopics',
    targets: ['fresh', 'absent'],
    fields: ({ text }) => ({ topics: [{ name: text }] }),
  },
  { api: 'DeleteTopics', label: 'by id', versionMin: 6, targets: ['fresh', 'absent'] },
  { api: 'DeleteRecords', targets: both },
  { api: 'InitProducerId', fields: () => ({ transactionalId: null }) },
  {
    api: 'InitProducerId',
    label: 'empty transactional id',
    fields: () => ({ transactionalId: '' }),
  },
  // This InitProducerId request leaves the transaction timeout at 0, which is invalid. It therefore cannot bump the
  // producer epoch, even if it is authorized.
  { api: 'InitProducerId', label: 'transactional', fields: () => ({ transactionalId: KNOWN }) },
  { api: 'OffsetForLeaderEpoch', targets: both },
  { api: 'AddPartitionsToTxn', targets: both, versionMax: 3, fields: noProducer },
  { api: 'AddPartitionsToTxn', label: 'as broker', targets: ['absent'], versionMin: 4 },
  { api: 'AddOffsetsToTxn', fields: noProducer },
  { api: 'EndTxn', fields: noProducer },
  { api: 'WriteTxnMarkers', targets: ['absent'] },
  { api: 'TxnOffsetCommit', targets: both, fields: noProducer },
  { api: 'TxnOffsetCommit', label: 'by name', targets: both, fields: noProducer, versionMax: 5 },
  { api: 'DescribeAcls', fields: () => aclFilter },
  {
    api: 'CreateAcls',
    fields: () => ({
      creations: [
        {
          resourceType: 2,
          resourceName: 'other',
          principal: 'User:other',
          host: '*',
          operation: 3,
          permissionType: 3,
        },
      ],
    }),
  },
  { api: 'DeleteAcls', fields: () => ({ filters: [aclFilter] }) },
  ...configRows('DescribeConfigs'),
  ...configRows('AlterConfigs', configResources.slice(0, -1)),
  { api: 'AlterReplicaLogDirs' },
  { api: 'DescribeLogDirs' },
  { api: 'SaslAuthenticate' },
  {
    api: 'CreatePartitions',
    targets: both,
    fields: ({ text }) => ({
      validateOnly: true,
      topics: [{ name: text, count: 2, assignments: null }],
    }),
  },
  {
    api: 'CreateDelegationToken',
    label: 'own',
    fields: () => ({ renewers: [], ownerPrincipalType: null, ownerPrincipalName: null }),
  },
  {
    api: 'CreateDelegationToken',
    label: 'for another',
    versionMin: 3,
    fields: () => ({ renewers: [], ownerPrincipalType: 'User', ownerPrincipalName: 'other' }),
  },
  { api: 'RenewDelegationToken' },
  { api: 'ExpireDelegationToken' },
  // Apache Kafka's controllers advertise DescribeDelegationToken and DescribeUserScramCredentials but have no
  // handler for them.
  {
    api: 'DescribeDelegationToken',
    only: 'broker',
    fields: () => ({ owners: [{ principalType: 'User', principalName: KNOWN }] }),
  },
  { api: 'DeleteGroups', targets: ['absent'] },
  { api: 'ElectLeaders', targets: both },
  ...configRows('IncrementalAlterConfigs'),
  { api: 'AlterPartitionReassignments', targets: both },
  { api: 'ListPartitionReassignments' },
  { api: 'OffsetDelete', targets: ['absent'], fields: () => ({ groupId: KNOWN }) },
  { api: 'DescribeClientQuotas', fields: () => ({ components: [] }) },
  {
    api: 'AlterClientQuotas',
    fields: () => ({
      validateOnly: true,
      entries: [
        {
          entity: [{ entityType: 'user', entityName: 'other' }],
          ops: [{ key: 'producer_byte_rate', value: 1 }],
        },
      ],
    }),
  },
  { api: 'DescribeUserScramCredentials', only: 'broker' },
  {
    api: 'AlterUserScramCredentials',
    fields: () => ({ upsertions: [], deletions: [{ name: 'other', mechanism: 1 }] }),
  },
  { api: 'Vote', fields: otherCluster },
  { api: 'BeginQuorumEpoch', fields: otherCluster },
  { api: 'EndQuorumEpoch', fields: otherCluster },
  {
    api: 'DescribeQuorum',
    fields: () => ({ topics: [{ topicName: CLUSTER_METADATA, partitions: [{}] }] }),
  },
  { api: 'AlterPartition', fields: noBroker },
  { api: 'UpdateFeatures', fields: () => ({ featureUpdates: [] }) },
  {
    api: 'Envelope',
    fields: () => ({
      requestData: frameOf('UnregisterBroker', 0, { brokerId: 99 }).subarray(4).toString('base64'),
      requestPrincipal: Buffer.from('\0\0\x05User\x05none\0\0').toString('base64'),
      clientHostAddress: Buffer.from([127, 0, 0, 1]).toString('base64'),
    }),
  },
  { api: 'FetchSnapshot', fields: otherCluster },
  {
    api: 'DescribeCluster',
    only: 'broker',
    fields: () => ({ includeClusterAuthorizedOperations: true }),
  },
  {
    api: 'DescribeCluster',
    only: 'controller',
    fields: () => ({ includeClusterAuthorizedOperations: true, endpointType: 2 }),
  },
  { api: 'DescribeProducers', targets: both },
  { api: 'BrokerRegistration', fields: otherCluster },
  { api: 'BrokerHeartbeat', fields: noBroker },
  { api: 'UnregisterBroker', fields: noBroker },
  { api: 'DescribeTransactions', fields: () => ({ transactionalIds: [OPEN] }) },
  { api: 'DescribeTransactions', targets: ['absent'] },
  { api: 'ListTransactions', fields: () => ({ stateFilters: [], producerIdFilters: [] }) },
  { api: 'AllocateProducerIds', fields: noBroker },
  // The request names a group that does not exist, so the heartbeat changes nothing even if it is authorized.
  {
    api: 'ConsumerGroupHeartbeat',
    targets: both,
    fields: ({ text }) => ({ groupId: 'absent', memberEpoch: 1, subscribedTopicNames: [text] }),
  },
  {
    api: 'ConsumerGroupHeartbeat',
    label: 'regular expression',
    versionMin: 1,
    fields: ({ text }) => ({
      groupId: 'absent',
      memberEpoch: 1,
      subscribedTopicNames: null,
      subscribedTopicRegex: text,
    }),
  },
  { api: 'ConsumerGroupDescribe', targets: both },
  {
    api: 'ConsumerGroupDescribe',
    label: 'with a member',
    fields: () => ({ groupIds: [MEMBERS], includeAuthorizedOperations: true }),
  },
  { api: 'DeleteGroups', label: 'consumer group', fields: () => ({ groupsNames: [MEMBERS] }) },
  { api: 'OffsetDelete', label: 'consumer group', fields: () => ({ groupId: MEMBERS }) },
  { api: 'GetTelemetrySubscriptions', fields: () => ({ clientInstanceId: ZERO_UUID }) },
  { api: 'PushTelemetry', fields: () => ({ clientInstanceId: ZERO_UUID }) },
  { api: 'AssignReplicasToDirs', fields: noBroker },
  { api: 'ListConfigResources', fields: () => ({ resourceTypes: [2] }) },
  { api: 'DescribeTopicPartitions', targets: both },
  {
    api: 'DescribeTopicPartitions',
    label: 'all',
    fields: ({ text }) => ({ topics: [], responsePartitionLimit: 1, cursor: { topicName: text } }),
  },
  {
    api: 'ShareGroupHeartbeat',
    targets: both,
    fields: ({ text }) => ({ groupId: 'absent', memberEpoch: 1, subscribedTopicNames: [text] }),
  },
  { api: 'ShareGroupDescribe', targets: ['absent'] },
  {
    api: 'ShareGroupDescribe',
    label: 'with a member',
    fields: () => ({ groupIds: [SHARE_MEMBERS], includeAuthorizedOperations: true }),
  },
  // For an unknown topic ID, Apache Kafka's authorizer fails with UNKNOWN_SERVER_ERROR, so only a known one is sent.
  { api: 'ShareFetch', isInShareSession: true, fields: sharePartition },
  { api: 'ShareAcknowledge', isInShareSession: true, fields: sharePartition },
  { api: 'DeleteGroups', label: 'share group', fields: () => ({ groupsNames: [SHARE_MEMBERS] }) },
  { api: 'InitializeShareGroupState', targets: ['absent'] },
  { api: 'ReadShareGroupState', targets: ['absent'] },
  { api: 'WriteShareGroupState', targets: ['absent'] },
  { api: 'DeleteShareGroupState', targets: ['absent'] },
  { api: 'ReadShareGroupStateSummary', targets: ['absent'] },
  {
    api: 'DescribeShareGroupOffsets',
    targets: both,
    fields: ({ text }) => ({
      groups: [{ groupId: SHARE_MEMBERS, topics: [{ topicName: text, partitions: [0] }] }],
    }),
  },
  {
    api: 'DescribeShareGroupOffsets',
    label: 'all',
    fields: () => ({ groups: [{ groupId: SHARE_MEMBERS, topics: null }] }),
  },
  { api: 'AlterShareGroupOffsets', targets: both, fields: () => ({ groupId: EMPTY_SHARE_GROUP }) },
  {
    api: 'DeleteShareGroupOffsets',
    targets: ['absent'],
    fields: () => ({ groupId: EMPTY_SHARE_GROUP }),
  },
  {
    api: 'DeleteShareGroupOffsets',
    label: 'with a member',
    fields: () => ({ groupId: SHARE_MEMBERS }),
  },
  { api: 'StreamsGroupHeartbeat', fields: () => ({ groupId: 'absent', memberEpoch: 1 }) },
  {
    api: 'StreamsGroupHeartbeat',
    label: 'source topic',
    targets: both,
    fields: ({ text }) => lateTopology({ sourceTopics: [text] }),
  },
  {
    api: 'StreamsGroupHeartbeat',
    label: 'repartition sink',
    fields: ({ text }) => lateTopology({ repartitionSinkTopics: [text] }),
  },
  {
    api: 'StreamsGroupHeartbeat',
    label: 'repartition source',
    fields: ({ text }) => lateTopology({ repartitionSourceTopics: [{ name: text }] }),
  },
  {
    api: 'StreamsGroupHeartbeat',
    label: 'internal topic of Kafka',
    fields: () => lateTopology({ sourceTopics: ['__consumer_offsets'] }),
  },
  // The changelog has more replicas than there are brokers, so it stays missing even if its creation is authorized.
  {
    api: 'StreamsGroupHeartbeat',
    label: 'missing changelog',
    fields: ({ text }) => ({
      ...NO_TASKS,
      groupId: 'streams-not-ready',
      rebalanceTimeoutMs: 60_000,
      taskOffsets: null,
      taskEndOffsets: null,
      topology: buildTopology([
        { sourceTopics: [text], stateChangelogTopics: [{ name: 'absent', replicationFactor: 9 }] },
      ]),
    }),
  },
  { api: 'StreamsGroupDescribe', targets: both },
  {
    api: 'StreamsGroupDescribe',
    label: 'with a member',
    fields: () => ({ groupIds: [STREAMS_MEMBERS], includeAuthorizedOperations: true }),
  },
  { api: 'StreamsGroupTopologyDescriptionUpdate' },
  { api: 'OffsetDelete', label: 'streams group', fields: () => ({ groupId: STREAMS_MEMBERS }) },
  { api: 'AddRaftVoter', fields: otherCluster },
  { api: 'RemoveRaftVoter', fields: otherCluster },
  { api: 'UpdateRaftVoter', fields: otherCluster },
  { api: 'UnregisterController', fields: () => ({ controllerId: 98 }) },
  // This request comes last, because the controller stays registered.
  {
    api: 'ControllerRegistration',
    fields: () => ({ controllerId: 99, listeners: [], features: [] }),
  },
]
