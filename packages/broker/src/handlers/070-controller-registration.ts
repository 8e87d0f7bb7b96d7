import { respondWith } from '@samsa/base'
import { mapAdmission } from '@samsa/coordinator'
import {
  controllerRegistrationApi,
  type ControllerRegistrationRequest,
  controllerRegistrationResponse,
  type ControllerRegistrationResponse,
} from '@samsa/protocol'
import { controllerRegistration, type ApiError } from '@samsa/metadata'
import type { ControllerHandler } from './services.ts'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'

/** ControllerRegistration, v0 (KIP-919). Registers a controller's listeners and supported features. */
export const controllerRegistrationHandler: ControllerHandler<
  ControllerRegistrationRequest,
  ControllerRegistrationResponse
> = {
  api: controllerRegistrationApi,
  versions: [0, 0],

  admit(request, context) {
    const forbidden = checkClusterAccess(context, 'clusterAction')
    if (forbidden !== null) return respondWith(responseOf(forbidden))
    const decided = context.services.controller.submit<ApiError | null>(
      controllerRegistration(request),
      (errorCode) => ({ errorCode, message: null }),
    )
    return mapAdmission(decided, responseOf)
  },
}

function responseOf(apiError: ApiError | null): ControllerRegistrationResponse {
  if (apiError === null) return controllerRegistrationResponse()
  const { errorCode, message } = apiError
  return controllerRegistrationResponse({ errorCode, errorMessage: message })
}
