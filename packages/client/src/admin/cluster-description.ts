import { type Address, SAMSA_VERSION, type Uuid } from '@samsa/base'
import {
  apiVersionsApi,
  apiVersionsRequest,
  CLUSTER_METADATA,
  describeClusterApi,
  describeClusterRequest,
  describeQuorumApi,
  describeQuorumRequest,
  describeQuorumRequestTopic,
  describeQuorumRequestTopicPartition,
  type DescribeQuorumResponseTopicPartition,
  detailsRequestTag,
  type DegradedBroker,
  degradedBrokersTag,
  metadataLossTag,
  type MetadataResponseBroker,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { ensureNoError, withRetries } from '../cluster/retry.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import { fetchMetadata } from './metadata.ts'

export interface ClusterDescription {
  readonly clusterId: string
  readonly controllerId: number
  readonly brokers: readonly BrokerDescription[]
}

export interface BrokerDescription {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  /** The broker's rack; absent if it has none. */
  readonly rack?: string
  /** Set if the broker is registered but fenced; otherwise absent. */
  readonly isFenced?: true
}

export interface ClusterQuery {
  /** Also list fenced brokers. Requires Kafka 4.0 or later (KIP-1073); older brokers omit them. */
  readonly includesFenced?: boolean
  /** List the controllers instead of the brokers. The client must be connected to a controller listener (KIP-919). */
  readonly listsControllers?: boolean
}

const endpointTypes = { broker: 1, controller: 2 } as const

export function describeCluster(
  cluster: Cluster,
  { includesFenced = false, listsControllers = false }: ClusterQuery = {},
): Promise<ClusterDescription> {
  return withRetries('DescribeCluster', cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    if (!listsControllers && !connection.serves(describeClusterApi)) {
      // Before Kafka 2.8, Metadata has the same facts (KIP-700).
      const { clusterId, controllerId, brokers } = await fetchMetadata(cluster, [])
      return { clusterId: clusterId ?? '', controllerId, brokers: toBrokerDescriptions(brokers) }
    }
    const version = connection.versionOf(describeClusterApi, includesFenced ? 2 : 1)
    const request = describeClusterRequest({
      includeFencedBrokers: version >= 2,
      endpointType: listsControllers ? endpointTypes.controller : endpointTypes.broker,
    })
    const response = await connection.send(describeClusterApi, version, request)
    ensureNoError('DescribeCluster', response.errorCode)
    const { clusterId, controllerId } = response
    const brokers = response.brokers.map((broker) => ({ ...broker, nodeId: broker.brokerId }))
    return { clusterId, controllerId, brokers: toBrokerDescriptions(brokers) }
  })
}

function toBrokerDescriptions(
  brokers: readonly (MetadataResponseBroker & { readonly isFenced?: boolean })[],
): BrokerDescription[] {
  return brokers
    .map(({ nodeId, host, port, rack, isFenced }) => ({
      nodeId,
      host,
      port,
      ...(rack === null ? {} : { rack }),
      ...(isFenced === true && { isFenced }),
    }))
    .sort((one, other) => one.nodeId - other.nodeId)
}

/** A voter or observer of the KRaft quorum, with its replication progress. */
export interface QuorumReplica {
  readonly replicaId: number
  /** ID of the directory that holds the replica's metadata log; the zero UUID for a static voter. */
  readonly directoryId: Uuid
  readonly logEndOffset: number
  /** Times of the last fetch and of the last fetch that was caught up, in ms since 1970; -1 if unknown. */
  readonly lastFetchTimestamp: number
  readonly lastCaughtUpTimestamp: number
}

export interface QuorumDescription {
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly highWatermark: number
  readonly voters: readonly QuorumReplica[]
  readonly observers: readonly QuorumReplica[]
  /** Describes committed metadata that the quorum has lost. Only Samsa reports it, and only on request. */
  readonly metadataLoss?: string
  /** The brokers that hang or whose disk does. Only Samsa reports them, and only on request. */
  readonly degradedBrokers?: readonly DegradedBroker[]
  /** The voters' controller listeners, by node ID. Kafka reports them from 3.9. */
  readonly listeners?: ReadonlyMap<number, readonly (Address & { readonly name: string })[]>
}

export function describeQuorum(cluster: Cluster, includesLoss = false): Promise<QuorumDescription> {
  return withRetries('DescribeQuorum', cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const partitions = [describeQuorumRequestTopicPartition({ partitionIndex: 0 })]
    const topics = [describeQuorumRequestTopic({ topicName: CLUSTER_METADATA, partitions })]
    const unknownTaggedFields = includesLoss ? detailsRequestTag.encode(true) : null
    const request = describeQuorumRequest({ topics, unknownTaggedFields })
    const response = await connection.call(describeQuorumApi, request)
    const state = response.topics[0]?.partitions[0]
    ensureNoError('DescribeQuorum', response.errorCode || (state?.errorCode ?? -1))
    const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = state!
    const degradedBrokers = degradedBrokersTag.decode(response.unknownTaggedFields)
    const metadataLoss = metadataLossTag.decode(response.unknownTaggedFields)
    return {
      leaderId,
      leaderEpoch,
      highWatermark,
      voters: currentVoters.map(replicaOf),
      observers: observers.map(replicaOf),
      listeners: new Map(response.nodes.map(({ nodeId, listeners }) => [nodeId, listeners])),
      ...(metadataLoss !== undefined && { metadataLoss }),
      ...(degradedBrokers !== undefined && { degradedBrokers }),
    }
  })
}

function replicaOf(
  state: DescribeQuorumResponseTopicPartition['currentVoters'][number],
): QuorumReplica {
  const { replicaId, logEndOffset, lastFetchTimestamp, lastCaughtUpTimestamp } = state
  const directoryId = state.replicaDirectoryId
  return { replicaId, directoryId, logEndOffset, lastFetchTimestamp, lastCaughtUpTimestamp }
}

export interface FeatureDescription {
  readonly name: string
  /** The finalized level in the cluster; 0 means disabled. */
  readonly level: number
  /** The range of levels that the responding broker supports. */
  readonly levelMin: number
  readonly levelMax: number
}

/** A node's ApiVersions response. */
export interface NodeVersions {
  readonly apis: readonly { apiKey: number; minVersion: number; maxVersion: number }[]
  /** Sorted by name. */
  readonly features: readonly FeatureDescription[]
  /** The epoch of the finalized feature levels; -1 if the node does not know them yet. */
  readonly featuresEpoch: number
}

export async function describeVersions(cluster: Cluster, node?: Address): Promise<NodeVersions> {
  if (node !== undefined) return describeVersionsAt(await cluster.brokerAt(node, 'requests'))
  return withRetries('ApiVersions', cluster.settings, async () =>
    describeVersionsAt(await cluster.anyBroker()),
  )
}

async function describeVersionsAt(connection: ClientConnection): Promise<NodeVersions> {
  const software = { clientSoftwareName: 'samsa-client', clientSoftwareVersion: SAMSA_VERSION }
  const response = await connection.call(apiVersionsApi, apiVersionsRequest(software))
  ensureNoError('ApiVersions', response.errorCode)
  const levels = new Map(response.finalizedFeatures.map((it) => [it.name, it.maxVersionLevel]))
  const features = response.supportedFeatures
    .map(({ name, minVersion, maxVersion }) => ({
      name,
      level: levels.get(name) ?? 0,
      levelMin: minVersion,
      levelMax: maxVersion,
    }))
    .sort((one, other) => (one.name < other.name ? -1 : 1))
  return { apis: response.apiKeys, features, featuresEpoch: response.finalizedFeaturesEpoch }
}

export async function describeFeatures(cluster: Cluster): Promise<readonly FeatureDescription[]> {
  return (await describeVersions(cluster)).features
}

/** Returns the level of `metadata.version`, or 0 for a cluster without one, such as one that uses ZooKeeper. */
export function metadataVersionOf(features: readonly FeatureDescription[]): number {
  return features.find(({ name }) => name === 'metadata.version')?.level ?? 0
}
