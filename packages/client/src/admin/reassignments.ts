import { comparePartitions, type TopicPartition } from '@samsa/base'
import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
  listPartitionReassignmentsApi,
  listPartitionReassignmentsRequest,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { withRetries } from '../cluster/retry.ts'
import { toOutcome, matchByPartition, byTopic } from './response-parts.ts'
import { type Outcome, valueOf } from './outcome.ts'
import { connectForController } from './routing.ts'

export interface PartitionAssignment extends TopicPartition {
  /** Broker IDs, with the preferred leader first. */
  readonly replicas: readonly number[]
}

/** A partition's target replicas (KIP-455). */
export interface NewReassignment extends TopicPartition {
  /** Broker IDs, with the preferred leader first. Null cancels the reassignment in progress. */
  readonly replicas: readonly number[] | null
}

export interface ReassignmentOptions {
  /**
   * If false, a reassignment that changes the replication factor is rejected (KIP-860, Kafka 4.1 or later).
   * Defaults to true.
   */
  readonly allowsReplicationFactorChange?: boolean
}

/** A reassignment in progress. */
export interface Reassignment extends TopicPartition {
  /** All current replicas, including those being added and removed. */
  readonly replicas: readonly number[]
  readonly addingReplicas: readonly number[]
  readonly removingReplicas: readonly number[]
}

export function alterPartitionReassignments(
  cluster: Cluster,
  moves: readonly NewReassignment[],
  { allowsReplicationFactorChange = true }: ReassignmentOptions = {},
): Promise<readonly Outcome<void>[]> {
  const what = 'AlterPartitionReassignments'
  const request = alterPartitionReassignmentsRequest({
    allowReplicationFactorChange: allowsReplicationFactorChange,
    topics: byTopic(moves, (name, ofTopic) => ({
      name,
      partitions: ofTopic.map(({ partition, replicas }) => ({
        partitionIndex: partition,
        replicas: replicas && [...replicas],
        unknownTaggedFields: null,
      })),
      unknownTaggedFields: null,
    })),
  })
  return withRetries(what, cluster.settings, async () => {
    const connection = await connectForController(cluster)
    const versionMin = allowsReplicationFactorChange ? 0 : 1
    const version = connection.versionOf({ ...alterPartitionReassignmentsApi, versionMin })
    const response = await connection.send(alterPartitionReassignmentsApi, version, request)
    return valueOf(
      toOutcome(what, response, () =>
        matchByPartition(what, moves, response.responses, () => undefined),
      ),
    )
  })
}

export function listPartitionReassignments(
  cluster: Cluster,
  partitions?: readonly TopicPartition[],
): Promise<readonly Reassignment[]> {
  const what = 'ListPartitionReassignments'
  const topics =
    partitions &&
    byTopic(partitions, (name, ofTopic) => ({
      name,
      partitionIndexes: ofTopic.map(({ partition }) => partition),
      unknownTaggedFields: null,
    }))
  const request = listPartitionReassignmentsRequest({ topics: topics ?? null })
  return withRetries(what, cluster.settings, async () => {
    const connection = await connectForController(cluster)
    const response = await connection.call(listPartitionReassignmentsApi, request)
    return valueOf(toOutcome(what, response, () => response.topics))
      .flatMap(({ name, partitions: moving }) =>
        moving.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
          topic: name,
          partition: partitionIndex,
          replicas,
          addingReplicas,
          removingReplicas,
        })),
      )
      .sort(comparePartitions)
  })
}
