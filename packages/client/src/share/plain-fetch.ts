import {
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
  type FetchResponseTopicPartition,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { ensureNoError } from '../cluster/retry.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import type { SharePartitionId } from './acquired-records.ts'
import { groupByTopic } from './group-by-topic.ts'

/** The first version of Fetch that names topics by ID. Every broker with share groups has it. */
const VERSION = 13

/** Reads the logs of partitions at their leader with a Fetch, which acquires nothing. Rejects with `ClientError`. */
export async function plainFetch(
  { metadata }: Cluster,
  connection: ClientConnection,
  positions: readonly (readonly [offset: number, id: SharePartitionId])[],
  { maxWaitMs, maxBytes }: { readonly maxWaitMs: number; readonly maxBytes: number },
): Promise<readonly FetchResponseTopicPartition[]> {
  const items = positions.map(([fetchOffset, id]) => {
    const item = fetchRequestTopicPartition({
      partition: id.partition,
      currentLeaderEpoch: metadata.leaderEpochOf(id.topic, id.partition),
      fetchOffset,
      partitionMaxBytes: maxBytes,
    })
    return [item, id] as const
  })
  const topics = groupByTopic(items, (item) => item).map((topic) => fetchRequestTopic(topic))
  const request = fetchRequest({ maxWaitMs, minBytes: 1, maxBytes, topics })
  const response = await connection.send(fetchApi, VERSION, request)
  ensureNoError('Fetch', response.errorCode)
  return response.responses.flatMap(({ partitions }) => partitions)
}
