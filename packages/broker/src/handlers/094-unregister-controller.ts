import { respondWith, nodeId } from '@samsa/base'
import {
  unregisterControllerApi,
  type UnregisterControllerRequest,
  unregisterControllerResponse,
  type UnregisterControllerResponse,
} from '@samsa/protocol'
import { unregisterController } from '@samsa/metadata'
import type { SharedHandler } from './services.ts'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'

/** UnregisterController, v0 (KIP-1312). Removes a decommissioned controller. Handled by the active controller. */
export const unregisterControllerHandler: SharedHandler<
  UnregisterControllerRequest,
  UnregisterControllerResponse
> = {
  api: unregisterControllerApi,
  versions: [0, 0],
  isForController: () => true,

  admit({ controllerId }, context) {
    const apiError = checkClusterAccess(context, 'alter')
    if (apiError !== null) {
      const { errorCode, message } = apiError
      return respondWith(unregisterControllerResponse({ errorCode, errorMessage: message }))
    }
    const operation = unregisterController(nodeId(controllerId), context.services.nodeId)
    return context.services.controller.submit(operation, (errorCode) =>
      unregisterControllerResponse({ errorCode, errorMessage: null }),
    )
  },
}
