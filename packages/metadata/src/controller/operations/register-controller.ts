import type { NodeId, Uuid } from '@samsa/base'
import { registerControllerRecord, registerControllerRecordSchema } from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import type { FeatureRange } from '../../image/features.ts'
import type { EndpointImage } from '../../image/image.ts'
import { hasControllerRegistration } from '../../image/metadata-version.ts'
import type { ControllerOperation } from '../controller.ts'
import { featureRecord } from './register-broker.ts'

export interface ControllerRegistration {
  readonly controllerId: NodeId
  readonly incarnationId: Uuid
  readonly endpoints: readonly EndpointImage[]
  readonly features: readonly FeatureRange[]
}

/** Registers a controller (KIP-919). Does nothing below metadata.version 15. */
export function registerController(
  registration: ControllerRegistration,
): ControllerOperation<void> {
  return {
    name: 'registerController',
    decide(image) {
      if (!hasControllerRegistration(image.features.metadataVersion)) {
        return { records: [], response: undefined }
      }
      const record = registerControllerRecord({
        controllerId: registration.controllerId,
        incarnationId: registration.incarnationId,
        endPoints: registration.endpoints.map((it) => ({ ...it, unknownTaggedFields: null })),
        features: registration.features.map(featureRecord),
      })
      return {
        records: [metadataRecord(registerControllerRecordSchema, record)],
        response: undefined,
      }
    },
  }
}
