import { respondWith, nodeId } from '@samsa/base'
import {
  unregisterBrokerApi,
  type UnregisterBrokerRequest,
  unregisterBrokerResponse,
  type UnregisterBrokerResponse,
} from '@samsa/protocol'
import { unregisterBroker } from '@samsa/metadata'
import type { SharedHandler } from './services.ts'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'

/** UnregisterBroker, v0 (KIP-500). Removes a decommissioned broker. Handled by the controller. */
export const unregisterBrokerHandler: SharedHandler<
  UnregisterBrokerRequest,
  UnregisterBrokerResponse
> = {
  api: unregisterBrokerApi,
  versions: [0, 0],
  isForController: () => true,

  admit({ brokerId }, context) {
    const apiError = checkClusterAccess(context, 'alter')
    if (apiError !== null) {
      const { errorCode, message } = apiError
      return respondWith(unregisterBrokerResponse({ errorCode, errorMessage: message }))
    }
    return context.services.controller.submit(unregisterBroker(nodeId(brokerId)), (errorCode) =>
      unregisterBrokerResponse({ errorCode, errorMessage: null }),
    )
  },
}
