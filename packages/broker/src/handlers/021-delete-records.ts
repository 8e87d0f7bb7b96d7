import { NO_OFFSET } from '@samsa/base'
import type { Offset } from '@samsa/base'
import { respondInOrder } from '@samsa/coordinator'
import {
  deleteRecordsApi,
  type DeleteRecordsRequest,
  deleteRecordsResponse,
  type DeleteRecordsResponse,
  type DeleteRecordsResponseTopicPartition,
  ErrorCode,
  isInternalTopic,
} from '@samsa/protocol'
import { admitInSlices } from '../handler-support/admit-in-slices.ts'
import type { NodeContext, NodeHandler } from './services.ts'
import {
  codeOfLogFailure,
  ResponseCollector,
  findLeaderOrError,
  type LocalPartition,
  PartitionsInRequest,
} from '@samsa/replica'
import { topicResource } from '../security/authorizer.ts'

/** Special offset that means "delete up to the high watermark". */
const HIGH_WATERMARK = -1
const NO_EPOCH = -1

/**
 * DeleteRecords, v0-2. Advances the log start offset; a lower offset changes nothing and returns the current start.
 * If a partition is listed twice, the last entry is used.
 *
 * Errors: OFFSET_OUT_OF_RANGE above the high watermark, POLICY_VIOLATION if `cleanup.policy` is only `compact`,
 * INVALID_TOPIC_EXCEPTION for internal topics.
 *
 * Responds with the low watermark once the new start offset is on disk here and every live replica has reached it,
 * or with REQUEST_TIMED_OUT after the request's timeout.
 */
export const deleteRecordsHandler: NodeHandler<DeleteRecordsRequest, DeleteRecordsResponse> = {
  api: deleteRecordsApi,
  versions: [0, 2],

  admit: admitInSlices(function* (request, context) {
    const { timeoutMs } = request
    const response = deleteRecordsResponse()
    const gathering = new ResponseCollector(response)
    const requested = new PartitionsInRequest<number>()
    for (const { name, partitions } of request.topics) {
      for (const { partitionIndex, offset } of partitions)
        requested.add(name, partitionIndex, offset)
    }
    for (const [name, entries] of requested.topics) {
      const topicErrorCode = context.may('delete', topicResource(name))
        ? ErrorCode.NONE
        : ErrorCode.TOPIC_AUTHORIZATION_FAILED
      const partitions: DeleteRecordsResponseTopicPartition[] = []
      for (const { index, requested: offset } of entries) {
        yield
        const result = partitionResponse(index, topicErrorCode)
        partitions.push(result)
        if (topicErrorCode !== ErrorCode.NONE) continue
        const work = startDeletion(context, { topic: name, index, offset, timeoutMs }, result)
        if (work !== undefined) gathering.wait(work)
      }
      response.topics.push({ name, partitions, unknownTaggedFields: null })
    }
    return respondInOrder(gathering.finish())
  }),
}

interface Deletion {
  readonly topic: string
  readonly index: number
  readonly offset: number
  readonly timeoutMs: number
}

/** Starts deleting one partition's records. Returns undefined if there is nothing to wait for. */
function startDeletion(
  context: NodeContext,
  requested: Deletion,
  response: DeleteRecordsResponseTopicPartition,
): Promise<void> | undefined {
  const { topic, index, offset } = requested
  const partition = findLeaderOrError(context.services.replicas, topic, index, NO_EPOCH)
  const isHere = typeof partition !== 'number'
  response.errorCode = isHere ? validateOffset(partition, offset) : partition
  // UNKNOWN_TOPIC_OR_PARTITION takes precedence over the error for an internal topic, which takes precedence over
  // NOT_LEADER_OR_FOLLOWER.
  const isUnknown = response.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  if (isInternalTopic(topic) && !isUnknown) response.errorCode = ErrorCode.INVALID_TOPIC_EXCEPTION
  if (!isHere || response.errorCode !== ErrorCode.NONE) return undefined
  return deletePrefix(context, partition, requested, response)
}

function validateOffset(partition: LocalPartition, offset: number): number {
  const { isCompacted, isDeleted } = partition.log.config
  if (isCompacted && !isDeleted) return ErrorCode.POLICY_VIOLATION
  const isInRange = offset >= HIGH_WATERMARK && offset <= partition.highWatermark
  return isInRange ? ErrorCode.NONE : ErrorCode.OFFSET_OUT_OF_RANGE
}

async function deletePrefix(
  context: NodeContext,
  partition: LocalPartition,
  { offset, timeoutMs }: Deletion,
  response: DeleteRecordsResponseTopicPartition,
): Promise<void> {
  const upTo = offset === HIGH_WATERMARK ? partition.highWatermark : (offset as Offset)
  try {
    const { errorCode, lowWatermark } = await partition.deleteRecords(upTo, timeoutMs)
    response.errorCode = errorCode
    response.lowWatermark = lowWatermark
  } catch (error) {
    const { logger } = context.services
    logger.log('warn', 'failed to delete records', { partition: partition.name, error })
    response.errorCode = partition.mapAppendError(codeOfLogFailure(error))
  }
}

function partitionResponse(
  partitionIndex: number,
  errorCode: number,
): DeleteRecordsResponseTopicPartition {
  return { partitionIndex, lowWatermark: NO_OFFSET, errorCode, unknownTaggedFields: null }
}
