import { createNodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/server'
import { ClientConnection } from '@samsa/client'
import {
  buildBatch,
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
  ErrorCode,
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestTopic,
  listOffsetsRequestTopicPartition,
  produceApi,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
  recordsOf,
} from '@samsa/protocol'
import type { ClientSecurity } from '@samsa/security'

const POLL_MS = 10
const SERVING_MS_MAX = 600_000
/** API versions that both brokers support and that identify topics by name. */
const LIST_OFFSETS_VERSION = 7
const PRODUCE_VERSION = 9
const REQUESTS_IN_FLIGHT = 4

export function connectTo(
  port: number,
  host = '127.0.0.1',
  security?: ClientSecurity,
): Promise<ClientConnection> {
  const { net, clock } = createNodeDoors()
  return ClientConnection.open(
    { host, port },
    {
      net,
      clock,
      security,
      clientId: 'bench',
      requestMsMax: 60_000,
      responseBytesMax: 64 * 1024 * 1024,
    },
  )
}

/** Resolves once every partition responds to ListOffsets. Rejects if `isAlive` returns false first. */
export async function waitUntilServing(
  port: number,
  topic: string,
  partitions: number,
  isAlive: () => boolean,
): Promise<void> {
  const deadline = performance.now() + SERVING_MS_MAX
  while (!(await isServing(port, topic, partitions))) {
    if (!isAlive()) throw new Error('the broker exited before its partitions were online')
    if (performance.now() > deadline)
      throw new Error("timed out waiting for the broker's partitions to come online")
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
}

async function isServing(port: number, name: string, count: number): Promise<boolean> {
  let connection: ClientConnection | undefined
  const areOnline = async (first: number): Promise<boolean> => {
    const partitions = Array.from({ length: count - first }, (_, at) =>
      listOffsetsRequestTopicPartition({ partitionIndex: first + at, timestamp: -1n }),
    )
    const topics = [listOffsetsRequestTopic({ name, partitions })]
    const request = listOffsetsRequest({ replicaId: -1, topics })
    const response = await connection!.send(listOffsetsApi, LIST_OFFSETS_VERSION, request)
    const results = response.topics[0]?.partitions ?? []
    return results.filter(({ errorCode }) => errorCode === 0).length === partitions.length
  }
  try {
    connection = await connectTo(port)
    // Polling thousands of partitions would slow the broker down, so the last one must be online first.
    return (await areOnline(Math.max(0, count - 1))) && (await areOnline(0))
  } catch {
    return false
  } finally {
    connection?.close()
  }
}

export async function createTopic(port: number, name: string, partitions: number): Promise<void> {
  const connection = await connectTo(port)
  const topic = createTopicsRequestTopic({ name, numPartitions: partitions, replicationFactor: 1 })
  const request = createTopicsRequest({ topics: [topic], timeoutMs: 60_000 })
  const create = async (): Promise<number | undefined> =>
    (await connection.send(createTopicsApi, 7, request)).topics[0]?.errorCode
  // Retry, because a new broker accepts requests slightly earlier than partitions can be assigned to it.
  while ((await create()) === ErrorCode.INVALID_REPLICATION_FACTOR) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
  connection.close()
  await waitUntilServing(port, name, partitions, () => true)
}

/** Writes `batchesEach` batches to every partition. */
export async function fill(
  port: number,
  topic: string,
  partitions: number,
  batchesEach: number,
  recordBytes: number,
  batchRecords = 16,
): Promise<void> {
  const tools = createBatchTools(loadNodeAccelerators())
  const value = Buffer.alloc(recordBytes, 'x')
  const timestamp = Date.now()
  const records = Array.from({ length: batchRecords }, () => ({ key: null, value, timestamp }))
  const batch = recordsOf(buildBatch(tools, {}, records))
  const partitionData = Array.from({ length: partitions }, (_, index) =>
    produceRequestTopicPartition({ index, records: batch }),
  )
  const topicData = [produceRequestTopic({ name: topic, partitionData })]
  const request = produceRequest({ acks: -1, timeoutMs: 60_000, topicData })
  const connection = await connectTo(port)
  let left = batchesEach
  const write = async (): Promise<void> => {
    while (left > 0) {
      left -= 1
      const { responses } = await connection.send(produceApi, PRODUCE_VERSION, request)
      const failed = responses[0]!.partitionResponses.find(({ errorCode }) => errorCode !== 0)
      if (failed !== undefined)
        throw new Error(`Produce failed with error code ${failed.errorCode}`)
    }
  }
  await Promise.all(Array.from({ length: REQUESTS_IN_FLIGHT }, write))
  connection.close()
}
