import type { TopicPartition } from '@samsa/base'
import {
  electLeadersApi,
  electLeadersRequest,
  ErrorCode,
  unregisterBrokerApi,
  unregisterBrokerRequest,
  unregisterControllerApi,
  unregisterControllerRequest,
  updateFeaturesApi,
  updateFeaturesRequest,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { ensureNoError, isRetriable, withRetries } from '../cluster/retry.ts'
import { toOutcome, matchByPartition, byTopic } from './response-parts.ts'
import { allOf, type Outcome, type Outcomes, valueOf } from './outcome.ts'
import type { ChangeOptions } from './configs.ts'
import { connectForController } from './routing.ts'

export interface FeatureUpdate {
  /** The feature's name, such as `metadata.version`. */
  readonly name: string
  readonly level: number
  /** Must be true to lower the feature level. A downgrade that would lose metadata is still rejected. */
  readonly isDowngrade?: boolean
  /** Asks for a downgrade even if it loses metadata. */
  readonly isUnsafe?: boolean
}

const UPGRADE = 1
const SAFE_DOWNGRADE = 2
const UNSAFE_DOWNGRADE = 3

const electionTypes = { preferred: 0, unclean: 1 } as const
export type ElectionType = keyof typeof electionTypes

export async function updateFeatures(
  cluster: Cluster,
  updates: readonly FeatureUpdate[],
  options?: ChangeOptions,
): Promise<void> {
  allOf(await updateEachFeature(cluster, updates, options))
}

export function updateEachFeature(
  cluster: Cluster,
  updates: readonly FeatureUpdate[],
  { validateOnly = false }: ChangeOptions = {},
): Promise<Outcomes<void>> {
  const featureUpdates = updates.map(({ name, level, isDowngrade = false, isUnsafe = false }) => ({
    feature: name,
    maxVersionLevel: level,
    allowDowngrade: false,
    upgradeType: isDowngrade ? (isUnsafe ? UNSAFE_DOWNGRADE : SAFE_DOWNGRADE) : UPGRADE,
    unknownTaggedFields: null,
  }))
  return withRetries('UpdateFeatures', cluster.settings, async () => {
    const connection = await connectForController(cluster)
    const version = connection.versionOf({ ...updateFeaturesApi, versionMin: validateOnly ? 1 : 0 })
    const request = updateFeaturesRequest({ featureUpdates, validateOnly })
    const response = await connection.send(updateFeaturesApi, version, request)
    const outcomes = updates.map(({ name }) => {
      const own = response.results.find(({ feature }) => feature === name)
      const returned = response.errorCode === ErrorCode.NONE ? (own ?? response) : response
      const outcome = toOutcome('UpdateFeatures', returned, () => undefined)
      if (!outcome.ok && isRetriable(outcome.failure)) throw outcome.failure
      return [name, outcome] as const
    })
    return new Map(outcomes)
  })
}

export function unregisterBroker(
  cluster: Cluster,
  brokerId: number,
  mustExist: boolean = false,
): Promise<void> {
  return withRetries('UnregisterBroker', cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const request = unregisterBrokerRequest({ brokerId })
    const response = await connection.call(unregisterBrokerApi, request)
    if (response.errorCode === ErrorCode.BROKER_ID_NOT_REGISTERED && !mustExist) return
    valueOf(toOutcome(`UnregisterBroker for broker ${brokerId}`, response, () => undefined))
  })
}

export function unregisterController(
  cluster: Cluster,
  controllerId: number,
  mustExist: boolean,
): Promise<void> {
  return withRetries('UnregisterController', cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const request = unregisterControllerRequest({ controllerId })
    const response = await connection.call(unregisterControllerApi, request)
    if (response.errorCode === ErrorCode.CONTROLLER_ID_NOT_REGISTERED && !mustExist) return
    valueOf(
      toOutcome(`UnregisterController for controller ${controllerId}`, response, () => undefined),
    )
  })
}

export interface ElectionResult extends TopicPartition {
  /** 0 if a leader was elected, ELECTION_NOT_NEEDED if the partition already had the right one. */
  readonly errorCode: number
  readonly errorMessage: string | null
}

export function requestElections(
  cluster: Cluster,
  type: ElectionType,
  partitions: readonly TopicPartition[] | 'all',
): Promise<readonly ElectionResult[]> {
  const topicPartitions =
    partitions === 'all'
      ? null
      : byTopic(partitions, (topic, ofTopic) => ({
          topic,
          partitions: ofTopic.map(({ partition }) => partition),
          unknownTaggedFields: null,
        }))
  return withRetries('ElectLeaders', cluster.settings, async () => {
    const connection = await connectForController(cluster)
    const versionMin = type === 'unclean' ? 1 : 0
    const version = connection.versionOf({ ...electLeadersApi, versionMin })
    const request = electLeadersRequest({ electionType: electionTypes[type], topicPartitions })
    const response = await connection.send(electLeadersApi, version, request)
    ensureNoError('ElectLeaders', response.errorCode)
    return response.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map(({ partitionId, errorCode, errorMessage }) => ({
        topic,
        partition: partitionId,
        errorCode,
        errorMessage,
      })),
    )
  })
}

export async function electLeaders(
  cluster: Cluster,
  type: ElectionType,
  partitions: readonly TopicPartition[],
): Promise<readonly Outcome<void>[]> {
  const returned = byTopic(await requestElections(cluster, type, partitions), (name, ofTopic) => ({
    name,
    partitions: ofTopic.map(({ partition, errorCode, errorMessage }) => ({
      partitionIndex: partition,
      errorCode: errorCode === ErrorCode.ELECTION_NOT_NEEDED ? ErrorCode.NONE : errorCode,
      errorMessage,
    })),
  }))
  return matchByPartition('ElectLeaders', partitions, returned, () => undefined)
}
