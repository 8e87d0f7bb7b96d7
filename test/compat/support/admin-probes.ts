import {
  alterPartitionReassignmentsApi,
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsRequestTopic,
  alterPartitionReassignmentsRequestTopicPartition,
  alterReplicaLogDirsApi,
  alterReplicaLogDirsRequest,
  alterReplicaLogDirsRequestDir,
  alterReplicaLogDirsRequestDirTopic,
  type Api,
  describeClusterApi,
  describeClusterRequest,
  describeLogDirsApi,
  describeLogDirsRequest,
  describeLogDirsRequestTopic,
  describeProducersApi,
  describeProducersRequest,
  describeProducersRequestTopic,
  describeQuorumApi,
  describeQuorumRequest,
  describeQuorumRequestTopic,
  describeQuorumRequestTopicPartition,
  electLeadersApi,
  electLeadersRequest,
  electLeadersRequestTopicPartition,
  listPartitionReassignmentsApi,
  listPartitionReassignmentsRequest,
  listPartitionReassignmentsRequestTopic,
  offsetDeleteApi,
  offsetDeleteRequest,
  offsetDeleteRequestTopic,
  offsetDeleteRequestTopicPartition,
  unregisterBrokerApi,
  unregisterBrokerRequest,
  updateFeaturesApi,
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
} from '@samsa/protocol'
import type { Probe } from './probe.ts'
import { lifecycleProbes } from './lifecycle-probes.ts'
import { quorumProbes } from './quorum-probes.ts'

function inEveryVersion<Request, Response>(
  api: Api<Request, Response>,
  ...requests: ((directory: string) => Request)[]
): Probe {
  return async (client, directory) => {
    const responses: unknown[] = []
    for (let version = api.versionMin; version <= api.versionMaxStable; version++) {
      for (const request of requests) {
        responses.push(await client.connection.send(api, version, request(directory)))
      }
    }
    return responses
  }
}

type TopicPartitions = readonly (readonly [topic: string, partitions: readonly number[]])[]

const logDirs = (topics: TopicPartitions | null) => () =>
  describeLogDirsRequest({
    topics:
      topics?.map(([topic, partitions]) =>
        describeLogDirsRequestTopic({ topic, partitions: [...partitions] }),
      ) ?? null,
  })

/**
 * Builds an AlterReplicaLogDirs request. The placeholder `DIRECTORY` in the target path stands for the node's log
 * directory.
 */
const alterLogDir =
  (path: string, name: string, partitions: readonly number[]) => (directory: string) =>
    alterReplicaLogDirsRequest({
      dirs: [
        alterReplicaLogDirsRequestDir({
          path: path.replace('DIRECTORY', directory),
          topics: [alterReplicaLogDirsRequestDirTopic({ name, partitions: [...partitions] })],
        }),
      ],
    })

const producers = (topics: TopicPartitions) => () =>
  describeProducersRequest({
    topics: topics.map(([name, partitionIndexes]) =>
      describeProducersRequestTopic({ name, partitionIndexes: [...partitionIndexes] }),
    ),
  })

const deleteOffsets = (groupId: string, topics: TopicPartitions) => () =>
  offsetDeleteRequest({
    groupId,
    topics: topics.map(([name, partitions]) =>
      offsetDeleteRequestTopic({
        name,
        partitions: partitions.map((partitionIndex) =>
          offsetDeleteRequestTopicPartition({ partitionIndex }),
        ),
      }),
    ),
  })

const quorum = (topics: TopicPartitions) => () =>
  describeQuorumRequest({
    topics: topics.map(([topicName, partitions]) =>
      describeQuorumRequestTopic({
        topicName,
        partitions: partitions.map((partitionIndex) =>
          describeQuorumRequestTopicPartition({ partitionIndex }),
        ),
      }),
    ),
  })

const elect =
  (topics: TopicPartitions | null, timeoutMs: number = 10_000) =>
  () =>
    electLeadersRequest({
      timeoutMs,
      topicPartitions:
        topics?.map(([topic, partitions]) =>
          electLeadersRequestTopicPartition({ topic, partitions: [...partitions] }),
        ) ?? null,
    })

const reassign =
  (
    topics: Readonly<Record<string, readonly (readonly [number, readonly number[] | null])[]>>,
    timeoutMs: number = 10_000,
  ) =>
  () =>
    alterPartitionReassignmentsRequest({
      timeoutMs,
      topics: Object.entries(topics).map(([name, partitions]) =>
        alterPartitionReassignmentsRequestTopic({
          name,
          partitions: partitions.map(([partitionIndex, replicas]) =>
            alterPartitionReassignmentsRequestTopicPartition({
              partitionIndex,
              replicas: replicas === null ? null : [...replicas],
            }),
          ),
        }),
      ),
    })

const listReassignments = (topics: TopicPartitions | null) => () =>
  listPartitionReassignmentsRequest({
    topics:
      topics?.map(([name, partitionIndexes]) =>
        listPartitionReassignmentsRequestTopic({ name, partitionIndexes: [...partitionIndexes] }),
      ) ?? null,
  })

const levels =
  (...updates: readonly (readonly [feature: string, level: number])[]) =>
  () =>
    updateFeaturesRequest({
      featureUpdates: updates.map(([feature, maxVersionLevel]) =>
        updateFeaturesRequestFeatureUpdate({ feature, maxVersionLevel }),
      ),
    })

/**
 * Request sequences that compare the admin API responses of Samsa and Apache Kafka. They require topic `t` with
 * records in partitions 0 and 1, group `kept` with offsets for both, and group `readers` with a member that reads
 * `t`.
 */
export const brokerProbes: readonly (readonly [what: string, question: Probe])[] = [
  [
    'log directories and sizes',
    inEveryVersion(
      describeLogDirsApi,
      logDirs(null),
      logDirs([]),
      logDirs([
        ['t', [1, 1, 7]],
        ['none', [0]],
      ]),
    ),
  ],
  [
    'moves of replicas between log directories',
    inEveryVersion(
      alterReplicaLogDirsApi,
      alterLogDir('DIRECTORY', 't', [0, 1]),
      alterLogDir('DIRECTORY', 't', [7]),
      alterLogDir('DIRECTORY/', 't', [0]),
      alterLogDir('DIRECTORY', 'n'.repeat(220), [0]),
      alterLogDir('DIRECTORY', 'none', []),
      alterLogDir('elsewhere', 't', [0]),
    ),
  ],
  [
    'producers of partitions',
    inEveryVersion(
      describeProducersApi,
      producers([
        ['t', [0, 1, 0, 7, -1]],
        ['none', [0]],
        ['bad name', [0, 1]],
        ['', [0]],
        ['t', []],
      ]),
    ),
  ],
  [
    'deletion of group offsets',
    inEveryVersion(
      offsetDeleteApi,
      deleteOffsets('readers', [['t', [0, 7]]]),
      deleteOffsets('kept', [
        ['none', [0]],
        ['t', [0, 0, 7]],
        ['none', [1]],
      ]),
      deleteOffsets('kept', []),
      deleteOffsets('nobody', [['t', [0]]]),
      deleteOffsets('', [['t', [0]]]),
    ),
  ],
  [
    'the metadata quorum',
    inEveryVersion(
      describeQuorumApi,
      quorum([['__cluster_metadata', [0]]]),
      quorum([['__cluster_metadata', [0, 0]]]),
      quorum([
        ['t', [0]],
        ['__cluster_metadata', [0]],
      ]),
      quorum([]),
    ),
  ],
  [
    'elections',
    inEveryVersion(
      electLeadersApi,
      elect([
        ['t', [0, 1, 7]],
        ['none', [0]],
      ]),
      elect(null),
      elect([]),
      elect([['t', [0]]], 0),
    ),
  ],
  [
    'unclean elections and an unknown election type',
    async ({ connection }) => {
      const responses: unknown[] = []
      for (const electionType of [1, 5]) {
        const request = { ...elect([['t', [0]]])(), electionType }
        responses.push(await connection.send(electLeadersApi, 2, request))
      }
      return responses
    },
  ],
  [
    'partition reassignments',
    inEveryVersion(
      alterPartitionReassignmentsApi,
      reassign({
        t: [
          [0, [1]],
          [1, null],
          [7, [1]],
          [0, [1, 1]],
          [0, [2]],
          [0, []],
        ],
        none: [[0, null]],
      }),
      reassign({ t: [[0, [1]]] }, 0),
      reassign({}),
    ),
  ],
  [
    'reassignments in progress',
    inEveryVersion(
      listPartitionReassignmentsApi,
      listReassignments(null),
      listReassignments([]),
      listReassignments([['t', [0, 7]]]),
    ),
  ],
  [
    'feature levels',
    inEveryVersion(
      updateFeaturesApi,
      levels(['metadata.version', 33]),
      levels(['metadata.version', 34]),
      levels(['metadata.version', 29]),
      levels(['metadata.version', 33], ['never.heard.of', 1]),
      levels(['never.heard.of', 0]),
      levels(['kraft.version', 1]),
      levels(['kraft.version', 0]),
      levels(),
    ),
  ],
  [
    'unregistration of unknown brokers',
    inEveryVersion(
      unregisterBrokerApi,
      () => unregisterBrokerRequest({ brokerId: 9 }),
      () => unregisterBrokerRequest({ brokerId: -1 }),
    ),
  ],
]

const endpoints = (endpointType: number) => () => describeClusterRequest({ endpointType })

/** Request sequences that compare the controller listeners (KIP-919) of Samsa and Apache Kafka. */
export const controllerProbes: readonly (readonly [what: string, question: Probe])[] = [
  [
    'controllers of the cluster',
    async ({ connection }) => {
      const responses: unknown[] = [await connection.send(describeClusterApi, 0, endpoints(1)())]
      for (const endpointType of [1, 2, 3]) {
        responses.push(await connection.send(describeClusterApi, 1, endpoints(endpointType)()))
        responses.push(await connection.send(describeClusterApi, 2, endpoints(endpointType)()))
      }
      return responses
    },
  ],
  ...brokerProbes.filter(([what]) =>
    ['the metadata quorum', 'elections', 'partition reassignments', 'feature levels'].includes(
      what,
    ),
  ),
  ...quorumProbes,
  ...lifecycleProbes,
]
