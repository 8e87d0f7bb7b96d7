import { nodeId } from '@samsa/base'
import { type ControllerRegistrationRequest, ErrorCode } from '@samsa/protocol'
import { hasControllerRegistration } from '../../image/metadata-version.ts'
import type { ControllerOperation } from '../controller.ts'
import { mapDecision } from '../parts.ts'
import type { ApiError } from '../api-error.ts'
import { endpointsOf, validateEndpoints, featuresOf } from '../registration-parts.ts'
import { registerController } from './register-controller.ts'

/** Validates a ControllerRegistration request, then runs `registerController`. Responds with null on success. */
export function controllerRegistration(
  request: ControllerRegistrationRequest,
): ControllerOperation<ApiError | null> {
  const registration = {
    controllerId: nodeId(request.controllerId),
    incarnationId: request.incarnationId,
    endpoints: endpointsOf(request.listeners),
    features: featuresOf(request.features),
  }
  return {
    name: 'controllerRegistration',
    decide(image, context) {
      if (!hasControllerRegistration(image.features.metadataVersion)) {
        const message =
          'The current MetadataVersion is too old to support controller registrations.'
        return { records: [], response: { errorCode: ErrorCode.UNSUPPORTED_VERSION, message } }
      }
      const apiError = validateEndpoints(registration.endpoints)
      if (apiError !== null) return { records: [], response: apiError }
      return mapDecision(registerController(registration).decide(image, context), () => null)
    },
  }
}
