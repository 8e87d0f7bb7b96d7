import { respondWith } from '@samsa/base'
import {
  describeClusterApi,
  type DescribeClusterRequest,
  describeClusterResponse,
  type DescribeClusterResponse,
  type DescribeClusterResponseBroker,
  ErrorCode,
} from '@samsa/protocol'
import type { ControllerContext, ControllerHandler } from './services.ts'
import {
  clusterAuthorizedOperations,
  checkClusterAccess,
  NO_AUTHORIZED_OPERATIONS,
} from '../handler-support/authorized-operations.ts'
import { CONTROLLER_ENDPOINT, checkEndpointType } from '../handler-support/endpoint-type.ts'
import { hasControllerRegistration } from '@samsa/metadata'

/**
 * DescribeCluster, v0-2, on a controller listener (KIP-919). Lists the controllers that have this listener, and the
 * quorum leader. Requires `metadata.version` 15, which added controller registration.
 */
export const describeControllersHandler: ControllerHandler<
  DescribeClusterRequest,
  DescribeClusterResponse
> = {
  api: describeClusterApi,
  versions: [0, 2],

  admit(request, context) {
    const { services } = context
    const apiError = validateRequest(request, context)
    if (apiError !== null) {
      const { errorCode, message } = apiError
      return respondWith(describeClusterResponse({ errorCode, errorMessage: message }))
    }
    const controllers = controllersOf(context)
    const { leaderId } = services.quorum.leaderAndEpoch()
    const isKnown = controllers.some(({ brokerId }) => brokerId === leaderId)
    return respondWith(
      describeClusterResponse({
        endpointType: CONTROLLER_ENDPOINT,
        clusterId: services.clusterId,
        controllerId: isKnown ? leaderId : -1,
        clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
          ? clusterAuthorizedOperations(context)
          : NO_AUTHORIZED_OPERATIONS,
        brokers: controllers,
      }),
    )
  },
}

function validateRequest({ endpointType }: DescribeClusterRequest, context: ControllerContext) {
  const { metadataVersion } = context.services.metadata.image().features
  if (!hasControllerRegistration(metadataVersion)) {
    const message =
      'Direct-to-controller communication is not supported with the current MetadataVersion.'
    return { errorCode: ErrorCode.UNSUPPORTED_VERSION, message }
  }
  return (
    checkClusterAccess(context, 'alter') ??
    checkEndpointType(CONTROLLER_ENDPOINT, endpointType, context.version)
  )
}

function controllersOf({
  services,
  connection,
}: ControllerContext): DescribeClusterResponseBroker[] {
  const { listenerName, local } = connection
  const controllers: DescribeClusterResponseBroker[] = []
  for (const { id, endpoints } of services.metadata.image().cluster.controllers.values()) {
    const endpoint = endpoints.find(({ name }) => name === listenerName)
    if (endpoint === undefined) continue
    const isSelf = id === services.nodeId
    const { host, port } = isSelf ? services.advertised(listenerName, local) : endpoint
    controllers.push({
      brokerId: id,
      host,
      port,
      rack: null,
      isFenced: false,
      unknownTaggedFields: null,
    })
  }
  return controllers.sort((a, b) => a.brokerId - b.brokerId)
}
