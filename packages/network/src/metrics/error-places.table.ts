/**
 * Where the error codes are in each API's response. Each row has an API name, `|`, and the field paths of the
 * objects that have an `errorCode`. The path `.` is the response itself, and an `@` suffix limits a path to some
 * versions.
 */
export const errorPathRows: string = `
Produce | responses.partitionResponses
Fetch | .@7+ responses.partitions
ListOffsets | topics.partitions
Metadata | topics topics.partitions .@13+
OffsetCommit | topics.partitions
OffsetFetch | topics.partitions@1-7 .@2-7 groups.topics.partitions@8+ groups@8+
FindCoordinator | .@0-3 coordinators@4+
JoinGroup | .
Heartbeat | .
LeaveGroup | . members@3+
SyncGroup | .
DescribeGroups | groups
ListGroups | .
SaslHandshake | .
ApiVersions | .
CreateTopics | topics
DeleteTopics | responses
DeleteRecords | topics.partitions
InitProducerId | .
OffsetForLeaderEpoch | topics.partitions
AddPartitionsToTxn | .@4+
AddOffsetsToTxn | .
EndTxn | .
WriteTxnMarkers | markers.topics.partitions
TxnOffsetCommit | topics.partitions
DescribeAcls | .
CreateAcls | results
DeleteAcls | filterResults filterResults.matchingAcls
DescribeConfigs | results
AlterConfigs | responses
AlterReplicaLogDirs | results.partitions
DescribeLogDirs | .@3+ results
SaslAuthenticate | .
CreatePartitions | results
CreateDelegationToken | .
RenewDelegationToken | .
ExpireDelegationToken | .
DescribeDelegationToken | .
DeleteGroups | results
ElectLeaders | .@1+ replicaElectionResults.partitionResult
IncrementalAlterConfigs | responses
AlterPartitionReassignments | . responses.partitions
ListPartitionReassignments | .
OffsetDelete | . topics.partitions
DescribeClientQuotas | .
AlterClientQuotas | entries
DescribeUserScramCredentials | . results
AlterUserScramCredentials | results
Vote | . topics.partitions
BeginQuorumEpoch | . topics.partitions
EndQuorumEpoch | . topics.partitions
DescribeQuorum | . topics.partitions
AlterPartition | . topics.partitions
UpdateFeatures | . results@0-1
Envelope | .
FetchSnapshot | . topics.partitions
DescribeCluster | .
DescribeProducers | topics.partitions
BrokerRegistration | .
BrokerHeartbeat | .
UnregisterBroker | .
DescribeTransactions | transactionStates
ListTransactions | .
AllocateProducerIds | .
ConsumerGroupHeartbeat | .
ConsumerGroupDescribe | groups
ControllerRegistration | .
GetTelemetrySubscriptions | .
PushTelemetry | .
AssignReplicasToDirs | . directories.topics.partitions
ListConfigResources | .
DescribeTopicPartitions | topics topics.partitions
ShareGroupHeartbeat | .
ShareGroupDescribe | groups
ShareFetch | . responses.partitions
ShareAcknowledge | . responses.partitions
AddRaftVoter | .
RemoveRaftVoter | .
UpdateRaftVoter | .
InitializeShareGroupState | results.partitions
ReadShareGroupState | results.partitions
WriteShareGroupState | results.partitions
DeleteShareGroupState | results.partitions
ReadShareGroupStateSummary | results.partitions
StreamsGroupHeartbeat | .
StreamsGroupDescribe | groups
DescribeShareGroupOffsets | groups.topics.partitions groups
AlterShareGroupOffsets | . responses.partitions
DeleteShareGroupOffsets | . responses
StreamsGroupTopologyDescriptionUpdate | .
UnregisterController | .
`
