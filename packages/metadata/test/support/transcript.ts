import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import process from 'node:process'
import { nodeId, success, type Uuid } from '@samsa/base'
import { resourceType } from '@samsa/config'
import { startupWith } from '@samsa/config/test-support'
import {
  alterPartitionRequest,
  alterPartitionRequestTopic,
  alterPartitionRequestTopicPartition,
  alterPartitionRequestTopicPartitionNewIsrReplica,
  assignReplicasToDirsRequest,
  assignReplicasToDirsRequestDirectory,
  assignReplicasToDirsRequestDirectoryTopic,
  assignReplicasToDirsRequestDirectoryTopicPartition,
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsRequestTopic,
  alterPartitionReassignmentsRequestTopicPartition,
  brokerHeartbeatRequest,
  createPartitionsRequestTopic,
  createPartitionsRequestTopicAssignment,
  createTopicsRequestTopic,
  createTopicsRequestTopicAssignment,
  createTopicsRequestTopicConfig,
  electLeadersRequest,
  electLeadersRequestTopicPartition,
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '@samsa/protocol'
import { metadataRecordSchema } from '@samsa/raft'
import type { ControllerOperation } from '../../src/controller/controller.ts'
import { alterConfigs } from '../../src/controller/operations/alter-configs.ts'
import { alterPartition } from '../../src/controller/operations/alter-partition.ts'
import { alterPartitionReassignments } from '../../src/controller/operations/alter-partition-reassignments.ts'
import { allocateProducerIds } from '../../src/controller/operations/allocate-producer-ids.ts'
import {
  assignDirectories,
  assignReplicasToDirs,
} from '../../src/controller/operations/assign-directories.ts'
import { brokerHeartbeat } from '../../src/controller/operations/broker-heartbeat.ts'
import {
  beginControlledShutdown,
  fenceBroker,
  unfenceBroker,
} from '../../src/controller/operations/broker-state.ts'
import { createPartitions } from '../../src/controller/operations/create-partitions.ts'
import { createTopics } from '../../src/controller/operations/create-topics.ts'
import { deleteTopics } from '../../src/controller/operations/delete-topics.ts'
import { electLeaders } from '../../src/controller/operations/elect-leaders.ts'
import { loseDirectories } from '../../src/controller/operations/lose-directories.ts'
import { registerBroker } from '../../src/controller/operations/register-broker.ts'
import { registerController } from '../../src/controller/operations/register-controller.ts'
import { unregisterBroker } from '../../src/controller/operations/unregister-broker.ts'
import { updateFeatures } from '../../src/controller/operations/update-features.ts'
import { level } from './records.ts'
import { ControllerBench, plainRules, registrationOf } from './controller-bench.ts'

/**
 * A transcript is a text file. A line starting with `>` is a command: a name followed by JSON. The run generates
 * the lines after it: records (`+`) and the response (`<`). Comments (`#`) and empty lines are written by hand.
 * `UPDATE_GOLDEN=1` regenerates the file; review the diff.
 */

type Fields = Readonly<Record<string, unknown>>

interface NewTopic {
  readonly name: string
  readonly partitions?: number
  readonly replicas?: number
  /** The broker IDs of the replicas, keyed by partition number. */
  readonly assignment?: Readonly<Record<string, number[]>>
  readonly configs?: Readonly<Record<string, string | null>>
}

interface AskedIsr {
  readonly partition?: number
  readonly isr: readonly (number | readonly [id: number, brokerEpoch: number])[]
  readonly leaderEpoch?: number
  readonly partitionEpoch?: number
  readonly recovering?: boolean
}

function newTopic({ name, partitions, replicas, assignment, configs }: NewTopic) {
  return createTopicsRequestTopic({
    name,
    numPartitions: partitions ?? -1,
    replicationFactor: replicas ?? -1,
    assignments: Object.entries(assignment ?? {}).map(([partition, brokerIds]) =>
      createTopicsRequestTopicAssignment({ partitionIndex: Number(partition), brokerIds }),
    ),
    configs: Object.entries(configs ?? {}).map(([key, value]) =>
      createTopicsRequestTopicConfig({ name: key, value }),
    ),
  })
}

/**
 * Parses a transcript command's map from topic name to items. Returns undefined, meaning all topics, if the map is
 * absent.
 */
function byTopic<Item>(value: unknown): [topic: string, items: Item[]][] | undefined {
  return value === undefined ? undefined : Object.entries(value as Record<string, Item[]>)
}

const operations: Readonly<Record<string, (fields: Fields) => ControllerOperation<unknown>>> = {
  createTopics: (fields) =>
    createTopics({
      topics: (fields['topics'] as NewTopic[]).map(newTopic),
      validateOnly: fields['validateOnly'] === true,
      rules: plainRules,
      mayDescribe: (name) => name !== 'hidden',
      rejected: [],
    }),
  deleteTopics: (fields) =>
    deleteTopics({
      topics: [
        ...((fields['names'] ?? []) as string[]).map((name) => ({ name, topicId: null })),
        ...((fields['ids'] ?? []) as Uuid[]).map((topicId) => ({ name: null, topicId })),
      ],
      repeatedIds: new Set(),
      authorize: () => undefined,
      rejected: [],
    }),
  createPartitions: (fields) =>
    createPartitions({
      topics: (fields['topics'] as { name: string; count: number; assignments?: number[][] }[]).map(
        ({ name, count, assignments }) =>
          createPartitionsRequestTopic({
            name,
            count,
            assignments:
              assignments?.map((brokerIds) =>
                createPartitionsRequestTopicAssignment({ brokerIds }),
              ) ?? null,
          }),
      ),
      validateOnly: fields['validateOnly'] === true,
      rejected: [],
    }),
  electLeaders: ({ type, partitions }) =>
    electLeaders(
      electLeadersRequest({
        electionType: (type ?? 0) as number,
        topicPartitions:
          byTopic<number>(partitions)?.map(([topic, indexes]) =>
            electLeadersRequestTopicPartition({ topic, partitions: indexes }),
          ) ?? null,
      }),
    ),
  /** Alters a topic's configs, or broker configs if no topic is named. */
  alterConfigs: ({ broker, topic, values }) =>
    alterConfigs({
      resources: [
        {
          resourceType: topic === undefined ? resourceType.broker : resourceType.topic,
          resourceName: (topic ?? broker ?? '') as string,
          alteration: () => success(new Map(Object.entries(values as Fields) as [string, null][])),
        },
      ],
      validateOnly: false,
      startup: startupWith(),
      respond: (responses) =>
        responses.map(({ errorCode, errorMessage }) => [errorCode, errorMessage]),
    }),
  /**
   * In this test command, partitions are keyed by topic ID, and an ISR entry may be a pair of broker ID and broker
   * epoch.
   */
  alterPartition: ({ id, epoch, topics }) =>
    alterPartition(
      alterPartitionRequest({
        brokerId: id as number,
        brokerEpoch: epoch as number,
        topics: byTopic<AskedIsr>(topics)!.map(([topicId, partitions]) =>
          alterPartitionRequestTopic({
            topicId: topicId as Uuid,
            partitions: partitions.map(
              ({ partition, isr, leaderEpoch, partitionEpoch, recovering }) =>
                alterPartitionRequestTopicPartition({
                  partitionIndex: partition ?? 0,
                  leaderEpoch: leaderEpoch ?? 0,
                  partitionEpoch: partitionEpoch ?? 0,
                  leaderRecoveryState: recovering === true ? 1 : 0,
                  newIsr: isr.filter((it) => typeof it === 'number'),
                  newIsrWithEpochs: isr
                    .filter((it) => typeof it !== 'number')
                    .map(([brokerId, brokerEpoch]) =>
                      alterPartitionRequestTopicPartitionNewIsrReplica({ brokerId, brokerEpoch }),
                    ),
                }),
            ),
          }),
        ),
      }),
    ),
  reassign: ({ moves, keepsCount }) =>
    alterPartitionReassignments(
      alterPartitionReassignmentsRequest({
        allowReplicationFactorChange: keepsCount !== true,
        topics: byTopic<[number, number[] | null]>(moves)!.map(([name, partitions]) =>
          alterPartitionReassignmentsRequestTopic({
            name,
            partitions: partitions.map(([partitionIndex, replicas]) =>
              alterPartitionReassignmentsRequestTopicPartition({ partitionIndex, replicas }),
            ),
          }),
        ),
      }),
    ),
  updateFeatures: ({ levels, type, version, validateOnly }) =>
    updateFeatures({
      nodeId: nodeId(1),
      includesFeatureResults: version === 1,
      request: updateFeaturesRequest({
        validateOnly: validateOnly === true,
        featureUpdates: Object.entries(levels as Record<string, number>).map(
          ([feature, maxVersionLevel]) =>
            updateFeaturesRequestFeatureUpdate({
              feature,
              maxVersionLevel,
              upgradeType: (type ?? 1) as number,
            }),
        ),
      }),
    }),
  unregisterBroker: ({ id }) => unregisterBroker(nodeId(id as number)),
  registerBroker: ({ id, rack, incarnation, previousBrokerEpoch, directories }) => {
    const registration = registrationOf(
      id as number,
      (rack ?? null) as string | null,
      (incarnation ?? 1) as number,
    )
    return registerBroker({
      ...registration,
      previousBrokerEpoch: (previousBrokerEpoch ?? -1) as number,
      directories: (directories ?? registration.directories) as Uuid[],
    })
  },
  registerController: ({ id }) => {
    const { endpoints, features, incarnationId } = registrationOf(id as number)
    return registerController({
      controllerId: nodeId(id as number),
      endpoints: endpoints.map((endpoint) => ({ ...endpoint, name: 'CONTROLLER' })),
      features,
      incarnationId,
    })
  },
  unfenceBroker: ({ id }) => unfenceBroker(nodeId(id as number)),
  beginControlledShutdown: ({ id }) => beginControlledShutdown(nodeId(id as number)),
  fenceBroker: ({ id }) => fenceBroker(nodeId(id as number)),
  loseDirectories: ({ id, lost }) => loseDirectories(nodeId(id as number), lost as Uuid[]),
  assignDirectories: ({ id, topicId, lies }) =>
    assignDirectories(
      nodeId(id as number),
      Object.entries(lies as Record<string, Uuid>).map(([partition, directoryId]) => ({
        topicId: topicId as Uuid,
        partition: Number(partition),
        directoryId,
      })),
    ),
  brokerHeartbeat: ({ id, epoch, offset, fence, shutDown, offline, cordoned }) =>
    brokerHeartbeat(
      brokerHeartbeatRequest({
        brokerId: id as number,
        brokerEpoch: epoch as number,
        currentMetadataOffset: (offset ?? epoch) as number,
        wantFence: fence === true,
        wantShutDown: shutDown === true,
        offlineLogDirs: (offline ?? []) as Uuid[],
        cordonedLogDirs: (cordoned ?? null) as Uuid[] | null,
      }),
    ),
  assignReplicasToDirs: ({ id, epoch, directories }) =>
    assignReplicasToDirs(
      assignReplicasToDirsRequest({
        brokerId: id as number,
        brokerEpoch: epoch as number,
        directories: Object.entries(directories as Record<Uuid, Record<Uuid, number[]>>).map(
          ([directoryId, topics]) =>
            assignReplicasToDirsRequestDirectory({
              id: directoryId as Uuid,
              topics: Object.entries(topics).map(([topicId, partitions]) =>
                assignReplicasToDirsRequestDirectoryTopic({
                  topicId: topicId as Uuid,
                  partitions: partitions.map((partitionIndex) =>
                    assignReplicasToDirsRequestDirectoryTopicPartition({ partitionIndex }),
                  ),
                }),
              ),
            }),
        ),
      }),
    ),
  allocateProducerIds: ({ id, epoch }) =>
    allocateProducerIds(nodeId(id as number), epoch as number),
  setFeature: ({ name, level: to }) => ({
    name: 'setFeature',
    decide: () => ({ records: [level(name as string, to as number)], response: undefined }),
  }),
}

/** Strips the unknown tagged fields from a message. Fields with default values are kept. */
function shown(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(shown)
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).filter(([key]) => key !== 'unknownTaggedFields')
  return Object.fromEntries(entries.map(([key, it]) => [key, shown(it)]))
}

function runCommand(bench: ControllerBench, line: string): string[] {
  const [name, json] = /^> (\w+) ?(.*)$/.exec(line)!.slice(1) as [string, string]
  const operation = operations[name]!((json === '' ? {} : JSON.parse(json)) as Fields)
  const before = bench.raft.batches.length
  const answer = bench.run(operation)
  const batches = bench.raft.batches.slice(before)
  const records = batches.flatMap(({ baseOffset, records: list, controlRecords }) => [
    ...controlRecords.map(({ kind, message }, index) => {
      return `+ ${baseOffset + index} ${kind} ${JSON.stringify(shown(message))}`
    }),
    ...list.map(({ type, version, message }, index) => {
      const text = JSON.stringify(shown(message))
      return `+ ${baseOffset + index} ${metadataRecordSchema(type)!.name} v${version} ${text}`
    }),
  ])
  return [...records, ...(answer === undefined ? [] : [`< ${JSON.stringify(shown(answer))}`])]
}

/** Runs the controller commands in a test transcript and returns the transcript with their new results. */
export function runTranscript(text: string): string {
  const bench = new ControllerBench()
  const lines: string[] = []
  for (const line of text.split('\n')) {
    if (/^[+<]/.test(line)) continue
    lines.push(line)
    if (line.startsWith('>')) lines.push(...runCommand(bench, line))
  }
  return lines.join('\n')
}

/**
 * Replays a transcript file of controller commands and their results. Returns the recorded text and the new text,
 * which are equal if behavior is unchanged.
 */
export function transcript(name: string): { readonly recorded: string; readonly run: string } {
  const path = fileURLToPath(new URL(`../transcripts/${name}.txt`, import.meta.url))
  const recorded = readFileSync(path, 'utf8')
  const run = runTranscript(recorded)
  if (process.env['UPDATE_GOLDEN'] === '1') {
    writeFileSync(path, run)
    return { recorded: run, run }
  }
  return { recorded, run }
}
