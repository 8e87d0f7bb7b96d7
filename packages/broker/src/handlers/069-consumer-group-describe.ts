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
import { describeEachGroup } from '../handler-support/describe-each-group.ts'
import { groupResource, topicResource } from '../security/authorizer.ts'
import type { NodeContext, NodeHandler } from './services.ts'

/**
 * ConsumerGroupDescribe, v0-1 (KIP-848). A classic group gets GROUP_ID_NOT_FOUND, upon which clients send
 * DescribeGroups. The client needs Describe on every topic that is assigned in the group.
 */
export const consumerGroupDescribeHandler: NodeHandler<
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse
> = {
  api: consumerGroupDescribeApi,
  versions: [0, 1],

  admit(request, context) {
    const groups = describeEachGroup(request, context, describe, describeConsumerGroupError)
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
