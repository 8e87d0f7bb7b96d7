import { respondWith } from '@samsa/base'
import {
  CONSUMER_OFFSETS,
  ErrorCode,
  findCoordinatorApi,
  type FindCoordinatorRequest,
  type FindCoordinatorResponse,
  findCoordinatorResponse,
  findCoordinatorResponseCoordinator,
} from '@samsa/protocol'
import { autoCreateTopics } from '../handler-support/auto-create-topics.ts'
import { TRANSACTIONS_UNSERVED } from '@samsa/replica'
import type { NodeContext, NodeHandler } from './services.ts'
import { INVALID_REQUEST_MESSAGE } from '@samsa/metadata'
import { ListenerView } from '../handler-support/listener-view.ts'
import { CLUSTER, groupResource } from '../security/authorizer.ts'

/** First FindCoordinator version that accepts several keys in one request (KIP-699). */
const KEYS_VERSION = 4
const GROUP = 0
const TRANSACTION = 1
const SHARE = 2
const SHARE_VERSION = 6

/**
 * FindCoordinator, v0-6: one key up to v3, several from v4. The first request for a group creates
 * `__consumer_offsets`, and COORDINATOR_NOT_AVAILABLE is returned until the group's partition has a leader.
 * Transactions are not supported and get a non-retriable error. Share groups and unknown key types get
 * INVALID_REQUEST. As in Apache Kafka, every error has a message up to v3; from v4 only an unknown key type has
 * one.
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
  if (keyType === TRANSACTION) return noCoordinator(TRANSACTIONS_UNSERVED)
  if (
    keyType === SHARE &&
    context.version >= SHARE_VERSION &&
    !context.may('clusterAction', CLUSTER)
  ) {
    return noCoordinator(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
  }
  if (keyType !== GROUP) return noCoordinator(ErrorCode.INVALID_REQUEST)
  if (!context.may('describe', groupResource(key))) {
    return noCoordinator(ErrorCode.GROUP_AUTHORIZATION_FAILED)
  }
  const { services } = context
  const image = services.metadata.image()
  const topic = image.topics.byName(CONSUMER_OFFSETS)
  if (topic === undefined) {
    autoCreateTopics(services, [CONSUMER_OFFSETS])
    return noCoordinator(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  }
  const leader = topic.partitions[services.groups.partitionFor(key)]?.leader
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
    case TRANSACTIONS_UNSERVED:
      return 'This broker does not support transactions.'
    default:
      return INVALID_REQUEST_MESSAGE
  }
}
