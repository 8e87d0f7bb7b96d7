import { respondWith } from '@samsa/base'
import {
  consumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
  consumerGroupHeartbeatResponse,
  ErrorCode,
} from '@samsa/protocol'
import { admitInSlices } from '../handler-support/admit-in-slices.ts'
import { groupClientOf, mayDescribeTopics } from '../handler-support/group-client.ts'
import { groupResource, topicResource } from '../security/authorizer.ts'
import type { NodeHandler } from './services.ts'

/**
 * ConsumerGroupHeartbeat, v0-1 (KIP-848). One request joins a group, reports and receives the assignment, or leaves.
 * From v1 the client generates its member id and may subscribe by regular expression. The client needs Describe on
 * every topic that it names, and a regular expression matches only topics that it may describe.
 */
export const consumerGroupHeartbeatHandler: NodeHandler<
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse
> = {
  api: consumerGroupHeartbeatApi,
  versions: [0, 1],
  comesInBursts: true,

  admit: admitInSlices(function* (request, context) {
    const { groups } = context.services
    const fail = (errorCode: number, errorMessage: string | null = null) =>
      respondWith(consumerGroupHeartbeatResponse({ errorCode, errorMessage }))
    const reason = groups.whyConsumerProtocolIsDisabled()
    if (reason !== undefined) return fail(ErrorCode.UNSUPPORTED_VERSION, reason)
    if (!context.may('read', groupResource(request.groupId))) {
      return fail(ErrorCode.GROUP_AUTHORIZATION_FAILED)
    }
    const topics = request.subscribedTopicNames ?? []
    if (!(yield* mayDescribeTopics(context, topics)))
      return fail(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    return groups.consumerGroupHeartbeat(request, groupClientOf(context), (topic) =>
      context.may('describe', topicResource(topic), 'ifAllowed'),
    )
  }),
}
