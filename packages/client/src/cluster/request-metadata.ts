import { addressText } from '@samsa/base'
import {
  describeQuorumApi,
  ErrorCode,
  metadataApi,
  type MetadataRequest,
  type MetadataResponse,
} from '@samsa/protocol'
import type { ClientConnection } from '../connection/client-connection.ts'
import { ClientError } from '../errors.ts'

/**
 * Before Kafka 2.4, Metadata can keep an old leader epoch during a reassignment, and the leader would then reject every
 * Fetch with FENCED_LEADER_EPOCH (KAFKA-9212).
 */
const FIRST_VERSION_WITH_RELIABLE_EPOCHS = 9

/** Sends a Metadata request, and removes from the response what old brokers get wrong. Rejects with `ClientError`. */
export async function requestMetadata(
  connection: ClientConnection,
  request: MetadataRequest,
): Promise<MetadataResponse> {
  const version = connection.versionOf(metadataApi, 12)
  const response = await connection.send(metadataApi, version, request)
  // With ZooKeeper, a starting broker responds before the controller has sent it the metadata. Every topic would
  // seem to be deleted.
  if (response.brokers.length === 0 && !connection.serves(describeQuorumApi)) {
    const message = `Metadata: ${addressText(connection.address)} has not received the cluster's metadata from the controller yet.`
    throw new ClientError('CLIENT_REFUSED', message, ErrorCode.LEADER_NOT_AVAILABLE)
  }
  if (version >= FIRST_VERSION_WITH_RELIABLE_EPOCHS) return response
  const topics = response.topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => ({ ...partition, leaderEpoch: -1 })),
  }))
  return { ...response, topics }
}
