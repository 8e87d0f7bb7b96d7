import {
  aclOperations,
  describeClusterApi,
  describeClusterRequest,
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { ensureNoError, withRetries } from '../cluster/retry.ts'

export type AclOperation = keyof typeof aclOperations

/**
 * Returns the operations that this client may perform on each topic, which need not exist. The set is empty for a
 * topic that it may not describe, and if the broker is older than Kafka 2.3.
 */
export function describeTopicOperations(
  cluster: Cluster,
  names: readonly string[],
): Promise<ReadonlyMap<string, ReadonlySet<AclOperation>>> {
  return withRetries('Metadata', cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const version = connection.versionOf(metadataApi, 12)
    const request = metadataRequest({
      topics: names.map((name) => metadataRequestTopic({ name })),
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: version >= 8,
    })
    const { topics } = await connection.send(metadataApi, version, request)
    const bits = new Map(topics.map((topic) => [topic.name, topic.topicAuthorizedOperations]))
    return new Map(names.map((name) => [name, readOperations(bits.get(name) ?? 0)]))
  })
}

/**
 * Returns the operations that this client may perform on the cluster. The set is empty without Describe on it, and if
 * the broker is older than Kafka 2.3.
 */
export function describeClusterOperations(cluster: Cluster): Promise<ReadonlySet<AclOperation>> {
  return withRetries('DescribeCluster', cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    if (!connection.serves(describeClusterApi)) {
      // Before Kafka 2.8, Metadata has the operations (KIP-700).
      const version = connection.versionOf(metadataApi, 10)
      const request = metadataRequest({
        topics: [],
        includeClusterAuthorizedOperations: version >= 8,
      })
      const response = await connection.send(metadataApi, version, request)
      return readOperations(response.clusterAuthorizedOperations)
    }
    const version = connection.versionOf(describeClusterApi, 1)
    const request = describeClusterRequest({ includeClusterAuthorizedOperations: true })
    const response = await connection.send(describeClusterApi, version, request)
    ensureNoError('DescribeCluster', response.errorCode)
    return readOperations(response.clusterAuthorizedOperations)
  })
}

function readOperations(bits: number): ReadonlySet<AclOperation> {
  const all = Object.keys(aclOperations) as AclOperation[]
  return new Set(all.filter((operation) => (bits & (1 << aclOperations[operation])) !== 0))
}
