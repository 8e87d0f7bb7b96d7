import type { NodeConfig } from '@samsa/config'
import type { Resource } from '@samsa/network'
import { CONSUMER_OFFSETS, ErrorCode, TRANSACTION_STATE } from '@samsa/protocol'
import type { NodeServices } from '../handlers/services.ts'
import { groupResource, transactionalIdResource } from '../security/authorizer.ts'

/** An internal topic that stores a coordinator's state. The leader of a key's partition is that key's coordinator. */
export interface CoordinatorTopic {
  readonly name: string
  /** The `keyType` with which a FindCoordinator request asks for this kind of coordinator. */
  readonly keyType: number
  resourceOf(key: string): Resource
  readonly authorizationErrorCode: number
  partitionFor(key: string, services: NodeServices): number
  /** The broker configs that hold the topic's partition count and replication factor. */
  readonly partitionsKey: string
  readonly replicationFactorKey: string
  topicConfigs(config: NodeConfig): Readonly<Record<string, string>>
}

export const coordinatorTopics: readonly CoordinatorTopic[] = [
  {
    name: CONSUMER_OFFSETS,
    keyType: 0,
    resourceOf: groupResource,
    authorizationErrorCode: ErrorCode.GROUP_AUTHORIZATION_FAILED,
    partitionFor: (key, { groups }) => groups.partitionFor(key),
    partitionsKey: 'offsets.topic.num.partitions',
    replicationFactorKey: 'offsets.topic.replication.factor',
    topicConfigs: (config) => ({
      'cleanup.policy': 'compact',
      'compression.type': 'producer',
      'segment.bytes': String(config.number('offsets.topic.segment.bytes')),
    }),
  },
  {
    name: TRANSACTION_STATE,
    keyType: 1,
    resourceOf: transactionalIdResource,
    authorizationErrorCode: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
    partitionFor: (key, { transactions }) => transactions.partitionFor(key),
    partitionsKey: 'transaction.state.log.num.partitions',
    replicationFactorKey: 'transaction.state.log.replication.factor',
    topicConfigs: (config) => ({
      'cleanup.policy': 'compact',
      'compression.type': 'uncompressed',
      'min.insync.replicas': String(config.number('transaction.state.log.min.isr')),
      'segment.bytes': String(config.number('transaction.state.log.segment.bytes')),
      'unclean.leader.election.enable': 'false',
    }),
  },
]
