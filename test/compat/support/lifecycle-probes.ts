import { uuid, type Uuid, ZERO_UUID } from '@samsa/base'
import {
  allocateProducerIdsApi,
  allocateProducerIdsRequest,
  assignReplicasToDirsApi,
  assignReplicasToDirsRequest,
  assignReplicasToDirsRequestDirectory,
  assignReplicasToDirsRequestDirectoryTopic,
  assignReplicasToDirsRequestDirectoryTopicPartition,
  brokerHeartbeatApi,
  type BrokerHeartbeatRequest,
  brokerHeartbeatRequest,
  brokerRegistrationApi,
  type BrokerRegistrationRequest,
  brokerRegistrationRequest,
  brokerRegistrationRequestFeature,
  brokerRegistrationRequestListener,
  controllerRegistrationApi,
  controllerRegistrationRequest,
  controllerRegistrationRequestListener,
  describeClusterApi,
  describeClusterRequest,
  unregisterBrokerApi,
  unregisterBrokerRequest,
} from '@samsa/protocol'
import type { PlainClient } from '../../support/plain-client.ts'
import type { Probe } from './probe.ts'

/** The ID of a broker that does not exist. */
const BROKER_ID = 70
const OTHER_CLUSTER = 'kqOKPINjT-yTfHZBQ4Vb9w'
const DIRECTORY = uuid('LXhJPt2FVoAU9poXTy9PZw')
const FIRST_INCARNATION = uuid('Rg8sBR3YQbyVEHcg1o3s7Q')
const SECOND_INCARNATION = uuid('W1q8-9TZQXKwyqCVbQeHtA')

const feature = (name: string, minSupportedVersion: number, maxSupportedVersion: number) =>
  brokerRegistrationRequestFeature({ name, minSupportedVersion, maxSupportedVersion })

/**
 * The features that the test's fake broker claims to support. They cover all that Apache Kafka finalizes by
 * default.
 */
const features = [
  feature('metadata.version', 7, 33),
  ...['group', 'transaction', 'share', 'streams', 'eligible.leader.replicas', 'kraft'].map((name) =>
    feature(`${name}.version`, 0, 2),
  ),
]

const listener = brokerRegistrationRequestListener({ name: 'PLAINTEXT', host: 'h', port: 9092 })

/** Acts as broker 70: registers, sends heartbeats and unregisters. */
class FakeBroker {
  readonly #client: PlainClient
  readonly #clusterId: string
  /** The broker epochs that the controller has assigned, in order. */
  readonly #epochs: number[]

  private constructor(client: PlainClient, clusterId: string) {
    this.#client = client
    this.#clusterId = clusterId
    this.#epochs = []
  }

  static async of(client: PlainClient): Promise<FakeBroker> {
    const request = describeClusterRequest({ endpointType: 2 })
    const { clusterId } = await client.connection.send(describeClusterApi, 1, request)
    return new FakeBroker(client, clusterId)
  }

  get epoch(): number {
    return this.#epochs.at(-1) ?? -1
  }

  /**
   * Registers the fake broker. Returns the error code and, in place of the broker epoch, its index among the epochs
   * received so far.
   */
  async register(
    fields: Partial<BrokerRegistrationRequest> = {},
    version: number = 4,
  ): Promise<unknown> {
    const request = brokerRegistrationRequest({
      brokerId: BROKER_ID,
      clusterId: this.#clusterId,
      incarnationId: FIRST_INCARNATION,
      listeners: [listener],
      features,
      logDirs: [DIRECTORY],
      ...fields,
    })
    const response = await this.#client.connection.send(brokerRegistrationApi, version, request)
    const { brokerEpoch, errorCode } = response
    if (brokerEpoch >= 0 && !this.#epochs.includes(brokerEpoch)) this.#epochs.push(brokerEpoch)
    return [errorCode, this.#epochs.indexOf(brokerEpoch)]
  }

  async heartbeat(
    fields: Partial<BrokerHeartbeatRequest> = {},
    version: number = 2,
  ): Promise<unknown> {
    const request = brokerHeartbeatRequest({
      brokerId: BROKER_ID,
      brokerEpoch: this.epoch,
      currentMetadataOffset: 1_000_000,
      ...fields,
    })
    return this.#client.connection.send(brokerHeartbeatApi, version, request)
  }

  async unregister(): Promise<void> {
    const request = unregisterBrokerRequest({ brokerId: BROKER_ID })
    await this.#client.connection.send(unregisterBrokerApi, 0, request)
  }
}

const registrations: Probe = async (client) => {
  const broker = await FakeBroker.of(client)
  const variants: Partial<BrokerRegistrationRequest>[] = [
    { clusterId: OTHER_CLUSTER },
    { isMigratingZkBroker: true },
    { logDirs: [] },
    { logDirs: [ZERO_UUID] },
    { logDirs: [DIRECTORY, DIRECTORY] },
    { features: [] },
    { features: features.slice(1) },
    { features: features.toSpliced(0, 1, feature('metadata.version', 7, 29)) },
    { features: [...features, feature('other', 1, 2)] },
    { features: [...features, feature('other', 0, 2)] },
    { features: [...features, ...features] },
    { listeners: [] },
    { listeners: [listener, listener] },
    {},
    { incarnationId: SECOND_INCARNATION },
  ]
  const responses: unknown[] = []
  for (let version = 0; version <= brokerRegistrationApi.versionMaxStable; version++) {
    for (const fields of variants) {
      // Skip this case in BrokerRegistration v0, which has no field for the ZooKeeper migration flag.
      if (version === 0 && fields.isMigratingZkBroker === true) continue
      responses.push([version, variants.indexOf(fields), await broker.register(fields, version)])
    }
    await broker.unregister()
  }
  return responses
}

/** Takes a broker through the fenced, unfenced and shut down states, while a second incarnation tries to register. */
const heartbeats: Probe = async (client) => {
  const broker = await FakeBroker.of(client)
  const responses: unknown[] = [await broker.heartbeat({ brokerEpoch: 1 })]
  for (let version = 0; version <= brokerHeartbeatApi.versionMaxStable; version++) {
    responses.push(
      await broker.register(),
      await broker.heartbeat({ currentMetadataOffset: 0 }, version),
      await broker.heartbeat({ wantFence: true }, version),
      await broker.heartbeat({ brokerEpoch: broker.epoch + 1 }, version),
      await broker.heartbeat({}, version),
      await broker.heartbeat({}, version),
      await broker.register({ incarnationId: SECOND_INCARNATION }),
      await broker.register(),
      await broker.heartbeat({ wantFence: true }, version),
      await broker.heartbeat({}, version),
      await broker.heartbeat({ wantShutDown: true }, version),
      await broker.heartbeat({ wantShutDown: true }, version),
    )
    // Unregister the broker before it registers again. Otherwise the results would differ: Samsa accepts a new
    // incarnation right after a shutdown, but Apache Kafka only after the old session expires.
    await broker.unregister()
    responses.push(await broker.heartbeat({}, version))
  }
  return responses
}

const directories: Probe = async (client) => {
  const broker = await FakeBroker.of(client)
  const directory = (id: Uuid, topicId: Uuid) =>
    assignReplicasToDirsRequestDirectory({
      id,
      topics: [
        assignReplicasToDirsRequestDirectoryTopic({
          topicId,
          partitions: [assignReplicasToDirsRequestDirectoryTopicPartition({ partitionIndex: 0 })],
        }),
      ],
    })
  const responses: unknown[] = [await broker.register()]
  for (const fields of [
    { brokerEpoch: broker.epoch },
    { brokerEpoch: broker.epoch, directories: [directory(DIRECTORY, OTHER_TOPIC)] },
    { brokerEpoch: broker.epoch, directories: [directory(ZERO_UUID, ZERO_UUID)] },
    { brokerEpoch: broker.epoch + 1 },
    { brokerId: BROKER_ID + 1, brokerEpoch: broker.epoch },
  ]) {
    const request = assignReplicasToDirsRequest({ brokerId: BROKER_ID, ...fields })
    responses.push(await client.connection.send(assignReplicasToDirsApi, 0, request))
  }
  await broker.unregister()
  return responses
}

const OTHER_TOPIC = uuid('kqOKPINjT-yTfHZBQ4Vb9w')

const producerIds: Probe = async (client) => {
  const broker = await FakeBroker.of(client)
  const responses: unknown[] = [await broker.register()]
  for (const fields of [{}, { brokerEpoch: broker.epoch + 1 }, { brokerId: BROKER_ID + 1 }]) {
    const request = allocateProducerIdsRequest({
      brokerId: BROKER_ID,
      brokerEpoch: broker.epoch,
      ...fields,
    })
    const response = await client.connection.send(allocateProducerIdsApi, 0, request)
    // Producer ID blocks start at different multiples of 1000 in each cluster, so compare only the remainder.
    responses.push({ ...response, producerIdStart: response.producerIdStart % 1000 })
  }
  await broker.unregister()
  return responses
}

/**
 * Uses the ID of the existing controller, 1. Registering a new ID would permanently add a controller to the
 * cluster.
 */
const controllers: Probe = async ({ connection }) => {
  const request = controllerRegistrationRequest({
    controllerId: 1,
    incarnationId: FIRST_INCARNATION,
    listeners: [
      controllerRegistrationRequestListener({ name: 'CONTROLLER', host: 'localhost', port: 9093 }),
    ],
  })
  return [await connection.send(controllerRegistrationApi, 0, request)]
}

/**
 * Request sequences that compare how Samsa's and Apache Kafka's controllers respond to other nodes' requests, such
 * as registrations and heartbeats.
 */
export const lifecycleProbes: readonly (readonly [what: string, question: Probe])[] = [
  ['broker registrations', registrations],
  ['broker heartbeats', heartbeats],
  ['replica directory assignments', directories],
  ['producer ID blocks', producerIds],
  ['controller registrations', controllers],
]
