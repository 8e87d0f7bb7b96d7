import type { Uuid } from '@samsa/base'
import {
  abortTransactionRecordSchema,
  type AccessControlEntryRecord,
  accessControlEntryRecordSchema,
  beginTransactionRecordSchema,
  brokerRegistrationChangeRecordSchema,
  clearElrRecordSchema,
  type ClientQuotaRecord,
  clientQuotaRecordSchema,
  configRecordSchema,
  type DelegationTokenRecord,
  delegationTokenRecordSchema,
  endTransactionRecordSchema,
  featureLevelRecordSchema,
  fenceBrokerRecordSchema,
  noOpRecordSchema,
  partitionChangeRecordSchema,
  partitionRecordSchema,
  producerIdsRecordSchema,
  type RecordSchema,
  registerBrokerRecordSchema,
  registerControllerRecordSchema,
  removeAccessControlEntryRecordSchema,
  removeDelegationTokenRecordSchema,
  removeTopicRecordSchema,
  removeUserScramCredentialRecordSchema,
  topicRecordSchema,
  unfenceBrokerRecordSchema,
  unregisterBrokerRecordSchema,
  unregisterControllerRecordSchema,
  type UserScramCredentialRecord,
  userScramCredentialRecordSchema,
  type ZkMigrationStateRecord,
  zkMigrationStateRecordSchema,
} from '@samsa/protocol'
import type { AclsImage } from '../image/acls-image.ts'
import { TOPIC_RESOURCE } from '../image/configs-image.ts'
import { MetadataReplayError } from '../image/errors.ts'
import { quotaKey, scramKey } from '../image/record-keys.ts'
import type { SortedMap } from '../image/sorted-map.ts'
import type { ClusterDeltaBuilder } from './cluster-delta-builder.ts'
import type { ConfigsDeltaBuilder } from './configs-delta-builder.ts'
import type { MapDeltaBuilder } from './map-delta-builder.ts'
import type { TopicsDeltaBuilder } from './topics-delta-builder.ts'

type SortedMapBuilder<Value> = MapDeltaBuilder<string, Value, SortedMap<Value>>

/** Collects the changes that metadata records make to each part of the metadata image. */
export interface DeltaBuilder {
  readonly topics: TopicsDeltaBuilder
  readonly cluster: ClusterDeltaBuilder
  readonly configs: ConfigsDeltaBuilder
  readonly acls: MapDeltaBuilder<Uuid, AccessControlEntryRecord, AclsImage>
  readonly clientQuotas: SortedMapBuilder<ClientQuotaRecord>
  readonly scramCredentials: SortedMapBuilder<UserScramCredentialRecord>
  readonly delegationTokens: SortedMapBuilder<DelegationTokenRecord>
  zkMigration: ZkMigrationStateRecord | undefined
  nextProducerId: number
  setFeatureLevel(name: string, level: number): void
}

type Replay<Message> = (builder: DeltaBuilder, message: Message, offset: number) => void

function on<Message>(
  schema: RecordSchema<Message>,
  replay: Replay<Message>,
): readonly [type: number, Replay<unknown>] {
  return [schema.type ?? -1, replay as Replay<unknown>]
}

/**
 * Throws for a metadata transaction's begin, end or abort record. The caller handles those records, so they must
 * never reach the delta builder.
 */
function outsideOfBuilder(_builder: DeltaBuilder, _message: unknown, offset: number): never {
  throw new MetadataReplayError(offset, 'unexpected metadata transaction record')
}

/** The replay function for each metadata record type. */
export const recordReplays: ReadonlyMap<number, Replay<unknown>> = new Map([
  on(registerBrokerRecordSchema, (builder, message) => builder.cluster.registerBroker(message)),
  on(unregisterBrokerRecordSchema, (builder, message) =>
    builder.cluster.unregisterBroker(message.brokerId),
  ),
  on(fenceBrokerRecordSchema, (builder, { id, epoch }, offset) =>
    builder.cluster.setFenced(id, epoch, true, offset),
  ),
  on(unfenceBrokerRecordSchema, (builder, { id, epoch }, offset) =>
    builder.cluster.setFenced(id, epoch, false, offset),
  ),
  on(brokerRegistrationChangeRecordSchema, (builder, message, offset) =>
    builder.cluster.changeBroker(message, offset),
  ),
  on(registerControllerRecordSchema, (builder, message) =>
    builder.cluster.registerController(message),
  ),
  on(unregisterControllerRecordSchema, (builder, { controllerId }) =>
    builder.cluster.unregisterController(controllerId),
  ),

  on(topicRecordSchema, (builder, message, offset) => builder.topics.createTopic(message, offset)),
  on(partitionRecordSchema, (builder, message, offset) =>
    builder.topics.putPartition(message, offset),
  ),
  on(partitionChangeRecordSchema, (builder, message, offset) =>
    builder.topics.changePartition(message, offset),
  ),
  on(removeTopicRecordSchema, (builder, { topicId }, offset) => {
    const name = builder.topics.removeTopic(topicId, offset)
    builder.configs.removeAll(TOPIC_RESOURCE, name)
  }),
  on(clearElrRecordSchema, (builder, message, offset) => builder.topics.clearElr(message, offset)),

  on(configRecordSchema, (builder, message) => builder.configs.set(message)),
  on(featureLevelRecordSchema, (builder, { name, featureLevel }) =>
    builder.setFeatureLevel(name, featureLevel),
  ),
  on(producerIdsRecordSchema, (builder, { nextProducerId }) => {
    builder.nextProducerId = nextProducerId
  }),
  on(noOpRecordSchema, () => {}),
  on(beginTransactionRecordSchema, outsideOfBuilder),
  on(endTransactionRecordSchema, outsideOfBuilder),
  on(abortTransactionRecordSchema, outsideOfBuilder),

  on(accessControlEntryRecordSchema, (builder, message) => builder.acls.put(message.id, message)),
  on(removeAccessControlEntryRecordSchema, (builder, { id }) => builder.acls.remove(id)),
  on(userScramCredentialRecordSchema, (builder, message) =>
    builder.scramCredentials.put(scramKey(message.mechanism, message.name), message),
  ),
  on(removeUserScramCredentialRecordSchema, (builder, { mechanism, name }) =>
    builder.scramCredentials.remove(scramKey(mechanism, name)),
  ),
  on(delegationTokenRecordSchema, (builder, message) =>
    builder.delegationTokens.put(message.tokenId, message),
  ),
  on(removeDelegationTokenRecordSchema, (builder, { tokenId }) =>
    builder.delegationTokens.remove(tokenId),
  ),
  on(clientQuotaRecordSchema, (builder, message) => {
    const key = quotaKey(message)
    if (message.remove) builder.clientQuotas.remove(key)
    else builder.clientQuotas.put(key, message)
  }),
  on(zkMigrationStateRecordSchema, (builder, message) => {
    builder.zkMigration = message
  }),
])
