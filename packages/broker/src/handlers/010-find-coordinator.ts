import { respondWith } from '@samsa/base'
import {
  ErrorCode,
  findCoordinatorApi,
  type FindCoordinatorRequest,
  type FindCoordinatorResponse,
  findCoordinatorResponse,
  findCoordinatorResponseCoordinator,
} from '@samsa/protocol'
import { autoCreateTopics } from '../handler-support/auto-create-topics.ts'
import { coordinatorTopics } from '../handler-support/coordinator-topics.ts'
import type { NodeContext, NodeHandler } from './services.ts'
import { INVALID_REQUEST_MESSAGE } from '@samsa/metadata'
import { ListenerView } from '../handler-support/listener-view.ts'
import { CLUSTER } from '../security/authorizer.ts'

/** First FindCoordinator version that accepts several keys in one request (KIP-699). */
const KEYS_VERSION = 4
const GROUP = 0
const SHARE = 2
const SHARE_VERSION = 6

/**
 * FindCoordinator, v0-6: one key up to v3, several from v4. The first request for a group or transactional id
 * creates the coordinator's topic, and COORDINATOR_NOT_AVAILABLE is returned until the key's partition has a
 * leader. Share groups and unknown key types get INVALID_REQUEST. As in Apache Kafka, every error has a message up
 * to v3; from v4 only an unknown key type has one.
 */
export const findCoordinatorHandler: NodeHandler<FindCoordinatorRequest, FindCoordinatorResponse> =
  {
    api: findCoordinatorApi,
    versions: [0, 6],

    admit(request, context) {
      const { key, keyType, coordinatorKeys } = request
      if (context.version < KEYS_VERSION) {
        const { errorCode, nodeId, host, port } = find(key, keyType, context)
        const errorMessage = errorCode === ErrorCode.NONE ? 'NONE' : messageOf(errorCode)
        return respondWith(findCoordinatorResponse({ errorCode, errorMessage, nodeId, host, port }))
      }
      const isKnown = keyType >= GROUP && keyType <= SHARE
      const errorMessage = isKnown ? '' : INVALID_REQUEST_MESSAGE
      const coordinators = coordinatorKeys.map((each) => {
        const found = find(each, keyType, context)
        return findCoordinatorResponseCoordinator({ key: each, ...found, errorMessage })
      })
      return respondWith(findCoordinatorResponse({ coordinators }))
    },
  }

interface Found {
  readonly errorCode: number
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

const noCoordinator = (errorCode: number): Found => ({ errorCode, nodeId: -1, host: '', port: -1 })

function find(key: string, keyType: number, context: NodeContext): Found {
  if (
    keyType === SHARE &&
    context.version >= SHARE_VERSION &&
    !context.may('clusterAction', CLUSTER)
  ) {
    return noCoordinator(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
  }
  const stateTopic = coordinatorTopics.find((candidate) => candidate.keyType === keyType)
  if (stateTopic === undefined) return noCoordinator(ErrorCode.INVALID_REQUEST)
  if (!context.may('describe', stateTopic.resourceOf(key))) {
    return noCoordinator(stateTopic.authorizationErrorCode)
  }
  const { services } = context
  const image = services.metadata.image()
  const topic = image.topics.byName(stateTopic.name)
  if (topic === undefined) {
    autoCreateTopics(services, [stateTopic.name])
    return noCoordinator(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  }
  const leader = topic.partitions[stateTopic.partitionFor(key, services)]?.leader
  const broker = new ListenerView(image, context).aliveBrokers.find(({ id }) => id === leader)
  if (broker === undefined) return noCoordinator(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  return { errorCode: ErrorCode.NONE, nodeId: broker.id, host: broker.host, port: broker.port }
}

function messageOf(errorCode: number): string {
  switch (errorCode) {
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
      return 'The coordinator is not available.'
    case ErrorCode.GROUP_AUTHORIZATION_FAILED:
      return 'Group authorization failed.'
    case ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
      return 'Transactional Id authorization failed.'
    default:
      return INVALID_REQUEST_MESSAGE
  }
}
