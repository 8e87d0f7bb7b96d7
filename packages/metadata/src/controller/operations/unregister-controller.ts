import type { NodeId } from '@samsa/base'
import {
  ErrorCode,
  unregisterControllerRecord,
  unregisterControllerRecordSchema,
  type UnregisterControllerResponse,
  unregisterControllerResponse,
} from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import type { MetadataImage } from '../../image/image.ts'
import { hasControllerUnregistration } from '../../image/metadata-version.ts'
import type { ApiError } from '../api-error.ts'
import type { ControllerOperation } from '../controller.ts'

/**
 * Deletes a controller's registration (KIP-1312). The KRaft voters do not change, and a controller that is still
 * running registers again.
 */
export function unregisterController(
  controllerId: NodeId,
  activeId: NodeId,
): ControllerOperation<UnregisterControllerResponse> {
  return {
    name: 'unregisterController',
    decide(image) {
      const apiError = validateUnregistration(image, controllerId, activeId)
      if (apiError !== null) {
        const { errorCode, message: errorMessage } = apiError
        return { records: [], response: unregisterControllerResponse({ errorCode, errorMessage }) }
      }
      const record = unregisterControllerRecord({ controllerId })
      return {
        records: [metadataRecord(unregisterControllerRecordSchema, record)],
        response: unregisterControllerResponse({ errorMessage: '' }),
      }
    },
  }
}

/** The order of the checks and the messages are Apache Kafka's, whose tools print them. */
function validateUnregistration(
  { cluster, features }: MetadataImage,
  controllerId: NodeId,
  activeId: NodeId,
): ApiError | null {
  if (controllerId === activeId) {
    const message = 'Controller cannot unregister itself while it is active.'
    return { errorCode: ErrorCode.INVALID_REQUEST, message }
  }
  if (!hasControllerUnregistration(features.metadataVersion)) {
    const message = 'The current MetadataVersion is too old to support controller unregistration.'
    return { errorCode: ErrorCode.UNSUPPORTED_VERSION, message }
  }
  if (cluster.controllers.has(controllerId)) return null
  const message = `Controller ID ${controllerId} is not currently registered.`
  return { errorCode: ErrorCode.CONTROLLER_ID_NOT_REGISTERED, message }
}
