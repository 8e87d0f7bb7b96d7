import type { TopicPartition } from '@samsa/base'
import type { ReplicaLogEnd } from '@samsa/protocol'
import type { KnownTopic } from '../cluster/cluster-metadata.ts'
import { Cluster } from '../cluster/cluster.ts'
import type { ClusterOptions } from '../cluster/options.ts'
import { withRetries } from '../cluster/retry.ts'
import { LATEST, offsetFor } from '../consumer/list-offsets.ts'
import type { IsolationLevel } from '../consumer/options.ts'
import { ClientError } from '../errors.ts'
import type { OffsetToCommit } from '../group/group-offsets.ts'
import { type Acl, type AclFilter, createAcls, deleteAcls, describeAcls } from './acls.ts'
import {
  electLeaders,
  type FeatureUpdate,
  unregisterBroker,
  updateFeatures,
} from './cluster-changes.ts'
import {
  type ClusterDescription,
  type ClusterQuery,
  describeCluster,
  describeFeatures,
  describeQuorum,
  type FeatureDescription,
  type QuorumDescription,
} from './cluster-description.ts'
import {
  alterGroupOffsets,
  type CommittedOffset,
  deleteGroupOffsets,
  listGroupOffsets,
} from './committed-offsets.ts'
import {
  alterConfigs,
  type ConfigChange,
  type ConfigEntry,
  type ConfigQuery,
  describeConfigs,
} from './configs.ts'
import { describeGroups, type GroupDescription } from './group-descriptions.ts'
import { deleteGroups, type GroupFilter, type GroupListing, listGroups } from './groups.ts'
import { groupLag, type PartitionLag } from './lag.ts'
import {
  alterReplicaLogDirs,
  describeLogDirs,
  type LogDirectory,
  type LogDirsQuery,
  type ReplicaMove,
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
import { type MovedOffset, type OffsetMove, resetGroupOffsets } from './reset-offsets.ts'
import {
  alterScramCredentials,
  describeScramCredentials,
  type ScramChange,
  type ScramCredentialInfo,
} from './scram-users.ts'
import {
  type ChangeOptions,
  type CreatedTopic,
  createPartitions,
  createTopics,
  deleteRecords,
  deleteTopics,
  type MorePartitions,
  type NewTopic,
  type RecordsToDelete,
} from './topic-changes.ts'
import { describeTopics, listTopics, type TopicDescription } from './topics.ts'
import { addRaftVoter, type NewVoter, removeRaftVoter, type VoterKey } from './voters.ts'

/**
 * Administration of a cluster. What is asked for several items has an outcome for each: one that is wrong
 * spoils no other. `allOf` and `valueOf` give values or throw.
 */
export class Admin {
  readonly #cluster: Cluster

  constructor(options: ClusterOptions) {
    this.#cluster = new Cluster({ ...options, allowsTopicCreation: false })
  }

  /** Connects to any broker. Rejects where none answers, instead of trying again as requests do. */
  async connect(): Promise<void> {
    await this.#cluster.anyBroker()
  }

  /** For a client without a login: the SASL mechanisms of a listener that insists on one, else none. */
  requiredMechanisms(): Promise<readonly string[]> {
    return requiredMechanisms(this.#cluster)
  }

  listTopics(): Promise<readonly TopicDescription[]> {
    return listTopics(this.#cluster)
  }

  describeTopics(names: readonly string[]): Promise<Outcomes<TopicDescription>> {
    return describeTopics(this.#cluster, names)
  }

  /** Fresh from a broker; waits while the topic is not there, or a partition has no leader. */
  async describeTopic(name: string): Promise<KnownTopic> {
    await this.#cluster.topic(name)
    return withRetries(`metadata of ${name}`, this.#cluster.settings, async () => {
      await this.#cluster.refresh()
      const topic = await this.#cluster.topic(name)
      if (topic.partitions.every(({ leaderId }) => leaderId >= 0)) return topic
      throw new ClientError('CLIENT_TIMED_OUT', `${name} has a partition without a leader.`)
    })
  }

  /** Resolves when every partition has a leader. Rejects with CLIENT_REFUSED (TOPIC_ALREADY_EXISTS, …). */
  async createTopic(topic: NewTopic): Promise<KnownTopic> {
    const created = await this.createTopics([topic])
    valueOf(created.get(topic.name)!)
    return this.describeTopic(topic.name)
  }

  /** Does not wait for leaders. */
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

  /** Rejects with CLIENT_REFUSED (UNKNOWN_TOPIC_OR_PARTITION, …). */
  async deleteTopic(name: string): Promise<void> {
    valueOf((await this.deleteTopics([name])).get(name)!)
  }

  deleteTopics(names: readonly string[]): Promise<Outcomes<void>> {
    return deleteTopics(this.#cluster, names)
  }

  /** The offsets at which the partitions begin from now on, in the order asked for. */
  deleteRecords(partitions: readonly RecordsToDelete[]): Promise<readonly Outcome<number>[]> {
    return deleteRecords(this.#cluster, partitions)
  }

  /** In the order asked for; one request for each leader. */
  listOffsets(
    queries: readonly OffsetQuery[],
    isolationLevel?: IsolationLevel,
  ): Promise<readonly Outcome<FoundOffset>[]> {
    return listOffsets(this.#cluster, queries, isolationLevel)
  }

  /** Offset after the last record that is committed. */
  endOffset(partition: TopicPartition): Promise<number> {
    return offsetFor(this.#cluster, partition, LATEST)
  }

  /** In the order asked for. */
  describeConfigs(
    queries: readonly ConfigQuery[],
  ): Promise<readonly Outcome<readonly ConfigEntry[]>[]> {
    return describeConfigs(this.#cluster, queries)
  }

  /** In the order given. What is not named stays as it is. */
  alterConfigs(
    changes: readonly ConfigChange[],
    options?: ChangeOptions,
  ): Promise<readonly Outcome<void>[]> {
    return alterConfigs(this.#cluster, changes, options)
  }

  describeClientQuotas(filter?: QuotaFilter): Promise<readonly EntityQuotas[]> {
    return describeClientQuotas(this.#cluster, filter)
  }

  /** In the order given. Quotas that are not named stay as they are. */
  alterClientQuotas(
    changes: readonly QuotaChange[],
    options?: ChangeOptions,
  ): Promise<readonly Outcome<void>[]> {
    return alterClientQuotas(this.#cluster, changes, options)
  }

  /** As one broker has them; a change reaches all brokers a moment after it was made. */
  describeAcls(filter: AclFilter = {}): Promise<readonly Acl[]> {
    return describeAcls(this.#cluster, filter)
  }

  /** In the order given. An ACL that exists already is a success. */
  createAcls(acls: readonly Acl[]): Promise<readonly Outcome<void>[]> {
    return createAcls(this.#cluster, acls)
  }

  /** For each filter the ACLs that it deleted. The empty filter deletes all. */
  deleteAcls(filters: readonly AclFilter[]): Promise<readonly Outcome<readonly Acl[]>[]> {
    return deleteAcls(this.#cluster, filters)
  }

  listGroups(filter?: GroupFilter): Promise<readonly GroupListing[]> {
    return listGroups(this.#cluster, filter)
  }

  describeGroups(groupIds: readonly string[]): Promise<Outcomes<GroupDescription>> {
    return describeGroups(this.#cluster, groupIds)
  }

  /** With their offsets; only groups without members. */
  deleteGroups(groupIds: readonly string[]): Promise<Outcomes<void>> {
    return deleteGroups(this.#cluster, groupIds)
  }

  listGroupOffsets(groupIds: readonly string[]): Promise<Outcomes<readonly CommittedOffset[]>> {
    return listGroupOffsets(this.#cluster, groupIds)
  }

  /** Committed offsets beside the ends of their partitions. */
  groupLag(groupIds: readonly string[]): Promise<Outcomes<readonly PartitionLag[]>> {
    return groupLag(this.#cluster, groupIds)
  }

  /** Commits in the place of a group's members, of which there must be none. */
  alterGroupOffsets(
    groupId: string,
    offsets: readonly OffsetToCommit[],
  ): Promise<readonly Outcome<void>[]> {
    return alterGroupOffsets(this.#cluster, groupId, offsets)
  }

  /** Rejects with NON_EMPTY_GROUP while the group has members. */
  resetGroupOffsets(
    groupId: string,
    resets: readonly OffsetMove[],
    options?: ChangeOptions,
  ): Promise<readonly Outcome<MovedOffset>[]> {
    return resetGroupOffsets(this.#cluster, groupId, resets, options)
  }

  deleteGroupOffsets(
    groupId: string,
    partitions: readonly TopicPartition[],
  ): Promise<readonly Outcome<void>[]> {
    return deleteGroupOffsets(this.#cluster, groupId, partitions)
  }

  /** Of all users. */
  describeScramCredentials(): Promise<readonly ScramCredentialInfo[]> {
    return describeScramCredentials(this.#cluster)
  }

  /** By user; Kafka takes one change for each. */
  alterScramCredentials(changes: readonly ScramChange[]): Promise<Outcomes<void>> {
    return alterScramCredentials(this.#cluster, changes)
  }

  describeCluster(query?: ClusterQuery): Promise<ClusterDescription> {
    return describeCluster(this.#cluster, query)
  }

  /** For a broker that is gone for good. One that is not registered is a success. */
  unregisterBroker(brokerId: number): Promise<void> {
    return unregisterBroker(this.#cluster, brokerId)
  }

  /** In the order given. A partition that its first replica leads already is a success. */
  electPreferredLeaders(partitions: readonly TopicPartition[]): Promise<readonly Outcome<void>[]> {
    return electLeaders(this.#cluster, 'preferred', partitions)
  }

  /** In the order given. Can lose records. A partition that has a leader already is a success. */
  electUncleanLeaders(partitions: readonly TopicPartition[]): Promise<readonly Outcome<void>[]> {
    return electLeaders(this.#cluster, 'unclean', partitions)
  }

  /** In the order given, from followers too. */
  describeReplicaLogs(replicas: readonly Replica[]): Promise<readonly Outcome<ReplicaLogEnd>[]> {
    return describeReplicaLogs(this.#cluster, replicas)
  }

  /** Begins or cancels moves, and does not wait for their end. In the order given. */
  alterPartitionReassignments(
    moves: readonly NewReassignment[],
    options?: ReassignmentOptions,
  ): Promise<readonly Outcome<void>[]> {
    return alterPartitionReassignments(this.#cluster, moves, options)
  }

  /** The moves under way, of all partitions or of these; by topic and partition. */
  listPartitionReassignments(
    partitions?: readonly TopicPartition[],
  ): Promise<readonly Reassignment[]> {
    return listPartitionReassignments(this.#cluster, partitions)
  }

  /** All change, or none. Rejects with `RefusedError`, which has the controller's reason. */
  updateFeatures(updates: readonly FeatureUpdate[], options?: ChangeOptions): Promise<void> {
    return updateFeatures(this.#cluster, updates, options)
  }

  describeQuorum(): Promise<QuorumDescription> {
    return describeQuorum(this.#cluster)
  }

  /** Gives a vote to a controller that has caught up. Resolves once that is committed. */
  addRaftVoter(voter: NewVoter): Promise<void> {
    return addRaftVoter(this.#cluster, voter)
  }

  /** Resolves once that is committed. */
  removeRaftVoter(voter: VoterKey): Promise<void> {
    return removeRaftVoter(this.#cluster, voter)
  }

  describeFeatures(): Promise<readonly FeatureDescription[]> {
    return describeFeatures(this.#cluster)
  }

  /** By the brokers' ids. */
  describeLogDirs(
    query?: LogDirsQuery,
  ): Promise<ReadonlyMap<number, Outcome<readonly LogDirectory[]>>> {
    return describeLogDirs(this.#cluster, query)
  }

  /** Begins copies between the log directories of brokers, and does not wait for their end. In the order given. */
  alterReplicaLogDirs(moves: readonly ReplicaMove[]): Promise<readonly Outcome<void>[]> {
    return alterReplicaLogDirs(this.#cluster, moves)
  }

  close(): void {
    this.#cluster.close()
  }
}
