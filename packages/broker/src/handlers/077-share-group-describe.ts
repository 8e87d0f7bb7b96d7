import { respondWith } from '@samsa/base'
import { describeShareGroupError } from '@samsa/coordinator'
import {
  ErrorCode,
  shareGroupDescribeApi,
  type ShareGroupDescribeRequest,
  type ShareGroupDescribeResponse,
  shareGroupDescribeResponse,
  type ShareGroupDescribeResponseGroup,
} from '@samsa/protocol'
import { describeEachGroup } from '../handler-support/describe-each-group.ts'
import { SHARE_DISABLED } from '../handler-support/share-disabled.ts'
import { isShareEnabled } from '../handler-support/share-enabled.ts'
import { groupResource, topicResource } from '../security/authorizer.ts'
import type { NodeContext, NodeHandler } from './services.ts'

/**
 * ShareGroupDescribe, v1 (KIP-932). A group of another type gets GROUP_ID_NOT_FOUND. The client needs Describe on
 * every topic that is assigned in the group.
 */
export const shareGroupDescribeHandler: NodeHandler<
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse
> = {
  api: shareGroupDescribeApi,
  versions: [1, 1],

  admit(request, context) {
    const groups = describeEachGroup(request, context, describe, describeShareGroupError)
    return respondWith(shareGroupDescribeResponse({ groups }))
  },
}

function describe(groupId: string, context: NodeContext): ShareGroupDescribeResponseGroup {
  if (!isShareEnabled(context.services))
    return describeShareGroupError(groupId, ErrorCode.UNSUPPORTED_VERSION, SHARE_DISABLED)
  if (!context.may('describe', groupResource(groupId))) {
    return describeShareGroupError(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED)
  }
  const group = context.services.groups.describeShareGroup(groupId)
  const topics = new Set(
    group.members.flatMap(({ assignment }) =>
      assignment.topicPartitions.map(({ topicName }) => topicName),
    ),
  )
  if (topics.values().every((topic) => context.may('describe', topicResource(topic)))) return group
  const message = 'The group has described topic(s) that the client is not authorized to describe.'
  return describeShareGroupError(groupId, ErrorCode.TOPIC_AUTHORIZATION_FAILED, message)
}
