import { respondWith } from '@samsa/base'
import { describeConsumerGroupError } from '@samsa/coordinator'
import {
  consumerGroupDescribeApi,
  type ConsumerGroupDescribeRequest,
  type ConsumerGroupDescribeResponse,
  consumerGroupDescribeResponse,
  type ConsumerGroupDescribeResponseGroup,
  ErrorCode,
} from '@samsa/protocol'
import { groupAuthorizedOperations } from '../handler-support/authorized-operations.ts'
import { groupResource, topicResource } from '../security/authorizer.ts'
import type { NodeContext, NodeHandler } from './services.ts'

/**
 * ConsumerGroupDescribe, v0-1 (KIP-848). A classic group gets GROUP_ID_NOT_FOUND, upon which clients send
 * DescribeGroups. The client needs Describe on every topic that is assigned in the group. To bound the response
 * size, a repeated group id gets INVALID_REQUEST.
 */
export const consumerGroupDescribeHandler: NodeHandler<
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse
> = {
  api: consumerGroupDescribeApi,
  versions: [0, 1],

  admit(request, context) {
    const seen = new Set<string>()
    const groups = request.groupIds.map((groupId) => {
      if (seen.has(groupId)) return describeConsumerGroupError(groupId, ErrorCode.INVALID_REQUEST)
      seen.add(groupId)
      const group = describe(groupId, context)
      if (request.includeAuthorizedOperations && group.errorCode === ErrorCode.NONE) {
        group.authorizedOperations = groupAuthorizedOperations(context, groupId)
      }
      return group
    })
    return respondWith(consumerGroupDescribeResponse({ groups }))
  },
}

function describe(groupId: string, context: NodeContext): ConsumerGroupDescribeResponseGroup {
  const { groups } = context.services
  const reason = groups.whyConsumerProtocolIsDisabled()
  if (reason !== undefined) {
    return describeConsumerGroupError(groupId, ErrorCode.UNSUPPORTED_VERSION, reason)
  }
  if (!context.may('describe', groupResource(groupId))) {
    return describeConsumerGroupError(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED)
  }
  const group = groups.describeConsumerGroup(groupId)
  const topics = new Set(
    group.members
      .flatMap(({ assignment, targetAssignment }) => [assignment, targetAssignment])
      .flatMap(({ topicPartitions }) => topicPartitions.map(({ topicName }) => topicName)),
  )
  if (topics.values().every((topic) => context.may('describe', topicResource(topic)))) return group
  const message = 'The group has described topic(s) that the client is not authorized to describe.'
  return describeConsumerGroupError(groupId, ErrorCode.TOPIC_AUTHORIZATION_FAILED, message)
}
