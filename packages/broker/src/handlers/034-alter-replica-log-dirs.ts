import { mapInSteps, respondWith } from '@samsa/base'
import type { LogDirectory } from '@samsa/log'
import {
  alterReplicaLogDirsApi,
  type AlterReplicaLogDirsRequest,
  alterReplicaLogDirsResponse,
  type AlterReplicaLogDirsResponse,
  deleteStraysTag,
  ErrorCode,
  type StrayDeletion,
  straysDeletedTag,
} from '@samsa/protocol'
import { admitInSlices } from '../handler-support/admit-in-slices.ts'
import type { NodeContext, NodeHandler } from './services.ts'
import { isCordoned } from '@samsa/metadata'
import { ResponseCollector, PartitionsInRequest } from '@samsa/replica'
import { CLUSTER } from '../security/authorizer.ts'

/** The future replica's directory name, `topic-partition.<32 hex digits>-future`, must fit this file name limit. */
const FILE_NAME_LENGTH_MAX = 255
const COPY_SUFFIX_LENGTH = '.'.length + 32 + '-future'.length

/**
 * AlterReplicaLogDirs, v1-2 (KIP-113). Moves each replica to the given log directory. The response is sent once the
 * future replica is created; it is copied in the background, and DescribeLogDirs shows the progress. A later
 * request replaces an earlier one, and naming the replica's current directory cancels the move. If a partition is
 * listed under several directories, the last one is used. A request with Samsa's tag for strays deletes those instead.
 */
export const alterReplicaLogDirsHandler: NodeHandler<
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse
> = {
  api: alterReplicaLogDirsApi,
  versions: [1, 2],

  admit: admitInSlices(function* (request, context) {
    const isDenied = !context.may('alter', CLUSTER)
    const deletion = deleteStraysTag.decode(request.unknownTaggedFields)
    if (deletion !== undefined) return respondWith(deleteStrays(deletion, isDenied, context))
    const requested = new PartitionsInRequest<string>()
    for (const { path, topics } of request.dirs) {
      for (const { name, partitions } of topics) {
        for (const partition of partitions) requested.add(name, partition, path)
      }
    }
    const response = alterReplicaLogDirsResponse()
    const gathering = new ResponseCollector(response)
    for (const [topicName, partitions] of requested.topics) {
      yield
      const results = yield* mapInSteps(
        partitions,
        ({ index: partitionIndex, requested: path }) => {
          const errorCode = isDenied ? ErrorCode.CLUSTER_AUTHORIZATION_FAILED : ErrorCode.NONE
          const result = {
            partitionIndex,
            errorCode: errorCode as number,
            unknownTaggedFields: null,
          }
          if (isDenied) return result
          const target = targetOf(topicName, partitionIndex, path, context)
          if (typeof target === 'number') result.errorCode = target
          else gathering.wait(move(topicName, result, target, context))
          return result
        },
      )
      response.results.push({ topicName, partitions: results, unknownTaggedFields: null })
    }
    return respondWith(gathering.finish())
  }),
}

function deleteStrays(
  deletion: StrayDeletion,
  isDenied: boolean,
  { principal, services }: NodeContext,
) {
  const denial = { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage: '' }
  const response = alterReplicaLogDirsResponse()
  const gathering = new ResponseCollector(response)
  const deleting = isDenied
    ? Promise.resolve(denial)
    : services.recovery.strays.delete(deletion, `${principal.type}:${principal.name}`)
  gathering.wait(
    deleting.then((result) => {
      response.unknownTaggedFields = straysDeletedTag.encode(result)
    }),
  )
  return gathering.finish()
}

/** Returns the target log directory, or the error code if the partition cannot be moved there. */
function targetOf(
  topic: string,
  partition: number,
  path: string,
  { services }: NodeContext,
): LogDirectory | number {
  const { logs, metadata, nodeId, replicas } = services
  const nameLength = `${topic}-${partition}`.length + COPY_SUFFIX_LENGTH
  if (nameLength > FILE_NAME_LENGTH_MAX) return ErrorCode.INVALID_TOPIC_EXCEPTION
  const directory = logs.directories.find(({ absolutePath }) => absolutePath === path)
  if (directory === undefined) return ErrorCode.LOG_DIR_NOT_FOUND
  if (directory.isOffline) return ErrorCode.KAFKA_STORAGE_ERROR
  const self = metadata.image().cluster.brokers.get(nodeId)
  if (isCordoned(self, directory.meta.directoryId)) return ErrorCode.INVALID_REPLICA_ASSIGNMENT
  const hosted = replicas.topic(topic)?.partitions[partition]
  if (hosted === undefined) return toLegacyErrorCode(replicas.absence(topic, partition))
  return hosted.isOpen && !hosted.log.isOffline ? directory : toLegacyErrorCode(hosted.errorCode)
}

async function move(
  topic: string,
  result: { readonly partitionIndex: number; errorCode: number },
  directory: LogDirectory,
  { services }: NodeContext,
): Promise<void> {
  const { partitionIndex: partition } = result
  try {
    await services.logs.move(topic, partition, directory)
  } catch (error) {
    const to = directory.path
    services.logger.log('warn', 'failed to move partition to another log directory', {
      topic,
      partition,
      to,
      error,
    })
    result.errorCode = ErrorCode.KAFKA_STORAGE_ERROR
  }
}

/** Clients of AlterReplicaLogDirs expect REPLICA_NOT_AVAILABLE instead of NOT_LEADER_OR_FOLLOWER. */
function toLegacyErrorCode(errorCode: number): number {
  const isElsewhere = errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER
  return isElsewhere ? ErrorCode.REPLICA_NOT_AVAILABLE : errorCode
}
