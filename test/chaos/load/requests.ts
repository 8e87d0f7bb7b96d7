import { ZERO_UUID } from '@samsa/base'
import {
  type Api,
  apiVersionsApi,
  apiVersionsRequest,
  buildBatch,
  createChecksum,
  createCompression,
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
  metadataApi,
  metadataRequest,
  metadataRequestTopic,
  produceApi,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
  recordsOf,
  Writer,
} from '@samsa/protocol'
import type { TopicName } from '../../support/plain-client.ts'

/** These Fetch and Produce versions identify topics by name, not by ID. */
const FETCH_VERSION = 12
const PRODUCE_VERSION = 9
const INT32_MAX = 2_147_483_647
/** A producer ID far above those that the broker assigns. */
const PRODUCER_ID = 1_000_000_000n

/** Encodes a request for the wire, including size prefix and header. */
function encodeFrame<Request>(
  api: Api<Request, unknown>,
  version: number,
  request: Request,
): Buffer {
  const writer = new Writer()
  writer.beginFrame()
  writer.int16(api.key)
  writer.int16(version)
  writer.int32(1)
  writer.nullableString('misbehaving')
  if (api.requestHeaderVersion(version) === 2) writer.onlyUnknownTags(null)
  api.request.encode(writer, request, version)
  return Buffer.from(writer.finishBytes())
}

export const apiVersionsFrame = (): Buffer =>
  encodeFrame(
    apiVersionsApi,
    3,
    apiVersionsRequest({ clientSoftwareName: 'misbehaving', clientSoftwareVersion: '1' }),
  )

export const metadataFrame = ({ name }: TopicName): Buffer =>
  encodeFrame(metadataApi, 9, metadataRequest({ topics: [metadataRequestTopic({ name })] }))

export interface FetchParams {
  readonly waitMs: number
  readonly minBytes: number
  /** Size limit for both the whole Fetch response and its only partition. */
  readonly bytesMax: number
  readonly sessionId: number
  /**
   * The fetch session epoch: 0 requests a new session, −1 means no session, and a higher value makes an incremental
   * fetch with no changed partitions.
   */
  readonly sessionEpoch: number
  readonly offset: number
}

export const defaultFetchParams: FetchParams = {
  waitMs: 0,
  minBytes: 0,
  bytesMax: INT32_MAX,
  sessionId: 0,
  sessionEpoch: -1,
  offset: 0,
}

/** Encodes a fetch of partition 0. An incremental fetch (`sessionEpoch` above 0) lists no partitions. */
export function fetchFrame({ name: topic }: TopicName, params: Partial<FetchParams>): Buffer {
  const { waitMs, minBytes, bytesMax, sessionId, sessionEpoch, offset } = {
    ...defaultFetchParams,
    ...params,
  }
  const partition = fetchRequestTopicPartition({
    partition: 0,
    fetchOffset: offset,
    partitionMaxBytes: bytesMax,
    replicaDirectoryId: ZERO_UUID,
  })
  const request = fetchRequest({
    maxWaitMs: waitMs,
    minBytes,
    maxBytes: bytesMax,
    sessionId,
    sessionEpoch,
    topics: sessionEpoch > 0 ? [] : [fetchRequestTopic({ topic, partitions: [partition] })],
  })
  return encodeFrame(fetchApi, FETCH_VERSION, request)
}

/** Encodes a Produce request with one batch per partition, starting at partition `first`. */
export function produceFrame(
  { name }: TopicName,
  batches: readonly Uint8Array[],
  first: number = 0,
): Buffer {
  const partitionData = batches.map((records, index) =>
    produceRequestTopicPartition({ index: first + index, records: recordsOf(records) }),
  )
  const topic = produceRequestTopic({ name, partitionData })
  return encodeFrame(
    produceApi,
    PRODUCE_VERSION,
    produceRequest({ acks: 1, timeoutMs: 10_000, topicData: [topic] }),
  )
}

/** Builds an idempotent batch of 1 kB records, which the log appends once and then treats as a duplicate. */
export function repeatableBatch(recordsCount: number): Uint8Array {
  const tools = { checksum: createChecksum(), compression: createCompression() }
  const record = { key: null, value: Buffer.alloc(1_000, 1), timestamp: Date.now() }
  const producer = { producerId: PRODUCER_ID, producerEpoch: 0, baseSequence: 0 }
  return buildBatch(tools, producer, Array<typeof record>(recordsCount).fill(record))
}
