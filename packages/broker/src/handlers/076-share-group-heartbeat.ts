import { respondWith } from '@samsa/base'
import {
  ErrorCode,
  shareGroupHeartbeatApi,
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponse,
  shareGroupHeartbeatResponse,
} from '@samsa/protocol'
import { admitInSlices } from '../handler-support/admit-in-slices.ts'
import { groupClientOf, mayDescribeTopics } from '../handler-support/group-client.ts'
import { isShareEnabled, SHARE_DISABLED } from '../handler-support/share-enabled.ts'
import { groupResource } from '../security/authorizer.ts'
import type { NodeHandler } from './services.ts'

/** The length of a UUID with hyphens, which is Apache Kafka's limit. */
const MEMBER_ID_CHARACTERS_MAX = 36

/**
 * ShareGroupHeartbeat, v1 (KIP-932). One request joins a share group, receives the assignment, or leaves. The client
 * generates its member id, and needs Describe on every topic that it names.
 */
export const shareGroupHeartbeatHandler: NodeHandler<
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse
> = {
  api: shareGroupHeartbeatApi,
  versions: [1, 1],
  comesInBursts: true,

  admit: admitInSlices(function* (request, context) {
    const { groupId, memberId } = request
    const fail = (errorCode: number, errorMessage: string | null = null) =>
      respondWith(shareGroupHeartbeatResponse({ errorCode, errorMessage }))
    if (!isShareEnabled(context.services))
      return fail(ErrorCode.UNSUPPORTED_VERSION, SHARE_DISABLED)
    if (!context.may('read', groupResource(groupId)))
      return fail(ErrorCode.GROUP_AUTHORIZATION_FAILED)
    if (memberId === '' || memberId.length > MEMBER_ID_CHARACTERS_MAX) {
      return fail(
        ErrorCode.INVALID_REQUEST,
        `MemberId must have 1 to ${MEMBER_ID_CHARACTERS_MAX} characters.`,
      )
    }
    const topics = request.subscribedTopicNames ?? []
    if (!(yield* mayDescribeTopics(context, topics)))
      return fail(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    return context.services.groups.shareGroupHeartbeat(request, groupClientOf(context))
  }),
}
