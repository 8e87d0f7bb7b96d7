import { type Admission, respondWith } from '@samsa/base'
import {
  apiVersionsApi,
  apiVersionsResponse,
  ErrorCode,
  validateApiVersionsRequest,
} from '@samsa/protocol'
import type { ApiVersionsRequest, ApiVersionsResponse, BrokerIdentity } from '@samsa/protocol'
import type { Handler, RequestContext } from '@samsa/network'
import type { NodeServices } from './services.ts'

type VersionServices = Pick<NodeServices, 'apiVersions'>

/**
 * ApiVersions, v0-5, on a broker listener. Returns this listener's APIs and the cluster's features (KIP-584). From v5,
 * a client that means to reach another broker gets REBOOTSTRAP_REQUIRED (KIP-1242). An unknown version never reaches
 * this handler: the dispatcher responds in v0 format with UNSUPPORTED_VERSION.
 */
export const apiVersionsHandler: Handler<
  ApiVersionsRequest,
  ApiVersionsResponse,
  VersionServices & BrokerIdentity
> = {
  api: apiVersionsApi,
  versions: [0, 5],

  admit(request, context) {
    // As in Apache Kafka, a client learns nothing about the broker's IDs before its SASL login.
    const { awaitsLogin = false } = context.connection
    return respond(request, context, awaitsLogin ? null : context.services)
  },
}

/** ApiVersions on a controller listener. As in Apache Kafka, the request's cluster ID and node ID are not compared. */
export const controllerApiVersionsHandler: Handler<
  ApiVersionsRequest,
  ApiVersionsResponse,
  VersionServices
> = {
  api: apiVersionsApi,
  versions: apiVersionsHandler.versions,
  admit: (request, context) => respond(request, context, null),
}

function respond(
  request: ApiVersionsRequest,
  { connection, services, version }: RequestContext<VersionServices>,
  broker: BrokerIdentity | null,
): Admission<ApiVersionsResponse> {
  const errorCode = validateApiVersionsRequest(request, version, broker)
  if (errorCode !== ErrorCode.NONE) return respondWith(apiVersionsResponse({ errorCode }))
  if (version >= 3) {
    connection.softwareName = request.clientSoftwareName
    connection.softwareVersion = request.clientSoftwareVersion
  }
  return respondWith(services.apiVersions.response(version))
}
