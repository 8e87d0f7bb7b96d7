import { respondWith } from '@samsa/base'
import {
  ErrorCode,
  offsetCommitApi,
  offsetCommitResponse,
  type OffsetCommitRequest,
  type OffsetCommitRequestTopic,
  type OffsetCommitResponse,
  type OffsetCommitResponseTopic,
} from '@samsa/protocol'
import { groupClientOf } from '../handler-support/group-client.ts'
import { mapAdmission, commitErrorResponse } from '@samsa/coordinator'
import type { NodeContext, NodeHandler } from './services.ts'
import { groupResource, topicResource } from '../security/authorizer.ts'

/** First OffsetCommit version that identifies topics by ID (KIP-516). */
const TOPIC_ID_VERSION = 10

/**
 * OffsetCommit, v2-10. Unknown partitions fail individually with UNKNOWN_TOPIC_OR_PARTITION or UNKNOWN_TOPIC_ID.
 * The others go to the group coordinator, which responds once their offsets are committed. v2-4 carry their own
 * retention time. An unknown group is GROUP_ID_NOT_FOUND from v9 and ILLEGAL_GENERATION before.
 */
export const offsetCommitHandler: NodeHandler<OffsetCommitRequest, OffsetCommitResponse> = {
  api: offsetCommitApi,
  versions: [2, 10],

  admit(request, context) {
    if (!context.may('read', groupResource(request.groupId))) {
      return respondWith(commitErrorResponse(request, ErrorCode.GROUP_AUTHORIZATION_FAILED))
    }
    const { topics, rejected } = screenTopics(request.topics, context)
    if (topics.length === 0) return respondWith(offsetCommitResponse({ topics: rejected }))
    const { groups } = context.services
    const committed = groups.commitOffsets({ ...request, topics }, groupClientOf(context))
    if (rejected.length === 0) return committed
    return mapAdmission(committed, (response) => merged(rejected, response))
  },
}

interface ScreenedTopics {
  /** The topics that passed validation, each with both its name and its ID. */
  readonly topics: OffsetCommitRequestTopic[]
  readonly rejected: OffsetCommitResponseTopic[]
}

/** Separates unknown and unauthorized partitions from those that go to the group coordinator. */
function screenTopics(
  requested: readonly OffsetCommitRequestTopic[],
  context: NodeContext,
): ScreenedTopics {
  const image = context.services.metadata.image().topics
  const usesIds = context.version >= TOPIC_ID_VERSION
  const topics: OffsetCommitRequestTopic[] = []
  const rejected: OffsetCommitResponseTopic[] = []
  for (const topic of requested) {
    const known = usesIds ? image.byId(topic.topicId) : image.byName(topic.name)
    const name = known?.name ?? topic.name
    const topicId = known?.id ?? topic.topicId
    const topicErrorCode =
      usesIds && known === undefined ? ErrorCode.UNKNOWN_TOPIC_ID : checkReadAccess(name)
    const exists = (index: number): boolean =>
      topicErrorCode === ErrorCode.NONE && known?.partitions[index] !== undefined
    const existing = topic.partitions.filter(({ partitionIndex }) => exists(partitionIndex))
    const others = topic.partitions.filter(({ partitionIndex }) => !exists(partitionIndex))
    if (existing.length > 0) topics.push({ ...topic, name, topicId, partitions: existing })
    if (others.length === 0) continue
    const errorCode =
      topicErrorCode === ErrorCode.NONE ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : topicErrorCode
    const errors = commitErrorResponse(
      { topics: [{ ...topic, name, topicId, partitions: others }] },
      errorCode,
    )
    rejected.push(...errors.topics)
  }
  return { topics, rejected }

  function checkReadAccess(name: string): number {
    return context.may('read', topicResource(name))
      ? ErrorCode.NONE
      : ErrorCode.TOPIC_AUTHORIZATION_FAILED
  }
}

/**
 * Builds the OffsetCommit response. Within each topic, the rejected partitions come first, followed by the group
 * coordinator's results.
 */
function merged(
  rejected: readonly OffsetCommitResponseTopic[],
  response: OffsetCommitResponse,
): OffsetCommitResponse {
  // Group by both topic ID and name, because an unknown topic has only one of them.
  const byTopic = Map.groupBy(
    [...rejected, ...response.topics],
    ({ name, topicId }) => `${topicId} ${name}`,
  )
  const topics = Array.from(byTopic.values(), (entries) => ({
    ...entries[0]!,
    partitions: entries.flatMap(({ partitions }) => partitions),
  }))
  return { ...response, topics }
}
