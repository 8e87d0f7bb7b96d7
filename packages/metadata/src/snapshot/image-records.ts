import {
  accessControlEntryRecordSchema,
  clientQuotaRecordSchema,
  configRecord,
  configRecordSchema,
  delegationTokenRecordSchema,
  featureLevelRecord,
  featureLevelRecordSchema,
  partitionRecord,
  partitionRecordSchema,
  producerIdsRecord,
  producerIdsRecordSchema,
  type RecordSchema,
  registerBrokerRecord,
  registerBrokerRecordSchema,
  registerControllerRecord,
  registerControllerRecordSchema,
  topicRecord,
  topicRecordSchema,
  userScramCredentialRecordSchema,
  zkMigrationStateRecordSchema,
} from '@samsa/protocol'
import { type MetadataRecord, metadataRecord } from '@samsa/raft'
import { KRAFT_VERSION, METADATA_VERSION } from '../image/features.ts'
import type {
  BrokerRegistrationImage,
  ConfigsImage,
  ControllerRegistrationImage,
  FeaturesImage,
  MetadataImage,
  PartitionImage,
  TopicImage,
} from '../image/image.ts'
import {
  hasControllerRegistration,
  hasCordonedDirectories,
  hasDirectoryAssignment,
  hasEligibleLeaderReplicas,
  partitionRecordVersion,
  registerBrokerRecordVersion,
} from '../image/metadata-version.ts'

/**
 * Yields the records that rebuild `image` from scratch, in Kafka's order, with features first. `kraft.version` is
 * omitted because control records carry it. Fields that the image's `metadata.version` does not support are
 * omitted.
 */
export function* imageRecords(image: MetadataImage): Generator<MetadataRecord> {
  const { cluster, features, nextProducerId, zkMigration } = image
  const level = features.metadataVersion
  yield* featureRecordsOf(features)
  // Sort the brokers by ID, so that snapshots are deterministic. Otherwise a re-registered broker's position would
  // depend on how its records were grouped during replay.
  const brokers = [...cluster.brokers.values()].sort((one, other) => one.id - other.id)
  for (const broker of brokers) yield brokerRecord(broker, level)
  if (hasControllerRegistration(level)) {
    for (const controller of cluster.controllers.values()) yield controllerRecord(controller)
  }
  for (const topic of image.topics.values()) yield* topicRecords(topic, level)
  yield* configRecordsOf(image.configs)
  yield* recordsOf(image.clientQuotas, clientQuotaRecordSchema)
  if (nextProducerId > 0) {
    yield metadataRecord(producerIdsRecordSchema, producerIdsOf(nextProducerId))
  }
  yield* recordsOf(image.acls, accessControlEntryRecordSchema)
  yield* recordsOf(image.scramCredentials, userScramCredentialRecordSchema)
  yield* recordsOf(image.delegationTokens, delegationTokenRecordSchema)
  if (zkMigration !== undefined) yield metadataRecord(zkMigrationStateRecordSchema, zkMigration)
}

function* featureRecordsOf({ levels }: FeaturesImage): Generator<MetadataRecord> {
  const names = [...levels.keys()].filter((name) => name !== KRAFT_VERSION)
  names.sort((a, b) => Number(b === METADATA_VERSION) - Number(a === METADATA_VERSION))
  for (const name of names) {
    const record = featureLevelRecord({ name, featureLevel: levels.get(name)! })
    yield metadataRecord(featureLevelRecordSchema, record)
  }
}

function brokerRecord(broker: BrokerRegistrationImage, level: number): MetadataRecord {
  const record = registerBrokerRecord({
    brokerId: broker.id,
    incarnationId: broker.incarnationId,
    brokerEpoch: broker.epoch,
    endPoints: endpointsOf(broker),
    features: featuresOf(broker),
    rack: broker.rack,
    fenced: broker.isFenced,
    inControlledShutdown: broker.inControlledShutdown,
  })
  if (hasDirectoryAssignment(level)) record.logDirs = [...broker.directories]
  if (hasCordonedDirectories(level)) record.cordonedLogDirs = [...broker.cordonedDirectories]
  return metadataRecord(registerBrokerRecordSchema, record, registerBrokerRecordVersion(level))
}

function controllerRecord(controller: ControllerRegistrationImage): MetadataRecord {
  const record = registerControllerRecord({
    controllerId: controller.id,
    incarnationId: controller.incarnationId,
    endPoints: endpointsOf(controller),
    features: featuresOf(controller),
  })
  return metadataRecord(registerControllerRecordSchema, record)
}

function endpointsOf({ endpoints }: ControllerRegistrationImage) {
  return endpoints.map((endpoint) => ({ ...endpoint, unknownTaggedFields: null }))
}

function featuresOf({ features }: ControllerRegistrationImage) {
  return features.map(({ name, min, max }) => ({
    name,
    minSupportedVersion: min,
    maxSupportedVersion: max,
    unknownTaggedFields: null,
  }))
}

function* topicRecords(topic: TopicImage, level: number): Generator<MetadataRecord> {
  const { name, id, partitions } = topic
  yield metadataRecord(topicRecordSchema, topicRecord({ name, topicId: id }))
  for (const [index, partition] of partitions.entries()) {
    yield partitionRecordOf(topic, index, partition, level)
  }
}

export function partitionRecordOf(
  { id }: TopicImage,
  partitionId: number,
  partition: PartitionImage,
  level: number,
): MetadataRecord {
  const record = partitionRecord({
    partitionId,
    topicId: id,
    replicas: [...partition.replicas],
    isr: [...partition.isr],
    removingReplicas: [...partition.removingReplicas],
    addingReplicas: [...partition.addingReplicas],
    leader: partition.leader,
    leaderRecoveryState: partition.leaderRecoveryState,
    leaderEpoch: partition.leaderEpoch,
    partitionEpoch: partition.partitionEpoch,
  })
  if (hasDirectoryAssignment(level)) record.directories = [...partition.directories]
  if (hasEligibleLeaderReplicas(level)) {
    const { eligibleLeaderReplicas: eligible, lastKnownLeaderReplicas: lastKnown } = partition
    // Leave empty ELR lists unset: they are tagged fields, so that saves space.
    if (eligible.length > 0) record.eligibleLeaderReplicas = [...eligible]
    if (lastKnown.length > 0) record.lastKnownElr = [...lastKnown]
  }
  return metadataRecord(partitionRecordSchema, record, partitionRecordVersion(level))
}

function* configRecordsOf(configs: ConfigsImage): Generator<MetadataRecord> {
  for (const { type, name: resourceName, entries } of configs.resources()) {
    for (const [name, value] of entries) {
      const record = configRecord({ resourceType: type, resourceName, name, value })
      yield metadataRecord(configRecordSchema, record)
    }
  }
}

/**
 * Builds the ProducerIdsRecord of a snapshot. As in Apache Kafka, it does not name the broker that received the
 * last block of ids.
 */
function producerIdsOf(nextProducerId: number) {
  return producerIdsRecord({ brokerId: -1, brokerEpoch: -1, nextProducerId })
}

function* recordsOf<Message>(
  messages: { values(): Iterable<Message> },
  schema: RecordSchema<Message>,
): Generator<MetadataRecord> {
  for (const message of messages.values()) yield metadataRecord(schema, message)
}
