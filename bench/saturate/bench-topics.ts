import { createNodeDoors } from '@samsa/base/node'
import { ClientConnection } from '@samsa/client/connection'
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
  createTopicsRequestTopicConfig,
  deleteTopicsApi,
  deleteTopicsRequest,
  deleteTopicsRequestTopic,
  ErrorCode,
  incrementalAlterConfigsApi,
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsRequestResource,
  incrementalAlterConfigsRequestResourceConfig,
  initProducerIdApi,
  initProducerIdRequest,
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestTopic,
  listOffsetsRequestTopicPartition,
} from '@samsa/protocol'
import { eventually } from '@samsa/test/eventually'
import { securityOf, type LoadTarget } from './target.ts'

const REQUEST_MS_MAX = 30_000
const START_MS_MAX = 120_000
const LEADERS_MS_MAX = 30_000
const RESPONSE_BYTES_MAX = 16 * 1024 * 1024
const TOPIC_RESOURCE = 2
const SET = 0

/** Creates and deletes the benchmark topics on the measured broker. */
export class BenchTopics {
  readonly #connection: ClientConnection
  readonly #closeDoors: () => void

  /** Connects to the broker, retrying until it has started. */
  static async openOnceStarted(address: LoadTarget): Promise<BenchTopics> {
    const deadline = performance.now() + START_MS_MAX
    for (;;) {
      try {
        return await BenchTopics.open(address)
      } catch (error) {
        if (performance.now() > deadline) throw error
        await new Promise((resolve) => setTimeout(resolve, 50))
      }
    }
  }

  static async open(address: LoadTarget): Promise<BenchTopics> {
    const { net, clock, compute } = createNodeDoors()
    const connection = await ClientConnection.open(address, {
      net,
      clock,
      security: securityOf(address),
      clientId: 'samsa-saturate',
      requestMsMax: REQUEST_MS_MAX,
      responseBytesMax: RESPONSE_BYTES_MAX,
    })
    return new BenchTopics(connection, () => void compute.close())
  }

  private constructor(connection: ClientConnection, closeDoors: () => void) {
    this.#connection = connection
    this.#closeDoors = closeDoors
  }

  /**
   * Creates a topic and resolves when all partitions are online. The topic's files are deleted without the default
   * one-minute delay.
   */
  async create(
    name: string,
    numPartitions: number,
    own: Readonly<Record<string, string>> = {},
  ): Promise<void> {
    const all = { 'file.delete.delay.ms': '0', 'compression.type': 'producer', ...own }
    const configs = Object.entries(all).map(([config, value]) =>
      createTopicsRequestTopicConfig({ name: config, value }),
    )
    const topic = createTopicsRequestTopic({ name, numPartitions, replicationFactor: 1, configs })
    const version = this.#connection.versionOf(createTopicsApi)
    const request = createTopicsRequest({ topics: [topic], timeoutMs: REQUEST_MS_MAX })
    const create = async (): Promise<number | undefined> =>
      (await this.#connection.send(createTopicsApi, version, request)).topics[0]?.errorCode
    const deadline = performance.now() + LEADERS_MS_MAX
    let errorCode = await create()
    // A new broker accepts requests shortly before partitions can be assigned to it.
    while (errorCode === ErrorCode.INVALID_REPLICATION_FACTOR && performance.now() < deadline) {
      await new Promise((resolve) => setTimeout(resolve, 50))
      errorCode = await create()
    }
    if (errorCode !== 0) throw new Error(`failed to create topic ${name}: error code ${errorCode}`)
    while ((await this.endOffsets(name, numPartitions)) === undefined) {
      if (performance.now() > deadline)
        throw new Error(`timed out waiting for the leaders of topic ${name}`)
      await new Promise((resolve) => setTimeout(resolve, 50))
    }
  }

  async configure(topic: string, name: string, value: string): Promise<void> {
    const config = { name, configOperation: SET, value }
    const resource = incrementalAlterConfigsRequestResource({
      resourceType: TOPIC_RESOURCE,
      resourceName: topic,
      configs: [incrementalAlterConfigsRequestResourceConfig(config)],
    })
    const version = this.#connection.versionOf(incrementalAlterConfigsApi)
    const request = incrementalAlterConfigsRequest({ resources: [resource] })
    const response = await this.#connection.send(incrementalAlterConfigsApi, version, request)
    const errorCode = response.responses[0]?.errorCode
    if (errorCode !== 0)
      throw new Error(`failed to configure topic ${topic}: error code ${errorCode}`)
  }

  /** Returns the log end offset of each partition, or undefined if any partition is not online. */
  async endOffsets(name: string, partitions: number): Promise<readonly number[] | undefined> {
    const requested = Array.from({ length: partitions }, (_, partitionIndex) =>
      listOffsetsRequestTopicPartition({ partitionIndex, timestamp: -1n }),
    )
    const topics = [listOffsetsRequestTopic({ name, partitions: requested })]
    const request = listOffsetsRequest({ replicaId: -1, topics })
    const version = this.#connection.versionOf(listOffsetsApi, 7)
    const response = await this.#connection.send(listOffsetsApi, version, request)
    const results = response.topics[0]?.partitions ?? []
    if (results.length < partitions) return undefined
    if (results.some(({ errorCode }) => errorCode !== 0)) return undefined
    return results.map(({ offset }) => offset)
  }

  /** Returns a new producer ID, whose epoch is 0. Retries while the broker waits for its first block of IDs. */
  initProducerId(): Promise<number> {
    const version = this.#connection.versionOf(initProducerIdApi, 5)
    const request = initProducerIdRequest({ transactionalId: null })
    const ask = async (): Promise<number | undefined> => {
      const response = await this.#connection.send(initProducerIdApi, version, request)
      return response.errorCode === 0 ? response.producerId : undefined
    }
    return eventually('the broker assigns a producer ID', ask, REQUEST_MS_MAX)
  }

  async drop(name: string): Promise<void> {
    const version = this.#connection.versionOf(deleteTopicsApi)
    const request = deleteTopicsRequest({
      topics: version >= 6 ? [deleteTopicsRequestTopic({ name })] : [],
      topicNames: version >= 6 ? [] : [name],
      timeoutMs: REQUEST_MS_MAX,
    })
    await this.#connection.send(deleteTopicsApi, version, request)
  }

  close(): void {
    this.#connection.close()
    this.#closeDoors()
  }
}
