import type { TopicPartition, Uuid } from '@samsa/base'
import {
  createPartitionsApi,
  createPartitionsRequest,
  createPartitionsRequestTopic,
  createPartitionsRequestTopicAssignment,
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
  createTopicsRequestTopicAssignment,
  createTopicsRequestTopicConfig,
  type CreateTopicsResponseTopic,
  deleteRecordsApi,
  deleteRecordsRequest,
  deleteRecordsRequestTopic,
  deleteRecordsRequestTopicPartition,
  deleteTopicsApi,
  deleteTopicsRequest,
  deleteTopicsRequestTopic,
  ErrorCode,
  restoringFromTag,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { errorFromCode } from '../cluster/retry.ts'
import { releaseOf } from '../connection/releases.ts'
import { ClientError } from '../errors.ts'
import { type ChangeOptions, describeConfigs } from './configs.ts'
import { fetchMetadata } from './metadata.ts'
import { matchByName, matchByPartition, byTopic, outcomesByName } from './response-parts.ts'
import { sendToBrokers } from './send-to-brokers.ts'
import type { Outcome, Outcomes } from './outcome.ts'
import { atController, atLeaders } from './routing.ts'

/** Broker IDs for each partition index, with the preferred leader first. */
export type ReplicaAssignment = readonly (readonly number[])[]

export interface NewTopic {
  readonly name: string
  /** The number of partitions. If omitted, the broker's default applies. */
  readonly partitions?: number
  readonly replicationFactor?: number
  /** An explicit replica assignment, used instead of `partitions` and `replicationFactor`. */
  readonly assignment?: ReplicaAssignment
  readonly configs?: Readonly<Record<string, string>>
  /** Creates the topic in Samsa's restoring state, with this name of the source. Other brokers ignore it. */
  readonly restoringFrom?: string
}

/** A topic that was created, or would be with `validateOnly`. */
export interface CreatedTopic {
  readonly topicId: Uuid
  /** The number of partitions; -1 if the broker is too old to report it. */
  readonly partitions: number
  readonly replicationFactor: number
}

const FIRST_VERSION_WITH_DEFAULTS = 4

/** Creates topics without waiting for their leaders. */
export async function createTopics(
  cluster: Cluster,
  topics: readonly NewTopic[],
  { validateOnly = false }: ChangeOptions = {},
): Promise<Outcomes<CreatedTopic>> {
  const timeoutMs = cluster.settings.operationMsMax
  const outcomes = await sendToBrokers<NewTopic, CreatedTopic>(
    cluster,
    {
      what: 'CreateTopics',
      locate: atController(cluster),
      send: async (connection, requested) => {
        const hasDefaults = connection.versionOf(createTopicsApi) >= FIRST_VERSION_WITH_DEFAULTS
        const complete = hasDefaults ? requested : await addDefaults(cluster, requested)
        const request = { topics: complete.map(newTopicOf), timeoutMs, validateOnly }
        const response = await connection.call(createTopicsApi, createTopicsRequest(request))
        return matchByName(
          'CreateTopics',
          namesOf(requested),
          response.topics,
          nameOf,
          createdTopicOf,
        )
      },
    },
    topics,
  )
  return outcomesByName(namesOf(topics), outcomes)
}

/** Reads the counts that topics leave open from the controller's configs, as a newer controller would itself. */
async function addDefaults(
  cluster: Cluster,
  topics: readonly NewTopic[],
): Promise<readonly NewTopic[]> {
  const isComplete = ({ assignment, partitions = -1, replicationFactor = -1 }: NewTopic): boolean =>
    assignment !== undefined || (partitions !== -1 && replicationFactor !== -1)
  if (topics.every(isComplete)) return topics
  const { controllerId } = await fetchMetadata(cluster, [])
  if (controllerId < 0) throw errorFromCode('CreateTopics', ErrorCode.NOT_CONTROLLER)
  const keys = ['num.partitions', 'default.replication.factor']
  const [outcome] = await describeConfigs(cluster, [
    { type: 'broker', name: `${controllerId}`, keys },
  ])
  if (!outcome!.ok) {
    const message = `${outcome!.failure.message} Give a partition count and a replication factor, which only Kafka ${releaseOf('CreateTopics', FIRST_VERSION_WITH_DEFAULTS)} or later chooses itself.`
    throw new ClientError('CLIENT_UNSUPPORTED', message)
  }
  const defaults = new Map(outcome!.value.map(({ name, value }) => [name, Number(value)]))
  return topics.map(({ partitions = -1, replicationFactor = -1, ...topic }) => ({
    ...topic,
    partitions: partitions === -1 ? defaults.get(keys[0]!)! : partitions,
    replicationFactor: replicationFactor === -1 ? defaults.get(keys[1]!)! : replicationFactor,
  }))
}

function namesOf(topics: readonly { readonly name: string }[]): readonly string[] {
  return topics.map(({ name }) => name)
}

function nameOf({ name }: { readonly name: string | null }): string | null {
  return name
}

function createdTopicOf(topic: CreateTopicsResponseTopic): CreatedTopic {
  const { topicId, numPartitions, replicationFactor } = topic
  return { topicId, partitions: numPartitions, replicationFactor }
}

function newTopicOf(topic: NewTopic): ReturnType<typeof createTopicsRequestTopic> {
  const {
    name,
    partitions = -1,
    replicationFactor = -1,
    assignment,
    configs = {},
    restoringFrom,
  } = topic
  return createTopicsRequestTopic({
    name,
    numPartitions: assignment === undefined ? partitions : -1,
    replicationFactor: assignment === undefined ? replicationFactor : -1,
    assignments: (assignment ?? []).map((brokerIds, partitionIndex) =>
      createTopicsRequestTopicAssignment({ partitionIndex, brokerIds: [...brokerIds] }),
    ),
    configs: Object.entries(configs).map(([key, value]) =>
      createTopicsRequestTopicConfig({ name: key, value }),
    ),
    unknownTaggedFields:
      restoringFrom === undefined ? null : restoringFromTag.encode(restoringFrom),
  })
}

export interface MorePartitions {
  readonly name: string
  /** The new total number of partitions. */
  readonly partitions: number
  /** The replica assignment for the new partitions only. */
  readonly assignment?: ReplicaAssignment
}

export async function createPartitions(
  cluster: Cluster,
  topics: readonly MorePartitions[],
  { validateOnly = false }: ChangeOptions = {},
): Promise<Outcomes<void>> {
  const timeoutMs = cluster.settings.operationMsMax
  const outcomes = await sendToBrokers<MorePartitions, void>(
    cluster,
    {
      what: 'CreatePartitions',
      locate: atController(cluster),
      finalCodes: [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
      send: async (connection, requested) => {
        const request = createPartitionsRequest({
          timeoutMs,
          validateOnly,
          topics: requested.map(({ name, partitions, assignment }) =>
            createPartitionsRequestTopic({
              name,
              count: partitions,
              assignments:
                assignment?.map((brokerIds) =>
                  createPartitionsRequestTopicAssignment({ brokerIds: [...brokerIds] }),
                ) ?? null,
            }),
          ),
        })
        const { results } = await connection.call(createPartitionsApi, request)
        return matchByName('CreatePartitions', namesOf(requested), results, nameOf, () => undefined)
      },
    },
    topics,
  )
  return outcomesByName(namesOf(topics), outcomes)
}

export async function deleteTopics(
  cluster: Cluster,
  names: readonly string[],
): Promise<Outcomes<void>> {
  const timeoutMs = cluster.settings.operationMsMax
  const outcomes = await sendToBrokers<string, void>(
    cluster,
    {
      what: 'DeleteTopics',
      locate: atController(cluster),
      // Do not retry the deletion of a topic that does not exist.
      finalCodes: [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
      send: async (connection, requested) => {
        const version = connection.versionOf(deleteTopicsApi)
        const request =
          version >= 6
            ? { topics: requested.map((name) => deleteTopicsRequestTopic({ name })), timeoutMs }
            : { topicNames: [...requested], timeoutMs }
        const { responses } = await connection.send(
          deleteTopicsApi,
          version,
          deleteTopicsRequest(request),
        )
        return matchByName('DeleteTopics', requested, responses, nameOf, () => undefined)
      },
    },
    names,
  )
  for (const [index, name] of names.entries())
    if (outcomes[index]?.ok === true) cluster.forget(name)
  return outcomesByName(names, outcomes)
}

export function deleteTopicsById(
  cluster: Cluster,
  topicIds: readonly Uuid[],
): Promise<readonly Outcome<void>[]> {
  const timeoutMs = cluster.settings.operationMsMax
  return sendToBrokers<Uuid, void>(
    cluster,
    {
      what: 'DeleteTopics',
      locate: atController(cluster),
      finalCodes: [ErrorCode.UNKNOWN_TOPIC_ID],
      send: async (connection, requested) => {
        const topics = requested.map((topicId) => deleteTopicsRequestTopic({ name: null, topicId }))
        const { responses } = await connection.send(
          deleteTopicsApi,
          connection.versionOf({ ...deleteTopicsApi, versionMin: 6 }),
          deleteTopicsRequest({ topics, timeoutMs }),
        )
        return matchByName(
          'DeleteTopics',
          requested,
          responses,
          ({ topicId }) => topicId,
          ({ name }) => void (name !== null && cluster.forget(name)),
        )
      },
    },
    topicIds,
  )
}

/** Selects a partition's records before `beforeOffset` for deletion; -1 means up to the high watermark. */
export interface RecordsToDelete extends TopicPartition {
  readonly beforeOffset: number
}

/** Deletes records and returns the partitions' new log start offsets, in input order. */
export function deleteRecords(
  cluster: Cluster,
  partitions: readonly RecordsToDelete[],
): Promise<readonly Outcome<number>[]> {
  const timeoutMs = cluster.settings.operationMsMax
  return sendToBrokers<RecordsToDelete, number>(
    cluster,
    {
      what: 'DeleteRecords',
      locate: atLeaders(cluster),
      send: async (connection, requested) => {
        const topics = byTopic(requested, (name, ofTopic) =>
          deleteRecordsRequestTopic({
            name,
            partitions: ofTopic.map(({ partition, beforeOffset }) =>
              deleteRecordsRequestTopicPartition({
                partitionIndex: partition,
                offset: beforeOffset,
              }),
            ),
          }),
        )
        const request = deleteRecordsRequest({ topics, timeoutMs })
        const response = await connection.call(deleteRecordsApi, request)
        return matchByPartition(
          'DeleteRecords',
          requested,
          response.topics,
          ({ lowWatermark }) => lowWatermark,
        )
      },
    },
    partitions,
  )
}
