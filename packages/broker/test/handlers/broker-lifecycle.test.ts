import { leaderEpoch, nodeId, uuid, ZERO_UUID } from '@samsa/base'
import {
  allocateProducerIdsApi,
  allocateProducerIdsRequest,
  type AnyApi,
  assignReplicasToDirsApi,
  assignReplicasToDirsRequest,
  assignReplicasToDirsRequestDirectory,
  assignReplicasToDirsRequestDirectoryTopic,
  assignReplicasToDirsRequestDirectoryTopicPartition,
  brokerHeartbeatApi,
  brokerHeartbeatRequest,
  brokerRegistrationApi,
  type BrokerRegistrationRequest,
  brokerRegistrationRequest,
  brokerRegistrationRequestFeature,
  brokerRegistrationRequestListener,
  controllerRegistrationApi,
  controllerRegistrationRequest,
  controllerRegistrationRequestListener,
  ErrorCode,
} from '@samsa/protocol'
import { level, topic, partition } from '@samsa/metadata/test-support'
import { testUuid } from '@samsa/testkit/by-hand'
import { describe, expect, test } from 'vitest'
import { controllerHandlers } from '../../src/handlers/table.ts'
import { AdminNode, type AdminNodeOptions, allowing } from './support/admin-node.ts'

const CLUSTER_ID = '29QOjU-O7zyIhi_lXehRmg'

const controller = (options: AdminNodeOptions = {}): AdminNode =>
  new AdminNode({ handlers: controllerHandlers, ...options })

const versions = ({ versionMin, versionMaxStable }: AnyApi): number[] =>
  Array.from({ length: versionMaxStable - versionMin + 1 }, (_, index) => versionMin + index)

const metadataVersion = (min: number, max: number) =>
  brokerRegistrationRequestFeature({
    name: 'metadata.version',
    minSupportedVersion: min,
    maxSupportedVersion: max,
  })

/** Builds a BrokerRegistration request for broker 7. */
function registration(fields: Partial<BrokerRegistrationRequest> = {}): BrokerRegistrationRequest {
  return brokerRegistrationRequest({
    brokerId: 7,
    clusterId: CLUSTER_ID,
    incarnationId: testUuid(1),
    listeners: [
      brokerRegistrationRequestListener({ name: 'PLAINTEXT', host: 'seven', port: 9092 }),
    ],
    features: [metadataVersion(7, 30)],
    rack: null,
    logDirs: [testUuid(70)],
    ...fields,
  })
}

describe('a broker', () => {
  test('is fenced after registering and unfenced on request, in every version', async () => {
    for (const version of versions(brokerRegistrationApi)) {
      using node = controller()
      // BrokerRegistration includes log directories only from v2, so older versions need an older
      // `metadata.version`.
      if (version < 2) node.bench.write([level('metadata.version', 16)])
      const registered = await node.ask(brokerRegistrationApi, version, registration())
      const { brokerEpoch, errorCode } = registered
      expect([errorCode, brokerEpoch]).toEqual([ErrorCode.NONE, node.bench.image.offset])
      const broker = () => node.bench.image.cluster.brokers.get(nodeId(7))
      expect(broker()).toMatchObject({ epoch: brokerEpoch, isFenced: true, rack: null })
      const heartbeat = { brokerId: 7, brokerEpoch, currentMetadataOffset: brokerEpoch }
      for (const heartbeatVersion of versions(brokerHeartbeatApi)) {
        const request = brokerHeartbeatRequest(heartbeat)
        const answer = await node.ask(brokerHeartbeatApi, heartbeatVersion, request)
        expect(answer).toMatchObject({ errorCode: 0, isCaughtUp: true, isFenced: false })
        expect(broker()?.isFenced).toBe(false)
      }
    }
  })

  const refusals: readonly (readonly [string, Partial<BrokerRegistrationRequest>, number])[] = [
    ['of another cluster', { clusterId: 'another' }, ErrorCode.INCONSISTENT_CLUSTER_ID],
    ['from ZooKeeper', { isMigratingZkBroker: true }, ErrorCode.BROKER_ID_NOT_REGISTERED],
    ['with a negative id', { brokerId: -1 }, ErrorCode.INVALID_REGISTRATION],
    ['without log directories', { logDirs: [] }, ErrorCode.INVALID_REGISTRATION],
    ['with a reserved directory', { logDirs: [ZERO_UUID] }, ErrorCode.INVALID_REGISTRATION],
    [
      'with a directory twice',
      { logDirs: [testUuid(70), testUuid(70)] },
      ErrorCode.INVALID_REGISTRATION,
    ],
    [
      'with the directory of another broker',
      { logDirs: [testUuid(200_001)] },
      ErrorCode.INVALID_REGISTRATION,
    ],
    ['without metadata.version', { features: [] }, ErrorCode.INVALID_REGISTRATION],
    [
      'that is older than the cluster',
      { features: [metadataVersion(7, 29)] },
      ErrorCode.UNSUPPORTED_VERSION,
    ],
    [
      'that needs a feature which is not finalized',
      {
        features: [
          metadataVersion(7, 30),
          brokerRegistrationRequestFeature({
            name: 'other',
            minSupportedVersion: 1,
            maxSupportedVersion: 2,
          }),
        ],
      },
      ErrorCode.UNSUPPORTED_VERSION,
    ],
    [
      'that nobody can dial',
      { listeners: [brokerRegistrationRequestListener({ name: 'PLAINTEXT', host: '', port: 1 })] },
      ErrorCode.INVALID_REGISTRATION,
    ],
    [
      'with a security protocol that there is not',
      {
        listeners: [
          brokerRegistrationRequestListener({
            name: 'PLAINTEXT',
            host: 'seven',
            port: 1,
            securityProtocol: 9,
          }),
        ],
      },
      ErrorCode.INVALID_REGISTRATION,
    ],
  ]
  test.each(refusals)('%s is not registered', async (_who, fields, errorCode) => {
    using node = controller()
    const before = node.bench.image
    const answer = await node.ask(brokerRegistrationApi, 4, registration(fields))
    expect(answer).toMatchObject({ errorCode, brokerEpoch: -1 })
    expect(node.bench.image).toBe(before)
  })

  test('that lacks a finalized feature registers where samsa.features.tolerate is set', async () => {
    for (const tolerates of [false, true]) {
      using node = controller({ properties: { 'samsa.features.tolerate': `${tolerates}` } })
      node.bench.write([level('group.version', 1)])
      const { errorCode } = await node.ask(brokerRegistrationApi, 4, registration())
      expect(errorCode).toBe(tolerates ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_VERSION)
    }
  })

  test('blocks other processes from using its node id while it is alive', async () => {
    using node = controller()
    const another = registration({ incarnationId: testUuid(2) })
    const first = await node.ask(brokerRegistrationApi, 4, registration())
    // The controller accepts a second registration with the same broker ID: the first process has sent no
    // heartbeat, so it may already have exited.
    const { brokerEpoch } = await node.ask(brokerRegistrationApi, 4, another)
    expect(brokerEpoch).toBeGreaterThan(first.brokerEpoch)
    const heartbeat = brokerHeartbeatRequest({ brokerId: 7, brokerEpoch, wantFence: true })
    expect(await node.ask(brokerHeartbeatApi, 2, heartbeat)).toMatchObject({ errorCode: 0 })
    expect(await node.ask(brokerRegistrationApi, 4, registration())).toMatchObject({
      errorCode: ErrorCode.DUPLICATE_BROKER_REGISTRATION,
    })
    expect(await node.ask(brokerRegistrationApi, 4, another)).toMatchObject({ brokerEpoch })
  })

  test('can be replaced immediately after a controlled shutdown', async () => {
    using node = controller()
    const { brokerEpoch } = await node.ask(brokerRegistrationApi, 4, registration())
    const heartbeat = { brokerId: 7, brokerEpoch, currentMetadataOffset: brokerEpoch }
    await node.ask(brokerHeartbeatApi, 2, brokerHeartbeatRequest(heartbeat))
    const last = brokerHeartbeatRequest({ ...heartbeat, wantShutDown: true })
    expect(await node.ask(brokerHeartbeatApi, 2, last)).toMatchObject({ shouldShutDown: true })
    const next = registration({ incarnationId: testUuid(2) })
    expect(await node.ask(brokerRegistrationApi, 4, next)).toMatchObject({ errorCode: 0 })
  })

  test('on the controller’s own node is replaced immediately after a kill, others only after their session expires', async () => {
    using node = controller({ brokers: 2 })
    node.bench.loader.handleLeaderChange(node.bench.raft.leaderAndEpoch())
    const codes: number[] = []
    for (const brokerId of [1, 2]) {
      const next = registration({ brokerId, logDirs: [testUuid(200_000 + brokerId)] })
      codes.push((await node.ask(brokerRegistrationApi, 4, next)).errorCode)
    }
    expect(codes).toEqual([ErrorCode.NONE, ErrorCode.DUPLICATE_BROKER_REGISTRATION])
  })

  test('gets producer id blocks only with its current broker epoch', async () => {
    using node = controller()
    const { brokerEpoch } = await node.ask(brokerRegistrationApi, 4, registration())
    const ask = (epoch: number, brokerId: number = 7) =>
      node.ask(
        allocateProducerIdsApi,
        0,
        allocateProducerIdsRequest({ brokerId, brokerEpoch: epoch }),
      )
    expect(await ask(brokerEpoch)).toMatchObject({ producerIdStart: 0, producerIdLen: 1000 })
    expect(await ask(brokerEpoch)).toMatchObject({ producerIdStart: 1000, producerIdLen: 1000 })
    const stale = { errorCode: ErrorCode.STALE_BROKER_EPOCH, producerIdStart: 0, producerIdLen: 0 }
    expect(await ask(brokerEpoch - 1)).toMatchObject(stale)
    expect(await ask(-1, 8)).toMatchObject(stale)
  })

  test('assigns replicas to directories, and gets errors for replicas that it does not host', async () => {
    using node = controller()
    const [t, u] = [testUuid(300), testUuid(301)]
    node.bench.write([
      topic('t', t),
      partition(t, 0, { replicas: [1], isr: [1], leader: 1, directories: [uuid('x')] }),
      topic('u', u),
      partition(u, 0, { replicas: [2], isr: [2], leader: 2, directories: [uuid('x')] }),
    ])
    const { epoch, directories } = node.bench.image.cluster.brokers.get(nodeId(1))!
    const topics = [t, u, testUuid(302)].map((topicId) =>
      assignReplicasToDirsRequestDirectoryTopic({
        topicId,
        partitions: [0, 1].map((partitionIndex) =>
          assignReplicasToDirsRequestDirectoryTopicPartition({ partitionIndex }),
        ),
      }),
    )
    const ask = (brokerEpoch: number) =>
      node.ask(
        assignReplicasToDirsApi,
        0,
        assignReplicasToDirsRequest({
          brokerId: 1,
          brokerEpoch,
          directories: [assignReplicasToDirsRequestDirectory({ id: directories[0]!, topics })],
        }),
      )
    expect((await ask(epoch - 1)).errorCode).toBe(ErrorCode.STALE_BROKER_EPOCH)
    const [answer] = (await ask(epoch)).directories
    const codes = answer!.topics.map((it) => it.partitions.map(({ errorCode }) => errorCode))
    expect([answer!.id, codes]).toEqual([
      directories[0],
      [
        [ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
        [ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
        [ErrorCode.UNKNOWN_TOPIC_ID, ErrorCode.UNKNOWN_TOPIC_ID],
      ],
    ])
    expect(node.bench.image.topics.byId(t)?.partitions[0]?.directories).toEqual(directories)
  })
})

describe('a controller', () => {
  const request = controllerRegistrationRequest({
    controllerId: 7,
    incarnationId: testUuid(1),
    listeners: [
      controllerRegistrationRequestListener({ name: 'CONTROLLER', host: 'seven', port: 9093 }),
    ],
  })

  test('appears in the metadata once registered', async () => {
    using node = controller()
    const answer = await node.ask(controllerRegistrationApi, 0, request)
    expect(answer).toMatchObject({ errorCode: ErrorCode.NONE, errorMessage: '' })
    const endpoints = [{ name: 'CONTROLLER', host: 'seven', port: 9093, securityProtocol: 0 }]
    expect(node.bench.image.cluster.controllers.get(nodeId(7))).toMatchObject({ endpoints })
  })

  test('is rejected if metadata.version is too old or its address is unusable', async () => {
    using node = controller()
    const listeners = [controllerRegistrationRequestListener({ name: 'CONTROLLER', port: 9093 })]
    const unreachable = { ...request, listeners }
    expect(await node.ask(controllerRegistrationApi, 0, unreachable)).toMatchObject({
      errorCode: ErrorCode.INVALID_REGISTRATION,
      errorMessage:
        'listener CONTROLLER has an empty host or port 0, so other nodes cannot connect to it',
    })
    node.bench.write([level('metadata.version', 14)])
    expect(await node.ask(controllerRegistrationApi, 0, request)).toMatchObject({
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
    })
  })
})

describe('broker and controller lifecycle APIs', () => {
  const requests: readonly (readonly [AnyApi, unknown])[] = [
    [brokerRegistrationApi, registration()],
    [brokerHeartbeatApi, brokerHeartbeatRequest()],
    [allocateProducerIdsApi, allocateProducerIdsRequest()],
    [controllerRegistrationApi, controllerRegistrationRequest()],
    [assignReplicasToDirsApi, assignReplicasToDirsRequest()],
  ]
  const codes = async (node: AdminNode): Promise<number[]> => {
    const answers: number[] = []
    for (const [api, request] of requests) {
      const answer = await node.client.call(api, api.versionMaxStable, request)
      answers.push((answer as { errorCode: number }).errorCode)
    }
    return answers
  }

  test('require ClusterAction', async () => {
    using node = controller({ authorizer: allowing('alter cluster kafka-cluster') })
    const refused = ErrorCode.CLUSTER_AUTHORIZATION_FAILED
    expect(await codes(node)).toEqual(requests.map(() => refused))
  })

  test('return NOT_CONTROLLER on a standby controller', async () => {
    using node = controller()
    node.bench.loader.handleLeaderChange({ leaderId: nodeId(2), epoch: leaderEpoch(2) })
    expect(await codes(node)).toEqual(requests.map(() => ErrorCode.NOT_CONTROLLER))
  })
})
