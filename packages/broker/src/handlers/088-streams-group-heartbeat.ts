import { respondWith } from '@samsa/base'
import {
  listTopologyTopics,
  mapAdmission,
  type StreamsHeartbeatResult,
  StreamsStatus,
} from '@samsa/coordinator'
import {
  ErrorCode,
  streamsGroupHeartbeatApi,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeatResponse,
  topicNameProblem,
} from '@samsa/protocol'
import { admitInSlices } from '../handler-support/admit-in-slices.ts'
import { isReservedTopic } from '../handler-support/auto-create-topics.ts'
import { groupClientOf, mayDescribeTopics } from '../handler-support/group-client.ts'
import { groupResource } from '../security/authorizer.ts'
import type { NodeContext, NodeHandler } from './services.ts'

/** Keeps an error message within the length of a protocol string. */
const NAMES_LENGTH_MAX = 10_000

/**
 * StreamsGroupHeartbeat, v0-1 (KIP-1071). One request joins a group, reports and receives tasks, or leaves. The client
 * needs Describe on every topic of its topology, and Create on the repartition and changelog topics that are missing.
 */
export const streamsGroupHeartbeatHandler: NodeHandler<
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse
> = {
  api: streamsGroupHeartbeatApi,
  versions: [0, 1],
  comesInBursts: true,

  admit: admitInSlices(function* (request, context) {
    const { groups } = context.services
    const fail = (errorCode: number, errorMessage: string | null = null) =>
      respondWith(streamsGroupHeartbeatResponse({ errorCode, errorMessage }))
    const reason = groups.whyStreamsProtocolIsDisabled()
    if (reason !== undefined) return fail(ErrorCode.UNSUPPORTED_VERSION, reason)
    if (!context.may('read', groupResource(request.groupId))) {
      return fail(ErrorCode.GROUP_AUTHORIZATION_FAILED)
    }
    const topics = [...new Set(listTopologyTopics(request.topology?.subtopologies ?? []))]
    const problem = topicsProblem(topics)
    if (problem !== undefined) return fail(ErrorCode.STREAMS_INVALID_TOPOLOGY, problem)
    if (!(yield* mayDescribeTopics(context, topics)))
      return fail(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    const admission = yield* groups.streamsGroupHeartbeat(request, groupClientOf(context))
    return mapAdmission(admission, (result) => createMissingTopics(result, context))
  }),
}

function topicsProblem(topics: readonly string[]): string | undefined {
  const list = (names: readonly string[]): string => names.join().slice(0, NAMES_LENGTH_MAX)
  const reserved = topics.filter(isReservedTopic)
  if (reserved.length > 0) {
    return `Use of Kafka internal topics ${list(reserved)} in a Kafka Streams topology is prohibited.`
  }
  const invalid = topics.filter((topic) => topicNameProblem(topic) !== null)
  return invalid.length > 0 ? `Topic names ${list(invalid)} are not valid topic names.` : undefined
}

function createMissingTopics(
  {
    response,
    topicsToCreate,
    failedIntervalMs = response.heartbeatIntervalMs,
  }: StreamsHeartbeatResult,
  context: NodeContext,
): StreamsGroupHeartbeatResponse {
  if (topicsToCreate.length === 0) return response
  const problem = context.services.streamsTopics.create(topicsToCreate, context)
  if (problem === undefined) return response
  const status = response.status!.map((each) =>
    each.statusCode === StreamsStatus.MISSING_INTERNAL_TOPICS
      ? { ...each, statusDetail: `${each.statusDetail}; ${problem.slice(0, NAMES_LENGTH_MAX)}` }
      : each,
  )
  return { ...response, status, heartbeatIntervalMs: failedIntervalMs }
}
