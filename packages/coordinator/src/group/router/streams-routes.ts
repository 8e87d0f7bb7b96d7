/** Routes the requests of streams groups (KIP-1071). */
import { type Admission, respondWith } from '@samsa/base'
import {
  ErrorCode,
  type StreamsGroupDescribeResponseGroup,
  type StreamsGroupHeartbeatRequest,
} from '@samsa/protocol'
import { toCoordinatorError } from '../../runtime/coordinator-error.ts'
import { formatClientHost } from '../client-host.ts'
import type { GroupClient, StreamsHeartbeatResult } from '../group-coordinator.ts'
import { Rejection } from '../modern/rejection.ts'
import { describeStreamsGroup, describeStreamsGroupError } from '../streams/describe.ts'
import { heartbeatError } from '../streams/heartbeat-response.ts'
import { streamsHeartbeat } from '../streams/heartbeat.ts'
import { validateStreamsHeartbeat } from '../streams/validate-heartbeat.ts'
import type { GroupRouter } from './group-router.ts'

export function routeStreamsGroupHeartbeat(
  router: GroupRouter,
  request: StreamsGroupHeartbeatRequest,
  { version, clientId, host }: GroupClient,
): Admission<StreamsHeartbeatResult> {
  const rejection = router.isClosed
    ? new Rejection(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    : validateStreamsHeartbeat(request)
  if (rejection !== undefined) return respondWith(heartbeatError(rejection))
  const sender = { version, clientId: clientId ?? '', clientHost: formatClientHost(host) }
  return router.write(request.groupId, {
    name: 'streamsGroupHeartbeat',
    decide: (shard, nowMs) => streamsHeartbeat(shard, request, sender, nowMs),
    errorResponse: (errorCode) => heartbeatError(new Rejection(toCoordinatorError(errorCode))),
  })
}

export function routeDescribeStreamsGroup(
  router: GroupRouter,
  groupId: string,
): StreamsGroupDescribeResponseGroup {
  const errorResponse = (errorCode: number): StreamsGroupDescribeResponseGroup =>
    describeStreamsGroupError(groupId, errorCode)
  const groupIdError = router.validateGroupId(groupId)
  if (groupIdError !== ErrorCode.NONE) return errorResponse(groupIdError)
  return router.runtime.read(
    router.partitionFor(groupId),
    (shard, epoch) => describeStreamsGroup(shard, groupId, epoch),
    errorResponse,
  )
}
