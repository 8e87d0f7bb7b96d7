import { respondWith } from '@samsa/base'
import {
  apiVersionsApi,
  apiVersionsResponse,
  ErrorCode,
  isClientSoftwareLegal,
} from '@samsa/protocol'
import type { ApiVersionsRequest, ApiVersionsResponse } from '@samsa/protocol'
import type { Handler } from '@samsa/network'
import type { NodeServices } from './services.ts'

/**
 * ApiVersions, v0-4. Returns this listener's APIs and the cluster's features (KIP-584). An unknown version never
 * reaches this handler: the dispatcher responds in v0 format with UNSUPPORTED_VERSION.
 */
export const apiVersionsHandler: Handler<
  ApiVersionsRequest,
  ApiVersionsResponse,
  Pick<NodeServices, 'apiVersions'>
> = {
  api: apiVersionsApi,
  versions: [0, 4],

  admit(request, context) {
    if (context.version >= 3) {
      const { clientSoftwareName, clientSoftwareVersion } = request
      if (
        !isClientSoftwareLegal(clientSoftwareName) ||
        !isClientSoftwareLegal(clientSoftwareVersion)
      ) {
        return respondWith(apiVersionsResponse({ errorCode: ErrorCode.INVALID_REQUEST }))
      }
      context.connection.softwareName = clientSoftwareName
      context.connection.softwareVersion = clientSoftwareVersion
    }
    return respondWith(context.services.apiVersions.response(context.version))
  },
}
