import type { TopicPartition } from '@samsa/base'
import {
  electLeadersApi,
  electLeadersRequest,
  ErrorCode,
  unregisterBrokerApi,
  unregisterBrokerRequest,
  updateFeaturesApi,
  updateFeaturesRequest,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { ensureNoError, withRetries } from '../cluster/retry.ts'
import { toOutcome, matchByPartition, byTopic } from './response-parts.ts'
import { type Outcome, valueOf } from './outcome.ts'
import type { ChangeOptions } from './topic-changes.ts'

export interface FeatureUpdate {
  /** The feature's name, such as `metadata.version`. */
  readonly name: string
  readonly level: number
  /** Must be true to lower the feature level. A downgrade that would lose metadata is still rejected. */
  readonly isDowngrade?: boolean
}

const UPGRADE = 1
const SAFE_DOWNGRADE = 2

const electionTypes = { preferred: 0, unclean: 1 } as const
export type ElectionType = keyof typeof electionTypes

export function updateFeatures(
  cluster: Cluster,
  updates: readonly FeatureUpdate[],
  { validateOnly = false }: ChangeOptions = {},
): Promise<void> {
  const featureUpdates = updates.map(({ name, level, isDowngrade = false }) => ({
    feature: name,
    maxVersionLevel: level,
    allowDowngrade: false,
    upgradeType: isDowngrade ? SAFE_DOWNGRADE : UPGRADE,
    unknownTaggedFields: null,
  }))
  return withRetries('UpdateFeatures', cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const version = connection.versionOf({ ...updateFeaturesApi, versionMin: validateOnly ? 1 : 0 })
    const request = updateFeaturesRequest({ featureUpdates, validateOnly })
    const response = await connection.send(updateFeaturesApi, version, request)
    for (const returned of [response, ...response.results]) {
      valueOf(toOutcome('UpdateFeatures', returned, () => undefined))
    }
  })
}

export function unregisterBroker(cluster: Cluster, brokerId: number): Promise<void> {
  return withRetries('UnregisterBroker', cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const version = connection.versionOf(unregisterBrokerApi)
    const request = unregisterBrokerRequest({ brokerId })
    const response = await connection.send(unregisterBrokerApi, version, request)
    if (response.errorCode === ErrorCode.BROKER_ID_NOT_REGISTERED) return
    valueOf(toOutcome(`UnregisterBroker for broker ${brokerId}`, response, () => undefined))
  })
}

export function electLeaders(
  cluster: Cluster,
  type: ElectionType,
  partitions: readonly TopicPartition[],
): Promise<readonly Outcome<void>[]> {
  const topicPartitions = byTopic(partitions, (topic, ofTopic) => ({
    topic,
    partitions: ofTopic.map(({ partition }) => partition),
    unknownTaggedFields: null,
  }))
  return withRetries('ElectLeaders', cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const version = connection.versionOf(electLeadersApi)
    const request = electLeadersRequest({ electionType: electionTypes[type], topicPartitions })
    const response = await connection.send(electLeadersApi, version, request)
    ensureNoError('ElectLeaders', response.errorCode)
    const returned = response.replicaElectionResults.map(({ topic, partitionResult }) => ({
      name: topic,
      partitions: partitionResult.map(({ partitionId, errorCode, errorMessage }) => ({
        partitionIndex: partitionId,
        errorCode: errorCode === ErrorCode.ELECTION_NOT_NEEDED ? ErrorCode.NONE : errorCode,
        errorMessage,
      })),
    }))
    return matchByPartition('ElectLeaders', partitions, returned, () => undefined)
  })
}
