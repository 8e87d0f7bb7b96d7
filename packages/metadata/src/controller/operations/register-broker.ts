import type { NodeId, Uuid } from '@samsa/base'
import {
  registerBrokerRecord,
  type RegisterBrokerRecordFeature,
  registerBrokerRecordSchema,
} from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import { usesEligibleLeaderReplicas } from '../../image/features.ts'
import type { FeatureRange } from '../../image/features.ts'
import type { BrokerRegistrationImage, EndpointImage, FeaturesImage } from '../../image/image.ts'
import {
  hasCordonedDirectories,
  hasDirectoryAssignment,
  registerBrokerRecordVersion,
} from '../../image/metadata-version.ts'
import {
  updatePartitionsThenWrite,
  isServedBy,
  type PartitionsEvent,
} from '../broker-partitions.ts'
import type { ControllerOperation, MetadataRecord } from '../controller.ts'

export interface BrokerRegistration {
  readonly brokerId: NodeId
  /** A new id for every start of the broker process. */
  readonly incarnationId: Uuid
  readonly endpoints: readonly EndpointImage[]
  readonly features: readonly FeatureRange[]
  readonly rack: string | null
  readonly directories: readonly Uuid[]
  /** The broker epoch from the clean shutdown marker; −1 if there was none (KIP-966). */
  readonly previousBrokerEpoch: number
}

/**
 * Registers a starting broker as fenced and responds with its broker epoch. The epoch is the offset of the
 * registration record, so a node that has applied metadata up to that offset knows the registration. An earlier
 * incarnation first loses its leaderships and ISR memberships, so the broker leads again only once it is unfenced.
 */
export function registerBroker(registration: BrokerRegistration): ControllerOperation<number> {
  const { brokerId, incarnationId } = registration
  return updatePartitionsThenWrite(
    'registerBroker',
    (image) => {
      const before = image.cluster.brokers.get(brokerId)
      const isSame = before?.incarnationId === incarnationId
      return isSame ? undefined : earlierIncarnationStops(image.features, registration, before)
    },
    (image, { nextOffset }) => {
      const before = image.cluster.brokers.get(brokerId)
      const same = before?.incarnationId === incarnationId ? before : undefined
      const brokerEpoch = same?.epoch ?? nextOffset
      const record = registrationRecord(registration, brokerEpoch, same, image.features)
      return { records: [record], response: brokerEpoch }
    },
  )
}

/**
 * Builds the RegisterBrokerRecord. If the same broker process is registering again, its existing registration is
 * passed in too.
 */
function registrationRecord(
  registration: BrokerRegistration,
  brokerEpoch: number,
  same: BrokerRegistrationImage | undefined,
  { metadataVersion: level }: FeaturesImage,
): MetadataRecord {
  const record = registerBrokerRecord({
    brokerId: registration.brokerId,
    incarnationId: registration.incarnationId,
    brokerEpoch,
    endPoints: registration.endpoints.map((it) => ({ ...it, unknownTaggedFields: null })),
    features: registration.features.map(featureRecord),
    rack: registration.rack,
    fenced: same?.isFenced ?? true,
    inControlledShutdown: same?.inControlledShutdown ?? false,
  })
  if (hasDirectoryAssignment(level)) record.logDirs = [...registration.directories]
  // If the same broker process registers again, keep the log directories that it has reported as cordoned.
  const cordoned = hasCordonedDirectories(level) ? (same?.cordonedDirectories ?? []) : []
  if (cordoned.length > 0) record.cordonedLogDirs = [...cordoned]
  return metadataRecord(registerBrokerRecordSchema, record, registerBrokerRecordVersion(level))
}

/** Converts a feature range to the form used in broker and controller registration records. */
export function featureRecord({ name, min, max }: FeatureRange): RegisterBrokerRecordFeature {
  return {
    name,
    minSupportedVersion: min,
    maxSupportedVersion: max,
    unknownTaggedFields: null,
  }
}

function earlierIncarnationStops(
  features: FeaturesImage,
  { brokerId, previousBrokerEpoch }: BrokerRegistration,
  before: BrokerRegistrationImage | undefined,
): PartitionsEvent {
  const isClean = before?.epoch === previousBrokerEpoch
  if (isClean || !usesEligibleLeaderReplicas(features)) {
    return { event: { leaving: brokerId }, concerns: isServedBy(brokerId) }
  }
  return {
    event: { uncleanlyStopped: brokerId },
    concerns: ({ isr, eligibleLeaderReplicas }) =>
      isr.includes(brokerId) || eligibleLeaderReplicas.includes(brokerId),
  }
}
