import { respondWith } from '@samsa/base'
import {
  describeClusterApi,
  type DescribeClusterRequest,
  describeClusterResponse,
  type DescribeClusterResponse,
} from '@samsa/protocol'
import type { NodeHandler } from './services.ts'
import {
  clusterAuthorizedOperations,
  NO_AUTHORIZED_OPERATIONS,
} from '../handler-support/authorized-operations.ts'
import { BROKER_ENDPOINT, checkEndpointType } from '../handler-support/endpoint-type.ts'
import { ListenerView } from '../handler-support/listener-view.ts'

/**
 * DescribeCluster, v0-2. Lists the brokers that have this listener; from v2, fenced brokers on request. Endpoint
 * types other than "broker" (v1, KIP-919) are rejected.
 */
export const describeClusterHandler: NodeHandler<DescribeClusterRequest, DescribeClusterResponse> =
  {
    api: describeClusterApi,
    versions: [0, 2],

    admit(request, context) {
      const { services } = context
      const apiError = checkEndpointType(BROKER_ENDPOINT, request.endpointType, context.version)
      if (apiError !== null) {
        const { errorCode, message } = apiError
        return respondWith(describeClusterResponse({ errorCode, errorMessage: message }))
      }
      const view = new ListenerView(services.metadata.image(), context)
      const brokers = request.includeFencedBrokers ? view.brokers : view.aliveBrokers
      return respondWith(
        describeClusterResponse({
          clusterId: services.clusterId,
          controllerId: view.controllerId(services.nodeId),
          clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
            ? clusterAuthorizedOperations(context)
            : NO_AUTHORIZED_OPERATIONS,
          brokers: brokers.map(({ id, host, port, rack, isFenced }) => ({
            brokerId: id,
            host,
            port,
            rack,
            isFenced,
            unknownTaggedFields: null,
          })),
        }),
      )
    },
  }
