import type { AnyHandler } from '@samsa/network'
import type { ControllerServices, NodeServices } from './services.ts'
import { produceHandler } from './000-produce.ts'
import { fetchHandler } from './001-fetch.ts'
import { fetchMetadataHandler } from './001-fetch-metadata.ts'
import { listOffsetsHandler } from './002-list-offsets.ts'
import { metadataHandler } from './003-metadata.ts'
import { offsetCommitHandler } from './008-offset-commit.ts'
import { offsetFetchHandler } from './009-offset-fetch.ts'
import { findCoordinatorHandler } from './010-find-coordinator.ts'
import { joinGroupHandler } from './011-join-group.ts'
import { heartbeatHandler } from './012-heartbeat.ts'
import { leaveGroupHandler } from './013-leave-group.ts'
import { syncGroupHandler } from './014-sync-group.ts'
import { describeGroupsHandler } from './015-describe-groups.ts'
import { listGroupsHandler } from './016-list-groups.ts'
import { saslHandshakeHandler } from './017-sasl-handshake.ts'
import { apiVersionsHandler, controllerApiVersionsHandler } from './018-api-versions.ts'
import { createTopicsHandler } from './019-create-topics.ts'
import { deleteTopicsHandler } from './020-delete-topics.ts'
import { deleteRecordsHandler } from './021-delete-records.ts'
import { initProducerIdHandler } from './022-init-producer-id.ts'
import { offsetForLeaderEpochHandler } from './023-offset-for-leader-epoch.ts'
import { addPartitionsToTxnHandler } from './024-add-partitions-to-txn.ts'
import { addOffsetsToTxnHandler } from './025-add-offsets-to-txn.ts'
import { endTxnHandler } from './026-end-txn.ts'
import { writeTxnMarkersHandler } from './027-write-txn-markers.ts'
import { txnOffsetCommitHandler } from './028-txn-offset-commit.ts'
import { describeAclsHandler } from './029-describe-acls.ts'
import { createAclsHandler } from './030-create-acls.ts'
import { deleteAclsHandler } from './031-delete-acls.ts'
import { describeConfigsHandler } from './032-describe-configs.ts'
import { alterConfigsHandler } from './033-alter-configs.ts'
import { alterReplicaLogDirsHandler } from './034-alter-replica-log-dirs.ts'
import { describeLogDirsHandler } from './035-describe-log-dirs.ts'
import { saslAuthenticateHandler } from './036-sasl-authenticate.ts'
import { createPartitionsHandler } from './037-create-partitions.ts'
import { createDelegationTokenHandler } from './038-create-delegation-token.ts'
import { renewDelegationTokenHandler } from './039-renew-delegation-token.ts'
import { expireDelegationTokenHandler } from './040-expire-delegation-token.ts'
import { describeDelegationTokenHandler } from './041-describe-delegation-token.ts'
import { deleteGroupsHandler } from './042-delete-groups.ts'
import { electLeadersHandler } from './043-elect-leaders.ts'
import { incrementalAlterConfigsHandler } from './044-incremental-alter-configs.ts'
import { alterPartitionReassignmentsHandler } from './045-alter-partition-reassignments.ts'
import { listPartitionReassignmentsHandler } from './046-list-partition-reassignments.ts'
import { offsetDeleteHandler } from './047-offset-delete.ts'
import { describeClientQuotasHandler } from './048-describe-client-quotas.ts'
import { alterClientQuotasHandler } from './049-alter-client-quotas.ts'
import { describeUserScramCredentialsHandler } from './050-describe-user-scram-credentials.ts'
import { alterUserScramCredentialsHandler } from './051-alter-user-scram-credentials.ts'
import { voteHandler } from './052-vote.ts'
import { beginQuorumEpochHandler } from './053-begin-quorum-epoch.ts'
import { endQuorumEpochHandler } from './054-end-quorum-epoch.ts'
import { describeQuorumHandler } from './055-describe-quorum.ts'
import { alterPartitionHandler } from './056-alter-partition.ts'
import { updateFeaturesHandler } from './057-update-features.ts'
import { envelopeHandler } from './058-envelope.ts'
import { fetchSnapshotHandler } from './059-fetch-snapshot.ts'
import { describeClusterHandler } from './060-describe-cluster.ts'
import { describeControllersHandler } from './060-describe-controllers.ts'
import { describeProducersHandler } from './061-describe-producers.ts'
import { brokerRegistrationHandler } from './062-broker-registration.ts'
import { brokerHeartbeatHandler } from './063-broker-heartbeat.ts'
import { unregisterBrokerHandler } from './064-unregister-broker.ts'
import { describeTransactionsHandler } from './065-describe-transactions.ts'
import { listTransactionsHandler } from './066-list-transactions.ts'
import { allocateProducerIdsHandler } from './067-allocate-producer-ids.ts'
import { consumerGroupHeartbeatHandler } from './068-consumer-group-heartbeat.ts'
import { consumerGroupDescribeHandler } from './069-consumer-group-describe.ts'
import { controllerRegistrationHandler } from './070-controller-registration.ts'
import { getTelemetrySubscriptionsHandler } from './071-get-telemetry-subscriptions.ts'
import { pushTelemetryHandler } from './072-push-telemetry.ts'
import { assignReplicasToDirsHandler } from './073-assign-replicas-to-dirs.ts'
import { listConfigResourcesHandler } from './074-list-config-resources.ts'
import { describeTopicPartitionsHandler } from './075-describe-topic-partitions.ts'
import { shareGroupHeartbeatHandler } from './076-share-group-heartbeat.ts'
import { shareGroupDescribeHandler } from './077-share-group-describe.ts'
import { shareFetchHandler } from './078-share-fetch.ts'
import { shareAcknowledgeHandler } from './079-share-acknowledge.ts'
import { addRaftVoterHandler, quorumAddRaftVoterHandler } from './080-add-raft-voter.ts'
import { quorumRemoveRaftVoterHandler, removeRaftVoterHandler } from './081-remove-raft-voter.ts'
import { updateRaftVoterHandler } from './082-update-raft-voter.ts'
import { initializeShareGroupStateHandler } from './083-initialize-share-group-state.ts'
import { readShareGroupStateHandler } from './084-read-share-group-state.ts'
import { writeShareGroupStateHandler } from './085-write-share-group-state.ts'
import { deleteShareGroupStateHandler } from './086-delete-share-group-state.ts'
import { readShareGroupStateSummaryHandler } from './087-read-share-group-state-summary.ts'
import { streamsGroupHeartbeatHandler } from './088-streams-group-heartbeat.ts'
import { streamsGroupDescribeHandler } from './089-streams-group-describe.ts'
import { describeShareGroupOffsetsHandler } from './090-describe-share-group-offsets.ts'
import { alterShareGroupOffsetsHandler } from './091-alter-share-group-offsets.ts'
import { deleteShareGroupOffsetsHandler } from './092-delete-share-group-offsets.ts'
import { streamsGroupTopologyDescriptionUpdateHandler } from './093-streams-group-topology-description-update.ts'
import { unregisterControllerHandler } from './094-unregister-controller.ts'
import type { QuorumServices } from './quorum-handler.ts'

/** The APIs of client telemetry (KIP-714), which a node can be configured not to serve. */
export const telemetryHandlers: readonly AnyHandler<NodeServices>[] = [
  getTelemetrySubscriptionsHandler,
  pushTelemetryHandler,
]

/**
 * The APIs served on broker listeners. ApiVersions and docs/coverage.md are derived from this list, so add an API
 * only when all its versions are implemented.
 */
export const brokerHandlers: readonly AnyHandler<NodeServices>[] = [
  produceHandler,
  fetchHandler,
  listOffsetsHandler,
  metadataHandler,
  offsetCommitHandler,
  offsetFetchHandler,
  findCoordinatorHandler,
  joinGroupHandler,
  heartbeatHandler,
  leaveGroupHandler,
  syncGroupHandler,
  describeGroupsHandler,
  listGroupsHandler,
  saslHandshakeHandler,
  apiVersionsHandler,
  createTopicsHandler,
  deleteTopicsHandler,
  deleteRecordsHandler,
  initProducerIdHandler,
  offsetForLeaderEpochHandler,
  addPartitionsToTxnHandler,
  addOffsetsToTxnHandler,
  endTxnHandler,
  writeTxnMarkersHandler,
  txnOffsetCommitHandler,
  describeAclsHandler,
  createAclsHandler,
  deleteAclsHandler,
  describeConfigsHandler,
  alterConfigsHandler,
  alterReplicaLogDirsHandler,
  describeLogDirsHandler,
  saslAuthenticateHandler,
  createPartitionsHandler,
  createDelegationTokenHandler,
  renewDelegationTokenHandler,
  expireDelegationTokenHandler,
  describeDelegationTokenHandler,
  deleteGroupsHandler,
  electLeadersHandler,
  incrementalAlterConfigsHandler,
  alterPartitionReassignmentsHandler,
  listPartitionReassignmentsHandler,
  offsetDeleteHandler,
  describeClientQuotasHandler,
  alterClientQuotasHandler,
  describeUserScramCredentialsHandler,
  alterUserScramCredentialsHandler,
  describeQuorumHandler,
  updateFeaturesHandler,
  describeClusterHandler,
  describeProducersHandler,
  unregisterBrokerHandler,
  describeTransactionsHandler,
  listTransactionsHandler,
  consumerGroupHeartbeatHandler,
  consumerGroupDescribeHandler,
  ...telemetryHandlers,
  listConfigResourcesHandler,
  describeTopicPartitionsHandler,
  shareGroupHeartbeatHandler,
  shareGroupDescribeHandler,
  shareFetchHandler,
  shareAcknowledgeHandler,
  addRaftVoterHandler,
  removeRaftVoterHandler,
  initializeShareGroupStateHandler,
  readShareGroupStateHandler,
  writeShareGroupStateHandler,
  deleteShareGroupStateHandler,
  readShareGroupStateSummaryHandler,
  streamsGroupHeartbeatHandler,
  streamsGroupDescribeHandler,
  describeShareGroupOffsetsHandler,
  alterShareGroupOffsetsHandler,
  deleteShareGroupOffsetsHandler,
  streamsGroupTopologyDescriptionUpdateHandler,
  unregisterControllerHandler,
]

/**
 * The APIs served on controller listeners: direct administration (KIP-919), broker and controller registration,
 * forwarded client requests, and Raft.
 */
export const controllerHandlers: readonly AnyHandler<ControllerServices>[] = [
  fetchMetadataHandler,
  saslHandshakeHandler,
  controllerApiVersionsHandler,
  createTopicsHandler,
  deleteTopicsHandler,
  describeAclsHandler,
  createAclsHandler,
  deleteAclsHandler,
  describeConfigsHandler,
  alterConfigsHandler,
  saslAuthenticateHandler,
  createPartitionsHandler,
  createDelegationTokenHandler,
  renewDelegationTokenHandler,
  expireDelegationTokenHandler,
  describeDelegationTokenHandler,
  electLeadersHandler,
  incrementalAlterConfigsHandler,
  alterPartitionReassignmentsHandler,
  listPartitionReassignmentsHandler,
  alterClientQuotasHandler,
  describeUserScramCredentialsHandler,
  alterUserScramCredentialsHandler,
  voteHandler,
  beginQuorumEpochHandler,
  endQuorumEpochHandler,
  describeQuorumHandler,
  alterPartitionHandler,
  updateFeaturesHandler,
  envelopeHandler,
  fetchSnapshotHandler,
  describeControllersHandler,
  brokerRegistrationHandler,
  brokerHeartbeatHandler,
  unregisterBrokerHandler,
  allocateProducerIdsHandler,
  controllerRegistrationHandler,
  assignReplicasToDirsHandler,
  addRaftVoterHandler,
  removeRaftVoterHandler,
  updateRaftVoterHandler,
  unregisterControllerHandler,
]

/** The Raft APIs between metadata log replicas, and the APIs that change the voters. */
export const quorumHandlers: readonly AnyHandler<QuorumServices>[] = [
  fetchMetadataHandler,
  controllerApiVersionsHandler,
  voteHandler,
  beginQuorumEpochHandler,
  endQuorumEpochHandler,
  fetchSnapshotHandler,
  quorumAddRaftVoterHandler,
  quorumRemoveRaftVoterHandler,
  updateRaftVoterHandler,
]
