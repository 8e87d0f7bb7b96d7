/** Routes the requests for the offsets and the deletion of share groups (KIP-932). */
import { type Admission, Completion, estimateBytes, respondWith, UNKNOWN_CLIENT } from '@samsa/base'
import {
  type AlterShareGroupOffsetsRequest,
  type AlterShareGroupOffsetsResponse,
  alterShareGroupOffsetsResponse,
  type DeleteShareGroupOffsetsRequest,
  type DeleteShareGroupOffsetsResponse,
  deleteShareGroupOffsetsResponse,
  type DescribeShareGroupOffsetsRequestGroup,
  type DescribeShareGroupOffsetsResponseGroup,
  describeShareGroupOffsetsResponseGroup,
  ErrorCode,
} from '@samsa/protocol'
import { mapAdmission, type MaybeCompletion, respondInOrder } from '../../runtime/completions.ts'
import type { ShareOffsetsAccess } from '../group-coordinator.ts'
import { Rejection } from '../modern/rejection.ts'
import type { GroupShard } from '../shard/group-shard.ts'
import { alterShareOffsets } from '../share/alter-offsets.ts'
import { deleteShareGroup, deleteShareOffsets } from '../share/delete.ts'
import {
  listInitialized,
  readShareOffsets,
  type RequestedTopic,
} from '../share/describe-offsets.ts'
import { isGroupIdTooLong } from '../text-limits.ts'
import type { GroupRouter } from './group-router.ts'

/** As in Apache Kafka, any broker describes named partitions. Only the group's coordinator can list all of them. */
export function routeDescribeShareOffsets(
  router: GroupRouter,
  { groupId, topics }: DescribeShareGroupOffsetsRequestGroup,
  { mayDescribe, ...leaders }: ShareOffsetsAccess,
): MaybeCompletion<DescribeShareGroupOffsetsResponseGroup> {
  const errorResponse = (errorCode: number): DescribeShareGroupOffsetsResponseGroup =>
    describeShareGroupOffsetsResponseGroup({ groupId, errorCode })
  if (router.isClosed) return errorResponse(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  if (isGroupIdTooLong(groupId)) return errorResponse(ErrorCode.INVALID_GROUP_ID)
  const requested =
    topics ??
    router.runtime.read<RequestedTopic[] | number>(
      router.partitionFor(groupId),
      (shard, epoch) =>
        listInitialized(shard, groupId, epoch).filter(({ topicName }) => mayDescribe(topicName)),
      (errorCode) => errorCode,
    )
  if (typeof requested === 'number') return errorResponse(requested)
  const sources = {
    topics: router.environment.image.topics,
    shareState: router.shareState,
    ...leaders,
  }
  return toCompletion(readShareOffsets(sources, groupId, requested)).map((results) =>
    describeShareGroupOffsetsResponseGroup({ groupId, topics: results }),
  )
}

export function routeAlterShareOffsets(
  router: GroupRouter,
  request: AlterShareGroupOffsetsRequest,
): Admission<AlterShareGroupOffsetsResponse> {
  const altered = runStateTask(router, request.groupId, (shard) =>
    router.growth.admit(shard, request.groupId, UNKNOWN_CLIENT, estimateBytes(request))
      ? alterShareOffsets(shard, request)
      : Promise.resolve(new Rejection(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)),
  )
  return mapAdmission(altered, (result) => alterShareGroupOffsetsResponse(toResponseFields(result)))
}

export function routeDeleteShareOffsets(
  router: GroupRouter,
  request: DeleteShareGroupOffsetsRequest,
): Admission<DeleteShareGroupOffsetsResponse> {
  const deleted = runStateTask(router, request.groupId, (shard) =>
    deleteShareOffsets(shard, request),
  )
  return mapAdmission(deleted, (result) =>
    deleteShareGroupOffsetsResponse(toResponseFields(result)),
  )
}

export function routeDeleteShareGroup(router: GroupRouter, groupId: string): Admission<number> {
  const deleted = runStateTask(router, groupId, (shard) => deleteShareGroup(shard, groupId))
  return mapAdmission(deleted, (result) =>
    result instanceof Rejection ? result.errorCode : result,
  )
}

/** The client's next request waits for the whole task, because only its end decides the group's state. */
function runStateTask<Result>(
  router: GroupRouter,
  groupId: string,
  task: (shard: GroupShard) => Promise<Result | Rejection>,
): Admission<Result | Rejection> {
  const groupIdError = router.validateGroupId(groupId)
  if (groupIdError !== ErrorCode.NONE) return respondWith(new Rejection(groupIdError))
  return respondInOrder(
    router.runtime.read<MaybeCompletion<Result | Rejection>>(
      router.partitionFor(groupId),
      (shard) => toCompletion(shard.shareTasks.run(groupId, () => task(shard))),
      (errorCode) => new Rejection(errorCode),
    ),
  )
}

function toResponseFields<Topic>(
  result: Topic[] | Rejection,
): { responses: Topic[] } | { errorCode: number; errorMessage: string | null } {
  return result instanceof Rejection
    ? { errorCode: result.errorCode, errorMessage: result.message }
    : { responses: result }
}

function toCompletion<Value>(promise: Promise<Value>): Completion<Value> {
  const completion = new Completion<Value>()
  void promise.then(
    (value) => completion.resolve(value),
    (error: unknown) => completion.reject(error as Error),
  )
  return completion
}
