import { respondWith } from '@samsa/base'
import { describeStreamsGroupError, listTopologyTopics } from '@samsa/coordinator'
import {
  ErrorCode,
  streamsGroupDescribeApi,
  type StreamsGroupDescribeRequest,
  type StreamsGroupDescribeResponse,
  streamsGroupDescribeResponse,
  type StreamsGroupDescribeResponseGroup,
} from '@samsa/protocol'
import { describeEachGroup } from '../handler-support/describe-each-group.ts'
import { groupResource, topicResource } from '../security/authorizer.ts'
import type { NodeContext, NodeHandler } from './services.ts'

/** The status of a topology description on a broker that has no plugin to store them (KIP-1331). */
const DESCRIPTION_NOT_STORED = 1

/**
 * StreamsGroupDescribe, v0-1 (KIP-1071). A group of another type gets GROUP_ID_NOT_FOUND. The client needs Describe on
 * every topic of the group's topology.
 */
export const streamsGroupDescribeHandler: NodeHandler<
  StreamsGroupDescribeRequest,
  StreamsGroupDescribeResponse
> = {
  api: streamsGroupDescribeApi,
  versions: [0, 1],

  admit(request, context) {
    const groups = describeEachGroup(request, context, describe, describeStreamsGroupError)
    for (const group of request.includeTopologyDescription ? groups : []) {
      if (group.errorCode === ErrorCode.NONE)
        group.topologyDescriptionStatus = DESCRIPTION_NOT_STORED
    }
    return respondWith(streamsGroupDescribeResponse({ groups }))
  },
}

function describe(groupId: string, context: NodeContext): StreamsGroupDescribeResponseGroup {
  const { groups } = context.services
  const reason = groups.whyStreamsProtocolIsDisabled()
  if (reason !== undefined) {
    return describeStreamsGroupError(groupId, ErrorCode.UNSUPPORTED_VERSION, reason)
  }
  if (!context.may('describe', groupResource(groupId))) {
    return describeStreamsGroupError(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED)
  }
  const group = groups.describeStreamsGroup(groupId)
  const topics = new Set(listTopologyTopics(group.topology?.subtopologies ?? []))
  if (topics.values().every((topic) => context.may('describe', topicResource(topic)))) return group
  const message = 'The described group uses topics that the client is not authorized to describe.'
  return describeStreamsGroupError(groupId, ErrorCode.TOPIC_AUTHORIZATION_FAILED, message)
}
