/**
 * The release of Apache Kafka that added each API (version 0) or API version. What Kafka 2.1 already has is left out,
 * as are the versions that no caller requires and that identify no release.
 */
export const apiReleases: Readonly<Record<string, Readonly<Record<number, string>>>> = {
  AddRaftVoter: { 0: '3.9' },
  AlterClientQuotas: { 0: '2.6' },
  AlterPartitionReassignments: { 0: '2.4', 1: '4.1' },
  AlterShareGroupOffsets: { 0: '4.1' },
  AlterUserScramCredentials: { 0: '2.7' },
  ConsumerGroupDescribe: { 0: '3.8' },
  ConsumerGroupHeartbeat: { 0: '3.7', 1: '4.0' },
  CreateDelegationToken: { 3: '3.3' },
  // Version 4 lets the broker choose the partition count and the replication factor (KIP-464).
  CreateTopics: { 4: '2.4', 5: '2.4' },
  DeleteShareGroupOffsets: { 0: '4.1' },
  DeleteTopics: { 6: '2.8' },
  DescribeClientQuotas: { 0: '2.6' },
  DescribeCluster: { 0: '2.8', 1: '3.7', 2: '4.0' },
  DescribeLogDirs: { 2: '2.6', 3: '3.2', 4: '3.3' },
  DescribeProducers: { 0: '2.8' },
  DescribeQuorum: { 0: '3.0' },
  DescribeShareGroupOffsets: { 0: '4.1' },
  DescribeTopicPartitions: { 0: '3.8' },
  DescribeTransactions: { 0: '3.0' },
  DescribeUserScramCredentials: { 0: '2.7' },
  ElectLeaders: { 0: '2.2', 1: '2.4' },
  EndTxn: { 5: '4.0' },
  Fetch: { 11: '2.3', 12: '2.7', 13: '3.1', 15: '3.5', 16: '3.7', 17: '3.9', 18: '4.1' },
  IncrementalAlterConfigs: { 0: '2.3' },
  InitProducerId: { 3: '2.5' },
  ListConfigResources: { 0: '3.7', 1: '4.1' },
  ListGroups: { 4: '2.6', 5: '3.8' },
  ListOffsets: { 5: '2.2', 7: '3.0', 8: '3.5', 9: '3.9', 10: '4.0', 11: '4.2' },
  ListPartitionReassignments: { 0: '2.4' },
  ListTransactions: { 0: '3.0', 1: '3.8', 2: '4.1' },
  // Version 8 has authorized operations (KIP-430), and version 10 has topic IDs (KIP-516).
  Metadata: { 8: '2.3', 10: '2.8', 13: '4.0' },
  OffsetDelete: { 0: '2.4' },
  RemoveRaftVoter: { 0: '3.9' },
  ShareAcknowledge: { 1: '4.1', 2: '4.2' },
  ShareFetch: { 1: '4.1', 2: '4.2' },
  ShareGroupDescribe: { 1: '4.1' },
  ShareGroupHeartbeat: { 1: '4.1' },
  StreamsGroupDescribe: { 0: '4.2' },
  TxnOffsetCommit: { 3: '2.5', 5: '4.0' },
  UnregisterBroker: { 0: '3.0' },
  UpdateFeatures: { 0: '2.7', 1: '3.3' },
}

/** The APIs that no cluster with ZooKeeper serves, whatever its release. */
export const kraftOnlyApis: ReadonlySet<string> = new Set([
  'AddRaftVoter',
  'DescribeQuorum',
  'DescribeTopicPartitions',
  'ListConfigResources',
  'RemoveRaftVoter',
  'UnregisterBroker',
])

const CONFIGS_TOOL = "Use the cluster's own kafka-configs.sh with --zookeeper instead."
const REASSIGN_TOOL = "Use the cluster's own kafka-reassign-partitions.sh instead."
const OPEN_TRANSACTIONS =
  "The broker's metric LastStableOffsetLag shows the partitions with open transactions."

/** How to do an API's work on a cluster that is too old for the API. */
export const alternatives: Readonly<Record<string, string>> = {
  AlterClientQuotas: CONFIGS_TOOL,
  AlterPartitionReassignments: REASSIGN_TOOL,
  AlterUserScramCredentials: CONFIGS_TOOL,
  ConsumerGroupHeartbeat: 'Use group.protocol=classic instead.',
  DeleteTopics: 'Delete the topic by name instead.',
  DescribeClientQuotas: CONFIGS_TOOL,
  DescribeProducers: OPEN_TRANSACTIONS,
  DescribeQuorum:
    'A cluster with ZooKeeper has no KRaft quorum; "samsa status" shows its controller.',
  DescribeTransactions: OPEN_TRANSACTIONS,
  DescribeUserScramCredentials: CONFIGS_TOOL,
  ElectLeaders: 'Use auto.leader.rebalance.enable or unclean.leader.election.enable instead.',
  IncrementalAlterConfigs: CONFIGS_TOOL,
  ListPartitionReassignments: REASSIGN_TOOL,
  ListTransactions: OPEN_TRANSACTIONS,
  OffsetDelete: 'An older broker can only delete a whole group.',
  UnregisterBroker: 'With ZooKeeper, a broker that has stopped is not registered.',
}
