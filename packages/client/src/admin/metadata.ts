import { metadataRequest, metadataRequestTopic, type MetadataResponse } from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { requestMetadata } from '../cluster/request-metadata.ts'

/** Fetches metadata for the brokers and the named topics (or all topics), and updates the cached metadata. */
export async function fetchMetadata(
  cluster: Cluster,
  names: readonly string[] | 'all',
): Promise<MetadataResponse> {
  const connection = await cluster.anyBroker()
  const topics = names === 'all' ? null : names.map((name) => metadataRequestTopic({ name }))
  const request = metadataRequest({ topics, allowAutoTopicCreation: false })
  const response = await requestMetadata(connection, request)
  cluster.applyMetadata(response)
  return response
}
