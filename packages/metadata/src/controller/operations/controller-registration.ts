import { nodeId } from '@samsa/base'
import { type ControllerRegistrationRequest, ErrorCode } from '@samsa/protocol'
import { hasControllerRegistration } from '../../image/metadata-version.ts'
import type { ControllerOperation } from '../controller.ts'
import { answering } from '../parts.ts'
import type { Refusal } from '../refusal.ts'
import { endpointsOf, endpointsRefusal, featuresOf } from '../registration-parts.ts'
import { registerController } from './register-controller.ts'

/** Validates a ControllerRegistration request, then runs `registerController`. Responds with null on success. */
export function controllerRegistration(
  request: ControllerRegistrationRequest,
): ControllerOperation<Refusal | null> {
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
      const refusal = endpointsRefusal(registration.endpoints)
      if (refusal !== null) return { records: [], response: refusal }
      return answering(registerController(registration).decide(image, context), () => null)
    },
  }
}
