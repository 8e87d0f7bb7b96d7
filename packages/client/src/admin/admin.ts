import type { Address, TopicPartition, Uuid } from '@samsa/base'
import type { ReplicaLogEnd } from '@samsa/protocol'
import type { KnownTopic } from '../cluster/cluster-metadata.ts'
import { Cluster } from '../cluster/cluster.ts'
import type { ClusterOptions } from '../cluster/options.ts'
import { LATEST, offsetFor } from '../consumer/list-offsets.ts'
import type { IsolationLevel } from '../consumer/options.ts'
import type { OffsetToCommit } from '../group/group-offsets.ts'
import { type Acl, type AclFilter, createAcls, deleteAcls, describeAcls } from './acls.ts'
import {
  type ElectionResult,
  type ElectionType,
  electLeaders,
  requestElections,
  type FeatureUpdate,
  unregisterBroker,
  unregisterController,
  updateEachFeature,
  updateFeatures,
} from './cluster-changes.ts'
import {
  type ClusterDescription,
  type ClusterQuery,
  describeCluster,
  describeFeatures,
  describeQuorum,
  describeVersions,
  type NodeVersions,
  type FeatureDescription,
  type QuorumDescription,
} from './cluster-description.ts'
import {
  alterGroupOffsets,
  type CommittedOffset,
  deleteGroupOffsets,
  type GroupOffsetsOptions,
  listGroupOffsets,
} from './committed-offsets.ts'
import {
  alterConfigs,
  type ConfigChange,
  type ConfigEntry,
  type ConfigQuery,
  type ConfigResource,
  describeConfigs,
  listConfigResources,
} from './configs.ts'
import {
  createDelegationToken,
  type DelegationToken,
  describeDelegationTokens,
  expireDelegationToken,
  type NewDelegationToken,
  renewDelegationToken,
} from './delegation-tokens.ts'
import { describeGroups, type GroupDescription } from './group-descriptions.ts'
import {
  deleteGroups,
  findGroupCoordinators,
  type GroupFilter,
  type GroupListing,
  listGroups,
} from './groups.ts'
import {
  describeOpenTransactions,
  findHangingTransactions,
  type HangingOptions,
  type HangingTransactions,
  type OpenTransaction,
} from './hanging-transactions.ts'
import { groupLag, type PartitionLag } from './lag.ts'
import {
  alterReplicaLogDirs,
  describeLogDirs,
  type LogDirectory,
  type LogDirsQuery,
  type ReplicaMove,
  type ReplicaMoveOptions,
} from './log-dirs.ts'
import {
  describeReplicaLogs,
  type FoundOffset,
  listOffsets,
  type OffsetQuery,
  type Replica,
} from './offsets.ts'
import { type Outcome, type Outcomes, valueOf } from './outcome.ts'
import {
  abortTransaction,
  type ActiveProducer,
  describeProducers,
  type TransactionToAbort,
} from './producers.ts'
import {
  alterClientQuotas,
  describeClientQuotas,
  type EntityQuotas,
  type QuotaChange,
  type QuotaFilter,
} from './quotas.ts'
import {
  alterPartitionReassignments,
  listPartitionReassignments,
  type NewReassignment,
  type Reassignment,
  type ReassignmentOptions,
} from './reassignments.ts'
import { requiredMechanisms } from './required-login.ts'
import { type OffsetChange, type PartitionReset, resetGroupOffsets } from './reset-offsets.ts'
import {
  alterScramCredentials,
  describeScramCredentials,
  type ScramChange,
  type ScramCredentialInfo,
} from './scram-users.ts'
import {
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
  listShareGroupOffsets,
  type ShareGroupOffset,
} from './share-group-offsets.ts'
import { describeShareGroups, type ShareGroupDescription } from './share-groups.ts'
import { describeSharePartitions, type SharePartitionReports } from './share-partitions.ts'
import { describeStreamsGroups, type StreamsGroupDescription } from './streams-groups.ts'
import {
  type ChangeOptions,
  type CreatedTopic,
  createPartitions,
  createTopics,
  deleteRecords,
  deleteTopics,
  deleteTopicsById,
  type MorePartitions,
  type NewTopic,
  type RecordsToDelete,
} from './topic-changes.ts'
import { describeTopicPartitions } from './topic-partitions.ts'
import { describeTopics, listTopics, type TopicDescription, waitForLeaders } from './topics.ts'
import {
  describeTransactions,
  type FencedProducer,
  type FenceOptions,
  fenceProducers,
  findTransactionCoordinator,
  listTransactions,
  type TransactionDescription,
  type TransactionFilter,
  type TransactionListing,
} from './transactions.ts'
import { describeClusterOperations, describeTopicOperations } from './authorized-operations.ts'
import { addRaftVoter, type NewVoter, removeRaftVoter, type VoterKey } from './voters.ts'

/**
 * The admin client. Methods that take several items return one outcome per item, so that one failure does not
 * affect the others. `allOf` and `valueOf` unwrap outcomes or throw.
 */
export class Admin {
  readonly #cluster: Cluster

  constructor(options: ClusterOptions) {
    this.#cluster = new Cluster({ ...options, allowsTopicCreation: false })
  }

  /** Connects to any broker. Unlike the other methods, this rejects without retrying if no broker responds. */
  async connect(): Promise<void> {
    await this.#cluster.anyBroker()
  }

  /**
   * Returns the SASL mechanisms that the broker's listener accepts, or none if it needs no authentication. Use it
   * on a client without SASL credentials.
   */
  requiredMechanisms(): Promise<readonly string[]> {
    return requiredMechanisms(this.#cluster)
  }

  listTopics(): Promise<readonly TopicDescription[]> {
    return listTopics(this.#cluster)
  }

  describeTopics(names: readonly string[]): Promise<Outcomes<TopicDescription>> {
    return describeTopics(this.#cluster, names)
  }

  /** Returns what the ACLs allow this client to do with each topic, whether or not it exists. */
  describeTopicOperations(names: readonly string[]): ReturnType<typeof describeTopicOperations> {
    return describeTopicOperations(this.#cluster, names)
  }

  /** Returns what the ACLs allow this client to do with the cluster. */
  describeClusterOperations(): ReturnType<typeof describeClusterOperations> {
    return describeClusterOperations(this.#cluster)
  }

  /** Like `describeTopics`, but with the eligible leader replicas if the broker reports them. */
  describeTopicPartitions(
    names: readonly string[],
    partitionsPerResponseMax?: number,
  ): Promise<Outcomes<TopicDescription>> {
    return describeTopicPartitions(this.#cluster, names, partitionsPerResponseMax)
  }

  /** Fetches fresh metadata for a topic. Waits until the topic exists and all its partitions have a leader. */
  describeTopic(name: string): Promise<KnownTopic> {
    return waitForLeaders(this.#cluster, name)
  }

  /**
   * Creates a topic and waits until every partition has a leader. Rejects with CLIENT_REFUSED
   * (TOPIC_ALREADY_EXISTS, …).
   */
  async createTopic(topic: NewTopic): Promise<KnownTopic> {
    const created = await this.createTopics([topic])
    valueOf(created.get(topic.name)!)
    return this.describeTopic(topic.name)
  }

  /** Creates topics without waiting for their leaders. */
  createTopics(
    topics: readonly NewTopic[],
    options?: ChangeOptions,
  ): Promise<Outcomes<CreatedTopic>> {
    return createTopics(this.#cluster, topics, options)
  }

  createPartitions(
    topics: readonly MorePartitions[],
    options?: ChangeOptions,
  ): Promise<Outcomes<void>> {
    return createPartitions(this.#cluster, topics, options)
  }

  /** Deletes a topic. Rejects with CLIENT_REFUSED on a broker error such as UNKNOWN_TOPIC_OR_PARTITION. */
  async deleteTopic(name: string): Promise<void> {
    valueOf((await this.deleteTopics([name])).get(name)!)
  }

  deleteTopics(names: readonly string[]): Promise<Outcomes<void>> {
    return deleteTopics(this.#cluster, names)
  }

  /** Deletes topics by ID, which spares a newer topic of the same name. Outcomes are in input order. */
  deleteTopicsById(topicIds: readonly Uuid[]): Promise<readonly Outcome<void>[]> {
    return deleteTopicsById(this.#cluster, topicIds)
  }

  /** Deletes records and returns the partitions' new log start offsets, in input order. */
  deleteRecords(partitions: readonly RecordsToDelete[]): Promise<readonly Outcome<number>[]> {
    return deleteRecords(this.#cluster, partitions)
  }

  /** Looks up offsets with one request per leader. Outcomes are in input order. */
  listOffsets(
    queries: readonly OffsetQuery[],
    isolationLevel?: IsolationLevel,
  ): Promise<readonly Outcome<FoundOffset>[]> {
    return listOffsets(this.#cluster, queries, isolationLevel)
  }

  /** The offset after the partition's last committed record. */
  endOffset(partition: TopicPartition): Promise<number> {
    return offsetFor(this.#cluster, partition, LATEST)
  }

  /** Describes the configs of resources. Outcomes are in input order. */
  describeConfigs(
    queries: readonly ConfigQuery[],
  ): Promise<readonly Outcome<readonly ConfigEntry[]>[]> {
    return describeConfigs(this.#cluster, queries)
  }

  /** Lists the names of the config resources of one type, such as the groups that have configs. */
  listConfigResources(type: ConfigResource['type']): Promise<readonly string[]> {
    return listConfigResources(this.#cluster, type)
  }

  /** Changes only the named configs. Outcomes are in input order. */
  alterConfigs(
    changes: readonly ConfigChange[],
    options?: ChangeOptions,
  ): Promise<readonly Outcome<void>[]> {
    return alterConfigs(this.#cluster, changes, options)
  }

  describeClientQuotas(filter?: QuotaFilter): Promise<readonly EntityQuotas[]> {
    return describeClientQuotas(this.#cluster, filter)
  }

  /** Changes only the named quotas. Outcomes are in input order. */
  alterClientQuotas(
    changes: readonly QuotaChange[],
    options?: ChangeOptions,
  ): Promise<readonly Outcome<void>[]> {
    return alterClientQuotas(this.#cluster, changes, options)
  }

  /** Returns one broker's view of the ACLs. A change takes a moment to reach all brokers. */
  describeAcls(filter: AclFilter = {}): Promise<readonly Acl[]> {
    return describeAcls(this.#cluster, filter)
  }

  /** Creating an ACL that already exists succeeds. Outcomes are in input order. */
  createAcls(acls: readonly Acl[]): Promise<readonly Outcome<void>[]> {
    return createAcls(this.#cluster, acls)
  }

  /** Returns the deleted ACLs for each filter. An empty filter deletes all ACLs. */
  deleteAcls(filters: readonly AclFilter[]): Promise<readonly Outcome<readonly Acl[]>[]> {
    return deleteAcls(this.#cluster, filters)
  }

  listGroups(filter?: GroupFilter): Promise<readonly GroupListing[]> {
    return listGroups(this.#cluster, filter)
  }

  describeGroups(groupIds: readonly string[]): Promise<Outcomes<GroupDescription>> {
    return describeGroups(this.#cluster, groupIds)
  }

  /** Deletes groups and their offsets. Fails for a group that has members. */
  deleteGroups(groupIds: readonly string[]): Promise<Outcomes<void>> {
    return deleteGroups(this.#cluster, groupIds)
  }

  findGroupCoordinators(groupIds: readonly string[]): Promise<Outcomes<Address>> {
    return findGroupCoordinators(this.#cluster, groupIds)
  }

  listGroupOffsets(
    groupIds: readonly string[],
    options?: GroupOffsetsOptions,
  ): Promise<Outcomes<readonly CommittedOffset[]>> {
    return listGroupOffsets(this.#cluster, groupIds, options)
  }

  /** Returns each group's committed offsets, with the partitions' end offsets and the lag. */
  groupLag(groupIds: readonly string[]): Promise<Outcomes<readonly PartitionLag[]>> {
    return groupLag(this.#cluster, groupIds)
  }

  /** Commits offsets on behalf of a group, which must have no members. */
  alterGroupOffsets(
    groupId: string,
    offsets: readonly OffsetToCommit[],
  ): Promise<readonly Outcome<void>[]> {
    return alterGroupOffsets(this.#cluster, groupId, offsets)
  }

  /** Resets a group's offsets. Rejects with NON_EMPTY_GROUP while the group has members. */
  resetGroupOffsets(
    groupId: string,
    resets: readonly PartitionReset[],
    options?: ChangeOptions,
  ): Promise<readonly Outcome<OffsetChange>[]> {
    return resetGroupOffsets(this.#cluster, 'consumer', groupId, resets, options)
  }

  deleteGroupOffsets(
    groupId: string,
    partitions: readonly TopicPartition[],
  ): Promise<readonly Outcome<void>[]> {
    return deleteGroupOffsets(this.#cluster, groupId, partitions)
  }

  /** Describes share groups. A group that does not exist or has another type fails with GROUP_ID_NOT_FOUND. */
  describeShareGroups(groupIds: readonly string[]): Promise<Outcomes<ShareGroupDescription>> {
    return describeShareGroups(this.#cluster, groupIds)
  }

  /** Returns each share group's start offsets and lag. */
  listShareGroupOffsets(
    groupIds: readonly string[],
  ): Promise<Outcomes<readonly ShareGroupOffset[]>> {
    return listShareGroupOffsets(this.#cluster, groupIds)
  }

  /** Sets start offsets, which discards the partitions' delivery state. The group must have no members. */
  alterShareGroupOffsets(
    groupId: string,
    offsets: readonly OffsetToCommit[],
  ): Promise<readonly Outcome<void>[]> {
    return alterShareGroupOffsets(this.#cluster, groupId, offsets)
  }

  /** Like `resetGroupOffsets`, for the start offsets of a share group. */
  resetShareGroupOffsets(
    groupId: string,
    resets: readonly PartitionReset[],
    options?: ChangeOptions,
  ): Promise<readonly Outcome<OffsetChange>[]> {
    return resetGroupOffsets(this.#cluster, 'share', groupId, resets, options)
  }

  /** Deletes a share group's state for whole topics. The group must have no members. */
  deleteShareGroupOffsets(groupId: string, topics: readonly string[]): Promise<Outcomes<void>> {
    return deleteShareGroupOffsets(this.#cluster, groupId, topics)
  }

  /** Asks every broker which records and members hold back the start offsets of these share groups, or of all. */
  describeSharePartitions(groupIds: readonly string[] = []): Promise<SharePartitionReports> {
    return describeSharePartitions(this.#cluster, groupIds)
  }

  describeStreamsGroups(
    groupIds: readonly string[],
    includesTopologyDescription?: boolean,
  ): Promise<Outcomes<StreamsGroupDescription>> {
    return describeStreamsGroups(this.#cluster, groupIds, includesTopologyDescription)
  }

  /** Lists the transactional IDs that this client may describe. */
  listTransactions(filter?: TransactionFilter): Promise<readonly TransactionListing[]> {
    return listTransactions(this.#cluster, filter)
  }

  describeTransactions(
    transactionalIds: readonly string[],
  ): Promise<Outcomes<TransactionDescription>> {
    return describeTransactions(this.#cluster, transactionalIds)
  }

  /** Returns the ID of the broker that coordinates a transactional ID. */
  findTransactionCoordinator(transactionalId: string): Promise<number> {
    return findTransactionCoordinator(this.#cluster, transactionalId)
  }

  /** Fences the producers of transactional IDs. Resolves once their open transactions are aborted. */
  fenceProducers(
    transactionalIds: readonly string[],
    options?: FenceOptions,
  ): Promise<Outcomes<FencedProducer>> {
    return fenceProducers(this.#cluster, transactionalIds, options)
  }

  /** Lists the idempotent and transactional producers of partitions. Outcomes are in input order. */
  describeProducers(
    partitions: readonly TopicPartition[],
    brokerId?: number,
  ): Promise<readonly Outcome<readonly ActiveProducer[]>[]> {
    return describeProducers(this.#cluster, partitions, brokerId)
  }

  /** Lists a partition's open transactions, and checks which of them are hanging. */
  describeOpenTransactions(partition: TopicPartition): Promise<readonly OpenTransaction[]> {
    return describeOpenTransactions(this.#cluster, partition)
  }

  /** Searches partitions for open transactions that no coordinator will end. */
  findHangingTransactions(
    partitions: readonly TopicPartition[],
    options?: HangingOptions,
  ): Promise<HangingTransactions> {
    return findHangingTransactions(this.#cluster, partitions, options)
  }

  /**
   * Writes an abort marker to one partition. Use this only for a hanging transaction: any other can still commit in
   * its other partitions. `fenceProducers` aborts those atomically.
   */
  abortTransaction(transaction: TransactionToAbort): Promise<void> {
    return abortTransaction(this.#cluster, transaction)
  }

  /** Lists the SCRAM credentials of all users. */
  describeScramCredentials(): Promise<readonly ScramCredentialInfo[]> {
    return describeScramCredentials(this.#cluster)
  }

  /**
   * Sets or deletes SCRAM credentials. Outcomes are keyed by user, because Kafka accepts only one change per user
   * in a request.
   */
  alterScramCredentials(changes: readonly ScramChange[]): Promise<Outcomes<void>> {
    return alterScramCredentials(this.#cluster, changes)
  }

  createDelegationToken(token?: NewDelegationToken): Promise<DelegationToken> {
    return createDelegationToken(this.#cluster, token)
  }

  /** Lists the tokens that this client may see: all, or those that the principals own, requested or may renew. */
  describeDelegationTokens(principals?: readonly string[]): Promise<readonly DelegationToken[]> {
    return describeDelegationTokens(this.#cluster, principals)
  }

  /** Renews a token, by default for the cluster's maximum period. Returns its expiry time in ms since 1970. */
  renewDelegationToken(hmac: Uint8Array, periodMs?: number): Promise<number> {
    return renewDelegationToken(this.#cluster, hmac, periodMs)
  }

  /** Expires a token after a period, by default immediately. Returns its expiry time in ms since 1970. */
  expireDelegationToken(hmac: Uint8Array, periodMs?: number): Promise<number> {
    return expireDelegationToken(this.#cluster, hmac, periodMs)
  }

  describeCluster(query?: ClusterQuery): Promise<ClusterDescription> {
    return describeCluster(this.#cluster, query)
  }

  /** Unregisters a decommissioned broker. Succeeds if the broker is not registered, unless `mustExist`. */
  unregisterBroker(
    brokerId: number,
    { mustExist = false }: { mustExist?: boolean } = {},
  ): Promise<void> {
    return unregisterBroker(this.#cluster, brokerId, mustExist)
  }

  /** Unregisters a decommissioned controller. Succeeds if the controller is not registered, unless `mustExist`. */
  unregisterController(
    controllerId: number,
    { mustExist = false }: { mustExist?: boolean } = {},
  ): Promise<void> {
    return unregisterController(this.#cluster, controllerId, mustExist)
  }

  /**
   * Runs preferred leader elections. Succeeds for a partition that its preferred replica already leads. Outcomes
   * are in input order.
   */
  electPreferredLeaders(partitions: readonly TopicPartition[]): Promise<readonly Outcome<void>[]> {
    return electLeaders(this.#cluster, 'preferred', partitions)
  }

  /**
   * Runs unclean leader elections, which can lose records. Succeeds for a partition that already has a leader.
   * Outcomes are in input order.
   */
  electUncleanLeaders(partitions: readonly TopicPartition[]): Promise<readonly Outcome<void>[]> {
    return electLeaders(this.#cluster, 'unclean', partitions)
  }

  /** Runs leader elections and returns the controller's results. With `all`, it omits partitions that need none. */
  electLeaders(
    type: ElectionType,
    partitions: readonly TopicPartition[] | 'all',
  ): Promise<readonly ElectionResult[]> {
    return requestElections(this.#cluster, type, partitions)
  }

  /** Returns where the log of each replica ends, leader or follower. Outcomes are in input order. */
  describeReplicaLogs(replicas: readonly Replica[]): Promise<readonly Outcome<ReplicaLogEnd>[]> {
    return describeReplicaLogs(this.#cluster, replicas)
  }

  /** Starts or cancels reassignments without waiting for them to finish. Outcomes are in input order. */
  alterPartitionReassignments(
    moves: readonly NewReassignment[],
    options?: ReassignmentOptions,
  ): Promise<readonly Outcome<void>[]> {
    return alterPartitionReassignments(this.#cluster, moves, options)
  }

  /** Lists the reassignments in progress for the given partitions or for all, sorted by topic and partition. */
  listPartitionReassignments(
    partitions?: readonly TopicPartition[],
  ): Promise<readonly Reassignment[]> {
    return listPartitionReassignments(this.#cluster, partitions)
  }

  /** Applies all updates or none. Rejects with a `RejectedError` that carries the controller's reason. */
  updateFeatures(updates: readonly FeatureUpdate[], options?: ChangeOptions): Promise<void> {
    return updateFeatures(this.#cluster, updates, options)
  }

  /** Like `updateFeatures`, with an outcome per feature. Before Kafka 4.0, some can fail while others succeed. */
  updateEachFeature(
    updates: readonly FeatureUpdate[],
    options?: ChangeOptions,
  ): Promise<Outcomes<void>> {
    return updateEachFeature(this.#cluster, updates, options)
  }

  /** Returns the API versions and features of any broker, or of the node at an address, which is tried only once. */
  describeVersions(node?: Address): Promise<NodeVersions> {
    return describeVersions(this.#cluster, node)
  }

  describeQuorum(query: { readonly includesLoss?: boolean } = {}): Promise<QuorumDescription> {
    return describeQuorum(this.#cluster, query.includesLoss)
  }

  /** Adds a caught-up controller to the KRaft voters. Resolves once the change is committed. */
  addRaftVoter(voter: NewVoter): Promise<void> {
    return addRaftVoter(this.#cluster, voter)
  }

  /** Removes a KRaft voter. Resolves once the change is committed. */
  removeRaftVoter(voter: VoterKey): Promise<void> {
    return removeRaftVoter(this.#cluster, voter)
  }

  describeFeatures(): Promise<readonly FeatureDescription[]> {
    return describeFeatures(this.#cluster)
  }

  /** Describes the brokers' log directories. Outcomes are keyed by broker ID. */
  describeLogDirs(
    query?: LogDirsQuery,
  ): Promise<ReadonlyMap<number, Outcome<readonly LogDirectory[]>>> {
    return describeLogDirs(this.#cluster, query)
  }

  /** Starts moving replicas between a broker's log directories, without waiting. Outcomes are in input order. */
  alterReplicaLogDirs(
    moves: readonly ReplicaMove[],
    options?: ReplicaMoveOptions,
  ): Promise<readonly Outcome<void>[]> {
    return alterReplicaLogDirs(this.#cluster, moves, options)
  }

  close(): void {
    this.#cluster.close()
  }
}
