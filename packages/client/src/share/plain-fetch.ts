import {
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
  type FetchResponseTopicPartition,
} from '@samsa/protocol'
import { ensureNoError } from '../cluster/retry.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import type { SharePartitionId } from './acquired-records.ts'
import { groupByTopic } from './group-by-topic.ts'

/** The first version of Fetch that names topics by ID. Every broker with share groups has it. */
const VERSION = 13

/**
 * Reads logs with a Fetch, which acquires nothing. Rejects with `ClientError`. Like a ShareFetch, the request has no
 * leader epoch, because the consumer's metadata misses a new epoch of the same leader.
 */
export async function plainFetch(
  connection: ClientConnection,
  positions: readonly (readonly [offset: number, id: SharePartitionId])[],
  { maxWaitMs, maxBytes }: { readonly maxWaitMs: number; readonly maxBytes: number },
): Promise<readonly FetchResponseTopicPartition[]> {
  const topics = groupByTopic(positions, (fetchOffset, partition) =>
    fetchRequestTopicPartition({ partition, fetchOffset, partitionMaxBytes: maxBytes }),
  ).map((topic) => fetchRequestTopic(topic))
  const request = fetchRequest({ maxWaitMs, minBytes: 1, maxBytes, topics })
  const response = await connection.send(fetchApi, VERSION, request)
  ensureNoError('Fetch', response.errorCode)
  return response.responses.flatMap(({ partitions }) => partitions)
}
