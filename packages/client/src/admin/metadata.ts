import {
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
  type MetadataResponse,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'

/** Fetches metadata for the brokers and the named topics (or all topics), and updates the cached metadata. */
export async function fetchMetadata(
  cluster: Cluster,
  names: readonly string[] | 'all',
): Promise<MetadataResponse> {
  const connection = await cluster.anyBroker()
  const version = connection.versionOf(metadataApi, 12)
  const topics = names === 'all' ? null : names.map((name) => metadataRequestTopic({ name }))
  const request = metadataRequest({ topics, allowAutoTopicCreation: false })
  const response = await connection.send(metadataApi, version, request)
  cluster.applyMetadata(response)
  return response
}
