import { respondWith } from '@samsa/base'
import {
  ErrorCode,
  heartbeatApi,
  heartbeatResponse,
  type HeartbeatRequest,
  type HeartbeatResponse,
} from '@samsa/protocol'
import type { NodeHandler } from './services.ts'
import { groupResource } from '../security/authorizer.ts'

/** Heartbeat, v0-4. Uses the group's in-memory state and never waits for the log. */
export const heartbeatHandler: NodeHandler<HeartbeatRequest, HeartbeatResponse> = {
  api: heartbeatApi,
  versions: [0, 4],

  admit(request, context) {
    const errorCode = context.may('read', groupResource(request.groupId))
      ? context.services.groups.heartbeat(request)
      : ErrorCode.GROUP_AUTHORIZATION_FAILED
    return respondWith(heartbeatResponse({ errorCode }))
  },
}
